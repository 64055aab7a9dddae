import { hash } from "node:crypto";

/** Any value as text: bytes in hex, numbers of either type alike, fields in the order of their names. */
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

function lengthBefore(text: string): Buffer {
  return Buffer.concat([Buffer.from([text.length]), Buffer.from(text)]);
}

function number(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** W-10: by hand. */
export function idOf(kind: string, cause: string, opIndex: number, item: number): string {
  const parts = [lengthBefore("touchmark/v1-id"), lengthBefore(kind), Buffer.from(cause, "hex")];
  return hash("sha256", Buffer.concat([...parts, number(opIndex), number(item)]), "hex").slice(0, 40);
}

/** L-10: the id of a timer that names one thing; by hand, in MessagePack: a list of its number and 20 bytes. */
export function timerIdOf(chainId: string, kind: number, due: bigint, entity: string): string {
  const dueBytes = Buffer.alloc(8);
  dueBytes.writeBigUInt64BE(due);
  const kindBytes = kind < 256 ? [0xcc, kind] : [0xcd, kind >> 8, kind & 255];
  const value = Buffer.from([0x92, ...kindBytes, 0xc4, 20, ...Buffer.from(entity, "hex")]);
  const domain = [lengthBefore("touchmark/v1/timer"), lengthBefore(chainId), Buffer.alloc(8)];
  return hash("sha256", Buffer.concat([...domain, dueBytes, value]), "hex");
}
