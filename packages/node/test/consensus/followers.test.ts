import { Committee, message, type PeerKey } from "@touchmark/consensus";
import { compareBytes, decode, Epoch, equalBytes, Height, isRejection, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { FallbackPeers, type FollowerLinks, notifyFollowers } from "../../src/consensus/followers.ts";
import { keyOf } from "../p2p/nodes.ts";
import { checkpointOf } from "../storage/wal/records.ts";

const KEYS = [1, 2, 3, 4].map(keyOf).sort(compareBytes);
const [FOLLOWER, MEMBERS] = [keyOf(9), KEYS];
const RECORD = checkpointOf(7);
const FINALITY = must(RECORD.kind === "checkpoint" ? RECORD.checkpoint.finality : undefined, "a certificate");

/** The indexes of the validators that notify the follower of a height. */
function notifiersOf(height: number): readonly number[] {
  return MEMBERS.flatMap((own, i) => {
    const notified: PeerKey[] = [];
    const links: FollowerLinks = {
      ownKey: own,
      committees: {
        current: new Committee(Epoch.of(0), MEMBERS),
        others: MEMBERS.filter((it) => it !== own),
      },
      peers: () => [...MEMBERS.filter((it) => it !== own), FOLLOWER],
      send: (to, bytes) => {
        const decoded = decode(message, bytes);
        if (!isRejection(decoded) && decoded.kind === "finality") notified.push(to);
      },
    };
    notifyFollowers(links, Height.of(height), FINALITY);
    return notified.length === 1 && notified[0] === FOLLOWER ? [i] : [];
  });
}

test("N-65 a rotating group of f + 1 validators sends each finality certificate to a follower", () => {
  expect([8, 9, 10, 11].map(notifiersOf)).toEqual([
    [0, 1],
    [0, 3],
    [2, 3],
    [1, 2],
  ]);
});

const NUMBERED = [1, 2, 3, 8, 9].map((n) => ({ n, key: keyOf(n) }));

/** The peers that receive 200 requests for node `to`. Nodes 8 and 9 are followers. */
function recipients(to: number, connected: readonly number[], isStalled = false): readonly number[] {
  const numberOf = (peer: PeerKey) => must(NUMBERED.find((it) => equalBytes(it.key, peer))?.n, "a known key");
  const peers = connected.map(keyOf);
  const fallback = new FallbackPeers({
    peers: () => peers,
    isValidator: (it) => numberOf(it) < 8,
    isStalled: () => isStalled,
  });
  const key = keyOf(to);
  return [...new Set(Array.from({ length: 200 }, () => numberOf(fallback.choose(key))))].sort();
}

test("N-65 requests for a disconnected validator go to the connected validators, and otherwise to followers", () => {
  expect(recipients(1, [1, 2, 8])).toEqual([1]);
  expect(recipients(3, [1, 2, 8])).toEqual([1, 2]);
  expect(recipients(3, [8, 9])).toEqual([8, 9]);
  expect(recipients(3, [])).toEqual([3]);
});

test("N-65 a follower whose validator does not serve it also sends requests to followers", () => {
  expect(recipients(3, [1, 8], true)).toEqual([1, 8]);
});
