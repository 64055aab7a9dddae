import {
  concatBytes,
  encode,
  isRegistrableKey,
  isRejection,
  must,
  Nanos,
  portableHasher,
  portableVerifier,
  type Result,
  toId,
  utf8ToBytes,
} from "@touchmark/core";
import { expect, test } from "vitest";
import {
  type GenesisBody,
  type GenesisCode,
  genesisSchema,
  initialStateOf,
} from "../../src/engine/genesis.ts";
import {
  decodeTransaction,
  envelopeSchema,
  signTransaction,
  TRANSACTION_BYTES_MAX,
  type TransactionCode,
} from "../../src/engine/transaction.ts";
import { registry } from "../../src/modules/all.ts";
import { genesisBodyOf, genesisBytesOf, genesisOf } from "../support/genesis.ts";
import { keyOf, signerOf } from "../support/parties.ts";

const hasher = portableHasher;
const ports = { hasher, verifier: portableVerifier, isRegistrableKey };
const schema = envelopeSchema(registry);

/** The types ask for a case of every code, and for none that there isn't. */
function entriesOf<Code extends string>(cases: Readonly<Record<Code, () => Uint8Array>>) {
  return Object.entries<() => Uint8Array>(cases).map(([code, bytes]) => ({ code, bytes }));
}

function codeOf(result: Result<unknown, string>): string {
  return isRejection(result) ? result.code : "ok";
}

/** Bytes that occur once in the whole, and others of the same number in their place. */
function replaced(whole: Uint8Array, part: Uint8Array, by: Uint8Array): Uint8Array {
  const at = Buffer.from(whole).indexOf(part);
  return concatBytes(whole.subarray(0, at), by, whole.subarray(at + part.length));
}

const AT = Nanos.of(1_790_000_000_000_000_000n);
const MOST = Number.MAX_SAFE_INTEGER;

function transfer(): Uint8Array {
  const to = toId("acct", new Uint8Array(20).fill(2));
  const ops = [{ kind: "pay.transfer", to, currency: "EUR", amount: MOST }];
  const envelope = { chainId: "story-0011223344556677", for: undefined, at: AT, validUntil: AT, ops };
  return signTransaction(schema, hasher, signerOf("Ada"), envelope);
}

/** 520 with a byte in front of it that says how it is written. */
const KIND = Uint8Array.of(0xcd, 0x02, 0x08);

/** W-7: in bytes a field has no name, so that one too many is CODEC_LENGTH. */
type BytesCode = Exclude<TransactionCode, "CODEC_UNKNOWN_FIELD">;

const TRANSACTIONS: Readonly<Record<BytesCode, () => Uint8Array>> = {
  TRANSACTION_TOO_LONG: () => new Uint8Array(TRANSACTION_BYTES_MAX + 1),
  CODEC_TRUNCATED: () => transfer().subarray(0, -1),
  CODEC_TRAILING: () => concatBytes(transfer(), Uint8Array.of(0)),
  CODEC_TYPE: () => Uint8Array.of(0xc0),
  CODEC_NON_CANONICAL: () => replaced(transfer(), KIND, Uint8Array.of(0xce, 0, 0, 0x02, 0x08)),
  CODEC_RANGE: () => {
    const written = new Uint8Array(8);
    new DataView(written.buffer).setBigUint64(0, BigInt(MOST));
    return replaced(transfer(), written, written.with(1, 0x20));
  },
  CODEC_LENGTH: () => replaced(transfer(), Uint8Array.of(0x94, ...KIND), Uint8Array.of(0x95, ...KIND)),
  CODEC_TEXT: () => replaced(transfer(), utf8ToBytes("story"), utf8ToBytes("story").with(0, 0xff)),
  CODEC_UNKNOWN_KIND: () => replaced(transfer(), KIND, KIND.with(2, 0xff)),
  CODEC_REFUSED: () => replaced(transfer(), utf8ToBytes("EUR"), utf8ToBytes("eur")),
};

test.each(entriesOf(TRANSACTIONS))("L-2 bytes that are no transaction come to $code", ({ code, bytes }) => {
  expect(codeOf(decodeTransaction(schema, hasher, transfer()))).toBe("ok");
  expect(codeOf(decodeTransaction(schema, hasher, bytes()))).toBe(code);
});

const body = genesisBodyOf();
const [first, ...others] = body.participants;
const reg = must(first, "a participant");

function withReg(changes: Partial<typeof reg>): Partial<GenesisBody> {
  return { participants: [{ ...reg, ...changes }, ...others] };
}

const GENESES: Readonly<Record<GenesisCode, () => Uint8Array>> = {
  GENESIS_MALFORMED: () => genesisBytesOf().subarray(1),
  GENESIS_DUPLICATE: () => genesisBytesOf({ arbiters: [keyOf("Arb"), keyOf("Arb")] }),
  GENESIS_KEY: () => {
    // Of small order (W-26). Nobody can sign for it, so the proofs are those of the whole.
    const changed = withReg({ key: new Uint8Array(32).with(0, 1) });
    return encode(genesisSchema, { ...genesisOf(body), body: { ...body, ...changed } });
  },
  GENESIS_PROOF: () => encode(genesisSchema, { ...genesisOf(body), body: { ...body, name: "another" } }),
  GENESIS_UNKNOWN_KEY: () => genesisBytesOf({ fund: keyOf("nobody") }),
  GENESIS_ROLE: () => genesisBytesOf({ arbiters: [keyOf("Cy")] }),
  GENESIS_SEATS: () =>
    genesisBytesOf({ validators: body.validators.map((it) => ({ ...it, participant: keyOf("Reg") })) }),
  GENESIS_PARAMETER: () =>
    genesisBytesOf({ parameters: [{ number: 4, value: { kind: "number", value: 1 } }] }),
};

test.each(entriesOf(GENESES))("L-20 bytes that begin no chain come to $code", ({ code, bytes }) => {
  expect(codeOf(initialStateOf(ports, genesisBytesOf()))).toBe("ok");
  expect(codeOf(initialStateOf(ports, bytes()))).toBe(code);
});
