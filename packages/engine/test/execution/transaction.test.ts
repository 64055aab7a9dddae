import {
  type CodecCode,
  concatBytes,
  encode,
  isRejection,
  Nanos,
  portableHasher,
  portableVerifier,
  SIGNATURE_BYTES,
  toId,
} from "@touchmark/core";
import {
  decodeTransaction,
  envelopeSchema,
  OPS_MAX,
  senderOf,
  signedItemOf,
  signTransaction,
  TRANSACTION_BYTES_MAX,
  type TransactionCode,
  toMetadata,
  transactionPrefix,
  validUntilOf,
} from "@touchmark/engine";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { keyOf, signerOf } from "../support/parties.ts";
import { testLedger } from "../support/test-domain.ts";

const { registry } = testLedger;

const schema = envelopeSchema(registry);
const hasher = portableHasher;
const AT = Nanos.of(1_790_000_000_000_000_000n);

function transferOf(amount: number) {
  return { kind: "pay.transfer", to: toId("acct", new Uint8Array(20).fill(2)), currency: "EUR", amount };
}

function signed(
  ops: readonly { readonly kind: string }[] = [transferOf(5)],
  chainId = "story-0011223344556677",
): Uint8Array {
  return signTransaction(schema, hasher, signerOf("Ada"), {
    chainId,
    for: undefined,
    at: AT,
    validUntil: AT,
    ops,
  });
}

function codeFor(bytes: Uint8Array): TransactionCode | "ok" {
  const result = decodeTransaction(schema, hasher, bytes);
  return isRejection(result) ? result.code : "ok";
}

function isValid(bytes: Uint8Array): boolean {
  const result = decodeTransaction(schema, hasher, bytes);
  return !isRejection(result) && portableVerifier.verify(signedItemOf(hasher, result, bytes));
}

test("L-2 a signed transaction decodes to its fields, and its txid is the digest of its bytes", () => {
  const bytes = signed();
  const transaction = mustDecode(bytes);
  expect(transaction).toMatchObject({ for: undefined, at: AT, validUntil: AT, ops: [transferOf(5)] });
  expect(transaction.sender).toEqual(keyOf("Ada"));
  expect(transaction.txid).toEqual(hasher.sha256(bytes));
  expect(toMetadata(transaction)).toEqual({
    txid: transaction.txid,
    sender: keyOf("Ada"),
    validUntil: AT,
    bytes: bytes.length,
  });
  expect(isValid(bytes)).toBe(true);
});

test("L-2 the signature is the last 66 bytes and covers every byte before them", () => {
  const bytes = signed();
  expect([...bytes.subarray(-66, -64)]).toEqual([0xc4, SIGNATURE_BYTES]);
  for (let at = 0; at < bytes.length; at += 3) {
    const changed = bytes.slice();
    changed[at] = (changed[at] ?? 0) ^ 1;
    expect(isValid(changed)).toBe(false);
  }
});

test("L-2 a signature for one chain is invalid on another", () => {
  const original = signed();
  const otherChain = signed([transferOf(5)], "story-7766554433221100");
  const moved = concatBytes(otherChain.subarray(0, -SIGNATURE_BYTES), original.subarray(-SIGNATURE_BYTES));
  expect(isValid(otherChain)).toBe(true);
  expect(isValid(moved)).toBe(false);
});

test("L-2 senderOf reads the sender from the prefix, and only for the right chain", () => {
  const prefix = transactionPrefix("story-0011223344556677");
  expect(senderOf(prefix, signed())).toEqual(keyOf("Ada"));
  expect(senderOf(prefix, signed([transferOf(5)], "story-7766554433221100"))).toBe(undefined);
  expect(senderOf(prefix, signed().subarray(0, prefix.length + 31))).toBe(undefined);
  expect(senderOf(prefix, concatBytes(Uint8Array.of(0x96), signed().subarray(1)))).toBe(undefined);
});

