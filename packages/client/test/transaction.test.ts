import { Amount, encode, fromJson, isRejection, Nanos, portableHasher, toId } from "@touchmark/core";
import { nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import { keyFromSeed, newKey, signerOf } from "@touchmark/light";
import { genesisSchema, initialStateOf, manufacturingLedger } from "@touchmark/state";
import { expect, test } from "vitest";
import { buildGenesis } from "../src/genesis/genesis-domains.ts";
import {
  describeTransaction,
  op,
  readTransaction,
  TransactionBuilder,
} from "../src/submission/transaction.ts";
import { operationTexts, opFromTexts } from "../src/text/operation-text.ts";

const ACCOUNT = toId("acct", new Uint8Array(20).fill(3));
const signer = signerOf(keyFromSeed(new Uint8Array(32).fill(1)));
const pay = op("pay.transfer", { to: ACCOUNT, currency: "EUR", amount: Amount.of(5) });

function atOf(bytes: Uint8Array): bigint {
  const described = describeTransaction(bytes);
  if (isRejection(described)) throw new Error(`${described}`);
  const { body } = described;
  const at = typeof body === "object" && body !== null && "at" in body ? body["at"] : undefined;
  return BigInt(String(at));
}

test("N-82 a signed transaction can be decoded and verified without the secret key", () => {
  const built = new TransactionBuilder({ chainId: "story-1", signer }).build(pay);
  expect(readTransaction(built.bytes)).toEqual(built);
  expect(describeTransaction(built.bytes)).toMatchObject({ isSigned: true, body: { chainId: "story-1" } });
  const changed = Uint8Array.from(built.bytes);
  changed[changed.length - 1] = (changed.at(-1) ?? 0) ^ 1;
  expect(describeTransaction(changed)).toMatchObject({ isSigned: false });
});

test("N-82 at strictly increases within a process, across signers and small clock jumps", () => {
  const times = [5n, 5n, 4n, 1n, 6n].map((it) => Nanos.of(4_000_000_000_000_000_000n + it));
  let call = 0;
  const now = () => times[call++ % times.length] ?? Nanos.of(0n);
  const builders = [signer, signerOf(newKey())].map(
    (it) => new TransactionBuilder({ chainId: "c", signer: it, now }),
  );
  const ats = Array.from({ length: 20 }, (_, i) =>
    atOf(builders[i % 2]?.build(pay).bytes ?? new Uint8Array()),
  );
  for (const [i, at] of ats.entries()) expect(at).toBeGreaterThan(ats[i - 1] ?? 0n);
});

test("N-82 at follows a clock that was an hour ahead and has been corrected", () => {
  const correct = 4_000_000_000_000_000_000n;
  const times = [correct + 3_600_000_000_000n, correct];
  const builders = times.map(
    (it) => new TransactionBuilder({ chainId: "corrected", signer, now: () => Nanos.of(it) }),
  );
  expect(builders.map((it) => atOf(it.build(pay).bytes))).toEqual(times);
});

test("N-82 an invalid operation is not signed", () => {
  const builder = new TransactionBuilder({ chainId: "c", signer });
  const invalid = op("pay.transfer", { to: ACCOUNT, currency: "no currency", amount: Amount.of(5) });
  expect(() => builder.build(invalid)).toThrow(
    expect.objectContaining({ code: "OPERATION_INVALID", subject: "pay.transfer" }),
  );
  expect(() => builder.build()).toThrow(expect.objectContaining({ code: "OPERATION_INVALID" }));
});

test("every field has a described format, and operations parse from strings", () => {
  expect(operationTexts().length).toBeGreaterThan(60);
  for (const { fields } of operationTexts())
    for (const { format: wants } of fields) expect(wants).not.toBe("");
  const texts = { to: "acct1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq4q7p2q", currency: "EUR", amount: "5" };
  expect(opFromTexts("pay.transfer", texts, 0)).toMatchObject({ code: "FIELD_INVALID" });
  expect(opFromTexts("pay.trasfer", {}, 0)).toMatchObject({
    code: "OPERATION_UNKNOWN",
    data: { suggestion: "pay.transfer" },
  });
  expect(opFromTexts("pay.transfer", { amont: "5" }, 0)).toMatchObject({
    code: "FIELD_UNKNOWN",
    data: { suggestion: "amount" },
  });
  const attested = { currency: "EUR", amount: "7", until: "+1m", digest: "00".repeat(32) };
  expect(opFromTexts("currency.attest", attested, 1_000)).toMatchObject({
    amount: 7,
    until: 61_000_000_000n,
  });
  const dated = { ...attested, until: "1970-01-01T00:02:00Z" };
  expect(opFromTexts("currency.attest", dated, 0)).toMatchObject({ until: 120_000_000_000n });
});

test("N-85 buildGenesis produces a valid genesis with the reported chain id", () => {
  const people = ["reg", "bank", "auditor", "fund"].map((name) => ({ name, signer: signerOf(newKey()) }));
  const [reg, bank, auditor, fund] = people;
  if (reg === undefined || bank === undefined || auditor === undefined || fund === undefined)
    throw new Error("expected four participants");
  const built = buildGenesis({
    name: "built",
    domains: [],
    time: Nanos.of(1_800_000_000_000_000_000n),
    participants: [
      { ...reg, roles: ["registrar"] },
      { ...bank, roles: ["issuer"] },
      { ...auditor, roles: ["attestor"] },
      { ...fund, roles: [] },
    ],
    validators: [{ signer: signerOf(newKey()), participant: reg.signer }],
    currencies: [{ code: "EUR", decimals: 2, issuer: bank.signer, attestor: auditor.signer }],
    fund: fund.signer,
  });
  const genesis = fromJson(genesisSchema, built.json);
  if (isRejection(genesis)) throw new Error(`${genesis}`);
  const ports = {
    hasher: portableHasher,
    verifier: nativeVerifier,
    isRegistrableKey: nativeIsRegistrableKey,
  };
  expect(initialStateOf(manufacturingLedger, ports, encode(genesisSchema, genesis))).toMatchObject({
    chainId: built.chainId,
  });
});
