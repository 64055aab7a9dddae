import * as core from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import * as consensus from "../../src/index.ts";
import { CHAIN, committeeOf, digestOf, EPOCH, SAMPLES, signerAt, verifierOf } from "./signed-world.ts";

const VERIFIER = verifierOf();
const verifyCode = (message: consensus.Message, verifier = VERIFIER): string => {
  const result = verifier.verify(message);
  return core.isRejection(result) ? result.code : "verified";
};

/** The message kinds that carry no signature. */
const UNSIGNED = new Set("offer getBatches getCut cut getBlock ping getSnapshot getChunks chunk".split(" "));
const SIGNED = Object.entries(SAMPLES).filter(([, message]) => !UNSIGNED.has(message.kind));

describe("valid messages", () => {
  test.each(Object.entries(SAMPLES))("M-2 %s is verified and returned unchanged", (_, message) => {
    expect(VERIFIER.verify(message)).toBe(message);
  });

  test("M-2 the portable verifier accepts them too", () => {
    const portable = verifierOf(CHAIN, core.portableVerifier);
    for (const name of ["batch", "prepare", "finality"])
      expect(verifyCode(core.must(SAMPLES[name], "sample"), portable)).toBe("verified");
  });
});

describe("a block with hundreds of signatures", () => {
  const block = SAMPLES["block"];
  if (block?.kind !== "block") throw new Error("expected a sample of a block");
  const valid = core.must(block.batches[0], "a batch");
  const forged = { ...valid, seq: core.Seq.of(valid.seq + 1) };
  const batches = Array.from({ length: 300 }, () => valid);

  test("M-2 is rejected for one false signature at any position", () => {
    expect(verifyCode({ ...block, batches })).toBe("verified");
    for (const at of [0, 127, 128, 299]) {
      expect(verifyCode({ ...block, batches: batches.with(at, forged) }), `${at}`).toBe("BAD_SIGNATURE");
    }
  });

  test("N-623 is rejected without checking most signatures, if the first is false", () => {
    let checked = 0;
    const counting = verifierOf(CHAIN, {
      verify: (item) => nativeVerifier.verify(item),
      verifyBatch(items) {
        checked += items.length;
        return nativeVerifier.verifyBatch(items);
      },
    });

    expect(verifyCode({ ...block, batches: batches.with(0, forged) }, counting)).toBe("BAD_SIGNATURE");
    expect(checked).toBeLessThan(batches.length / 2);
  });
});

describe("replay across chains and epochs", () => {
  test.each(SIGNED)("M-1 %s is rejected on another chain", (_, message) => {
    const other = verifierOf({ ...CHAIN, chainId: "golden-chaim" });
    // A certificate's cut digest is checked before its signatures.
    expect(["BAD_SIGNATURE", "CERTIFICATE_MISMATCH"]).toContain(verifyCode(message, other));
  });

  test.each(SIGNED)(
    "M-2 %s from an unknown epoch is rejected, unless it contains only batches",
    (_, message) => {
      const none = new consensus.MessageVerifier(CHAIN, () => undefined, {
        verify: () => true,
        verifyBatch: (items) => new Uint8Array(items.length).fill(1),
      });
      const onlyBatches = message.kind === "batch" || message.kind === "evidence";
      expect(verifyCode(message, none)).toBe(onlyBatches ? "verified" : "UNKNOWN_EPOCH");
    },
  );

  test.each(SIGNED)("M-1 %s is rejected under another epoch, even with the same validators", (_, message) => {
    const sameSet = new consensus.MessageVerifier(
      CHAIN,
      (epoch) =>
        epoch <= EPOCH + 1 ? new consensus.Committee(epoch, committeeOf(EPOCH)?.keys ?? []) : undefined,
      nativeVerifier,
    );
    const bumped = bumpEpochs(message) as consensus.Message;
    expect(["BAD_SIGNATURE", "CERTIFICATE_MISMATCH"]).toContain(verifyCode(bumped, sameSet));
  });
});

function bumpEpochs(value: unknown): unknown {
  if (value instanceof Uint8Array || typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(bumpEpochs);
  return Object.fromEntries(
    Object.entries(value).map(([name, it]) => [name, name === "epoch" ? Number(it) + 1 : bumpEpochs(it)]),
  );
}

/** Yields one copy of the message per field, with that field changed, and the field's path. */
function* tampered(value: unknown, path = ""): Generator<readonly [path: string, value: unknown]> {
  if (value instanceof Uint8Array) {
    for (const at of [0, value.length - 1]) {
      const bytes = value.slice();
      bytes[at] = core.byteAt(bytes, at) ^ 1;
      yield [`${path}(${at})`, bytes];
    }
  } else if (typeof value === "number") yield [path, path.endsWith("validator") ? value ^ 1 : value + 1];
  else if (typeof value === "bigint") yield [path, value + 1n];
  else if (Array.isArray(value)) {
    for (const [i, item] of value.entries())
      for (const [at, it] of tampered(item, `${path}[${i}]`)) yield [at, value.with(i, it)];
    if (value.length > 0) yield [`${path} shorter`, value.slice(0, -1)];
    if (value.length > 0) yield [`${path} longer`, [...value, value[value.length - 1]]];
    if (value.length > 1) yield [`${path} reversed`, value.toReversed()];
  } else if (typeof value === "object" && value !== null) {
    for (const [name, item] of Object.entries(value)) {
      if (name === "kind") continue;
      for (const [at, it] of tampered(item, `${path}.${name}`)) yield [at, { ...value, [name]: it }];
    }
  }
}

describe("tampering", () => {
  test.each(SIGNED)("M-1, M-2 changing any field of %s makes it invalid", (_, message) => {
    let count = 0;
    for (const [path, value] of tampered(message)) {
      const changed = core.validate(consensus.message, value);
      // A block may come with any subset of its batches, because each is checked by digest.
      if (core.isRejection(changed) || (message.kind === "block" && path.startsWith(".batches "))) continue;
      // M-3: fewer signers are valid too.
      if (message.kind === "custom" && path === ".signers shorter") continue;
      count++;
      if (verifyCode(changed) === "verified") throw new Error(`changing ${path} was not detected`);
    }
    expect(count).toBeGreaterThan(3);
  });

  test("M-1, M-2 flipping a bit of a signed message makes it invalid", () => {
    const prng = new core.Prng(5);
    const flips = sampleSize({ quick: 80, full: 400 });
    let checked = 0;
    for (const [name, message] of SIGNED) {
      const bytes = core.encode(consensus.message, message);
      for (let i = 0; i < flips; i++) {
        const at = prng.below(bytes.length);
        const flipped = bytes.slice();
        flipped[at] = core.byteAt(flipped, at) ^ (1 << prng.below(8));
        const value = core.decode(consensus.message, flipped);
        if (core.isRejection(value) || UNSIGNED.has(value.kind)) continue;
        checked++;
        if (verifyCode(value) === "verified") throw new Error(`${name}: byte ${at}`);
      }
    }
    expect(checked).toBeGreaterThan(7.5 * flips);
  });

  test("M-1 a PREPARE signature is not valid for COMMIT", () => {
    const prepare = core.must(SAMPLES["prepare"], "sample");
    expect(verifyCode({ ...prepare, kind: "commit" } as consensus.Message)).toBe("BAD_SIGNATURE");
  });

  test("M-1 a signature over an untagged digest is rejected", () => {
    const raw = signerAt(2).sign(digestOf("anything"));
    const prepare = core.must(SAMPLES["prepare"], "sample");
    expect(verifyCode({ ...prepare, signature: raw } as consensus.Message)).toBe("BAD_SIGNATURE");
  });
});
