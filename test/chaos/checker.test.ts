import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { check } from "./checker.ts";
import type { Balance, ChainName, Effect, History, LedgerTransaction, TransferEvent } from "./history.ts";
import { emptyHistory } from "./history.ts";

type Mutable<T> = { -readonly [Key in keyof T]: Mutable<T[Key]> };
type Sample = Mutable<History> & { ledgers: Mutable<Record<ChainName, LedgerTransaction[]>> };

const HEIGHT = 40;
const START = 1_000_000;

function blocks(chain: ChainName) {
  return Array.from({ length: HEIGHT }, (_, i) => ({
    ...{ height: i + 1, hash: `${chain} ${i + 1}`, parent: `${chain} ${i}`, stateRoot: `root ${i + 1}` },
    time: START + 1_000 * i,
  }));
}

/** A correct history with one transaction in each block. The final balances are computed by hand. */
function sample(): Sample {
  const history = { ...emptyHistory(), ledgers: { main: [], channel: [] } } as unknown as Sample;
  const include = (chain: ChainName, txid: string, transfers: TransferEvent[] = []) =>
    history.ledgers[chain].push({ txid, height: history.ledgers[chain].length + 1, status: "ok", transfers });
  const run = (chain: ChainName, txid: string, effect: Mutable<Effect>, transfers: TransferEvent[] = []) => {
    const height = include(chain, txid, transfers);
    history.intents.push({ id: txid, chain, effect, txids: [txid] });
    history.acknowledgements.push({ chain, txid, outcome: "ok", height, sentAt: START });
  };
  run("main", "mint", { kind: "mint", accounts: ["ann", "bob"], amount: 1_000 });
  for (let i = 0; i < 30; i++) run("main", `pay ${i}`, { kind: "pay", from: "ann", to: "bob", amount: 1 });
  run("main", "orders", { kind: "escrow", from: "ann", amount: 100 });
  run("main", "settle", { kind: "settle", from: "ann", to: "bob", amount: 50 });
  run("main", "decline", { kind: "refund", from: "ann", amount: 30 });
  const deposit = { seq: 1, account: "bob", amount: 200 };
  const withdrawal = { seq: 1, account: "bob", amount: 60 };
  run("main", "deposit", { kind: "send", from: "bob", amount: 200 }, [{ kind: "sent", ...deposit }]);
  include("channel", "relay deposit", [{ kind: "received", ...deposit }]);
  run("channel", "withdrawal", { kind: "send", from: "bob", amount: 60 }, [{ kind: "sent", ...withdrawal }]);
  include("main", "relay withdrawal", [{ kind: "received", ...withdrawal }]);

  const view = (
    node: string,
    chain: ChainName,
    balances: Record<string, Balance>,
    pool: number,
    supply: number,
  ) =>
    history.views.push({
      node,
      chain,
      blocks: blocks(chain),
      state: { height: HEIGHT, balances, pool, supply },
    });
  for (const node of ["v1", "v2"])
    view(node, "main", { ann: { free: 900, held: 20 }, bob: { free: 940, held: 0 } }, 140, 2_000);
  view("c1", "channel", { bob: { free: 140, held: 0 } }, 0, 140);
  for (let height = 1; height <= 20; height++) {
    const session = { chain: "main", session: "v1", startedAt: START + 1_000 * height } as const;
    history.reads.push({
      ...session,
      account: "ann",
      minHeight: height,
      height,
      free: 1_001 - height,
      held: 0,
    });
  }
  history.proofs.push({ account: "ann", height: 3, result: { free: 998, held: 0 } });
  history.faults.push({ kind: "kill", description: "kill v1", startedAt: START, recoveryMs: 60_000 });
  return history;
}

function at<T>(items: readonly T[], index: number): T {
  return items.at(index) as T;
}

function stateOf(history: Sample, view: number) {
  return at(history.views, view).state as NonNullable<Sample["views"][number]["state"]>;
}

function kindsAfter(change: (history: Sample) => unknown): readonly string[] {
  const history = sample();
  change(history);
  return [...new Set(check(history).map((it) => it.kind))];
}

function acknowledge(history: Sample, outcome: "ok" | "expired" | "received", txid: string): void {
  history.acknowledgements.push({ chain: "main", txid, outcome, node: "v1", sentAt: START });
}

test("a correct history passes, however slow its recovery", () => {
  expect(check(sample())).toEqual([]);
});

