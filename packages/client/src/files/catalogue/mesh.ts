/** A model's triangles in memory, for previews. */
import { sha256 } from "@noble/hashes/sha2.js";

export type Point = readonly [x: number, y: number, z: number];

/** Nine coordinates for each triangle. The z axis points up. */
export type Mesh = Float32Array;

export const TRIANGLE_COORDINATES = 9;
/** 36 MB of coordinates, which a phone can still display. */
const MESH_TRIANGLES_MAX = 1_000_000;
const TRIANGLES_INITIAL = 1_024;

/** A mesh in which these ranges of triangles face the other way. */
export function withReversed(mesh: Mesh, ranges: readonly (readonly [from: number, to: number])[]): Mesh {
  const reversed = ranges.length === 0 ? mesh : mesh.slice();
  for (const [from, to] of ranges) {
    for (let at = from * TRIANGLE_COORDINATES; at < to * TRIANGLE_COORDINATES; at += TRIANGLE_COORDINATES) {
      reversed.set(mesh.subarray(at + 3, at + 6), at);
      reversed.set(mesh.subarray(at, at + 3), at + 3);
    }
  }
  return reversed;
}

/**
 * Numbers between 0 and 1 that say where to sample a mesh. They come from its digest, so everyone gets the same
 * measurements, but nobody can shape a model to avoid the samples.
 */
export function fractionsOf(mesh: Mesh, count: number): readonly number[] {
  const fractions: number[] = [];
  let digest = new Uint8Array(mesh.buffer, mesh.byteOffset, mesh.byteLength);
  while (fractions.length < count) {
    digest = sha256(digest);
    // The irrational part keeps a sample off the round coordinates at which edges lie.
    for (const it of new Uint16Array(digest.buffer)) fractions.push((it + Math.SQRT1_2) / 2 ** 16);
  }
  return fractions;
}

export class MeshBuilder {
  private coordinates = new Float32Array(TRIANGLES_INITIAL * TRIANGLE_COORDINATES);
  private triangles = 0;

  add(a: Point, b: Point, c: Point): void {
    const at = this.triangles++ * TRIANGLE_COORDINATES;
    if (this.triangles > MESH_TRIANGLES_MAX) return;
    if (at === this.coordinates.length) {
      const larger = new Float32Array(2 * at);
      larger.set(this.coordinates);
      this.coordinates = larger;
    }
    this.coordinates.set(a, at);
    this.coordinates.set(b, at + 3);
    this.coordinates.set(c, at + 6);
  }

  /** The mesh of the added triangles. Undefined if there are none, or too many. */
  finish(): Mesh | undefined {
    return this.triangles === 0 || this.triangles > MESH_TRIANGLES_MAX
      ? undefined
      : this.coordinates.slice(0, this.triangles * TRIANGLE_COORDINATES);
  }
}
