export function minTime<T extends bigint>(a: T, b: T): T {
  return a < b ? a : b;
}

export function maxTime<T extends bigint>(a: T, b: T): T {
  return a > b ? a : b;
}

export function compareTimes(a: bigint, b: bigint): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}
