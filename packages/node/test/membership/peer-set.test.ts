import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, compareBytes, Epoch, encode, toId } from "@touchmark/core";
import {
  channelLink,
  followerRoster,
  keys,
  SINGLETON_KEY,
  type StateView,
  storeKey,
  validatorSet,
  viewOf,
} from "@touchmark/engine";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { AddressBook } from "../../src/membership/address-book.ts";
import { PeerSet } from "../../src/membership/peer-set.ts";
import type { PeerAddress, Transport } from "../../src/p2p/transport.ts";
import { keyOf } from "../p2p/nodes.ts";

const BOOTSTRAP = "/ip4/192.0.2.1/tcp/7701";
const LEARNT = "/ip4/192.0.2.2/tcp/7701";
const ACCOUNT = toId("acct", new Uint8Array(20));

/** A state with a changing member list. Former members stay registered as validator keys (G-4). */
class Chain {
  private readonly entries = new Map<string, Uint8Array>();
  readonly view: StateView = viewOf({
    get: (key) => this.entries.get(bytesToKey(key)),
  });

  makeChannel(): void {
    const members = [{ account: ACCOUNT, participant: ACCOUNT, isRemoved: false }];
    const link = { id: toId("chan", ACCOUNT), currencies: [], members, isClosed: false };
    this.entries.set(bytesToKey(storeKey(channelLink, SINGLETON_KEY)), encode(channelLink.value, link));
  }

  setFollowers(...numbers: readonly number[]): void {
    const roster = numbers.map((n) => ({ key: keyOf(n), participant: ACCOUNT }));
    this.entries.set(
      bytesToKey(storeKey(followerRoster, SINGLETON_KEY)),
      encode(followerRoster.value, roster),
    );
  }

  setMembers(...numbers: readonly number[]): void {
    const members = numbers.map(keyOf).sort(compareBytes);
    const set = encode(validatorSet.value, { epoch: Epoch.of(0), current: members, members });
    this.entries.set(bytesToKey(storeKey(validatorSet, SINGLETON_KEY)), set);
    for (const key of members) {
      const record = encode(keys.value, { kind: "validator", id: ACCOUNT });
      this.entries.set(bytesToKey(storeKey(keys, key)), record);
    }
  }
}

let chain: Chain;
let admitted: readonly PeerAddress[] = [];
let requested: PeerKey[] = [];
let membershipChanges: boolean[] = [];
let members: PeerSet;

const numbersOf = (list: readonly PeerKey[]) =>
  [1, 2, 3, 4, 5, 6].filter((n) => list.some((key) => key.join() === keyOf(n).join()));
const peers = () => numbersOf(admitted.map(({ key }) => key));

/** Starts node 1, with nodes 2 and 6 as configured peers. */
function start(dialsValidators = true, connected: readonly number[] = []): void {
  const addresses: Pick<AddressBook, "addressesOf" | "merge" | "toBytes"> = {
    addressesOf: (key) => (numbersOf([key]).some((n) => n === 2 || n === 3) ? [LEARNT] : []),
    // Any bytes stand for a newer record.
    merge: (bytes) => bytes.length > 0,
    toBytes: () => new Uint8Array(0),
  };
  members = new PeerSet({
    ownKey: keyOf(1),
    view: chain.view,
    configured: () => [2, 6].map((n) => ({ key: keyOf(n), addresses: [BOOTSTRAP] })),
    laterValidators: () => [],
    transport: {
      admit: (list) => {
        admitted = list;
      },
      request: (to) => {
        requested.push(to);
        return Promise.resolve(new Uint8Array(0));
      },
      peers: connected.map((n) => ({ key: keyOf(n) }) as Transport["peers"][number]),
    },
    addresses,
    dialsValidators,
    isPrivate: true,
    onFollowersChange: () => undefined,
    onMembershipChange: (isMember) => membershipChanges.push(isMember),
  });
}

beforeEach(() => {
  vi.useFakeTimers();
  chain = new Chain();
  [admitted, requested, membershipChanges] = [[], [], []];
});

afterEach(() => {
  members.close();
  vi.useRealTimers();
});

