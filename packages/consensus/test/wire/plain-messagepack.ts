/**
 * An independent MessagePack reader that knows nothing about schemas or canonical forms. It returns integers
 * as decimal strings and binary values as hex.
 */
export function readPlain(bytes: Uint8Array): unknown {
  const buffer = Buffer.from(bytes);
  let at = 0;
  const take = (count: number): Buffer => {
    if (at + count > buffer.length) throw new Error("unexpected end of input");
    at += count;
    return buffer.subarray(at - count, at);
  };
  const readUint = (count: number): number => take(count).readUIntBE(0, count);
  const list = (length: number): unknown[] => Array.from({ length }, () => value());
  function value(): unknown {
    const marker = readUint(1);
    if (marker < 0x80) return `${marker}`;
    if (marker >= 0x90 && marker < 0xa0) return list(marker - 0x90);
    if (marker >= 0xa0 && marker < 0xc0) return take(marker - 0xa0).toString();
    if (marker === 0xc0) return null;
    if (marker === 0xc2 || marker === 0xc3) return marker === 0xc3;
    if (marker >= 0xc4 && marker <= 0xc6) return take(readUint(2 ** (marker - 0xc4))).toString("hex");
    if (marker >= 0xcc && marker <= 0xce) return `${readUint(2 ** (marker - 0xcc))}`;
    if (marker === 0xcf) return `${take(8).readBigUInt64BE()}`;
    if (marker === 0xdc || marker === 0xdd) return list(readUint(marker === 0xdc ? 2 : 4));
    throw new Error(`unexpected MessagePack marker 0x${marker.toString(16)}`);
  }
  const result = value();
  if (at !== buffer.length) throw new Error("trailing bytes after the value");
  return result;
}
