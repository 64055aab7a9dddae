import { isValidatorIndex, type PeerKey } from "@touchmark/consensus";
import { bytesToKey, equalBytes } from "@touchmark/core";
import { expect, test } from "vitest";
import { laneAnswer, SigningCheck } from "../../src/membership/signing-check.ts";
import { keyOf } from "../p2p/nodes.ts";

/** What became of the check of a validator of four, whose log knows seven batches of its lane. */
async function judged(
  told: readonly (number | "silent" | "nonsense")[],
  { quorum = 3, f = 1, seats = told.length } = {},
) {
  const indexOf = (key: Uint8Array) => {
    const at = told.findIndex((_, i) => equalBytes(key, keyOf(i + 2)));
    return [at].filter(isValidatorIndex).find((it) => it < seats);
  };
  const committee = { quorum, f, indexOf };
  const answers = new Map(told.map((it, i) => [bytesToKey(keyOf(i + 2)), it]));
  const isUp = (peer: PeerKey) => answers.get(bytesToKey(peer)) !== "silent";
  const check = new SigningCheck({
    own: 7,
    committee,
    isUp,
    ask: (peer) => {
      const answer = answers.get(bytesToKey(peer));
      return Promise.resolve(typeof answer === "number" ? laneAnswer(answer) : Uint8Array.of(0xc1));
    },
  });
  for (const i of told.keys()) check.peerUp(keyOf(i + 2));
  const waits = new Promise((resolve) => setTimeout(() => resolve("waits"), 50));
  const end = check.passed.then(
    () => "signs",
    (error: unknown) => (error instanceof Error && "code" in error ? error.code : error),
  );
  const outcome = await Promise.race([end, waits]);
  check.stop();
  return outcome;
}

test("N-64 a validator signs once a quorum with it knows no more of its lane than its log", async () => {
  expect(await judged([7, 7, 7])).toBe("signs");
  expect(await judged([3, 0, "silent"])).toBe("signs");
  expect(await judged([7, "silent", "silent"])).toBe("waits");
  expect(await judged([7, "nonsense", "silent"])).toBe("waits");
  expect(await judged([], { quorum: 1, f: 0 })).toBe("signs");
});

test("N-64 what nodes without a seat don't know says nothing: nobody told them what was signed", async () => {
  expect(await judged([7, 0, 0, "silent"], { seats: 1 })).toBe("waits");
  expect(await judged([9, 9, 7], { seats: 0 })).toBe("waits");
});

test("N-64, S-3 where f + 1 know more, its log is lost or old; f liars neither stop it nor let it sign", async () => {
  expect(await judged([8, 9, "silent"])).toBe("LOG_LOST");
  expect(await judged([99, 7, 7])).toBe("signs");
  expect(await judged([99, 7, "silent"])).toBe("waits");
  expect(await judged([0, 8, 8])).toBe("LOG_LOST");
});
