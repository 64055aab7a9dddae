import { join } from "node:path";
import { SET_CHANGES_PAGE } from "@touchmark/api";
import { defaultParams, type SetChange } from "@touchmark/consensus";
import { Epoch, must, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { CHAIN, changeOf, keysOf, validatorsOf } from "../../packages/light/test/signed-chain.ts";
import { temporaryDirectory } from "../../packages/node/test/execution/threads.ts";
import { ConfiguredPeers, SnapshotPolicy } from "../../packages/node/test/membership/support.ts";

const [OLD, NEW] = [validatorsOf(1, 2, 3, 4), validatorsOf(5, 6, 7, 8)];
const HANDOVER = { epoch: 0, height: 10, by: OLD, next: NEW };

function peerOf(number: number, host = 0) {
  return {
    key: must(keysOf(validatorsOf(number))[0], "a key"),
    addresses: [`/ip4/192.0.2.${host + 1}/tcp/7701`],
  };
}

function open(changes: readonly SetChange[] = [], directory = temporaryDirectory()): ConfiguredPeers {
  return new ConfiguredPeers({
    peers: [peerOf(1)],
    path: join(directory, "peer-keys"),
    chain: { setChanges: (from, limit) => Promise.resolve(changes.slice(from, from + limit)) },
    trusted: () => ({ chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: keysOf(OLD) }),
    onNewKey: () => undefined,
  });
}

test("K-8 a peer's newest proven key gets its address, also after a restart", async () => {
  const directory = temporaryDirectory();
  const peers = open([], directory);
  const first = changeOf(HANDOVER);
  await peers.examine(peerOf(1).key, peerOf(5).key, (from) => open([first]).serve(from));
  expect(peers.all).toEqual([peerOf(1), peerOf(5)]);
  const second = changeOf({ epoch: 1, height: 20, by: NEW, next: validatorsOf(6, 7, 8, 9) });
  await peers.examine(peerOf(5).key, peerOf(9).key, (from) => open([first, second]).serve(from));
  expect(open([], directory).all).toEqual([peerOf(1), peerOf(9)]);
});

test("K-8 a key that more than one page of changes proves is accepted at the next dial", async () => {
  const setOf = (epoch: number) => (epoch > SET_CHANGES_PAGE ? NEW : OLD.slice(epoch % 2));
  const changes = Array.from({ length: SET_CHANGES_PAGE + 1 }, (_, epoch) =>
    changeOf({ epoch, height: epoch + 1, by: setOf(epoch), next: setOf(epoch + 1) }),
  );
  const [peers, listener] = [open(), open(changes)];
  for (let dial = 0; dial < 2; dial++)
    await peers.examine(peerOf(1).key, peerOf(5).key, (from) => listener.serve(from));
  expect(peers.all).toEqual([peerOf(1), peerOf(5)]);
});

test.each([
  ["there is no change", 1, 5, []],
  ["the new keys signed the change themselves", 1, 5, [changeOf({ ...HANDOVER, by: NEW })]],
  ["it is not in the new set", 1, 9, [changeOf(HANDOVER)]],
  ["the dialled key is still a validator", 1, 2, []],
  ["the dialled key is not configured", 2, 5, [changeOf(HANDOVER)]],
])("K-8 another key is not accepted if %s", async (_, dialled, found, changes) => {
  const peers = open();
  await peers.examine(peerOf(dialled).key, peerOf(found).key, (from) => open(changes).serve(from));
  expect(peers.all).toEqual([peerOf(1)]);
});

test("N-47 one peer cannot confirm a snapshot with its old key and its new one", async () => {
  const peers = open();
  peers.replace([1, 2, 3, 4].map((it, host) => peerOf(it, host)));
  await peers.examine(peerOf(1).key, peerOf(5).key, (from) => open([changeOf(HANDOVER)]).serve(from));
  const policy = new SnapshotPolicy({
    path: join(temporaryDirectory(), "chain"),
    config: { "storage.archive": false, "storage.history": false },
    params: defaultParams(4),
    isFounder: false,
    configuredPeers: () => peers.newestKeys,
    finalHeight: () => 0,
    startedAt: Nanos.min,
  });
  const accepted = [1, 5, 2].map((it) => policy.accepts(peerOf(it).key, 1_000_000, keysOf(NEW)));
  expect(accepted).toEqual([false, false, true]);
});

test("N-47 a peer that a recovery has listed under a second key counts once", () => {
  const peers = open();
  peers.replace([peerOf(1), peerOf(2, 1), peerOf(5)]);
  expect(peers.newestKeys).toEqual([peerOf(2).key, peerOf(5).key]);
});

test("K-8 one peer's page of forged changes does not hide another peer's new key", async () => {
  const forged = Array.from({ length: SET_CHANGES_PAGE }, (_, epoch) =>
    changeOf({ epoch, height: epoch + 1, by: OLD.slice(epoch % 2), next: OLD.slice((epoch + 1) % 2) }),
  );
  const peers = open();
  peers.replace([peerOf(1), peerOf(2, 1)]);
  await peers.examine(peerOf(2).key, peerOf(9).key, (from) => open(forged).serve(from));
  await peers.examine(peerOf(1).key, peerOf(5).key, (from) => open([changeOf(HANDOVER)]).serve(from));
  expect(peers.all).toContainEqual(peerOf(5));
});
