import { GenesisDraft, genesisDomains } from "@touchmark/client";
import { newEncryptionKeyPair } from "@touchmark/client/files";
import { newKey, newLedgerSecret, signerOf } from "@touchmark/client/keys";
import { bytesToHex, type Json, Nanos } from "@touchmark/core";
import type { Role } from "@touchmark/state";
import { expect, test } from "vitest";
import { objectAt } from "../../../../test/support/unknown-values.ts";
import {
  checkNetworkFile,
  draftFromRequests,
  openLedgerSecret,
  parseNetworkFile,
  sealNetworkFile,
} from "../../src/domains/governance/network-file.ts";
import {
  checkOperatorDetails,
  type OperatorDetails,
  type OperatorRequest,
  parseFounderRequest,
  parseOperatorRequest,
  participantEntryOf,
  signFounderRequest,
  signOperatorRequest,
} from "../../src/domains/governance/operator-request.ts";

const newSigner = () => signerOf(newKey());

function organisation(name: string, changes: Partial<OperatorDetails> = {}) {
  const encryption = newEncryptionKeyPair();
  const keys = {
    account: newSigner(),
    accountRecovery: newSigner(),
    validator: newSigner(),
    recovery: newSigner(),
  };
  const details = {
    ...{ network: "mint", name, country: "DE", legalId: `HRB ${name}`, roles: [], issues: [], attests: [] },
    address: `/dns4/${name}.example/tcp/7701`,
    ...changes,
  };
  const json = signOperatorRequest(details, { ...keys, encryptionKey: encryption.publicKey });
  const request = parseOperatorRequest(json, name);
  return { ...keys, details, json, request, keys: () => Promise.resolve([encryption]) };
}

const acme = organisation("acme", { roles: ["issuer"], issues: ["EUR"] });
const bolt = organisation("bolt", { roles: ["attestor"], attests: ["EUR"] });
const cast = organisation("cast", { roles: ["issuer"] });
const mallory = organisation("mallory");
const FOUNDERS = [acme.request, bolt.request, cast.request];
const secret = newLedgerSecret();
const PLAN = {
  domains: genesisDomains("all"),
  ...{ name: "mint", time: Nanos.of(1n), parameters: [], secret },
  currencies: [{ code: "EUR", decimals: 2 }],
};

const peersOf = (requests: readonly OperatorRequest[]) =>
  requests.map((it) => ({ key: it.validatorKey, addresses: [it.address] }));

function combine(
  requests: readonly OperatorRequest[],
  genesis: Json = draftFromRequests(requests, PLAN).json,
) {
  return sealNetworkFile({ genesis, peers: peersOf(requests), secret }, requests);
}

const honest = await combine(FOUNDERS);
const CONTENTS = { genesis: honest.genesisJson, peers: peersOf(FOUNDERS), secret };

function edited(json: Json, from: string, to: string): unknown {
  expect(JSON.stringify(json)).toContain(from);
  return JSON.parse(JSON.stringify(json).replace(from, to));
}

test("N-511 every founder accepts the file and decrypts the secret, which the file does not show", async () => {
  for (const { request, keys } of [acme, bolt, cast]) {
    checkNetworkFile(honest, request);
    expect(await openLedgerSecret(honest, keys)).toEqual(secret);
  }
  expect(JSON.stringify(honest.json)).not.toContain(bytesToHex(secret));
  await expect(openLedgerSecret(honest, mallory.keys)).rejects.toThrow("not encrypted to your node's key");
});

test("N-511 the order of the requests does not change the order of the genesis", async () => {
  const reversed = await combine(FOUNDERS.toReversed());
  expect(reversed.genesis.body.validators).toEqual(honest.genesis.body.validators);
});

test("N-510 a request with a changed address, key, office or network is rejected", () => {
  const swaps = (["encryptionKey", "recoveryKey", "validatorKey", "accountKey"] as const).map(
    (it) => [bytesToHex(acme.request[it]), bytesToHex(mallory.request[it])] as const,
  );
  for (const [from, to] of [...swaps, ["acme.example", "evil.example"], ["EUR", "USD"], ["mint", "test"]])
    expect(() => parseOperatorRequest(edited(acme.json, from, to), "acme")).toThrow(
      "changed after it was signed",
    );
});

test("N-510 a request that names a key which its author does not hold is rejected", () => {
  const { details, account, accountRecovery, validator, recovery, request } = mallory;
  for (const kind of ["account", "accountRecovery", "validator", "recovery"] as const) {
    const own = { account, accountRecovery, validator, recovery, encryptionKey: request.encryptionKey };
    const stolen = {
      ...newSigner(),
      publicKey: acme[kind].publicKey,
      sign: (it: Uint8Array) => own[kind].sign(it),
    };
    const json = signOperatorRequest(details, { ...own, [kind]: stolen });
    expect(() => parseOperatorRequest(json, "mallory")).toThrow("changed after it was signed");
  }
});

