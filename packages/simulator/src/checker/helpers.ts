import { bytesToHex } from "@touchmark/core";

export function compareBigints(a: bigint, b: bigint): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

export function latest(first: bigint, ...others: readonly bigint[]): bigint {
  let max = first;
  for (const it of others) if (it > max) max = it;
  return max;
}

export function earliest(first: bigint, ...others: readonly bigint[]): bigint {
  let min = first;
  for (const it of others) if (it < min) min = it;
  return min;
}

const SHOWN_DIGITS = 8;

function keyToBytes(key: string): Uint8Array {
  return Uint8Array.from(key, (character) => character.charCodeAt(0));
}

/** A short hex prefix for violation messages. Traces use the same prefix, so it can be searched for. */
export function nameOfBytes(bytes: Uint8Array): string {
  return bytesToHex(bytes).slice(0, SHOWN_DIGITS);
}

export function nameOfKey(key: string): string {
  return nameOfBytes(keyToBytes(key));
}

export function nameOfTransaction(txid: Uint8Array | string): string {
  return `transaction ${typeof txid === "string" ? nameOfKey(txid) : nameOfBytes(txid)}`;
}

export function nameOfLane(lane: string): string {
  return `lane ${nameOfKey(lane)}`;
}
