/** Measures the triangles of a model in one pass and in bounded memory. */
import { countBodies } from "./bodies.ts";
import { gapArea } from "./gaps.ts";
import { DIMENSION_MM_MAX, type LengthUnit, longestSide, type ModelMeasurements } from "./measurements.ts";
import { type Mesh, MeshBuilder, type Point, withReversed } from "./mesh.ts";
import { ModelDefect } from "./model-defect.ts";
import { hashEdge, hashPoint } from "./point-hash.ts";
import { estimateVolume, invertedVolume } from "./ray-volume.ts";

/** Smaller gaps, as a fraction of the surface, are rounding errors. */
const GAP_FRACTION_MAX = 1e-7;

export interface MeasuredModel {
  readonly measurements: ModelMeasurements;
  /** Undefined if the model has too many triangles to display. */
  readonly mesh: Mesh | undefined;
}

class BoundingBox {
  private minX = Number.POSITIVE_INFINITY;
  private minY = Number.POSITIVE_INFINITY;
  private minZ = Number.POSITIVE_INFINITY;
  private maxX = Number.NEGATIVE_INFINITY;
  private maxY = Number.NEGATIVE_INFINITY;
  private maxZ = Number.NEGATIVE_INFINITY;

  /** `Math.min` and `Math.max` propagate NaN, so a coordinate that overflowed cannot go unnoticed. */
  add([x, y, z]: Point): void {
    this.minX = Math.min(this.minX, x);
    this.minY = Math.min(this.minY, y);
    this.minZ = Math.min(this.minZ, z);
    this.maxX = Math.max(this.maxX, x);
    this.maxY = Math.max(this.maxY, y);
    this.maxZ = Math.max(this.maxZ, z);
  }

  get size(): Point {
    return [this.maxX - this.minX, this.maxY - this.minY, this.maxZ - this.minZ];
  }
}

/** One or more bodies, whose triangles must all face the same way. */
class Shell {
  /** Measuring from a point on the surface avoids cancellation in models that are far from the origin. */
  private origin: Point | undefined;
  private signedVolumeTimesSix = 0;
  /**
   * In a closed surface, every edge occurs equally often in both directions. Reversing an edge negates its
   * hash, so this sum is zero for a closed surface and almost never for another.
   */
  private edgeSum = 0;

  add(a: Point, b: Point, c: Point): void {
    this.origin ??= a;
    const [ox, oy, oz] = this.origin;
    const ax = a[0] - ox;
    const ay = a[1] - oy;
    const az = a[2] - oz;
    const bx = b[0] - ox;
    const by = b[1] - oy;
    const bz = b[2] - oz;
    const cx = c[0] - ox;
    const cy = c[1] - oy;
    const cz = c[2] - oz;

    // The triple product is six times the signed volume of the tetrahedron between the triangle and the
    // origin.
    this.signedVolumeTimesSix +=
      ax * (by * cz - bz * cy) + ay * (bz * cx - bx * cz) + az * (bx * cy - by * cx);

    const p = hashPoint(a);
    const q = hashPoint(b);
    const r = hashPoint(c);
    this.edgeSum = (this.edgeSum + hashEdge(p, q) + hashEdge(q, r) + hashEdge(r, p)) | 0;
  }

  get isClosed(): boolean {
    return this.edgeSum === 0;
  }

  get facesInwards(): boolean {
    return this.signedVolumeTimesSix < 0;
  }

  /** It does not matter whether the triangles face inwards or outwards. */
  get volume(): number {
    return Math.abs(this.signedVolumeTimesSix) / 6;
  }
}

export class Measurer {
  triangles = 0;
  private readonly box = new BoundingBox();
  private readonly preview = new MeshBuilder();
  private shell = new Shell();
  private shellStart = 0;
  /** The triangles of each shell that faces inwards as a whole, such as a mirrored copy. */
  private readonly inwardShells: (readonly [from: number, to: number])[] = [];
  private surface = 0;
  private volume = 0;
  private areEdgesPaired = true;
  private hasLoosePoints = false;

  add(a: Point, b: Point, c: Point): void {
    this.triangles++;
    this.box.add(a);
    this.box.add(b);
    this.box.add(c);
    this.surface += areaOf(a, b, c);
    this.shell.add(a, b, c);
    this.preview.add(a, b, c);
  }

  /** Adds a point of a shape that has no triangles, such as a beam. The volume is then only an estimate. */
  addLoosePoint(point: Point): void {
    this.box.add(point);
    this.hasLoosePoints = true;
  }

  /** The next triangles belong to another body, which may face the other way. */
  endBody(): void {
    if (this.shell.facesInwards) this.inwardShells.push([this.shellStart, this.triangles]);
    this.shellStart = this.triangles;
    this.volume += this.shell.volume;
    this.areEdgesPaired &&= this.shell.isClosed;
    this.shell = new Shell();
  }

  /** Call it after `endBody`. Rejects a model that has no size or an impossible one. */
  finish(unit: LengthUnit | undefined): MeasuredModel {
    const [width, depth, height] = this.box.size;
    const dimensions = { width, depth, height };
    const length = longestSide(dimensions);
    if (!(length <= DIMENSION_MM_MAX)) {
      throw new ModelDefect(
        `the model is over ${DIMENSION_MM_MAX} units long, so its coordinates are corrupt`,
      );
    }
    if (length === 0) throw new ModelDefect("the model has no size, because all its points are the same");

    const { surface, triangles } = this;
    const mesh = this.preview.finish();
    const isWatertight =
      !this.hasLoosePoints &&
      (this.areEdgesPaired || (mesh !== undefined && gapArea(mesh, length) < GAP_FRACTION_MAX * surface));
    const { volume, isVolumeVerified } = this.volumeOf(mesh, isWatertight);

    return {
      measurements: {
        unit,
        inFileUnits: { dimensions, volume, surface, isWatertight, triangles },
        isVolumeVerified,
        // Beams can connect the bodies.
        bodies: mesh === undefined || this.hasLoosePoints ? undefined : countBodies(mesh, length),
      },
      mesh,
    };
  }

  private volumeOf(mesh: Mesh | undefined, isWatertight: boolean) {
    if (mesh === undefined) return { volume: this.volume, isVolumeVerified: false };
    if (!isWatertight) return { volume: estimateVolume(mesh) ?? this.volume, isVolumeVerified: false };
    // A shell can hold several bodies, so its sum has subtracted a mirrored body instead of adding it.
    const inverted = invertedVolume(withReversed(mesh, this.inwardShells));
    return { volume: this.volume + 2 * (inverted ?? 0), isVolumeVerified: inverted !== undefined };
  }
}

function areaOf(a: Point, b: Point, c: Point): number {
  const ux = b[0] - a[0];
  const uy = b[1] - a[1];
  const uz = b[2] - a[2];
  const vx = c[0] - a[0];
  const vy = c[1] - a[1];
  const vz = c[2] - a[2];
  return Math.sqrt((uy * vz - uz * vy) ** 2 + (uz * vx - ux * vz) ** 2 + (ux * vy - uy * vx) ** 2) / 2;
}