test("N-510 a request for another network, or for a running one, founds nothing", () => {
  for (const network of ["test", honest.chainId]) {
    const { request } = organisation("dome", { network });
    expect(() => draftFromRequests([...FOUNDERS, request], PLAN)).toThrow(`network ${network}`);
    expect(draftFromRequests([...FOUNDERS, { ...request, network: "mint" }], PLAN).chainId).toMatchObject({
      code: "GENESIS_PROOF",
    });
  }
});

test("N-510 two requests with one name, address or office are not combined, and a newcomer gets no role", () => {
  for (const { request } of [
    acme,
    organisation("ACME"),
    organisation("dome", { address: acme.request.address }),
    organisation("dome", { roles: ["issuer"], issues: ["EUR"] }),
  ])
    expect(() => draftFromRequests([...FOUNDERS, request], PLAN)).toThrow("twice");
  expect(() => checkOperatorDetails({ ...cast.details, network: honest.chainId })).toThrow(
    "cannot ask for roles",
  );
});

test("N-511 another address, recipient or ciphertext changes the fingerprint but not the chain id", async () => {
  const files = [
    parseNetworkFile(edited(honest.json, "bolt.example", "evil.example")),
    parseNetworkFile(
      edited(
        honest.json,
        `"recipient":"${bytesToHex(bolt.request.encryptionKey)}`,
        `"recipient":"${"09".repeat(32)}`,
      ),
    ),
    await sealNetworkFile(CONTENTS, FOUNDERS),
  ];
  for (const it of files) {
    expect(it.chainId).toBe(honest.chainId);
    expect(it.fingerprint).not.toBe(honest.fingerprint);
  }
  expect(parseNetworkFile(honest.json).fingerprint).toBe(honest.fingerprint);
});

test("N-512 a founder refuses a file that changes its address or office, or replaces it with an impostor", async () => {
  const cases = [
    [[acme.request, { ...bolt.request, address: "/dns4/evil.example/tcp/1" }], bolt, "your address"],
    [
      [{ ...acme.request, issues: [] }, bolt.request, { ...cast.request, issues: ["EUR"] }],
      acme,
      "issuer of []",
    ],
    [[acme.request, organisation("bolt", bolt.details).request], bolt, "lacks the account key"],
  ] as const;
  for (const [requests, victim, message] of cases) {
    const file = await combine(requests);
    expect(() => checkNetworkFile(file, victim.request)).toThrow(message);
  }
});

test("N-512 a founder refuses a file in which someone else's validator runs in its name", async () => {
  const draft = draftFromRequests([acme.request, bolt.request], PLAN);
  draft.putParticipant(participantEntryOf(cast.request));
  for (const signer of [cast.account, cast.accountRecovery]) draft.sign(signer);
  draft.putValidator(mallory.request.validatorKey, cast.request.accountKey, mallory.request.encryptionKey);
  draft.sign(mallory.validator);
  const file = await combine([acme.request, bolt.request, mallory.request], draft.json);
  expect(() => checkNetworkFile(file, cast.request)).toThrow("lacks the validator key");
});

test("N-512 every founder refuses an extra peer or recipient, and a participant without a name", async () => {
  const draft = GenesisDraft.parse(honest.genesisJson);
  draft.putParticipant({ ...participantEntryOf(mallory.request), name: undefined });
  for (const signer of [mallory.account, mallory.accountRecovery]) draft.sign(signer);
  const all = [...FOUNDERS, mallory.request];
  const cases = [
    [await sealNetworkFile({ ...CONTENTS, peers: peersOf(all) }, FOUNDERS), "peers are not exactly"],
    [await sealNetworkFile(CONTENTS, all), "not encrypted to exactly"],
    [await combine(FOUNDERS, draft.json), "has no name"],
  ] as const;
  for (const [file, message] of cases)
    for (const request of FOUNDERS) expect(() => checkNetworkFile(file, request)).toThrow(message);
});

test.for(["b\u043elt", "bolt\u200b", "bolt "])(
  "N-512 a founder refuses the lookalike name %j",
  async (name) => {
    const draft = GenesisDraft.parse(honest.genesisJson);
    draft.putParticipant({ ...participantEntryOf(mallory.request), name, roles: ["registrar"] });
    for (const signer of [mallory.account, mallory.accountRecovery]) draft.sign(signer);
    const file = await combine(FOUNDERS, draft.json);
    expect(() => checkNetworkFile(file, bolt.request)).toThrow(`the name "${name}"`);
  },
);

