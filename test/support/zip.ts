import { crc32, deflateRawSync } from "node:zlib";

export interface ZipEntry {
  readonly name: string;
  readonly content: string | Buffer;
  /** Lets an entry lie about its size. */
  readonly declaredSize?: number;
  /** Lets an entry lie about its checksum. */
  readonly declaredCrc?: number;
}

export function zip(entries: readonly ZipEntry[]): Buffer {
  const u16 = (...values: number[]) => Buffer.from(Uint16Array.from(values).buffer);
  const u32 = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer);
  const body: Buffer[] = [];
  const directory: Buffer[] = [];
  let offset = 0;
  for (const { name, content, declaredSize, declaredCrc } of entries) {
    const data = deflateRawSync(content);
    const sizes = u32(declaredCrc ?? crc32(content), data.length, declaredSize ?? Buffer.byteLength(content));
    const header = Buffer.concat([u16(20, 0, 8, 0, 33), sizes, u16(name.length, 0)]);
    const local = Buffer.concat([u32(0x04034b50), header, Buffer.from(name), data]);
    directory.push(u32(0x02014b50), u16(20), header, u16(0, 0, 0), u32(0, offset), Buffer.from(name));
    body.push(local);
    offset += local.length;
  }
  const listing = Buffer.concat(directory);
  const end = [
    u32(0x06054b50),
    u16(0, 0, entries.length, entries.length),
    u32(listing.length, offset),
    u16(0),
  ];
  return Buffer.concat([...body, listing, ...end]);
}