const REJECTED: readonly (readonly [
  what: string,
  bytes: () => Uint8Array,
  code: CodecCode | "TRANSACTION_TOO_LONG",
])[] = [
  ["nothing", () => new Uint8Array(), "CODEC_TRUNCATED"],
  ["a truncated transaction", () => signed().subarray(0, -1), "CODEC_TRUNCATED"],
  ["a trailing byte", () => concatBytes(signed(), Uint8Array.of(0)), "CODEC_TRAILING"],
  ["a wrong field count", () => concatBytes(Uint8Array.of(0x96), signed().subarray(1)), "CODEC_LENGTH"],
  ["a value that is not a list", () => Uint8Array.of(0xc0), "CODEC_TYPE"],
  ["an oversized transaction", () => new Uint8Array(TRANSACTION_BYTES_MAX + 1), "TRANSACTION_TOO_LONG"],
];

test.each(REJECTED)("L-2 %s is rejected with a code", (_, bytes, code) => {
  expect(codeFor(bytes())).toBe(code);
});

/** An encoded envelope whose operation list is replaced by these raw bytes. */
function withOps(ops: readonly number[]): Uint8Array {
  const bytes = signed();
  const empty = encode(schema, { ...mustDecode(bytes), ops: [transferOf(5)] });
  const op = encode(registry.operationSchema, transferOf(5));
  const start = empty.length - 66 - op.length - 1;
  return concatBytes(empty.subarray(0, start), Uint8Array.from(ops), empty.subarray(-66));
}

function mustDecode(bytes: Uint8Array) {
  const transaction = decodeTransaction(schema, hasher, bytes);
  if (isRejection(transaction)) throw new Error(transaction.code);
  return transaction;
}

test("L-2 an empty operation list, an unknown operation and wrong fields are rejected with a code", () => {
  expect(codeFor(withOps([0x90]))).toBe("CODEC_LENGTH");
  expect(codeFor(withOps([0x91, 0x91, 0x00]))).toBe("CODEC_UNKNOWN_KIND");
  // pay.void with an extra field.
  expect(codeFor(withOps([0x91, 0x93, 0xcd, 0x02, 0x0b, 0xc0, 0xc0]))).toBe("CODEC_LENGTH");
  // 520 in a non-canonical encoding.
  expect(codeFor(withOps([0x91, 0x92, 0xce, 0, 0, 0x02, 0x08, 0xc0]))).toBe("CODEC_NON_CANONICAL");
  expect(codeFor(withOps([0xdc, 0, 1]))).toBe("CODEC_NON_CANONICAL");
});

test("L-2 64 operations are accepted and 65 are rejected", () => {
  const ops = (count: number) => Array.from({ length: count }, (_, i) => transferOf(i + 1));
  expect(codeFor(signed(ops(OPS_MAX)))).toBe("ok");
  expect(() => signed(ops(OPS_MAX + 1))).toThrow("CODEC_LENGTH");
});

test("L-2 any bytes that decode are the canonical encoding of the result", async () => {
  const good = signed([transferOf(5), transferOf(700)]);
  await fc.assert(
    fc.property(fc.nat(good.length - 1), fc.nat(255), (at, byte) => {
      const changed = good.slice();
      changed[at] = byte;
      const transaction = decodeTransaction(schema, hasher, changed);
      if (!isRejection(transaction)) expect(encode(schema, transaction)).toEqual(changed);
    }),
    { numRuns: 2_000, seed: 1 },
  );
});

test("N-68 validUntilOf reads the expiry from the header alone", () => {
  const validUntil = Nanos.of(AT + 7n);
  for (const actsFor of [undefined, toId("acct", new Uint8Array(20))]) {
    const fields = { chainId: "story", for: actsFor, at: AT, validUntil, ops: [transferOf(5)] };
    const bytes = signTransaction(schema, hasher, signerOf("Ada"), fields);
    const read = Array.from(bytes, (_, length) => validUntilOf(bytes.subarray(0, length + 1)));
    expect([...new Set(read)]).toEqual([undefined, validUntil]);
    expect(read.indexOf(validUntil)).toBeLessThan(bytes.length - SIGNATURE_BYTES);
  }
});
