import { createHash } from "node:crypto";
import { bytesToHex, DIGEST_BYTES, portableHasher } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { loadPairHash } from "../native/hasher.ts";

const PAIR_BYTES = 2 * DIGEST_BYTES;

describe("the native hasher", () => {
  test("W-9 matches the portable hasher for every length from 0 to 300 bytes", () => {
    for (let length = 0; length <= 300; length++) {
      const bytes = Uint8Array.from({ length }, (_, index) => (index * 7 + length) & 0xff);
      const digest = nativeHasher.sha256(bytes);
      expect(bytesToHex(digest)).toBe(bytesToHex(portableHasher.sha256(bytes)));
      expect(bytesToHex(digest)).toBe(createHash("sha256").update(bytes).digest("hex"));
    }
  });

  test("W-9 matches the portable hasher for views at any offset", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 2_000 }), fc.nat(40), (bytes, offset) => {
        const larger = new Uint8Array(bytes.length + offset + 3).fill(0xaa);
        larger.set(bytes, offset);
        const view = larger.subarray(offset, offset + bytes.length);
        expect(bytesToHex(nativeHasher.sha256(view))).toBe(bytesToHex(portableHasher.sha256(bytes)));
      }),
    );
  });

  test("W-9 hashing in chunks equals hashing the whole input, natively and portably", async () => {
    await fc.assert(
      fc.property(fc.array(fc.uint8Array({ maxLength: 200 })), (chunks) => {
        for (const hasher of [nativeHasher, portableHasher]) {
          const hash = hasher.createSha256();
          for (const chunk of chunks) hash.update(chunk);
          expect(hash.digest()).toEqual(portableHasher.sha256(Buffer.concat(chunks)));
        }
      }),
    );
  });

  test("W-9 returns each digest in a new 32-byte array", () => {
    for (const length of [0, 40, 100, 1_000]) {
      const first = nativeHasher.sha256(new Uint8Array(length));
      const before = bytesToHex(first);
      nativeHasher.sha256(new Uint8Array(length).fill(1));
      expect(bytesToHex(first)).toBe(before);
      expect(first.buffer.byteLength).toBe(DIGEST_BYTES);
      expect(Object.getPrototypeOf(first)).toBe(Uint8Array.prototype);
    }
  });

  test("W-9 matches the portable hasher for levels of any size", async () => {
    const pairs = fc
      .nat(70)
      .chain((count) => fc.uint8Array({ minLength: count * PAIR_BYTES, maxLength: count * PAIR_BYTES }));
    await fc.assert(
      fc.property(pairs, (level) => {
        expect(nativeHasher.sha256Pairs(level)).toEqual(portableHasher.sha256Pairs(level));
      }),
    );
  });

  test("W-9 both hashers throw on an incomplete pair", () => {
    for (const hasher of [nativeHasher, portableHasher]) {
      expect(() => hasher.sha256Pairs(new Uint8Array(DIGEST_BYTES))).toThrow("whole pairs");
    }
  });

  test("W-9 sha256Pairs writes only to the given output buffer", () => {
    const level = Uint8Array.from({ length: 5 * PAIR_BYTES }, (_, index) => index & 0xff);
    for (const hasher of [nativeHasher, portableHasher]) {
      const larger = new Uint8Array(7 * DIGEST_BYTES).fill(0xaa);
      const output = larger.subarray(DIGEST_BYTES, 6 * DIGEST_BYTES);
      expect(hasher.sha256Pairs(level, output)).toBe(output);
      expect(output).toEqual(portableHasher.sha256Pairs(level));
      expect(larger.subarray(0, DIGEST_BYTES)).toEqual(new Uint8Array(DIGEST_BYTES).fill(0xaa));
      expect(larger.subarray(6 * DIGEST_BYTES)).toEqual(new Uint8Array(DIGEST_BYTES).fill(0xaa));
      const short = new Uint8Array(DIGEST_BYTES);
      expect(() => hasher.sha256Pairs(level, short)).toThrow("half as long");
    }
  });
});

describe("loading hashtree", () => {
  test("W-29 falls back to OpenSSL, with the same digests, if hashtree has no build", async () => {
    const hashPairs = await loadPairHash(() => Promise.reject(new Error("Cannot find native binding")));
    for (const pairs of [0, 1, 2, 65]) {
      const level = Uint8Array.from({ length: pairs * PAIR_BYTES }, (_, index) => (index * 3) & 0xff);
      expect(hashPairs(level)).toEqual(portableHasher.sha256Pairs(level));
    }
    expect(() => hashPairs(new Uint8Array(DIGEST_BYTES))).toThrow("whole pairs");
  });

  test("W-29 fails if the build hashes one level size incorrectly", async () => {
    const faulty = {
      hashInto(level: Uint8Array, digests: Uint8Array) {
        digests.set(portableHasher.sha256Pairs(level));
        if (level.length === 16 * PAIR_BYTES) digests[15 * DIGEST_BYTES] = 0;
      },
    };
    await expect(loadPairHash(() => Promise.resolve(faulty))).rejects.toThrow("wrong digests for 16 pairs");
  });
});