const FAILURES: readonly (readonly [string, string, (history: Sample) => unknown])[] = [
  ["nodes with different blocks", "disagreement", (it) => (at(at(it.views, 1).blocks, -1).hash = "fork")],
  ["nodes with different states", "disagreement", (it) => (at(at(it.views, 1).blocks, 5).stateRoot = "fork")],
  ["a gap in a node's chain", "disagreement", (it) => at(it.views, 1).blocks.splice(5, 1)],
  ["a block with another parent", "disagreement", (it) => (at(at(it.views, 0).blocks, 5).parent = "fork")],
  ["a final transaction in no block", "lost-write", (it) => acknowledge(it, "ok", "gone")],
  ["a received transaction in no block", "lost-write", (it) => acknowledge(it, "received", "gone")],
  ["a success that was reported as expired", "false-outcome", (it) => acknowledge(it, "expired", "pay 3")],
  [
    "a transaction that moved to another block",
    "false-outcome",
    (it) => (at(it.acknowledgements, 3).height = 9),
  ],
  [
    "a txid in two blocks",
    "duplicate",
    (it) => it.ledgers.main.push({ ...at(it.ledgers.main, 3), status: "failed" }),
  ],
  [
    "a node with a wrong balance",
    "money",
    (it) => (stateOf(it, 1).balances["ann"] = { free: 901, held: 20 }),
  ],
  ["escrow that was released", "money", (it) => (stateOf(it, 1).balances["ann"] = { free: 920, held: 0 })],
  ["money that is in no account", "money", (it) => (stateOf(it, 1).pool = 139)],
  [
    "a supply that was not minted",
    "money",
    (it) => Object.assign(stateOf(it, 1), { pool: 141, supply: 2_001 }),
  ],
  ["a read below its minimum height", "stale-read", (it) => (at(it.reads, 3).minHeight = 5)],
  ["a session that goes back", "stale-read", (it) => it.reads.push(at(it.reads, 3))],
  ["a read that is older than three minutes", "stale-read", (it) => (at(it.reads, 3).startedAt += 180_000)],
  ["a read of a balance that never existed", "wrong-read", (it) => at(it.reads, 3).free++],
  [
    "a proof file that no longer verifies",
    "lost-proof",
    (it) => (at(it.proofs, 0).result = "SIGNERS_RETIRED"),
  ],
  ["a proof file with another height's balance", "lost-proof", (it) => at(it.proofs, 0).height++],
  ["a run that saved no proof file", "too-little-work", (it) => it.proofs.pop()],
  ["a read of a block that no node has", "wrong-read", (it) => (at(it.reads, -1).height = HEIGHT + 1)],
  [
    "a fault without a later block",
    "liveness",
    (it) => Object.assign(at(it.faults, 0), { recoveryMs: undefined }),
  ],
  ["a node that crashed", "crash", (it) => it.incidents.push({ kind: "crash", message: "v1 exited" })],
  ["too few reads", "too-little-work", (it) => it.reads.pop()],
  ["too few acknowledgements", "too-little-work", (it) => it.acknowledgements.splice(1, 1)],
  ["a chain without a final state", "error", (it) => it.views.pop()],
];

test.each(FAILURES)("%s is reported as %s", (_, kind, change) => {
  expect(kindsAfter(change)).toEqual([kind]);
});

test("an intent with two successful transactions is a double payment, although the balances add up", () => {
  const merge = ({ intents }: Sample) => at(intents, 1).txids.push(...at(intents.splice(2, 1), 0).txids);
  expect(kindsAfter(merge)).toContain("double-payment");
  expect(kindsAfter(merge)).not.toContain("money");
});

test("an intent may be signed again after its transaction has expired", () => {
  const signAgain = (history: Sample) => {
    at(history.intents, 1).txids.unshift("late");
    history.ledgers.main.push({ txid: "late", height: HEIGHT, status: "expired", transfers: [] });
    acknowledge(history, "expired", "late");
  };
  expect(kindsAfter(signAgain)).toEqual([]);
});

test("a received transaction may be lost only if its node loses its disk afterwards", () => {
  const lose = (node: string, time: number) => (history: Sample) => {
    acknowledge(history, "received", "gone");
    history.erasures.push({ node, at: time });
  };
  expect(kindsAfter(lose("v1", START + 1))).toEqual([]);
  expect(kindsAfter(lose("v1", START - 1))).toEqual(["lost-write"]);
  expect(kindsAfter(lose("v2", START + 1))).toEqual(["lost-write"]);
});

test.each<readonly [string, (history: Sample) => unknown]>([
  ["deposit 1 never arrived", (it) => it.ledgers.channel.shift()],
  [
    "deposit 1 was credited twice",
    (it) => at(it.ledgers.main, -1).transfers.push({ kind: "refunded", seq: 1, account: "bob", amount: 200 }),
  ],
  [
    "withdrawal 1 credited 60 to ann in error",
    (it) => (at(at(it.ledgers.main, -1).transfers, 0).account = "ann"),
  ],
  ["withdrawal 2 was credited, but never sent", (it) => (at(at(it.ledgers.main, -1).transfers, 0).seq = 2)],
  ["the pool holds 140, but the channel has 150", (it) => (stateOf(it, 2).supply = 150)],
])("between the chains, the checker reports that %s", (message, change) => {
  const history = sample();
  change(history);
  expect(check(history).map((it) => it.message)).toContain(message);
});

test("a run that recorded nothing fails", () => {
  expect(check(emptyHistory())).not.toEqual([]);
});

test("the checker imports only the types of the history", () => {
  const importsOf = (file: string) =>
    readFileSync(new URL(file, import.meta.url), "utf8").match(/from "[^"]+";/g);
  expect([importsOf("checker.ts"), importsOf("history.ts")]).toEqual([['from "./history.ts";'], null]);
});
