export function minTime<T extends bigint>(a: T, b: T): T {
  return a < b ? a : b;
}

export function maxTime<T extends bigint>(a: T, b: T): T {
  return a > b ? a : b;
}

export function compareTimes(a: bigint, b: bigint): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
