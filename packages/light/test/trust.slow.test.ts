import {
  blockHash,
  endorsementDigest,
  type FinalityCertificate,
  recoveryVoteDigest,
} from "@touchmark/consensus";
import { DAY, Duration, Epoch, must, toDigest, View, ZERO_DIGEST } from "@touchmark/core";
import { jsonTrustStore } from "@touchmark/light";
import { expect, test } from "vitest";
import { CHAIN, certify, changeOf, keysOf, validatorsOf } from "./signed-chain.ts";
import {
  CURRENT,
  FINGERPRINT,
  FORGED,
  HANDOVER,
  HONEST,
  RETIRED,
  resultOf,
  type State,
  timeOf,
  User,
  WITHHELD_CHANGES,
  withholding,
} from "./trusting-user.ts";

test("N-157 after a client has seen the new validators, retired keys cannot forge a read", async () => {
  const user = new User();
  expect(await user.read(HONEST)).toBe("stolen");
  expect([await user.read(FORGED), await user.read({ ...FORGED, epoch: 9 })]).toEqual(["STALE", "UNPROVEN"]);
});

test("N-86 a node without keys cannot raise the epoch with a certificate from the middle of an epoch", async () => {
  const user = new User();
  const middle = { finality: certify({ epoch: 0, height: 5, by: RETIRED }), validators: keysOf(RETIRED) };
  await expect(user.client({ ...FORGED, changes: [middle] }).followSet()).rejects.toThrow("SET_MISMATCH");
  expect(await user.read({ ...FORGED, height: 6 })).toBe("genuine");
});

test("N-157 each read renews the trust, and after the period nothing verifies or is stored", async () => {
  const user = new User();
  for (const day of [29, 58]) {
    user.day = day;
    expect(await user.read({ ...HONEST, height: 20 + day })).toBe("stolen");
  }
  user.day = 89;
  const before = user.trusted.store?.load();
  const later = { ...HONEST, height: 200 };
  expect([await user.read(later), await user.read(later)]).toEqual(["TRUST_EXPIRED", "TRUST_EXPIRED"]);
  expect(user.trusted.store?.load()).toEqual(before);
});

test("N-157 a checkpoint renews expired trust only for the set with that fingerprint", async () => {
  const user = new User();
  user.day = 400;
  await expect(user.client(FORGED).acceptCheckpoint(FINGERPRINT)).rejects.toThrow("no current validator set");
  expect(await user.read(FORGED)).toBe("TRUST_EXPIRED");
  const raised = { ...HANDOVER, finality: { ...HANDOVER.finality, epoch: Epoch.of(7) } };
  await expect(user.client({ ...HONEST, changes: [raised] }).acceptCheckpoint(FINGERPRINT)).rejects.toThrow(
    "no current validator set",
  );
  await user.client(HONEST).acceptCheckpoint(FINGERPRINT);
  expect([await user.read(FORGED), await user.read(HONEST)]).toEqual(["STALE", "stolen"]);
});

test.each([1, 400])(
  "N-157 on day %i, a new client takes the validators from enough witnesses",
  async (day) => {
    const readWith = (state: State, ...witnesses: readonly (State | undefined)[]) =>
      Object.assign(new User(...witnesses), { day }).read(state);
    expect(await readWith(FORGED, HONEST, HONEST, FORGED)).toBe("STALE");
    expect(await readWith(HONEST, HONEST, HONEST, undefined)).toBe("stolen");
    expect(await readWith(FORGED, HONEST, FORGED, undefined)).toBe("WITNESSES_DISAGREE");
    expect(await readWith(HONEST, HONEST, HONEST, FORGED, FORGED)).toBe("WITNESSES_DISAGREE");
  },
);

test("N-159 two certificates for one height stop every later run, are saved, and need a checkpoint", async () => {
  const user = new User();
  await user.read(HONEST);
  expect(await user.read({ ...HONEST, value: "genuine" })).toBe("TRUST_CONFLICT");
  expect(await user.read({ ...HONEST, height: 21 })).toBe("TRUST_CONFLICT");
  expect(user.trusted.store?.load()?.conflict?.map((it) => it.height)).toEqual([20, 20]);
  await user.client(HONEST).acceptCheckpoint(FINGERPRINT);
  expect(await user.read(HONEST)).toBe("stolen");
});

