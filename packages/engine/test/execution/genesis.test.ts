import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { Duration, encode, equalBytes, isRejection, must, Nanos, portableHasher } from "@touchmark/core";
import { nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import {
  CHAIN_FORMAT,
  CHAIN_PARAMETERS,
  type GenesisBody,
  genesisFormatMismatch,
  genesisSchema,
  initialStateOf,
  LEDGER_VERSION,
  MemoryStore,
  participants,
  readAll,
  verifyGenesis,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { genesisBodyOf, genesisBytesOf, genesisOf } from "../support/genesis.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { testLedger } from "../support/test-domain.ts";

const ports = { hasher: portableHasher, verifier: nativeVerifier, isRegistrableKey: nativeIsRegistrableKey };

function codeFor(bytes: Uint8Array): string {
  const state = initialStateOf(testLedger, ports, bytes);
  return isRejection(state) ? state.code : "ok";
}

const defaultBody = genesisBodyOf();
const [first, second] = [
  must(defaultBody.participants[0], "first"),
  must(defaultBody.participants[1], "second"),
];

function withFirst(changes: Partial<typeof first>): Partial<GenesisBody> {
  return { participants: [{ ...first, ...changes }, ...defaultBody.participants.slice(1)] };
}

const validator = must(defaultBody.validators[0], "a validator");
const euro = must(defaultBody.currencies[0], "a currency");

const REJECTED: readonly (readonly [what: string, code: string, changes: Partial<GenesisBody>])[] = [
  ["a key shared by two participants", "GENESIS_DUPLICATE", withFirst({ key: second.key })],
  [
    "a recovery key that is also a validator key",
    "GENESIS_DUPLICATE",
    withFirst({ recoveryKey: validator.key }),
  ],
  ["a duplicate currency", "GENESIS_DUPLICATE", { currencies: [euro, euro] }],
  ["a duplicate arbiter", "GENESIS_DUPLICATE", { arbiters: [keyOf("Arb"), keyOf("Arb")] }],
  ["a duplicate role", "GENESIS_DUPLICATE", withFirst({ roles: ["registrar", "registrar"] })],
  ["an unknown fund key", "GENESIS_UNKNOWN_KEY", { fund: keyOf("nobody") }],
  ["an unknown issuer key", "GENESIS_UNKNOWN_KEY", { currencies: [{ ...euro, issuer: keyOf("nobody") }] }],
  ["an issuer without the role", "GENESIS_ROLE", { currencies: [{ ...euro, issuer: keyOf("Cy") }] }],
  ["a fund with a role", "GENESIS_ROLE", { fund: keyOf("Mia") }],
  [
    "a fund that operates a validator",
    "GENESIS_ROLE",
    { fund: keyOf("Cy"), validators: [{ ...validator, participant: keyOf("Cy") }] },
  ],
  ["an arbiter without the role", "GENESIS_ROLE", { arbiters: [keyOf("Cy")] }],
  [
    "two validators of one legal entity",
    "GENESIS_SHARED_OPERATOR",
    { validators: defaultBody.validators.map((it) => ({ ...it, participant: keyOf("Reg") })) },
  ],
  [
    "a parameter out of bounds",
    "GENESIS_PARAMETER",
    { parameters: [{ number: 4, value: { kind: "number", value: 1 } }] },
  ],
  [
    "a parameter of the wrong unit",
    "GENESIS_PARAMETER",
    { parameters: [{ number: 4, value: { kind: "duration", value: Duration.of(200n) } }] },
  ],
  [
    "an unknown parameter",
    "GENESIS_PARAMETER",
    { parameters: [{ number: 9_999, value: { kind: "number", value: 1 } }] },
  ],
  [
    "a duplicate parameter",
    "GENESIS_DUPLICATE",
    { parameters: [1, 2].map(() => ({ number: 6, value: { kind: "number", value: 1 } as const })) },
  ],
];

test.each(REJECTED)("L-20 %s is rejected with %s", (_, code, changes) => {
  expect(codeFor(genesisBytesOf(changes))).toBe(code);
});

test("L-20 an issuer and attestor of the same legal entity are rejected", () => {
  const changes = {
    participants: defaultBody.participants.map((it) =>
      equalBytes(it.key, keyOf("Att")) ? { ...it, legalDigest: digestOf("register entry of Iss") } : it,
    ),
  };
  expect(codeFor(genesisBytesOf(changes))).toBe("GENESIS_ROLE");
});

test("L-20 each key must sign its own entry under the chain's name", () => {
  const genesis = genesisOf(defaultBody);
  const swapped = [
    must(genesis.proofs[1], "proof"),
    must(genesis.proofs[0], "proof"),
    ...genesis.proofs.slice(2),
  ];
  expect(codeFor(encode(genesisSchema, { ...genesis, proofs: swapped }))).toBe("GENESIS_PROOF");
  expect(codeFor(encode(genesisSchema, { ...genesis, proofs: genesis.proofs.slice(1) }))).toBe(
    "GENESIS_PROOF",
  );
  const renamed = { ...defaultBody, name: "another" };
  expect(codeFor(encode(genesisSchema, { ...genesis, body: renamed }))).toBe("GENESIS_PROOF");
  const promoted = { ...defaultBody, ...withFirst({ roles: ["registrar", "issuer"] }) };
  expect(codeFor(encode(genesisSchema, { ...genesis, body: promoted }))).toBe("GENESIS_PROOF");
});

test("L-20 a recovery key must also sign its entry", () => {
  expect(codeFor(genesisBytesOf(withFirst({ recoveryKey: keyOf("recovery key") })))).toBe("ok");
  const genesis = genesisOf({ ...defaultBody, ...withFirst({ recoveryKey: keyOf("recovery key") }) });
  const recoveryProofIndex = defaultBody.participants.length;
  const proofs = genesis.proofs.with(recoveryProofIndex, must(genesis.proofs[0], "proof"));
  expect(codeFor(encode(genesisSchema, { ...genesis, proofs }))).toBe("GENESIS_PROOF");
});

test("L-20 small-order keys and malformed encodings are rejected", () => {
  const genesis = genesisOf(defaultBody);
  const weak = new Uint8Array(32);
  weak[0] = 1;
  const body = { ...defaultBody, ...withFirst({ key: weak }) };
  const fund = equalBytes(defaultBody.fund, first.key) ? weak : defaultBody.fund;
  expect(codeFor(encode(genesisSchema, { ...genesis, body: { ...body, fund } }))).toBe("GENESIS_KEY");
  expect(codeFor(genesisBytesOf().subarray(1))).toBe("GENESIS_MALFORMED");
  expect(codeFor(new Uint8Array())).toBe("GENESIS_MALFORMED");
  expect(() => genesisBytesOf({ name: "Big Name" })).toThrow("CODEC_REFUSED");
});

test("L-20 any change to the body changes the chain id", () => {
  const idOf = (changes: Partial<GenesisBody>) => {
    const state = initialStateOf(testLedger, ports, genesisBytesOf(changes));
    if (isRejection(state)) throw new Error(state.code);
    return state.chainId;
  };
  const changed = [
    {},
    { time: Nanos.of(defaultBody.time + 1n) },
    { name: "storz" },
    withFirst({ country: "AT" }),
    { arbiters: [keyOf("Arb")] },
    { parameters: [{ number: 6, value: { kind: "number", value: 1 } as const }] },
  ];
  const ids = changed.map(idOf);
  expect(new Set(ids).size).toBe(ids.length);
  expect(ids.every((id) => /^[a-z]+-[0-9a-f]{16}$/.test(id))).toBe(true);
});

test("L-20 genesis participants start verified, with their listed roles", () => {
  const state = initialStateOf(testLedger, ports, genesisBytesOf());
  if (isRejection(state)) throw new Error(state.code);
  const store = new MemoryStore();
  store.write(state.writes);
  const all = [...readAll(store, participants)].map(([, it]) => it);
  expect(all).toHaveLength(defaultBody.participants.length);
  // I-13: the fund has its own status.
  expect(all.filter((it) => it.status !== "VERIFIED").map((it) => [it.name, it.status])).toEqual([
    ["Fund", "FUND"],
  ]);
  expect(all.find((it) => it.name === "Iss")?.roles).toEqual([
    { role: "issuer", by: undefined, until: undefined },
  ]);
  expect(state.validators).toEqual([...state.validators].sort(Buffer.compare));
});

test("L-1020 the next version reads a genesis with unknown parameters and domains, but builds no state", async () => {
  const numbered = (number: number, value: number) => ({ number, value: { kind: "number", value } as const });
  const { blockTransactionsMax, quotaOps } = CHAIN_PARAMETERS;
  const parameters = [
    numbered(9_000, 1),
    numbered(quotaOps.number, 1),
    numbered(blockTransactionsMax.number, 200),
  ];
  const workerData = genesisBytesOf({ parameters });
  expect(codeFor(workerData)).toBe("GENESIS_PARAMETER");
  const worker = new Worker(new URL("./earlier-genesis.ts", import.meta.url), { workerData });
  const [state] = await once(worker, "message");
  expect(state).toMatchObject({
    ...verifyGenesis(ports, genesisOf(genesisBodyOf({ parameters }))),
    isEarlierVersion: true,
    writes: [],
    settings: { version: LEDGER_VERSION, blockTransactionsMax: 200 },
  });
});

test("L-1020 the error for a genesis of a later version names that version, even if it has unknown fields", () => {
  const json = (ledgerVersion: number) => ({ format: CHAIN_FORMAT, body: { ledgerVersion, added: true } });
  expect(genesisFormatMismatch(json(LEDGER_VERSION))).toBeUndefined();
  expect(genesisFormatMismatch(json(LEDGER_VERSION + 1))).toContain(
    `ledger version ${LEDGER_VERSION + 1} or later`,
  );
});
