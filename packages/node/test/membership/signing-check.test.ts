import { isValidatorIndex, type PeerKey } from "@touchmark/consensus";
import { bytesToKey, equalBytes } from "@touchmark/core";
import { expect, test } from "vitest";
import { encodeLaneResponse, SigningCheck } from "../../src/membership/signing-check.ts";
import { keyOf } from "../p2p/nodes.ts";

/** Runs the check for a validator whose WAL has seven batches of its lane, with the given peer responses. */
async function outcomeOf(
  responses: readonly (number | "silent" | "nonsense")[],
  { quorum = 3, f = 1, committeeSize = responses.length } = {},
) {
  const indexOf = (key: Uint8Array) => {
    const at = responses.findIndex((_, i) => equalBytes(key, keyOf(i + 2)));
    return [at].filter(isValidatorIndex).find((it) => it < committeeSize);
  };
  const committee = { quorum, f, indexOf };
  const byPeer = new Map(responses.map((it, i) => [bytesToKey(keyOf(i + 2)), it]));
  const isUp = (peer: PeerKey) => byPeer.get(bytesToKey(peer)) !== "silent";
  const check = new SigningCheck({
    ownSeq: 7,
    committee,
    isUp,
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
  expect(await outcomeOf([], { quorum: 1, f: 0 })).toBe("signs");
});

test("N-64 responses from nodes outside the committee do not count", async () => {
  expect(await outcomeOf([7, 0, 0, "silent"], { committeeSize: 1 })).toBe("waits");
  expect(await outcomeOf([9, 9, 7], { committeeSize: 0 })).toBe("waits");
});

test("N-64, S-3 the check fails if f + 1 know a later batch, and f liars cannot decide it either way", async () => {
  expect(await outcomeOf([8, 9, "silent"])).toBe("WAL_LOST");
  expect(await outcomeOf([99, 7, 7])).toBe("signs");
  expect(await outcomeOf([99, 7, "silent"])).toBe("waits");
  expect(await outcomeOf([0, 8, 8])).toBe("WAL_LOST");
});