test("N-157 a running client rejects retired keys once another client of its store has seen the new set", async () => {
  const user = new User();
  const running = user.client({ ...FORGED, height: 5 });
  expect(await resultOf(running)).toBe("genuine");
  await user.read(HONEST);
  expect(await resultOf(running)).toBe("STALE");
});

test("N-159 a conflict also stops a running client, which continues after a checkpoint", async () => {
  const user = new User();
  const running = user.client(HONEST);
  await resultOf(running);
  await user.read({ ...HONEST, value: "genuine" });
  expect(await resultOf(running)).toBe("TRUST_CONFLICT");
  await user.client(HONEST).acceptCheckpoint(FINGERPRINT);
  expect(await resultOf(running)).toBe("stolen");
});

test("N-86 a node without keys cannot raise the epoch with the end of an epoch that kept the set", async () => {
  const changes = [changeOf({ epoch: 0, height: 5, by: RETIRED, next: RETIRED })];
  await expect(new User().client({ ...FORGED, changes }).followSet()).rejects.toThrow("SET_MISMATCH");
});

test("N-159 retired keys cannot postpone the daily check of the witnesses, which reveals the forgery", async () => {
  const early = { ...FORGED, height: 5 };
  const user = new User(early, early);
  await user.read(early);
  Object.assign(user, { day: 1.75, witnesses: [HONEST, HONEST] });
  expect(await user.read(FORGED)).toBe("genuine");
  user.day = 2.5;
  expect(await user.read({ ...FORGED, height: 31 })).toBe("TRUST_CONFLICT");
  expect(user.trusted.store?.load()?.conflict?.map((it) => it.height)).toEqual([30, 10]);
});

test("N-157 neither one witness nor the node of a checkpoint chooses the set's first epoch", async () => {
  const changes = [changeOf({ epoch: 4, height: 10, by: RETIRED, next: CURRENT })];
  const [honest, lowered] = [
    { ...HONEST, epoch: 5, changes },
    { ...HONEST, epoch: 5 },
  ];
  const client = new User(lowered, honest, honest).client(honest);
  await client.readHead();
  expect(client.trusted.epoch).toBe(5);
  await expect(new User().client(lowered).acceptCheckpoint(client.fingerprint)).rejects.toThrow(
    "no current validator set",
  );
});

test("N-157 witnesses agree on a new set, although only unchanged keys signed one of their certificates", async () => {
  const all = validatorsOf(1, 2, 3, 4, 5);
  const [before, by] = [all.toSpliced(4, 1), all.toSpliced(3, 1)];
  const state = {
    ...HONEST,
    by,
    validatorsSince: 1,
    changes: [changeOf({ epoch: 0, height: 10, by: before, next: by })],
  };
  const user = new User(state, { ...state, signerIndexes: [1, 2, 3] });
  user.trusted = { ...user.trusted, validators: keysOf(before) };
  expect(await user.read(state)).toBe("stolen");
});

test.each(WITHHELD_CHANGES)(
  "N-86 attack: a node withholds %s, so a read fails and does not renew the trust",
  async (_, by, changes) => {
    const { user, honest, withheld } = withholding(by, changes);
    expect(await user.read(withheld)).toBe("UNPROVEN");
    expect(user.trusted.store?.load()).toBeUndefined();
    expect(await user.read(honest)).toBe("stolen");
    expect(user.trusted.store?.load()?.epoch).toBe(changes.length);
  },
);

