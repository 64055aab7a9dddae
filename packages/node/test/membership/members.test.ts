import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, compareBytes, Epoch, encode, toId } from "@touchmark/core";
import { keys, ONLY_KEY, type StateView, storeKey, validatorSet, viewOf } from "@touchmark/state";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { AddressBook } from "../../src/membership/address-book.ts";
import { Members } from "../../src/membership/members.ts";
import type { PeerAddress } from "../../src/p2p/transport.ts";
import { keyOf } from "../p2p/nodes.ts";

const BOOTSTRAP = "/ip4/192.0.2.1/tcp/7701";
const LEARNT = "/ip4/192.0.2.2/tcp/7701";
const SOMEBODY = toId("acct", new Uint8Array(20));

/** A state with these members, in which whoever was one once is known as such (G-4). */
class Chain {
  private readonly leaves = new Map<string, Uint8Array>();
  readonly view: StateView = viewOf({
    get: (key) => this.leaves.get(bytesToKey(key)),
    entries: () => [],
  });

  become(...numbers: readonly number[]): void {
    const members = numbers.map(keyOf).sort(compareBytes);
    const set = encode(validatorSet.value, { epoch: Epoch.of(0), current: members, members });
    this.leaves.set(bytesToKey(storeKey(validatorSet, ONLY_KEY)), set);
    for (const key of members) {
      const record = encode(keys.value, { kind: "validator", id: SOMEBODY });
      this.leaves.set(bytesToKey(storeKey(keys, key)), record);
    }
  }
}

const chain = new Chain();
let admitted: readonly PeerAddress[] = [];
let asked: PeerKey[] = [];
let seats: boolean[] = [];
let members: Members;

const numbersOf = (list: readonly PeerKey[]) =>
  [1, 2, 3, 4, 5, 6].filter((n) => list.some((key) => key.join() === keyOf(n).join()));
const peers = () => numbersOf(admitted.map(({ key }) => key));

/** The node of number 1, whose configuration names 2 and 6. */
function begin(): void {
  const addresses: Pick<AddressBook, "addressesOf" | "learn" | "toBytes"> = {
    addressesOf: (key) => (key.join() === keyOf(2).join() ? [LEARNT] : []),
    learn: () => false,
    toBytes: () => new Uint8Array(0),
  };
  members = new Members({
    own: keyOf(1),
    view: chain.view,
    configured: [2, 6].map((n) => ({ key: keyOf(n), addresses: [BOOTSTRAP] })),
    transport: {
      admit: (list) => {
        admitted = list;
      },
      request: (to) => {
        asked.push(to);
        return Promise.resolve(new Uint8Array(0));
      },
      peers: [],
    },
    addresses,
    onSeat: (hasSeat) => seats.push(hasSeat),
  });
}

beforeEach(() => {
  vi.useFakeTimers();
  [admitted, asked, seats] = [[], [], []];
});

afterEach(() => {
  members.close();
  vi.useRealTimers();
});

test("N-55 the chain says who is a peer: who joins is heard at once, and who has left is let go of", () => {
  chain.become(1, 2, 3);
  begin();
  expect(peers()).toEqual([1, 2, 3, 6]);
  chain.become(1, 2, 3, 4);
  members.update();
  expect(peers()).toEqual([1, 2, 3, 4, 6]);
  // It stands in the configuration, and that doesn't keep it.
  chain.become(1, 3, 4);
  members.update();
  expect(peers()).toEqual([1, 2, 3, 4, 6]);
  vi.advanceTimersByTime(30_000);
  expect(peers()).toEqual([1, 3, 4, 6]);
  members.close();
  begin();
  expect(peers()).toEqual([1, 3, 4, 6]);
});

test("N-55, N-63 a peer is dialled where it says that it is, and where the configuration says", () => {
  chain.become(1, 2, 3);
  begin();
  const addresses = admitted.map((it) => [numbersOf([it.key])[0], it.addresses]);
  expect(new Map(addresses as [number, string[]][]).get(2)).toEqual([LEARNT, BOOTSTRAP]);
  members.peerUp(keyOf(3));
  expect(numbersOf(asked)).toEqual([3]);
});

test("N-64 a node hears that its own key has got a seat, and that it has lost it", () => {
  chain.become(2, 3);
  begin();
  expect(members.hasSeat).toBe(false);
  for (const now of [
    [2, 3],
    [1, 2, 3],
    [1, 2, 3, 4],
    [2, 3, 4],
  ]) {
    chain.become(...now);
    members.update();
  }
  expect(seats).toEqual([true, false]);
});
