import { hash } from "node:crypto";
import { SECRET } from "../../support/genesis.ts";

/** Formats a value for comparison: bytes as hex, numbers and bigints alike, and fields sorted by name. */
export function show(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  if (Array.isArray(value)) return `[${value.map(show).join(" ")}]`;
  if (typeof value !== "object" || value === null) return String(value);
  const fields = Object.entries(value).filter(([, it]) => it !== undefined);
  return `{${fields
    .map(([name, it]) => `${name}:${show(it)}`)
    .sort()
    .join(" ")}}`;
}

export function lengthPrefixed(text: string): Buffer {
  return Buffer.concat([Buffer.from([text.length]), Buffer.from(text)]);
}

export function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** W-10: the seed of the ids that a transaction with this signature creates, or else a timer. */
export function seedOf(cause: Uint8Array, signature?: Uint8Array): string {
  const mask = Buffer.from(signature?.subarray(32) ?? SECRET);
  return show(cause.map((byte, at) => byte ^ mask.readUInt8(at)));
}

/** W-10: derives an entity id without using the ledger's code. */
export function idOf(kind: string, cause: string, opIndex: number, item: number): string {
  const parts = [lengthPrefixed("touchmark/v1-id"), lengthPrefixed(kind), Buffer.from(cause, "hex")];
  return hash("sha256", Buffer.concat([...parts, uint32(opIndex), uint32(item)]), "hex").slice(0, 40);
}

/**
 * L-10: derives the id of a single-entity timer. The MessagePack value, [kind, 20-byte id], is encoded by
 * hand.
 */
export function timerIdOf(chainId: string, kind: number, due: bigint, entity: string): string {
  const dueBytes = Buffer.alloc(8);
  dueBytes.writeBigUInt64BE(due);
  const kindBytes = kind < 256 ? [0xcc, kind] : [0xcd, kind >> 8, kind & 255];
  const value = Buffer.from([0x92, ...kindBytes, 0xc4, 20, ...Buffer.from(entity, "hex")]);
  const domain = [lengthPrefixed("touchmark/v1/timer"), lengthPrefixed(chainId), Buffer.alloc(8)];
  return hash("sha256", Buffer.concat([...domain, dueBytes, value, SECRET]), "hex");
}
