/** A model's triangles in memory, for previews. Publishing measures a model without keeping them. */
import type { Point } from "./geometry.ts";
import { ModelDefect } from "./model-defect.ts";

/** Nine coordinates in millimetres for each triangle. The z axis points up. */
export type Mesh = Float32Array;

export const TRIANGLE_COORDINATES = 9;
/** 36 MB of coordinates, which a phone can still display. */
const MESH_TRIANGLES_MAX = 1_000_000;
const TRIANGLES_INITIAL = 1_024;

export function checkMeshSize(triangles: number): void {
  if (triangles > MESH_TRIANGLES_MAX)
    throw new ModelDefect(`a preview can show at most ${MESH_TRIANGLES_MAX} triangles`);
}

export class MeshBuilder {
  private coordinates = new Float32Array(TRIANGLES_INITIAL * TRIANGLE_COORDINATES);
  private triangles = 0;

  add(a: Point, b: Point, c: Point): void {
    const at = this.triangles++ * TRIANGLE_COORDINATES;
    checkMeshSize(this.triangles);
    if (at === this.coordinates.length) {
      const larger = new Float32Array(2 * at);
      larger.set(this.coordinates);
      this.coordinates = larger;
    }
    this.coordinates.set(a, at);
    this.coordinates.set(b, at + 3);
    this.coordinates.set(c, at + 6);
  }

  /** Undefined if no triangle was added. */
  finish(): Mesh | undefined {
    return this.triangles === 0
      ? undefined
      : this.coordinates.slice(0, this.triangles * TRIANGLE_COORDINATES);
  }
}
