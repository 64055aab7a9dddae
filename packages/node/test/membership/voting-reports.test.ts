import { must } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";
import { VotingReports } from "../../src/membership/voting-reports.ts";
import type { TransportHandlers } from "../../src/p2p/transport.ts";

const VALIDATORS = [0, 1, 2, 3];
const [BRIDGE, INNER, LIAR, UNCONFIGURED] = [4, 5, 6, 7];
const ROUND_MS = 3_000;

const keyOf = (node: number) => must(toValidatorKeys([new Uint8Array(32).fill(node)])[0], "a key");

/** Four validators that see each other vote, a follower of theirs, and a follower of that follower. */
function startNetwork() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());

  /** The validators that each counting node sees voting. */
  const counts = new Map(VALIDATORS.map((it) => [it, VALIDATORS]));
  const links = new Map([
    [BRIDGE, [...VALIDATORS, INNER]],
    [INNER, [BRIDGE]],
  ]);
  /** These nodes return the given bytes, or fail, instead of a report. */
  const responses = new Map<number, () => Promise<Uint8Array>>();
  const unknownRequest = { request: () => Promise.reject(new Error("unknown request")) };

  const nodes: readonly VotingReports[] = [...VALIDATORS, BRIDGE, INNER, LIAR, UNCONFIGURED].map(
    (node) =>
      new VotingReports({
        counted() {
          const voting = counts.get(node);
          return voting && VALIDATORS.map((it) => ({ key: keyOf(it), isVoting: voting.includes(it) }));
        },
        validators: () => VALIDATORS.map(keyOf),
        isConfigured: ([peer]) => peer !== UNCONFIGURED,
        peers: () => (links.get(node) ?? []).map(keyOf),
        request([peer = 0], name, body) {
          const handlers = must(nodes[peer], "a node").handlers<Pick<TransportHandlers, "request">>(
            unknownRequest,
          );
          return responses.get(peer)?.() ?? handlers.request(keyOf(node), name, body);
        },
      }),
  );
  for (const it of nodes) it.start();

  const votingAfter = async (rounds: number, node: number) => {
    await vi.advanceTimersByTimeAsync(rounds * ROUND_MS);
    return nodes[node]?.validators.map((it) => it.isVoting);
  };
  return { counts, links, responses, votingAfter };
}

test("N-1012 a follower without a validator link learns that a validator stops and resumes voting", async () => {
  const { counts, responses, votingAfter } = startNetwork();
  expect(await votingAfter(2, INNER)).toEqual([true, true, true, true]);

  responses.set(3, () => Promise.reject(new Error("timed out")));
  for (const it of [0, 1, 2]) counts.set(it, [0, 1, 2]);
  expect(await votingAfter(2, INNER)).toEqual([true, true, true, false]);

  for (const it of [0, 1, 2]) counts.set(it, VALIDATORS);
  expect(await votingAfter(2, INNER)).toEqual([true, true, true, true]);
});

test("N-1012 one validator can neither accuse the others nor hide that it does not vote", async () => {
  const { counts, votingAfter } = startNetwork();
  for (const it of [0, 1, 2]) counts.set(it, [0, 1, 2]);
  counts.set(3, [3]);

  expect(await votingAfter(1, BRIDGE)).toEqual([true, true, true, false]);
});

test("N-1012 a follower that claims to have counted the votes is ignored", async () => {
  const { counts, links, votingAfter } = startNetwork();
  counts.set(LIAR, []);
  links.set(INNER, [BRIDGE, LIAR]);

  expect(await votingAfter(2, INNER)).toEqual([true, true, true, true]);
});

test("N-1012 attack: a peer that is not configured cannot outvote a relay by claiming fewer hops", async () => {
  const { counts, links, votingAfter } = startNetwork();
  const victim = LIAR;
  counts.set(3, []);
  links.set(UNCONFIGURED, [3]);
  links.set(victim, [INNER, UNCONFIGURED]);

  expect(await votingAfter(3, victim)).toEqual([true, true, true, true]);
});

test("N-1012 followers that lose the validators do not keep an old report alive", async () => {
  const { links, votingAfter } = startNetwork();
  expect(await votingAfter(2, INNER)).toHaveLength(4);

  links.set(BRIDGE, [INNER]);
  expect(await votingAfter(10, INNER)).toEqual([]);
  expect(await votingAfter(0, BRIDGE)).toEqual([]);
});

test("N-1012 without a valid report, a follower marks no validator as voting or as not voting", async () => {
  const { responses, votingAfter } = startNetwork();
  for (const it of [0, 1]) responses.set(it, () => Promise.reject(new Error("unknown request")));
  for (const it of [2, 3]) responses.set(it, () => Promise.resolve(Uint8Array.of(0xff)));

  expect(await votingAfter(2, BRIDGE)).toEqual([]);
});
