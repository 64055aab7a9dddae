import {
  endorsementDigest,
  type FinalityCertificate,
  recoveryVoteDigest,
  type SetChange,
  setFingerprint,
} from "@touchmark/consensus";
import { DAY, Duration, Epoch, Height, MILLISECOND, must, Nanos, utf8ToBytes, View } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { currencies, MemoryStore, StateStore, storeKey, ZERO_SECRET } from "@touchmark/state";
import { expect, test } from "vitest";
import {
  ClientError,
  fetchProof,
  LightClient,
  type LightSource,
  memoryTrustStore,
  type TrustPoint,
  verifyProofFile,
} from "../../src/index.ts";
import {
  CHAIN,
  certify,
  changeOf,
  headEntry,
  keysOf,
  type TestValidator,
  validatorsOf,
} from "./signed-chain.ts";

const DAY_MS = 86_400_000;
const GENESIS_MS = Date.UTC(2027, 0, 1);
const [RETIRED, CURRENT] = [validatorsOf(1, 2, 3, 4), validatorsOf(5, 6, 7, 8)];
const HANDOVER = changeOf({ epoch: 0, height: 10, by: RETIRED, next: CURRENT });
const KEY = storeKey(currencies, "EUR");

interface State {
  readonly by: readonly TestValidator[];
  readonly epoch: number;
  readonly height: number;
  readonly value: string;
  readonly changes?: readonly SetChange[];
}

const HONEST: State = { by: CURRENT, epoch: 1, height: 20, value: "stolen", changes: [HANDOVER] };
const FORGED: State = { by: RETIRED, epoch: 0, height: 30, value: "genuine" };

/** One user with a store, on a given day after the genesis. */
class User {
  day = 1;
  readonly trusted: TrustPoint;
  private readonly witnesses: readonly (State | undefined)[];
  readonly crypto = {
    hasher: nativeHasher,
    verifier: nativeVerifier,
    now: () => GENESIS_MS + this.day * DAY_MS,
  };

  constructor(...witnesses: readonly (State | undefined)[]) {
    this.witnesses = witnesses;
    const expiry = {
      confirmedAt: Nanos.of(BigInt(GENESIS_MS) * MILLISECOND),
      period: Duration.of(30n * DAY),
    };
    const named = witnesses.length > 0 && { witnesses: { urls: witnesses.map((_, i) => `${i}`), quorum: 2 } };
    const store = memoryTrustStore();
    this.trusted = {
      chainId: CHAIN.chainId,
      epoch: Epoch.min,
      validators: keysOf(RETIRED),
      expiry,
      store,
      ...named,
    };
  }

  node({ value, changes = [], ...signed }: State): LightSource {
    const entries = [{ key: KEY, value: utf8ToBytes(value) }, headEntry(signed.height, this.crypto.now())];
    const { commitment, head, store } = StateStore.create(
      { ...this.crypto, secret: ZERO_SECRET },
      new MemoryStore(),
      entries,
    );
    const certified = {
      height: Height.of(signed.height),
      stateRoot: head.root,
      finality: certify({ ...signed, stateRoot: head.root }),
    };
    return {
      url: "node",
      setChanges: (from) => Promise.resolve({ items: changes.filter((it) => it.finality.epoch >= from) }),
      proof: (key) =>
        Promise.resolve({
          ...certified,
          key,
          value: store.get(key),
          proof: commitment.prove(key, store.get(key)),
        }),
    };
  }

  client(state: State): LightClient {
    const witnessAt = (url: string): LightSource => {
      const witness = this.witnesses[Number(url)];
      const down = () => Promise.reject(new ClientError("NODE_UNREACHABLE", url));
      return witness === undefined ? { url, proof: down, setChanges: down } : this.node(witness);
    };
    return new LightClient(this.node(state), this.trusted, { ...this.crypto, witnessAt });
  }

  /** The entry's value, or the error code. Each read is a new run with a new client. */
  read(state: State): Promise<string> {
    return this.client(state)
      .readEntry(KEY)
      .then(
        ({ value }) => new TextDecoder().decode(value),
        (error: unknown) => (error instanceof ClientError ? error.code : Promise.reject(error)),
      );
  }
}

test("N-157 after a client has seen the new validators, retired keys forge neither a read nor a proof file", async () => {
  const user = new User();
  expect(await user.read(HONEST)).toBe("stolen");
  expect([await user.read(FORGED), await user.read({ ...FORGED, epoch: 9 })]).toEqual(["STALE", "UNPROVEN"]);
  const file = await fetchProof(user.node(FORGED), CHAIN.chainId, KEY);
  expect(() => verifyProofFile(user.trusted, file, user.crypto)).toThrow(
    expect.objectContaining({ code: "SIGNERS_RETIRED" }),
  );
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
  const file = await fetchProof(user.node(later), CHAIN.chainId, KEY);
  expect(() => verifyProofFile(user.trusted, file, user.crypto)).toThrow(
    "last confirmed on 2027-02-28T00:00:00Z",
  );
  expect(user.trusted.store?.load()).toEqual(before);
});

test("N-157 a checkpoint renews expired trust only for the set with that fingerprint", async () => {
  const user = new User();
  user.day = 400;
  const fingerprint = setFingerprint(CHAIN, keysOf(CURRENT));
  await expect(user.client(FORGED).acceptCheckpoint(fingerprint)).rejects.toThrow("no current validator set");
  expect(await user.read(FORGED)).toBe("TRUST_EXPIRED");
  const raised = { ...HANDOVER, finality: { ...HANDOVER.finality, epoch: Epoch.of(7) } };
  await expect(user.client({ ...HONEST, changes: [raised] }).acceptCheckpoint(fingerprint)).rejects.toThrow(
    "FINALITY_OLD",
  );
  await user.client(HONEST).acceptCheckpoint(fingerprint);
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
  await user.client(HONEST).acceptCheckpoint(setFingerprint(CHAIN, keysOf(CURRENT)));
  expect(await user.read(HONEST)).toBe("stolen");
});

/** The recovery keys of the retired set hand over to the current set at this height. */
function recoveredAt(height: number, signerIndexes = [0, 1, 2]): State {
  const certificate = certify({ epoch: 0, height, by: RETIRED, next: CURRENT, signerIndexes });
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

test("K-6 a client accepts a fork only after its user pins the new validators", async () => {
  const [user, fork] = [new User(), recoveredAt(31, [0, 1])];
  expect(await user.read(fork)).toBe("UNPROVEN");
  await user.client(fork).acceptCheckpoint(setFingerprint(CHAIN, keysOf(CURRENT)));
  expect(await user.read(fork)).toBe("stolen");
});
