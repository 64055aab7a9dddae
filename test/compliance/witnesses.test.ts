import { setChangesResponse } from "@touchmark/api";
import type { FinalityCertificate } from "@touchmark/consensus";
import { Epoch, encode, Height, must, toDigest } from "@touchmark/core";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CHAIN, certify, changeOf, keysOf, validatorsOf } from "../../packages/light/test/signed-chain.ts";
import {
  encodeLaneResponse,
  MissedChanges,
  SigningCheck,
  Witnesses,
} from "../../packages/node/test/membership/support.ts";

const [FOUNDER, CURRENT] = [validatorsOf(1), validatorsOf(1, 2, 3, 4)];
const SENDER = must(FOUNDER[0], "the founder").key;
const CHANGE = changeOf({ epoch: 0, height: 10, by: FOUNDER, next: CURRENT });
const REAL = certify({ epoch: 0, height: 1, by: FOUNDER });
const FORGED = certify({ epoch: 0, height: 1, by: FOUNDER, stateRoot: toDigest(new Uint8Array(32).fill(1)) });

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

type Options = ConstructorParameters<typeof Witnesses>[0];

function nodeWith(stored: readonly FinalityCertificate[], options: Partial<Options> = {}): Witnesses {
  return new Witnesses({
    chain: CHAIN,
    reader: {
      first: stored[0]?.height ?? Height.of(1),
      finality: (height) => Promise.resolve(stored.find((it) => it.height >= height)),
      setChanges: (from) => Promise.resolve(from === 0 ? [CHANGE] : []),
    },
    height: () => Height.of(1_000_000),
    keys: () => [],
    isUp: () => true,
    request: () => Promise.reject(new Error("no peers")),
    isRetired: (epoch) => epoch === 0,
    canSkipTo: () => true,
    ...options,
  });
}

const PEERS = {
  correct: nodeWith([REAL, CHANGE.finality]),
  pruned: nodeWith([CHANGE.finality]),
  liar: nodeWith([FORGED]),
  silent: { serve: () => new Promise<Uint8Array>(() => undefined) },
  down: { serve: () => Promise.reject(new Error("not connected")) },
};

function start(peers: readonly (keyof typeof PEERS)[], options: Partial<Options> = {}) {
  const keys = keysOf(CURRENT).slice(0, peers.length);
  const node = nodeWith([], {
    keys: () => keys,
    isUp: (key) => peers[keys.indexOf(key)] !== "down",
    request: (key, _name, body) => PEERS[must(peers[keys.indexOf(key)], "a peer")].serve(body),
    ...options,
  });
  node.peerUp();
  return {
    receiveChanges: (index: number) => node.changesReceived(must(keys[index], "a peer")),
    confirm: (...certificates: readonly FinalityCertificate[]) =>
      node.confirm(SENDER, Epoch.of(0), certificates),
  };
}

test.each([
  [["correct", "correct", "down", "down"]],
  [["liar", "correct", "correct"]],
  [["liar", "correct", "correct", "down"]],
  [["silent", "correct", "correct"]],
] as const)("N-64 with the peers %j, a node accepts only the real block of a retired set", async (peers) => {
  const { confirm } = start(peers);
  vi.runAllTimers();
  expect(await Promise.all([confirm(FORGED), confirm(REAL)])).toEqual([false, true]);
});

test.each([[["liar"]], [["silent", "down", "down"]], [["liar", "correct", "down"]]] as const)(
  "N-64 with the peers %j, one peer cannot stall a node",
  async (peers) => {
    const { confirm } = start(peers);
    vi.runAllTimers();
    expect(await confirm(REAL)).toBe(true);
  },
);

test("N-64 a founder that connects first and conceals the change cannot supply a forged block", async () => {
  let isProven = false;
  const { confirm, receiveChanges } = start(["liar", "correct", "down"], { isRetired: () => isProven });
  receiveChanges(0);
  const result = confirm(FORGED);
  await vi.advanceTimersByTimeAsync(1);
  isProven = true;
  receiveChanges(1);
  expect(await result).toBe(false);
});

test("N-64 a real snapshot is refused if a forged change leads to its signers", async () => {
  const { confirm } = start(["correct", "correct"]);
  vi.runAllTimers();
  const snapshot = certify({ epoch: 1, height: 5_000, by: CURRENT, validatorsSince: 1 });
  expect(await confirm(certify({ epoch: 0, height: 9, by: FOUNDER, next: CURRENT }), snapshot)).toBe(false);
  expect(await confirm(CHANGE.finality, snapshot)).toBe(true);
});

test("N-64 only a node that cannot use a snapshot relies on the one peer that still has a block", async () => {
  const ordinary = start(["liar", "pruned", "pruned"]);
  const archive = start(["correct", "pruned", "pruned"], { canSkipTo: () => false });
  vi.runAllTimers();
  expect(await ordinary.confirm(FORGED)).toBe(false);
  expect(await archive.confirm(REAL)).toBe(true);
});

test.each([
  ["pass the signing check with a stale WAL", 0, 9, "WAL_LOST"],
  ["fail the signing check with a complete WAL", 9, 7, "signs"],
])("N-64 a false set that arrives first cannot %s", async (_, falseSeq, realSeq, expected) => {
  const ownKey = must(validatorsOf(4)[0], "a validator").key;
  const keys = [SENDER, ...keysOf(validatorsOf(2, 3))];
  const forged = changeOf({ epoch: 9, height: 99, by: FOUNDER, next: validatorsOf(1, 4) });
  const witnesses = nodeWith([], { keys: () => keys });
  const missed = new MissedChanges({
    trusted: () => ({ chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: [SENDER] }),
    witnesses: () => keys,
    onChange: () => undefined,
  });
  const check = new SigningCheck({
    ownSeq: 7,
    ownKey,
    committee: () => missed.committee,
    isCommitteeConfirmed: () => witnesses.support((peer) => missed.agreesWith(peer)),
    followChanges: async (peer) => {
      const items = [peer === SENDER ? forged : CHANGE];
      await missed.follow(() => Promise.resolve(encode(setChangesResponse, { items })), peer);
      witnesses.changesReceived(peer);
    },
    request: (peer) => Promise.resolve(encodeLaneResponse(peer === SENDER ? falseSeq : realSeq)),
    isUp: () => true,
    gracePeriod: () => Promise.resolve(),
  });
  for (const key of keys) {
    check.peerUp(key);
    await vi.advanceTimersByTimeAsync(1);
  }
  const outcome = check.passed.then(() => ({ code: "signs" })).catch((error: unknown) => error);
  expect(await outcome).toMatchObject({ code: expected });
});

test("N-64 configured peers that stay down delay the signing check only for the grace period", () => {
  const witnesses = nodeWith([], { keys: () => keysOf(CURRENT) });
  witnesses.peerUp();
  expect(witnesses.support(() => true)).toBe(false);
  vi.runAllTimers();
  expect(witnesses.support(() => true)).toBe(true);
});