test("N-157 a recent trust point does not renew another set that has expired in the store", async () => {
  const [user, by] = [new User(), validatorsOf(21)];
  const changes = [changeOf({ epoch: 8, height: 10, by: RETIRED, next: by })];
  const forged = { ...FORGED, by, epoch: 9, changes };
  await user.read(forged);
  user.day = 400;
  const expiry = { confirmedAt: timeOf(400), period: Duration.of(30n * DAY) };
  user.trusted = { ...user.trusted, epoch: Epoch.of(1), validators: keysOf(CURRENT), expiry };
  expect([await user.read({ ...forged, height: 31 }), await user.read(HONEST)]).toEqual([
    "UNPROVEN",
    "stolen",
  ]);
});

test("N-157 a clock that was reset to an earlier year does not keep the trust valid", async () => {
  expect(await Object.assign(new User(), { day: -400 }).read(FORGED)).toBe("TRUST_EXPIRED");
});

test.each([
  [399, "STALE", "stolen"],
  [300, "TRUST_EXPIRED", "TRUST_EXPIRED"],
])("N-157 on day 400, a channel's anchor of day %i gives %s for retired keys", async (day, ...results) => {
  const user = new User();
  const anchor = { epoch: Epoch.of(1), validators: keysOf(CURRENT), confirmedAt: timeOf(day) };
  user.day = 400;
  user.trusted = { ...user.trusted, readCheckpoint: () => Promise.resolve(anchor) };
  expect([await user.read(FORGED), await user.read(HONEST)]).toEqual(results);
});

test("N-157 a read-only store keeps the newest set in memory, and a damaged store verifies nothing", async () => {
  let json: string | undefined;
  const user = new User();
  const store = jsonTrustStore({ name: "file", read: () => json, write: () => undefined });
  user.trusted = { ...user.trusted, store };
  expect([await user.read(HONEST), await user.read(FORGED)]).toEqual(["stolen", "STALE"]);
  json = "{";
  expect(await user.read(FORGED)).toBe("TRUST_STORE_DAMAGED");
});

/** The recovery keys of the retired set hand over to the current set at this height. */
function recoveredAt(height: number, signerIndexes = [0, 1, 2], parent = ZERO_DIGEST): State {
  const signed = certify({ epoch: 0, height, by: RETIRED, next: CURRENT, signerIndexes });
  const certificate = { ...signed, blockHash: blockHash(CHAIN, signed.epoch, signed.digest, parent, []) };
  const offline = validatorsOf(11, 12, 13, 14);
  const [round, at] = [View.of(1), <T>(all: readonly T[], index: number) => must(all[index], "a signer")];
  const vote = recoveryVoteDigest(CHAIN, "precommit", round, certificate);
  const signers = certificate.signers.map(({ validator }) => ({
    validator,
    signature: at(offline, validator).signer.sign(vote),
  }));
  const keys = signerIndexes.map((index) => {
    const { key } = at(offline, index);
    return { key, endorsement: at(RETIRED, index).signer.sign(endorsementDigest(CHAIN, key)) };
  });
  const finality: FinalityCertificate = { ...certificate, signers, recovery: { round, keys } };
  return { ...HONEST, height: 40, changes: [{ finality, validators: keysOf(CURRENT) }] };
}

test.each([
  [31, "stolen"],
  [30, "TRUST_CONFLICT"],
  [29, "TRUST_CONFLICT"],
])(
  "K-7 a client that has verified height 30 answers a manifest of height %i with %s",
  async (height, result) => {
    const user = new User();
    await user.read(FORGED);
    expect(await user.read(recoveredAt(height))).toBe(result);
  },
);

test("K-7 a client that has verified height 30 refuses a manifest that extends another block at height 30", async () => {
  const user = new User();
  await user.read(FORGED);
  const other = toDigest(new Uint8Array(32).fill(1));
  expect(await user.read(recoveredAt(31, [0, 1, 2], other))).toBe("TRUST_CONFLICT");
});

test("K-6 a client accepts a fork only after its user pins the new validators", async () => {
  const [user, fork] = [new User(), recoveredAt(31, [0, 1])];
  expect(await user.read(fork)).toBe("UNPROVEN");
  await user.client(fork).acceptCheckpoint(FINGERPRINT);
  expect(await user.read(fork)).toBe("stolen");
});
