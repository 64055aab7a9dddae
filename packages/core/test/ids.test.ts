import * as core from "@touchmark/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";

const KINDS = ["acct", "mach", "lot", "dsgn", "vers", "hold", "ordr", "rfq", "unit", "seal"];

function code(result: unknown): string | undefined {
  return core.isRejection(result) ? result.code : undefined;
}

/** An independent bech32m encoder that adds a valid checksum to arbitrary 5-bit words. */
function encodeWords(prefix: string, words: readonly number[]): string {
  const terms = [0x3b6a57b2n, 0x26508e6dn, 0x1ea119fan, 0x3d4233ddn, 0x2a1462b3n];
  const codes = [...prefix].map((letter) => letter.charCodeAt(0));
  const all = [...codes.map((it) => it >> 5), 0, ...codes.map((it) => it & 31), ...words, 0, 0, 0, 0, 0, 0];
  const sum = all.reduce((state, value) => {
    const shifted = ((state & 0x1ffffffn) << 5n) ^ BigInt(value);
    return terms.reduce((it, term, bit) => ((state >> BigInt(25 + bit)) & 1n ? it ^ term : it), shifted);
  }, 1n);
  const checks = [5, 4, 3, 2, 1, 0].map((at) => Number(((sum ^ 0x2bc830a3n) >> BigInt(5 * at)) & 31n));
  const letters = [...words, ...checks].map((word) => "qpzry9x8gf2tvdw0s3jn54khce6mua7l".charAt(word));
  return `${prefix}1${letters.join("")}`;
}

describe("W-11 id strings", () => {
  // The BIP-350 test vectors that are lowercase and byte-aligned, followed by its invalid ones.
  test("W-11 the valid BIP-350 strings round-trip", () => {
    const valid = [
      "a1lqfn3a",
      "an83characterlonghumanreadablepartthatcontainsthetheexcludedcharactersbioandnumber11sg7hg6",
      "?1v759aa",
    ];
    for (const text of valid) {
      const parsed = core.fromBech32m(text);
      if (core.isRejection(parsed)) throw new Error(`${text}: ${parsed}`);
      expect(core.toBech32m(parsed.prefix, parsed.bytes)).toBe(text);
    }
  });

  test.each([
    ["\u00201xj0phk", "TEXT_PREFIX"],
    [
      "an84characterslonghumanreadablepartthatcontainsthetheexcludedcharactersbioandnumber11d6pts4",
      "TEXT_LENGTH",
    ],
    ["qyrz8wqd2c9m", "TEXT_PREFIX"],
    ["1qyrz8wqd2c9m", "TEXT_PREFIX"],
    ["y1b0jsk6g", "TEXT_CHARACTER"],
    ["lt1igcx5c0", "TEXT_CHARACTER"],
    ["in1muywd", "TEXT_LENGTH"],
    ["mm1crxm3i", "TEXT_CHARACTER"],
    ["au1s5cgom", "TEXT_CHARACTER"],
    ["16plkw9", "TEXT_PREFIX"],
    ["a1lqfn3a".toUpperCase(), "TEXT_CASE"],
    ["a1lqfn3q", "TEXT_CHECKSUM"],
  ])("W-11 %s is rejected with %s", (text, expected) => {
    expect(code(core.fromBech32m(text))).toBe(expected);
  });

  test("W-11 padding bits must be zero, so that each value has one spelling", () => {
    expect(code(core.fromBech32m(encodeWords("lot", [0])))).toBe("TEXT_PADDING");
    expect(code(core.fromBech32m(encodeWords("lot", [0, 1])))).toBe("TEXT_PADDING");
    expect(core.fromBech32m(encodeWords("lot", [0, 4]))).toEqual({ prefix: "lot", bytes: Uint8Array.of(1) });
  });

  test("W-11 every id round-trips, and an id of another kind is rejected", async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...KINDS),
        fc.uint8Array({ minLength: 20, maxLength: 20 }),
        (kind, bytes) => {
          const text = core.idToText(kind, core.toId(kind, bytes));
          expect(text.startsWith(`${kind}1`)).toBe(true);
          expect(core.idFromText(kind, text)).toEqual(bytes);
          const other = kind === "lot" ? "unit" : "lot";
          expect(String(core.idFromText(other, text))).toBe(`ID_KIND want=${other} got=${kind}`);
        },
      ),
    );
  });

  test("W-11 encoding with an invalid prefix or length fails an assertion", () => {
    for (const prefix of ["", "Lot", "lot lot", "\u00e9", "a".repeat(60)]) {
      expect(() => core.toBech32m(prefix, new Uint8Array(20))).toThrow(core.AssertionFailed);
    }
    expect(core.toBech32m("a".repeat(51), new Uint8Array(20))).toHaveLength(core.BECH32M_CHARACTERS_MAX);
    expect(() => core.toBech32m("lot", new Uint8Array(51))).toThrow(core.AssertionFailed);
  });

  test("W-11 an id of the wrong length is rejected as a string and as bytes", () => {
    expect(code(core.idFromText("lot", core.toBech32m("lot", new Uint8Array(19))))).toBe("ID_LENGTH");
    expect(code(core.idFromText("lot", "nonsense"))).toBe("TEXT_PREFIX");
    expect(() => core.toId("lot", new Uint8Array(21))).toThrow(core.AssertionFailed);
    expect(() => core.toTxid(new Uint8Array(31))).toThrow(core.AssertionFailed);
    expect(code(core.decode(core.idSchema("lot"), new Uint8Array([0xc4, 19, ...new Uint8Array(19)])))).toBe(
      "CODEC_LENGTH",
    );
  });

  test("W-11 up to four wrong characters are always detected", () => {
    const prng = new core.Prng(4);
    const alphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    for (let i = 0; i < 2_000; i++) {
      const text = core.idToText("seal", core.toId("seal", prng.bytes(20)));
      const characters = [...text];
      for (let wrong = prng.between(1, 4); wrong > 0; wrong--) {
        characters[prng.between(5, text.length - 1)] = alphabet.charAt(prng.below(32));
      }
      const corrupted = characters.join("");
      if (corrupted !== text) expect(core.isRejection(core.idFromText("seal", corrupted))).toBe(true);
    }
  });
});

