import { fractionsOf, type Mesh, type Point, TRIANGLE_COORDINATES } from "./mesh.ts";

/** In radians for each length of the model. The directions are arbitrary, so that no symmetry hides a hole. */
const WAVES: readonly Point[] = [
  [4.1, 2.3, -1.7],
  [-1.3, 5.9, 3.7],
  [2.9, -3.1, 6.7],
];
const WAVE_NUMBER = 6;

/**
 * Roughly the area of a mesh's holes. By Stokes' theorem, the integral of a smooth field along all edges is the
 * flux of its curl through the holes. Unlike a comparison of edges, it ignores a vertex in the middle of a
 * neighbour's edge, and vertices that differ by a rounding error. CAD programs export both.
 */
export function gapArea(mesh: Mesh, length: number): number {
  let largest = 0;
  // With fixed waves, a few extra triangles could cancel any hole.
  const shifts = fractionsOf(mesh, 3 * WAVES.length);
  for (const [axis, wave] of WAVES.entries()) {
    const [kx = 0, ky = 0, kz = 0] = wave.map((it, i) => it + (shifts[3 * axis + i] ?? 0));
    const phase = (at: number) =>
      (kx * (mesh[at] ?? 0) + ky * (mesh[at + 1] ?? 0) + kz * (mesh[at + 2] ?? 0)) / length;
    const along = (from: number, to: number) => {
      const start = phase(from);
      const end = phase(to);
      const half = (end - start) / 2;
      const mean = Math.sin(start + half + 1) * (half === 0 ? 1 : Math.sin(half) / half);
      return mean * ((mesh[to + axis] ?? 0) - (mesh[from + axis] ?? 0));
    };
    let sum = 0;
    for (let at = 0; at < mesh.length; at += TRIANGLE_COORDINATES) {
      sum += along(at, at + 3) + along(at + 3, at + 6) + along(at + 6, at);
    }
    largest = Math.max(largest, Math.abs(sum));
  }
  return (largest * length) / WAVE_NUMBER;
}
