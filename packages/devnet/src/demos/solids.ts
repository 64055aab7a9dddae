/** Builds closed triangle meshes for the demo's models, and writes them as STL. Lengths are in millimetres. */
import type { Mesh, Point } from "@touchmark/client/files";

type Triangle = readonly [Point, Point, Point];
export type Solid = readonly Triangle[];
/** A corner of a cross-section. `twist` moves it around the axis, in radians. */
export type ProfilePoint = readonly [radius: number, z: number, twist?: number];

export const FULL_TURN = 2 * Math.PI;
const HOLE_SIDES = 32;
const STL_COMMENT_BYTES = 80;
const STL_HEADER_BYTES = 84;
const STL_TRIANGLE_BYTES = 50;
const STL_NORMAL_BYTES = 12;

/** `count` + 1 values, for fractions from 0 to 1. */
export function steps<T>(count: number, valueAt: (fraction: number) => T): T[] {
  return Array.from({ length: count + 1 }, (_, at) => valueAt(at / count));
}

export function polar(radius: number, angle: number, z: number): Point {
  return [radius * Math.cos(angle), radius * Math.sin(angle), z];
}

function isSame(a: Point, b: Point): boolean {
  return a[0] === b[0] && a[1] === b[1] && a[2] === b[2];
}

function signedVolume([a, b, c]: Triangle): number {
  return (
    a[0] * (b[1] * c[2] - b[2] * c[1]) +
    a[1] * (b[2] * c[0] - b[0] * c[2]) +
    a[2] * (b[0] * c[1] - b[1] * c[0])
  );
}

/** Joins each loop of points to the next, and the last to the first. The triangles face outwards. */
function skin(loops: readonly (readonly Point[])[]): Solid {
  const point = (loop: number, corner: number): Point => {
    const points = loops[loop % loops.length] ?? [];
    return points[corner % points.length] ?? [0, 0, 0];
  };
  const triangles = loops
    .flatMap((points, i) =>
      points.flatMap((_, j): Triangle[] => [
        [point(i, j), point(i + 1, j), point(i + 1, j + 1)],
        [point(i, j), point(i + 1, j + 1), point(i, j + 1)],
      ]),
    )
    .filter(([a, b, c]) => !isSame(a, b) && !isSame(b, c) && !isSame(c, a));
  const isInsideOut = triangles.reduce((sum, it) => sum + signedVolume(it), 0) < 0;
  return isInsideOut ? triangles.map(([a, b, c]) => [a, c, b]) : triangles;
}

/** Sweeps a cross-section around the z axis. The cross-section may vary with the angle. */
export function revolve(
  sides: number,
  profile: (angle: number, side: number) => readonly ProfilePoint[],
): Solid {
  return skin(
    Array.from({ length: sides }, (_, side) => {
      const angle = (FULL_TURN * side) / sides;
      return profile(angle, side).map(([radius, z, twist = 0]) => polar(radius, angle + twist, z));
    }),
  );
}

/** Joins convex cross-sections, and closes both ends. */
export function loft(sections: readonly (readonly Point[])[]): Solid {
  const cap = (section: readonly Point[] = []) => section.map(() => section[0] ?? ([0, 0, 0] as const));
  return skin([cap(sections[0]), ...sections, cap(sections.at(-1))]);
}

export function tube(outer: number, inner: number, height: number): Solid {
  return revolve(2 * HOLE_SIDES, () => [
    [inner, 0],
    [outer, 0],
    [outer, height],
    [inner, height],
  ]);
}

/** A square plate around the z axis, with a countersunk hole. */
export function drilledSquare(size: number, thickness: number, holeRadius: number): Solid {
  return revolve(HOLE_SIDES, (angle) => {
    const edge = size / 2 / Math.max(Math.abs(Math.cos(angle)), Math.abs(Math.sin(angle)));
    return [
      [holeRadius, 0],
      [edge, 0],
      [edge, thickness],
      [holeRadius + thickness / 2, thickness],
      [holeRadius, thickness / 2],
    ];
  });
}

/** `move` must not mirror the solid, or its triangles would face inwards. */
export function moved(solid: Solid, move: (point: Point) => Point): Solid {
  return solid.map(([a, b, c]) => [move(a), move(b), move(c)]);
}

export function meshOf(solid: Solid): Mesh {
  const mesh = new Float32Array(solid.length * 9);
  for (const [at, [a, b, c]] of solid.entries()) mesh.set([...a, ...b, ...c], at * 9);
  return mesh;
}

/** A binary STL file. The comment is part of the file, so another comment gives another digest. */
export function stlOf(mesh: Mesh, comment: string): Uint8Array {
  const triangles = mesh.length / 9;
  const bytes = Buffer.alloc(STL_HEADER_BYTES + triangles * STL_TRIANGLE_BYTES);
  bytes.write(comment, 0, STL_COMMENT_BYTES);
  bytes.writeUInt32LE(triangles, STL_COMMENT_BYTES);
  for (const [at, value] of mesh.entries()) {
    const triangle = STL_HEADER_BYTES + Math.floor(at / 9) * STL_TRIANGLE_BYTES;
    bytes.writeFloatLE(value, triangle + STL_NORMAL_BYTES + (at % 9) * 4);
  }
  return bytes;
}
