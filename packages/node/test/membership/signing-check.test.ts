import { Committee, type PeerKey } from "@touchmark/consensus";
import { bytesToKey, compareBytes, Epoch } from "@touchmark/core";
import { expect, test } from "vitest";
import { encodeLaneResponse, SigningCheck } from "../../src/membership/signing-check.ts";
import { keyOf } from "../p2p/nodes.ts";

/** Runs the check for node 1, whose WAL has seven batches of its lane. The responses are from node 2 onwards. */
async function outcomeOf(
  responses: readonly (number | "silent" | "nonsense")[],
  known: readonly number[] = [1, 2, 3, 4],
  proven = known,
  gracePeriod = Promise.resolve(),
) {
  let validators = known;
  const byPeer = new Map(responses.map((it, i) => [bytesToKey(keyOf(i + 2)), it]));
  const isUp = (peer: PeerKey) => byPeer.get(bytesToKey(peer)) !== "silent";
  const check = new SigningCheck({
    ownSeq: 7,
    ownKey: keyOf(1),
    committee: () => new Committee(Epoch.of(0), validators.map(keyOf).sort(compareBytes)),
    isCommitteeConfirmed: () => true,
    followChanges: () => {
      validators = proven;
      return Promise.resolve();
    },
    isUp,
    gracePeriod: () => gracePeriod,
    request: (peer) => {
      const response = byPeer.get(bytesToKey(peer));
      return Promise.resolve(
        typeof response === "number" ? encodeLaneResponse(response) : Uint8Array.of(0xc1),
      );
    },
  });
  for (const i of responses.keys()) check.peerUp(keyOf(i + 2));
  const waits = new Promise((resolve) => setTimeout(() => resolve("waits"), 50));
  const end = check.passed.then(
    () => "signs",
    (error: unknown) => (error instanceof Error && "code" in error ? error.code : error),
  );
  const outcome = await Promise.race([end, waits]);
  check.stop();
  return outcome;
}

test("N-64 a validator may sign once a quorum knows no later batch of its lane than its WAL", async () => {
  expect(await outcomeOf([7, 7, 7])).toBe("signs");
  expect(await outcomeOf([3, 0, "silent"])).toBe("signs");
  expect(await outcomeOf([7, "silent", "silent"])).toBe("waits");
  expect(await outcomeOf([7, "nonsense", "silent"])).toBe("waits");
  expect(await outcomeOf([], [1])).toBe("signs");
});

test("N-64 responses from nodes outside the committee do not count", async () => {
  expect(await outcomeOf([7, 0, 0, "silent"], [1, 2, 8, 9])).toBe("waits");
  expect(await outcomeOf([9, 9, 7], [1, 7, 8, 9])).toBe("waits");
});

test("N-64, S-3 the check fails if f + 1 know a later batch, and f liars cannot decide it either way", async () => {
  expect(await outcomeOf([8, 9, "silent"])).toBe("WAL_LOST");
  expect(await outcomeOf([99, 7, 7])).toBe("signs");
  expect(await outcomeOf([99, 7, "silent"])).toBe("waits");
  expect(await outcomeOf([0, 8, 8])).toBe("WAL_LOST");
});

test.each([
  ["signs with a new key's response", ["silent", "silent", 7, 7], [1, 3, 4, 5], "signs"],
  ["needs only the smaller quorum", [7], [1, 2], "signs"],
  ["needs the larger quorum", [7, 7], [1, 2, 3, 4, 5], "waits"],
  ["does not count a retired key", [7, 7], [1, 3, 4, 5], "waits"],
  ["does not count itself if it was removed", [7, 7], [2, 3, 4, 5], "waits"],
  ["still detects a stale WAL", [7, 7, 8, 8], [1, 3, 4, 5], "WAL_LOST"],
] as const)("N-64 a validator that missed a set change %s", async (_, responses, proven, outcome) => {
  expect(await outcomeOf(responses, [1, 2, 3, 4], proven)).toBe(outcome);
});

test("N-64 the first responses cannot end the check before the other validators have had time to connect", async () => {
  const [set, endless] = [[1, 2, 3, 4], new Promise<void>(() => undefined)];
  expect(await outcomeOf([7, 7, "silent"], set, set, endless)).toBe("waits");
  expect(await outcomeOf([7, 7, 7], set, set, endless)).toBe("signs");
});