test("N-55 a new member is admitted at once, and a former member is dropped after the grace period", () => {
  chain.setMembers(1, 2, 3);
  start();
  expect(peers()).toEqual([1, 2, 3, 6]);
  chain.setMembers(1, 2, 3, 4);
  members.update();
  expect(peers()).toEqual([1, 2, 3, 4, 6]);
  // Node 2 is dropped although it is configured.
  chain.setMembers(1, 3, 4);
  members.update();
  expect(peers()).toEqual([1, 2, 3, 4, 6]);
  vi.advanceTimersByTime(30_000);
  expect(peers()).toEqual([1, 3, 4, 6]);
  members.close();
  start();
  expect(peers()).toEqual([1, 3, 4, 6]);
});

test("N-3 a member that leaves while the node stops starts no timer, which would read the closed database", () => {
  chain.setMembers(1, 2, 3);
  start();
  members.close();
  chain.setMembers(2, 3);
  members.update();
  expect(vi.getTimerCount()).toBe(0);
});

test.each([
  { kind: "a channel drops", isChannel: true, after: [1, 3, 6] },
  { kind: "a main chain keeps", isChannel: false, after: [1, 2, 3, 6] },
])("N-494 $kind a former member in the block in which it leaves", ({ isChannel, after }) => {
  if (isChannel) chain.makeChannel();
  chain.setMembers(1, 2, 3);
  start();
  chain.setMembers(1, 3);
  members.update();
  expect(peers()).toEqual(after);
  expect([2, 3, 6].map((n) => members.isExcluded(keyOf(n)))).toEqual([isChannel, false, false]);
});

test("N-55, N-63 a peer is dialled at both its announced and its configured addresses", () => {
  chain.setMembers(1, 2, 3);
  start();
  const addresses = admitted.map((it) => [numbersOf([it.key])[0], it.addresses]);
  expect(new Map(addresses as [number, string[]][]).get(2)).toEqual([LEARNT, BOOTSTRAP]);
  members.peerUp(keyOf(3));
  expect(numbersOf(requested)).toEqual([3]);
});

test("N-422 a follower that does not dial validators dials only configured and discovered peers, until it joins", () => {
  const dialled = () => numbersOf(admitted.filter((it) => it.addresses.length > 0).map((it) => it.key));
  chain.setMembers(2, 3);
  start(false);
  members.setDiscovered([{ key: keyOf(5), addresses: [LEARNT] }]);
  expect(dialled()).toEqual([2, 5, 6]);
  chain.setMembers(1, 2, 3);
  members.update();
  expect(dialled()).toEqual([2, 3, 5, 6]);
});

test("N-64 the node is notified when its key becomes a member and when it stops being one", () => {
  chain.setMembers(2, 3);
  start();
  expect(members.isMember).toBe(false);
  for (const now of [
    [2, 3],
    [1, 2, 3],
    [1, 2, 3, 4],
    [2, 3, 4],
  ]) {
    chain.setMembers(...now);
    members.update();
  }
  expect(membershipChanges).toEqual([true, false]);
});

test("N-63 attack: a member that keeps signing new addresses causes one exchange a second with each other peer", () => {
  chain.setMembers(1, 2, 3);
  start(true, [2, 3]);
  const toHonestPeer = () => requested.filter((it) => numbersOf([it])[0] === 3).length;
  for (let i = 0; i < 100; i++) members.serveExchange(keyOf(2), Uint8Array.of(1));
  expect(toHonestPeer()).toBe(1);
  vi.advanceTimersByTime(5_000);
  expect(toHonestPeer()).toBe(2);
});

test("N-148 attack: a configured peer is only a source, except while a vote admits it", () => {
  const sources = () => numbersOf(admitted.filter((it) => it.isSource).map((it) => it.key));
  chain.setMembers(1, 2, 3);
  start();
  expect(sources()).toEqual([6]);
  chain.setFollowers(6);
  members.update();
  expect([sources(), members.isFollower(keyOf(6))]).toEqual([[], true]);
  chain.setFollowers(5);
  members.update();
  expect([sources(), members.isFollower(keyOf(6))]).toEqual([[6], false]);
});
