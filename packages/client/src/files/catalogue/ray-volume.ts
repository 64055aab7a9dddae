/** Estimates volumes with a grid of parallel rays, for meshes whose exact volume is undefined. */
import { fractionsOf, type Mesh, TRIANGLE_COORDINATES } from "./mesh.ts";

const RAYS_PER_SIDE = 128;
/** Two fractions place each ray within its cell. */
const OFFSETS = 2 * RAYS_PER_SIDE ** 2;
/** Many large overlapping triangles could otherwise take minutes, and exhaust the memory. */
const RAY_TESTS_MAX = 20_000_000;
const CROSSINGS_MAX = 2_000_000;

interface Crossing {
  readonly depth: number;
  /** 1 or -1, by the side of the triangle that the ray hits. */
  readonly side: number;
}

interface Rays {
  /** The crossings of each ray, in order of depth. */
  readonly crossings: readonly (readonly Crossing[])[];
  /** The cross-section that each ray stands for. */
  readonly area: number;
}

/** Converts the coordinates on one axis to cells of the grid. */
function gridOf(mesh: Mesh, axis: number) {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (let at = axis; at < mesh.length; at += 3) {
    min = Math.min(min, mesh[at] ?? 0);
    max = Math.max(max, mesh[at] ?? 0);
  }
  const step = (max - min) / RAYS_PER_SIDE;
  return { step, cellOf: (corner: number) => ((mesh[corner + axis] ?? 0) - min) / step };
}

/**
 * Casts one ray along `axis` through each cell of a grid, and lists the triangles that each ray crosses. Each
 * triangle is tested only against the cells of its bounding box. Undefined if that would exceed a limit.
 */
function castRays(mesh: Mesh, axis: number, offsets: readonly number[]): Rays | undefined {
  const u = gridOf(mesh, (axis + 1) % 3);
  const v = gridOf(mesh, (axis + 2) % 3);
  const crossings = Array.from({ length: RAYS_PER_SIDE ** 2 }, (): Crossing[] => []);

  let tests = 0;
  let found = 0;
  for (let at = 0; at < mesh.length; at += TRIANGLE_COORDINATES) {
    const au = u.cellOf(at);
    const bu = u.cellOf(at + 3);
    const cu = u.cellOf(at + 6);
    const av = v.cellOf(at);
    const bv = v.cellOf(at + 3);
    const cv = v.cellOf(at + 6);
    const area = (bu - au) * (cv - av) - (bv - av) * (cu - au);
    if (!area) continue;

    const a = mesh[at + axis] ?? 0;
    const b = mesh[at + 3 + axis] ?? 0;
    const c = mesh[at + 6 + axis] ?? 0;
    const uEnd = Math.max(au, bu, cu);
    const vEnd = Math.max(av, bv, cv);
    for (let column = Math.floor(Math.min(au, bu, cu)); column < uEnd; column++) {
      for (let row = Math.floor(Math.min(av, bv, cv)); row < vEnd; row++) {
        tests++;
        if (tests > RAY_TESTS_MAX || found > CROSSINGS_MAX) return undefined;

        // The barycentric coordinates of the ray in the projected triangle.
        const ray = column * RAYS_PER_SIDE + row;
        const du = column + (offsets[2 * ray] ?? 0) - au;
        const dv = row + (offsets[2 * ray + 1] ?? 0) - av;
        const towardsB = (du * (cv - av) - dv * (cu - au)) / area;
        const towardsC = (dv * (bu - au) - du * (bv - av)) / area;
        const missesTriangle = towardsB < 0 || towardsC < 0 || towardsB + towardsC > 1;
        if (missesTriangle) continue;

        found++;
        crossings[ray]?.push({ depth: a + towardsB * (b - a) + towardsC * (c - a), side: Math.sign(area) });
      }
    }
  }

  for (const ray of crossings) ray.sort((first, second) => first.depth - second.depth);
  return { crossings, area: u.step * v.step };
}

/**
 * The volume of a mesh with holes or flipped triangles. A ray is inside the part between its first and second
 * crossing, and so on. A ray through a hole has an odd count, so the direction with the fewest such rays counts.
 */
export function estimateVolume(mesh: Mesh): number | undefined {
  const offsets = fractionsOf(mesh, OFFSETS);
  const estimates = [0, 1, 2].flatMap((axis) => {
    const rays = castRays(mesh, axis, offsets);
    if (rays === undefined) return [];
    let length = 0;
    let leaks = 0;
    for (const ray of rays.crossings) {
      leaks += ray.length % 2;
      for (let at = 1; at < ray.length; at += 2) length += (ray[at]?.depth ?? 0) - (ray[at - 1]?.depth ?? 0);
    }
    return [{ leaks, volume: length * rays.area }];
  });
  return estimates.sort((a, b) => a.leaks - b.leaks)[0]?.volume;
}

/**
 * The volume of the bodies in a closed mesh that face the other way than the rest. A cavity is not such a body.
 * Undefined if the mesh is too dense.
 */
export function invertedVolume(mesh: Mesh): number | undefined {
  const rays = castRays(mesh, 2, fractionsOf(mesh, OFFSETS));
  if (rays === undefined) return undefined;

  let outward = 0;
  let inward = 0;
  for (const ray of rays.crossings) {
    let winding = 0;
    let previous = 0;
    for (const { depth, side } of ray) {
      outward += Math.max(0, winding) * (depth - previous);
      inward += Math.max(0, -winding) * (depth - previous);
      winding += side;
      previous = depth;
    }
  }

  return Math.min(outward, inward) * rays.area;
}
