import type { PeerKey } from "@touchmark/consensus";
import { expect, test } from "vitest";
import { StandIns } from "../../src/p2p/stand-ins.ts";
import type { PeerStatus } from "../../src/p2p/transport.ts";
import { keyOf } from "./nodes.ts";

function among(...numbers: readonly number[]): (n: number) => number | undefined {
  const status = { address: "", direction: "outbound" as const, since: 0, bytesIn: 0, bytesOut: 0 };
  const counts = { framesIn: 0, framesOut: 0, queuedBytes: 0, framesDropped: 0 };
  const peers = numbers.map((n): PeerStatus => ({ key: keyOf(n), ...status, ...counts }));
  const standIns = new StandIns({ peers });
  const numberOf = (key: PeerKey) => [1, 2, 3, 4].find((n) => keyOf(n).join() === key.join());
  return (n) => numberOf(standIns.for(keyOf(n)));
}

test("N-65 a question to a peer that isn't there goes to those that are, in turn", () => {
  const whoFor = among(1, 2);
  expect([whoFor(1), whoFor(2)]).toEqual([1, 2]);
  expect(new Set([whoFor(3), whoFor(3)])).toEqual(new Set([1, 2]));
  expect(among()(3)).toBe(3);
});
