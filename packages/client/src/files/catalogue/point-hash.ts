import type { Point } from "./mesh.ts";

/** CAD programs write a shared vertex as 0 in one triangle, and as -0 or 3e-16 in the next. */
const ROUNDING_NOISE = 1e-9;
/** With a known key, an open surface could be given an edge sum of zero. */
const [HASH_KEY = 1] = crypto.getRandomValues(new Int32Array(1));
const FLOAT = new Float32Array(1);
const FLOAT_BITS = new Int32Array(FLOAT.buffer);

/** The finaliser of MurmurHash3. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85eb_ca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35);
  return second ^ (second >>> 16);
}

function bitsOf(coordinate: number): number {
  FLOAT[0] = Math.abs(coordinate) < ROUNDING_NOISE ? 0 : coordinate;
  return FLOAT_BITS[0] ?? 0;
}

export function hashPoint(point: Point): number {
  return mix(mix(mix(bitsOf(point[0]) + HASH_KEY) + bitsOf(point[1])) + bitsOf(point[2]));
}

export function hashEdge(from: number, to: number): number {
  return mix(mix(from) + to) - mix(mix(to) + from);
}

/** Ignores the same rounding noise as `hashPoint`, so that a model cannot fill a hash table with collisions. */
export function isSamePoint(a: Point, b: Point): boolean {
  return bitsOf(a[0]) === bitsOf(b[0]) && bitsOf(a[1]) === bitsOf(b[1]) && bitsOf(a[2]) === bitsOf(b[2]);
}
