import {
  concatBytes,
  encode,
  isRejection,
  must,
  Nanos,
  portableHasher,
  type Result,
  toId,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import {
  decodeTransaction,
  envelopeSchema,
  type GenesisBody,
  type GenesisCode,
  genesisSchema,
  initialStateOf,
  LEDGER_VERSION,
  signTransaction,
  TRANSACTION_BYTES_MAX,
  type TransactionCode,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { manufacturingLedger, registry } from "../../src/ledger/ledger.ts";
import { channelGenesisOf } from "../support/channel-genesis.ts";
import { genesisBodyOf, genesisBytesOf, genesisOf } from "../support/genesis.ts";
import { keyOf, signerOf } from "../support/parties.ts";

const hasher = portableHasher;
const ports = { hasher, verifier: nativeVerifier, isRegistrableKey: nativeIsRegistrableKey };
const schema = envelopeSchema(registry);

/** The record type forces exactly one case per code. */
function entriesOf<Code extends string>(cases: Readonly<Record<Code, () => Uint8Array>>) {
  return Object.entries<() => Uint8Array>(cases).map(([code, bytes]) => ({ code, bytes }));
}

function codeOf(result: Result<unknown, string>): string {
  return isRejection(result) ? result.code : "ok";
}

/** Replaces the first occurrence of `part`. */
function replaced(bytes: Uint8Array, part: Uint8Array, replacement: Uint8Array): Uint8Array {
  const at = Buffer.from(bytes).indexOf(part);
  return concatBytes(bytes.subarray(0, at), replacement, bytes.subarray(at + part.length));
}

const AT = Nanos.of(1_790_000_000_000_000_000n);
const MAX_AMOUNT = Number.MAX_SAFE_INTEGER;

function transfer(): Uint8Array {
  const to = toId("acct", new Uint8Array(20).fill(2));
  const ops = [{ kind: "pay.transfer", to, currency: "EUR", amount: MAX_AMOUNT }];
  const envelope = { chainId: "story-0011223344556677", for: undefined, at: AT, validUntil: AT, ops };
  return signTransaction(schema, hasher, signerOf("Ada"), envelope);
}

/** The number of pay.transfer (520), encoded as a uint16. */
const KIND = Uint8Array.of(0xcd, 0x02, 0x08);

/** W-7: encoded fields have no names, so an extra field is reported as CODEC_LENGTH. */
type BytesCode = Exclude<TransactionCode, "CODEC_UNKNOWN_FIELD">;

const TRANSACTIONS: Readonly<Record<BytesCode, () => Uint8Array>> = {
  TRANSACTION_TOO_LONG: () => new Uint8Array(TRANSACTION_BYTES_MAX + 1),
  CODEC_TRUNCATED: () => transfer().subarray(0, -1),
  CODEC_TRAILING: () => concatBytes(transfer(), Uint8Array.of(0)),
  CODEC_TYPE: () => Uint8Array.of(0xc0),
  CODEC_NON_CANONICAL: () => replaced(transfer(), KIND, Uint8Array.of(0xce, 0, 0, 0x02, 0x08)),
  CODEC_RANGE: () => {
    const written = new Uint8Array(8);
    new DataView(written.buffer).setBigUint64(0, BigInt(MAX_AMOUNT));
    return replaced(transfer(), written, written.with(1, 0x20));
  },
  CODEC_LENGTH: () => replaced(transfer(), Uint8Array.of(0x94, ...KIND), Uint8Array.of(0x95, ...KIND)),
  CODEC_TEXT: () => replaced(transfer(), utf8ToBytes("story"), utf8ToBytes("story").with(0, 0xff)),
  CODEC_UNKNOWN_KIND: () => replaced(transfer(), KIND, KIND.with(2, 0xff)),
  CODEC_REFUSED: () => replaced(transfer(), utf8ToBytes("EUR"), utf8ToBytes("eur")),
};

test.each(entriesOf(TRANSACTIONS))(
  "L-2 a malformed transaction is rejected with $code",
  ({ code, bytes }) => {
    expect(codeOf(decodeTransaction(schema, hasher, transfer()))).toBe("ok");
    expect(codeOf(decodeTransaction(schema, hasher, bytes()))).toBe(code);
  },
);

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
    // A small-order key (W-26) cannot sign, so this reuses the original proofs.
    const changed = withReg({ key: new Uint8Array(32).with(0, 1) });
    return encode(genesisSchema, { ...genesisOf(body), body: { ...body, ...changed } });
  },
  GENESIS_PROOF: () => encode(genesisSchema, { ...genesisOf(body), body: { ...body, name: "another" } }),
  GENESIS_UNKNOWN_KEY: () => genesisBytesOf({ fund: keyOf("nobody") }),
  GENESIS_ROLE: () => genesisBytesOf({ arbiters: [keyOf("Cy")] }),
  GENESIS_SHARED_OPERATOR: () =>
    genesisBytesOf({ validators: body.validators.map((it) => ({ ...it, participant: keyOf("Reg") })) }),
  GENESIS_PARAMETER: () =>
    genesisBytesOf({ parameters: [{ number: 4, value: { kind: "number", value: 1 } }] }),
  GENESIS_VERSION: () => genesisBytesOf({ ledgerVersion: LEDGER_VERSION + 1 }),
  GENESIS_DOMAIN: () => genesisBytesOf({ domains: ["lottery"] }),
  GENESIS_CHANNEL: () => genesisBytesOf({ ...channelGenesisOf(), secretDigest: undefined }),
};

test.each(entriesOf(GENESES))("L-20 an invalid genesis is rejected with $code", ({ code, bytes }) => {
  expect(codeOf(initialStateOf(manufacturingLedger, ports, genesisBytesOf()))).toBe("ok");
  expect(codeOf(initialStateOf(manufacturingLedger, ports, bytes()))).toBe(code);
});
