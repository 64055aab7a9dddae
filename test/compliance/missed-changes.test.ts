import { SET_CHANGES_PAGE, setChangesResponse } from "@touchmark/api";
import type { PeerKey, SetChange } from "@touchmark/consensus";
import { Epoch, encode } from "@touchmark/core";
import { expect, test } from "vitest";
import { CHAIN, changeOf, keysOf, validatorsOf } from "../../packages/light/test/signed-chain.ts";
import { MissedChanges } from "../../packages/node/test/membership/support.ts";

const [OLD, NEW, OTHER] = [validatorsOf(1, 2), validatorsOf(3, 4), validatorsOf(5, 6)];
const WITNESSES = keysOf(validatorsOf(7, 8, 9));

function start() {
  let state = { epoch: Epoch.of(0), validators: keysOf(OLD) };
  const missed = new MissedChanges({
    trusted: () => ({ chainId: CHAIN.chainId, ...state }),
    witnesses: () => WITNESSES,
    onChange: () => undefined,
  });
  const followPeer = (peer: PeerKey | undefined, ...changes: readonly SetChange[]) =>
    missed.follow((from) => {
      const items = changes.slice(from, from + SET_CHANGES_PAGE);
      return Promise.resolve(encode(setChangesResponse, { items }));
    }, peer);
  const follow = (...changes: readonly SetChange[]) => followPeer(undefined, ...changes);
  const execute = (epoch: number, set: typeof OLD) => {
    state = { epoch: Epoch.of(epoch), validators: keysOf(set) };
    missed.executed();
  };
  return { missed, follow, followPeer, execute };
}

test("N-64 a node follows several pages of changes, and keeps the last set until its blocks reach it", async () => {
  const { missed, follow, execute } = start();
  const setOf = (epoch: number) => (epoch > SET_CHANGES_PAGE ? NEW : OLD.slice(epoch % 2));
  const changes = Array.from({ length: SET_CHANGES_PAGE + 1 }, (_, epoch) =>
    changeOf({ epoch, height: epoch + 1, by: setOf(epoch), next: setOf(epoch + 1) }),
  );
  expect(await follow(...changes)).toBe(true);
  expect(await follow(...changes)).toBe(false);
  execute(1, setOf(1));
  expect(missed.committee.keys).toEqual(keysOf(NEW));
  execute(changes.length, NEW);
  expect(missed.exist).toBe(false);
});

test("N-64 a change that the new keys signed themselves is ignored", async () => {
  const { missed, follow } = start();
  await follow(changeOf({ epoch: 0, height: 10, by: NEW, next: NEW }));
  expect(missed.committee.keys).toEqual(keysOf(OLD));
});

test("N-64 a change by retired keys has no effect once the node has executed their retirement", async () => {
  const { missed, follow, execute } = start();
  const forged = changeOf({ epoch: 1_000, height: 10, by: OLD, next: OTHER });
  await follow(forged);
  expect(missed.committee.keys).toEqual(keysOf(OTHER));
  execute(1, NEW);
  await follow(forged, forged);
  expect(missed.committee.keys).toEqual(keysOf(NEW));
});

test("M-5 a proven change shows that its epoch and all earlier ones have ended", async () => {
  const { missed, follow } = start();
  await follow(
    changeOf({ epoch: 1, height: 10, by: OLD, next: NEW }),
    changeOf({ epoch: 2, height: 20, by: NEW, next: OTHER }),
  );
  expect([0, 1, 2, 3].map((it) => missed.firstFrom(Epoch.of(it))?.height)).toEqual([10, 10, 20, undefined]);
});

test("N-64 the changes of most configured peers prevail over forged ones that arrived first", async () => {
  const { missed, followPeer } = start();
  const [attacker, ...correct] = WITNESSES;
  for (const peer of [undefined, attacker])
    await followPeer(peer, changeOf({ epoch: 1_000, height: 10, by: OLD, next: OTHER }));
  for (const peer of correct) await followPeer(peer, changeOf({ epoch: 0, height: 10, by: OLD, next: NEW }));
  expect(missed.committee.keys).toEqual(keysOf(NEW));
});

test("N-64 a node still knows of the real change after its blocks have disproved a forged one", async () => {
  const { missed, follow, followPeer, execute } = start();
  await follow(changeOf({ epoch: 0, height: 10, by: OLD, next: OTHER }));
  await followPeer(WITNESSES[0], changeOf({ epoch: 5, height: 60, by: OLD, next: NEW }));
  execute(1, OLD);
  expect(missed.firstFrom(Epoch.of(1))?.height).toBe(60);
});
