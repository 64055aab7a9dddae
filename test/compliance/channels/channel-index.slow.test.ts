/** The statements, inboxes, search and metrics of a main chain and its channel. */
import { op } from "@touchmark/client";
import { timeToText } from "@touchmark/client/text";
import { Amount, DAY, HOUR, idToText, MINUTE, must, Nanos, toId } from "@touchmark/core";
import { type AppliedBlock, channelAnchors, channels } from "@touchmark/state";
import { expect, test } from "vitest";
import { shownStep } from "../../../packages/cli/test/channels/shown-step.ts";
import {
  CHANNELS_REPORTED_MAX,
  channelMetricsOf,
} from "../../../packages/services/test/api/channel-metrics.ts";
import { entry, FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import { inboxesOf } from "../../../packages/services/test/indexer/inboxes.ts";
import { claimOp, confirmClosureOp, refundOp } from "../../support/channels/cross-chain-ops.ts";
import { startMainChain, TestChannel } from "../../support/channels/linked-chains.ts";
import type { MemoryChain } from "../../support/memory-chain.ts";
import { caughtUp } from "../indexer/indexing-suite.ts";
import { newSqlite } from "../indexer/sqlite-database.ts";
import { expectStatementsAddUp } from "../indexer/statement-suite.ts";

const MEMBERS = ["acme", "bolt"];

/** An open channel, and what a node of either chain derives from the blocks so far. */
function openChannel() {
  const recorded = new Map<MemoryChain, AppliedBlock[]>();
  const onBlock = (chain: MemoryChain, block: AppliedBlock) =>
    void recorded.set(chain, [...(recorded.get(chain) ?? []), block]);
  const main = startMainChain({ onBlock });
  const supply = TestChannel.open(main, { members: MEMBERS, onBlock });
  const historyOf = (chain: MemoryChain) => ({
    genesisWrites: chain.start.writes,
    blocks: recorded.get(chain) ?? [],
  });
  const storedOf = (chain: MemoryChain) => new FakeChainReader(chain.start.writes, historyOf(chain).blocks);
  const inboxes = (chain: MemoryChain) => {
    const names = chain === main ? [...MEMBERS, "cast", "arbiter"] : MEMBERS;
    const people = new Map(names.map((it) => [it, chain.id(it)]));
    return inboxesOf({ ...historyOf(chain), view: chain.view }, people, chain.now);
  };
  /** Every item, as "participant action". */
  const inbox = async (chain: MemoryChain) =>
    [...(await inboxes(chain))].flatMap(([name, { items }]) => items.map((it) => `${name} ${it.action}`));
  const metrics = (chain: MemoryChain) =>
    channelMetricsOf(storedOf(chain), chain.now, chain === main ? undefined : supply.record.anchorTimeout);
  const vote = (name: string) => main.run(name, op("channel.close", { channel: supply.id, approves: true }));
  return { main, supply, historyOf, storedOf, inboxes, inbox, metrics, vote };
}

test("statements on both chains show deposits, withdrawals, refunds and payouts, and add up", async () => {
  const { main, supply, historyOf, storedOf, vote } = openChannel();
  supply.deliverDeposit(supply.deposit("acme", 500));
  supply.deliverWithdrawal(supply.withdraw("acme", 20));
  const [deposit, withdrawal] = [supply.deposit("acme", 7), supply.withdraw("acme", 3)];
  main.clock.advance(2n * HOUR);
  supply.chain.block();
  main.run("bolt", refundOp(supply.chain, deposit));
  supply.chain.run("bolt", refundOp(main, withdrawal));
  // The closure leaves this deposit unresolved.
  supply.deposit("acme", 1);
  MEMBERS.map(vote);
  main.clock.advance(365n * DAY);
  main.block();

  const record = idToText("chan", supply.id);
  const statementOf = async (chain: MemoryChain) => {
    await expectStatementsAddUp(historyOf(chain), newSqlite);
    const node = await caughtUp(storedOf(chain), await newSqlite());
    const id = idToText("acct", chain.id("acme"));
    const { items } = await node.get("/v1/balances/{id}/movements", { id });
    return items.filter((it) => it["record"] === record).map((it) => `${it["reason"]} ${it["amount"]}`);
  };
  expect((await statementOf(main)).reverse()).toEqual([
    "channelDeposit -500",
    "channelWithdrawal 20",
    "channelDeposit -7",
    "channelRefund 7",
    "channelDeposit -1",
    "channelPayout 481",
  ]);
  expect((await statementOf(supply.chain)).reverse()).toEqual([
    "channelDeposit 500",
    "channelWithdrawal -20",
    "channelWithdrawal -3",
    "channelRefund 3",
  ]);
});

test("the index finds a channel by its name", async () => {
  const { main, supply, storedOf } = openChannel();
  const node = await caughtUp(storedOf(main), await newSqlite());
  const { items } = await node.get("/v1/names", { query: { kind: "chan", q: "supply" } });
  expect(items).toEqual([{ id: idToText("chan", supply.id), name: "supply" }]);
});

test("the inbox shows an overdue transfer to its sender, and an expired anchor to the members", async () => {
  const { main, supply, inbox } = openChannel();
  supply.deliverDeposit(supply.deposit("bolt", 50));
  const [deposit] = [supply.deposit("acme", 7), supply.withdraw("bolt", 3)];
  expect([await inbox(main), await inbox(supply.chain)]).toEqual([[], []]);
  main.clock.advance(2n * HOUR);
  expect(await inbox(main)).toEqual(["acme channel.refund"]);
  expect(await inbox(supply.chain)).toEqual(["bolt channel.refund"]);
  supply.chain.block();
  main.run("bolt", refundOp(supply.chain, deposit));
  main.clock.advance(DAY);
  expect(await inbox(main)).toEqual(["acme channel.anchor", "bolt channel.anchor"]);
  main.run("bolt", op("channel.requestClose", { channel: supply.id }));
  expect(await inbox(main)).toEqual(["acme channel.anchor", "bolt channel.anchor"]);
  supply.anchor();
  expect(await inbox(main)).toEqual([]);
});

test("the inbox leads the members and then the arbiter through a closure", async () => {
  const { main, supply, inboxes, inbox, vote } = openChannel();
  const firstItem = async (name: string) => {
    const { deadline, otherwise } = must((await inboxes(main)).get(name)?.items[0], `the item of ${name}`);
    return { until: timeToText(must(deadline, "a deadline")), otherwise };
  };
  supply.deposit("acme", 500);
  vote("acme");
  expect(await inbox(main)).toEqual(["bolt channel.close"]);
  vote("bolt");
  const both = ["acme channel.settle", "bolt channel.settle"];
  for (const name of ["acme", "bolt"]) {
    expect(await inbox(main)).toContain(`${name} channel.claim`);
    main.run(name, claimOp(supply.chain, supply.id));
  }
  expect(await inbox(main)).toEqual(both);
  const allTo = (name: string) => ({
    channel: supply.id,
    payouts: [{ account: main.id(name), currency: "EUR", amount: Amount.of(500) }],
  });
  main.run("acme", op("channel.settle", allTo("acme")));
  expect(await inbox(main)).toEqual(["bolt channel.settle"]);
  main.run("bolt", op("channel.settle", allTo("bolt")));
  expect(await inbox(main)).toEqual(both);
  expect(shownStep(main, supply)).toContain(`The arbiter can rule after ${(await firstItem("acme")).until}`);
  main.clock.advance(must(supply.record.closure, "the closure").agreeBy - main.now + MINUTE);
  expect(await inbox(main)).toEqual([...both, "arbiter channel.rule"]);
  const { until, otherwise } = await firstItem("arbiter");
  expect(shownStep(main, supply)).toContain("The arbiter can rule now");
  expect(shownStep(main, supply)).toContain(`by ${until}: ${otherwise}`);
  main.run("arbiter", op("channel.rule", allTo("acme")));
  expect(await inbox(main)).toEqual([]);
});

test("a proposal to add a member waits in the inbox of the members that have not voted", async () => {
  const { supply, inbox } = openChannel();
  const closesAt = Nanos.of(supply.chain.now + HOUR);
  supply.chain.run("acme", op("proposal.open", { action: supply.additionOf("cast"), closesAt }));
  expect(await inbox(supply.chain)).toEqual(["bolt proposal.vote"]);
});

test("each chain reports the anchor's age and its own pending transfers, until the channel closes", async () => {
  const { main, supply, metrics, vote } = openChannel();
  supply.deliverDeposit(supply.deposit("bolt", 50));
  supply.anchor();
  main.clock.advance(10n * MINUTE);
  supply.deposit("acme", 7, { within: MINUTE });
  main.clock.advance(10n * MINUTE);
  supply.deposit("acme", 8);
  const common = { "status OPEN": [1], anchor_age_seconds: [1_200], anchor_timeout_seconds: [86_400] };
  const transfers = (pending: number, age: number, overdue: number) => ({
    pending_transfers: [pending],
    oldest_pending_transfer_age_seconds: [age],
    overdue_transfers: [overdue],
    metrics_truncated: [0],
  });
  expect(await metrics(main)).toEqual({ ...common, ...transfers(2, 600, 1) });
  expect(await metrics(supply.chain)).toEqual({ ...common, ...transfers(0, 0, 0) });
  main.clock.advance(DAY);
  main.run("bolt", op("channel.requestClose", { channel: supply.id }));
  expect(await metrics(main)).toMatchObject({ "status CLOSING": [1] });
  MEMBERS.map(vote);
  supply.chain.run("acme", confirmClosureOp(main, supply.id));
  for (const chain of [main, supply.chain])
    expect(await metrics(chain)).toEqual({ "status CLOSED": [1], metrics_truncated: [0] });
});

test("the number of series is limited, and a proposed channel has none", async () => {
  const { main, supply, storedOf, metrics } = openChannel();
  main.run("cast", op("channel.register", { registration: { ...supply.registration, name: "other" } }));
  expect(await metrics(main)).toMatchObject({ anchor_age_seconds: [expect.any(Number)] });
  const stored = storedOf(main);
  const anchor = main.require(channelAnchors, supply.id);
  const ids = Array.from({ length: CHANNELS_REPORTED_MAX }, (_, i) =>
    toId("chan", new Uint8Array(20).fill(i)),
  );
  const writes = ids.flatMap((id) => [entry(channels, id, supply.record), entry(channelAnchors, id, anchor)]);
  stored.append({ writes, receipts: [] });
  const found = await channelMetricsOf(stored, main.now, undefined);
  expect([found["status OPEN"]?.length, found["metrics_truncated"]]).toEqual([CHANNELS_REPORTED_MAX, [1]]);
});