describe("W-10 id derivation", () => {
  const cause = core.portableHasher.sha256(core.utf8ToBytes("cause"));
  const derive = (kind: core.IdKind, opIndex: number, item: number) =>
    core.bytesToHex(core.deriveId(core.portableHasher, kind, cause, opIndex, item));

  test("W-10 a derived id matches a known value", () => {
    // Computed independently with Python's hashlib.
    expect(derive("lot", 0, 0)).toBe("8f50876fe010d63ae12b34e4888d3a60177e7812");
  });

  test("W-10 an id's preimage cannot be the preimage of a domain digest", () => {
    const preimages: Uint8Array[] = [];
    const recording: core.Hasher = {
      ...core.portableHasher,
      sha256(bytes) {
        preimages.push(bytes);
        return core.portableHasher.sha256(bytes);
      },
    };
    core.deriveId(recording, "lot", cause, 0, 0);
    const [preimage] = preimages;
    // Every domain preimage starts with this prefix, after the length byte.
    const tag = core.must(preimage, "the preimage of an id").subarray(1, 1 + core.DOMAIN_PREFIX.length);
    expect(core.bytesToUtf8(tag)).not.toBe(core.DOMAIN_PREFIX);
  });

  test("W-10 different kinds, operations and items give different ids", () => {
    const ids = new Set<string>();
    for (const kind of KINDS) {
      for (let op = 0; op < 5; op++) for (let item = 0; item < 5; item++) ids.add(derive(kind, op, item));
    }
    expect(ids.size).toBe(KINDS.length * 25);
  });
});
