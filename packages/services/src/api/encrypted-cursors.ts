import { Problem } from "@touchmark/api";
import { bytesToHex, decode, encode, isRejection, type Schema } from "@touchmark/core";
import type { Service } from "./service.ts";
import { cursorCipher } from "./state-queries.ts";

/** N-174: a cursor can describe a record or an event that the caller may not read. */
export function encryptedCursors<T>({ chain, salts }: Service, schema: Schema<T>) {
  const { encrypt, decrypt } = cursorCipher(chain, salts);
  return {
    write: (cursor: T | undefined) =>
      cursor === undefined ? undefined : encrypt(bytesToHex(encode(schema, cursor))),
    read(text: string | undefined): T | undefined {
      if (text === undefined) return undefined;
      const cursor = decode(schema, Buffer.from(decrypt(text), "hex"));
      if (isRejection(cursor)) {
        throw new Problem("PARAMETER_INVALID", "`after` must be the `next` value of the previous page.");
      }
      return cursor;
    },
  };
}
