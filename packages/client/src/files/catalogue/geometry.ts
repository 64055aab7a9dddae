/** Measures a triangle mesh in one pass and in constant memory. */
import { DIMENSION_MM_MAX, type Geometry } from "./metadata.ts";
import { ModelDefect } from "./model-defect.ts";

export type Point = readonly [x: number, y: number, z: number];

export class BoundingBox {
  private minX = Number.POSITIVE_INFINITY;
  private minY = Number.POSITIVE_INFINITY;
  private minZ = Number.POSITIVE_INFINITY;
  private maxX = Number.NEGATIVE_INFINITY;
  private maxY = Number.NEGATIVE_INFINITY;
  private maxZ = Number.NEGATIVE_INFINITY;

  /** `Math.min` and `Math.max` propagate NaN, so a coordinate that overflowed cannot go unnoticed. */
  add(x: number, y: number, z: number): void {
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

/** Accumulates triangles, and reports the volume that they enclose. */
export class Surface {
  triangles = 0;
  /** Measuring from a point on the surface avoids cancellation in models that are far from the origin. */
  private origin: Point | undefined;
  private signedVolumeTimesSix = 0;
  /**
   * In a closed surface, every edge occurs equally often in both directions. Reversing an edge negates its
   * hash, so this sum is zero for a closed surface and almost never for another.
   */
  private edgeSum = 0;

  add(a: Point, b: Point, c: Point): void {
    this.triangles++;
    this.origin ??= a;
    const [ox, oy, oz] = this.origin;
    const [ax, ay, az] = [a[0] - ox, a[1] - oy, a[2] - oz];
    const [bx, by, bz] = [b[0] - ox, b[1] - oy, b[2] - oz];
    const [cx, cy, cz] = [c[0] - ox, c[1] - oy, c[2] - oz];
    this.signedVolumeTimesSix +=
      ax * (by * cz - bz * cy) + ay * (bz * cx - bx * cz) + az * (bx * cy - by * cx);
    const [p, q, r] = [hashPoint(a), hashPoint(b), hashPoint(c)];
    this.edgeSum = (this.edgeSum + hashEdge(p, q) + hashEdge(q, r) + hashEdge(r, p)) | 0;
  }

  /** Undefined if the surface is empty, has holes or has triangles that face the wrong way. */
  get volume(): number | undefined {
    return this.triangles > 0 && this.edgeSum === 0 ? Math.abs(this.signedVolumeTimesSix) / 6 : undefined;
  }
}

const FLOAT = new Float32Array(1);
const FLOAT_BITS = new Int32Array(FLOAT.buffer);

/** The finaliser of MurmurHash3. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85eb_ca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35);
  return second ^ (second >>> 16);
}

function bitsOf(coordinate: number): number {
  // Adding zero turns -0 into 0.
  FLOAT[0] = coordinate + 0;
  return FLOAT_BITS[0] ?? 0;
}

function hashPoint(point: Point): number {
  return mix(mix(mix(bitsOf(point[0]) + 1) + bitsOf(point[1])) + bitsOf(point[2]));
}

function hashEdge(from: number, to: number): number {
  return mix(mix(from) + to) - mix(mix(to) + from);
}

function toThousandths(value: number): number {
  return Math.round(value * 1_000) / 1_000;
}

/** Rounds the measurements, and rejects a model that has no size or an impossible one. */
export function geometryOf(box: BoundingBox, triangles: number, volume: number | undefined): Geometry {
  const { size } = box;
  if (!size.every((it) => it <= DIMENSION_MM_MAX))
    throw new ModelDefect(`the model is larger than ${DIMENSION_MM_MAX} mm, so its coordinates are corrupt`);
  const [width, depth, height] = [toThousandths(size[0]), toThousandths(size[1]), toThousandths(size[2])];
  if (width + depth + height === 0) throw new ModelDefect("the model is smaller than a micrometre");
  const hasVolume = volume !== undefined && volume <= DIMENSION_MM_MAX ** 3;
  return {
    dimensions: { width, depth, height },
    triangles,
    ...(hasVolume ? { volume: toThousandths(volume) } : {}),
  };
}
