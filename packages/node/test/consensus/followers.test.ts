import { Committee, message, type PeerKey } from "@touchmark/consensus";
import { compareBytes, decode, Epoch, Height, isRejection, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { FallbackPeers, type FollowerLinks, notifyFollowers } from "../../src/consensus/followers.ts";
import type { PeerStatus } from "../../src/p2p/transport.ts";
import { keyOf } from "../p2p/nodes.ts";
import { checkpointOf } from "../storage/wal/records.ts";

const KEYS = [1, 2, 3, 4].map(keyOf).sort(compareBytes);
const [FOLLOWER, MEMBERS] = [keyOf(9), KEYS];
const RECORD = checkpointOf(7);
const FINALITY = must(RECORD.kind === "checkpoint" ? RECORD.checkpoint.finality : undefined, "a certificate");

/** The indexes of the validators that notify the follower of a height. */
function notifiersOf(height: number): readonly number[] {
  return MEMBERS.flatMap((own, i) => {
    const recipients: PeerKey[] = [];
    const links: FollowerLinks = {
      ownKey: own,
      committees: {
        current: new Committee(Epoch.of(0), MEMBERS),
        others: MEMBERS.filter((it) => it !== own),
      },
      peers: () => [...MEMBERS.filter((it) => it !== own), FOLLOWER],
      send: (to, bytes) => {
        const decoded = decode(message, bytes);
        if (!isRejection(decoded) && decoded.kind === "finality") recipients.push(to);
      },
    };
    notifyFollowers(links, Height.of(height), FINALITY);
    return recipients.length === 1 && recipients[0] === FOLLOWER ? [i] : [];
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

function among(...numbers: readonly number[]): (n: number) => number | undefined {
  const status = { address: "", direction: "outbound" as const, since: 0, bytesIn: 0, bytesOut: 0 };
  const counts = { framesIn: 0, framesOut: 0, queuedBytes: 0, framesDropped: 0 };
  const peers = numbers.map((n): PeerStatus => ({ key: keyOf(n), ...status, ...counts }));
  const fallback = new FallbackPeers({ peers });
  const numberOf = (key: PeerKey) => [1, 2, 3, 4].find((n) => keyOf(n).join() === key.join());
  return (n) => numberOf(fallback.choose(keyOf(n)));
}

test("N-65 requests for a disconnected peer go to the connected peers in turn", () => {
  const route = among(1, 2);
  expect([route(1), route(2)]).toEqual([1, 2]);
  expect(new Set([route(3), route(3)])).toEqual(new Set([1, 2]));
  expect(among()(3)).toBe(3);
});
