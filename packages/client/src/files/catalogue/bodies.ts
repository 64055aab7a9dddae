/** Counts the loose bodies of a model. */
import { type Mesh, type Point, TRIANGLE_COORDINATES } from "./mesh.ts";
import { hashPoint, isSamePoint } from "./point-hash.ts";

/** Each pair of surfaces is compared, so a model with more is not counted. */
const SURFACES_MAX = 2_000;
/** Surfaces touch if they are closer than this fraction of the model's length. */
const TOUCH_FRACTION = 1e-5;
const AXES = [0, 1, 2] as const;

interface Box {
  /** Its sign says whether the surface faces outwards. */
  volume: number;
  readonly min: [number, number, number];
  readonly max: [number, number, number];
}

class DisjointSets {
  count: number;
  private readonly parents: Int32Array;

  constructor(count: number) {
    this.count = count;
    this.parents = new Int32Array(count).map((_, at) => at);
  }

  find(member: number): number {
    const { parents } = this;
    let at = member;
    while (parents[at] !== at) {
      const grandparent = parents[parents[at] ?? at] ?? at;
      parents[at] = grandparent;
      at = grandparent;
    }
    return at;
  }

  join(a: number, b: number): void {
    const first = this.find(a);
    const second = this.find(b);
    if (first !== second) this.count--;
    this.parents[first] = second;
  }
}

function cornerOf(mesh: Mesh, corner: number): Point {
  return [mesh[3 * corner] ?? 0, mesh[3 * corner + 1] ?? 0, mesh[3 * corner + 2] ?? 0];
}

/** Joins the triangles that share a corner. A `Map` of three million corners would not fit on a phone. */
function connectTriangles(mesh: Mesh): DisjointSets {
  const corners = mesh.length / 3;
  const triangles = new DisjointSets(mesh.length / TRIANGLE_COORDINATES);
  // An open-addressing hash table of the first corner at each point. It is at most half full, so every probe
  // ends.
  const table = new Int32Array(2 * corners).fill(-1);
  for (let corner = 0; corner < corners; corner++) {
    const point = cornerOf(mesh, corner);
    for (let slot = (hashPoint(point) >>> 0) % table.length; ; slot = (slot + 1) % table.length) {
      if (table[slot] === -1) table[slot] = corner;
      const first = table[slot] ?? corner;
      if (!isSamePoint(point, cornerOf(mesh, first))) continue;
      triangles.join(Math.floor(corner / 3), Math.floor(first / 3));
      break;
    }
  }
  return triangles;
}

function volumeBelow(a: Point, b: Point, c: Point): number {
  return (((b[0] - a[0]) * (c[1] - a[1]) - (b[1] - a[1]) * (c[0] - a[0])) * (a[2] + b[2] + c[2])) / 6;
}

/**
 * Counts the separate bodies of a mesh, or returns undefined if it has too many surfaces. A cavity faces the
 * other way than the surface around it, and is not a body. Overlapping solids count separately.
 */
export function countBodies(mesh: Mesh, length: number): number | undefined {
  const triangles = connectTriangles(mesh);
  if (triangles.count > SURFACES_MAX) return undefined;
  if (triangles.count === 1) return 1;

  const boxes = boxesOfSurfaces(mesh, triangles);
  const reaches = (a: Box, b: Box) => AXES.every((it) => a.min[it] <= b.max[it] + TOUCH_FRACTION * length);

  const bodies = new DisjointSets(boxes.length);
  for (const [i, a] of boxes.entries()) {
    for (const [j, b] of boxes.slice(0, i).entries()) {
      const mayBeCavity = a.volume * b.volume <= 0;
      if (mayBeCavity && reaches(a, b) && reaches(b, a)) bodies.join(i, j);
    }
  }
  return bodies.count;
}

/** The bounding box and signed volume of each set of connected triangles. */
function boxesOfSurfaces(mesh: Mesh, triangles: DisjointSets): readonly Box[] {
  const bySurface = new Map<number, Box>();
  for (let corner = 0; corner < mesh.length / 3; corner++) {
    const surface = triangles.find(Math.floor(corner / 3));
    const point = cornerOf(mesh, corner);
    const box: Box = bySurface.get(surface) ?? { volume: 0, min: [...point], max: [...point] };
    bySurface.set(surface, box);

    if (corner % 3 === 0) {
      box.volume += volumeBelow(point, cornerOf(mesh, corner + 1), cornerOf(mesh, corner + 2));
    }
    for (const axis of AXES) {
      box.min[axis] = Math.min(box.min[axis], point[axis]);
      box.max[axis] = Math.max(box.max[axis], point[axis]);
    }
  }
  return [...bySurface.values()];
}