test("N-512 a founder refuses a file that hides another participant as the community fund", async () => {
  const [fund, own] = [bytesToHex(honest.genesis.body.fund), bytesToHex(mallory.request.accountKey)];
  const draft = GenesisDraft.parse(JSON.parse(JSON.stringify(honest.genesisJson).replaceAll(fund, own)));
  draft.putParticipant(participantEntryOf(mallory.request));
  for (const signer of [mallory.account, mallory.accountRecovery]) draft.sign(signer);
  const file = await combine(FOUNDERS, draft.json);
  expect(() => checkNetworkFile(file, acme.request)).toThrow("community fund were changed");
});

test("N-510 one request cannot both issue and attest a currency", () => {
  expect(() => checkOperatorDetails({ ...acme.details, attests: ["EUR"] })).toThrow("issue and attest EUR");
  expect(checkOperatorDetails({ ...acme.details, attests: ["USD"] }).attests).toEqual(["USD"]);
});

function withoutValidator(name: string, roles: readonly Role[], legalId = name) {
  const details = { network: "mint", name, country: "DE", legalId, roles, issues: [], attests: [] };
  const json = signFounderRequest(details, { account: newSigner(), accountRecovery: newSigner() });
  return { json, request: parseFounderRequest(json, name) };
}

test("N-512 a founder without a validator refuses a validator in its name, and being the fund", async () => {
  const { json, request } = withoutValidator("fair", []);
  expect(() => parseFounderRequest(edited(json, '"issues":[]', '"issues":["EUR"]'), "fair")).toThrow(
    "changed after",
  );
  const draft = draftFromRequests([...FOUNDERS, request], PLAN);
  const file = await combine(FOUNDERS, draft.json);
  for (const it of [...FOUNDERS, request]) checkNetworkFile(file, it);
  const asFund = edited(
    file.json,
    `"fund":"${bytesToHex(file.genesis.body.fund)}`,
    `"fund":"${bytesToHex(request.accountKey)}`,
  );
  expect(() => checkNetworkFile(parseNetworkFile(asFund), request)).toThrow("community fund");
  draft.putValidator(mallory.request.validatorKey, request.accountKey, mallory.request.encryptionKey);
  draft.sign(mallory.validator);
  const forged = await combine([...FOUNDERS, mallory.request], draft.json);
  expect(() => checkNetworkFile(forged, request)).toThrow("requested none");
});

const arbiter = withoutValidator("arbiter", ["arbiter"]);
const offices = withoutValidator("offices", ["registrar", "sealIssuer", "arbiter"]);
const maker = withoutValidator("maker", ["maker", "arbiter"]);

test.for([
  [
    "one arbiter and no other office",
    [arbiter],
    ["ARBITER_MISSING", "REGISTRAR_MISSING", "SEAL_ISSUER_MISSING"],
  ],
  [
    "two arbiters of one legal entity",
    [offices, withoutValidator("twin", ["arbiter"], "offices")],
    ["ARBITER_MISSING"],
  ],
  ["a maker among two arbiters", [offices, maker], ["ARBITER_MISSING"]],
  ["a maker among three arbiters", [offices, maker, arbiter], []],
  ["two independent arbiters", [offices, arbiter], []],
] as const)("N-516 the required gaps of a genesis with %s", ([, others, expected]) => {
  const { tradeGaps } = draftFromRequests([...FOUNDERS, ...others.map((it) => it.request)], PLAN).inspect();
  expect(tradeGaps?.filter((it) => it.isRequired).map((it) => it.code)).toEqual([
    "ATTESTATION_MISSING",
    ...expected,
  ]);
});

test("N-516 a genesis of an earlier ledger version reports no false gaps", () => {
  const json = objectAt(draftFromRequests(FOUNDERS, PLAN).json);
  const earlier = GenesisDraft.parse({ ...json, body: { ...objectAt(json, "body"), ledgerVersion: 1 } });
  expect(earlier.inspect().tradeGaps).toBeUndefined();
});

test("N-512 a secret that does not match the genesis is refused", async () => {
  const file = await sealNetworkFile({ ...CONTENTS, secret: newLedgerSecret() }, FOUNDERS);
  await expect(openLedgerSecret(file, bolt.keys)).rejects.toThrow("does not match its genesis");
});

test("N-512 a newcomer refuses an invitation to another chain of the same name", async () => {
  const echo = organisation("echo", { network: honest.chainId });
  const invitation = await sealNetworkFile(CONTENTS, [echo.request]);
  checkNetworkFile(invitation, echo.request);
  expect(await openLedgerSecret(invitation, echo.keys)).toEqual(secret);
  const forged = await combine(FOUNDERS);
  expect(() => checkNetworkFile(forged, echo.request)).toThrow(`your request is for ${honest.chainId}`);
});
