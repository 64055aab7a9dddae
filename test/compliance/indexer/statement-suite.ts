/** Tests of holds, movements and earnings against the ledger's own balances. They run on both databases. */
import { Height, idToText, must } from "@touchmark/core";
import { balances, holds, participants, type Write, withheldRoyalties } from "@touchmark/state";
import { expect, test } from "vitest";
import {
  FakeChainReader,
  type MemoryBlock,
} from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import type { IndexedNode } from "../../../packages/services/test/indexer/indexed-node.ts";
import { caughtUp, type NewDatabase } from "./indexing-suite.ts";
import { PlayedStory } from "./stories.ts";

interface Item {
  readonly currency: string;
  readonly amount: number;
  readonly reason?: string;
  readonly source?: string;
  readonly version?: string;
  readonly counterparty?: string;
  readonly height?: number;
}

/** Amounts by account and currency. */
type Sums = Record<string, number>;

function add(sums: Sums, key: string, amount: number): void {
  sums[key] = (sums[key] ?? 0) + amount;
  if (sums[key] === 0) delete sums[key];
}

/** Royalties that a contest withholds are in the name of the design's owner, but are not its money. */
function moneyIn(chain: FakeChainReader) {
  const [total, held]: [Sums, Sums] = [{}, {}];
  for (const { key, value } of chain.all(balances)) {
    const name = `${idToText("acct", key.account)} ${key.currency}`;
    add(total, name, value.free + value.held);
    add(held, name, value.held);
  }
  for (const { value } of chain.all(withheldRoyalties)) {
    const hold = chain.view.get(holds, value);
    if (hold !== undefined) add(total, `${idToText("acct", hold.payer)} ${hold.currency}`, -hold.left);
  }
  return { total, held };
}

async function movementsOf(node: IndexedNode, id: string, limit: number): Promise<readonly Item[]> {
  const all: Item[] = [];
  let after: string | undefined;
  do {
    const query = { limit: `${limit}`, ...(after === undefined ? {} : { after }) };
    const page = await node.get<Item>("/v1/balances/{id}/movements", { id, query });
    all.push(...page.items);
    after = page.next;
  } while (after !== undefined);
  return all;
}

interface History {
  readonly genesisWrites: readonly Write[];
  readonly blocks: readonly MemoryBlock[];
}

/** Checks every participant's statement, holds and earnings against the final state. */
export async function expectStatementsAddUp(
  { genesisWrites, blocks }: History,
  database: NewDatabase,
): Promise<void> {
  const node = await caughtUp(new FakeChainReader(genesisWrites, blocks), await database());
  const { chain } = node;
  const holdsById = new Map(chain.all(holds).map((it) => [idToText("hold", it.key), it.value]));
  const { total } = moneyIn(new FakeChainReader(genesisWrites));
  const [held, earned, received]: [Sums, Sums, Sums] = [{}, {}, {}];
  for (const id of chain.all(participants).map((it) => idToText("acct", it.key))) {
    for (const { currency, amount, reason = "" } of await movementsOf(node, id, 3)) {
      add(total, `${id} ${currency}`, amount);
      if (amount > 0 && /royalty|Fee/.test(reason)) add(received, `${id} ${currency} ${reason}`, amount);
    }
    for (const it of (await node.get<{ hold: string }>("/v1/balances/{id}/holds", { id })).items) {
      const { currency, left } = must(holdsById.get(it.hold), "a listed hold");
      add(held, `${id} ${currency}`, left);
    }
    for (const it of (await node.get<Item>("/v1/balances/{id}/earnings", { id })).items)
      if (it.source !== "sale") add(earned, `${id} ${it.currency} ${it.source}`, it.amount);
  }
  expect({ total, held }).toEqual(moneyIn(chain));
  expect(earned).toEqual(received);
}

const SETTLED = "bracket-void.story";

/** Each block is followed by empty ones, so that a range of 32 heights holds two or three blocks. */
const SPACING = 15;

async function expectSameAcrossRanges(
  { genesisWrites, blocks }: History,
  database: NewDatabase,
): Promise<void> {
  const dense = await caughtUp(new FakeChainReader(genesisWrites, blocks), await database());
  const spaced = await caughtUp(new FakeChainReader(genesisWrites), await database());
  for (const block of blocks) {
    for (let i = 1; i < SPACING; i++) spaced.chain.append({ writes: [], receipts: [] });
    spaced.chain.append(block);
    await spaced.catchUp();
  }
  const ids = dense.chain.all(participants).map((it) => idToText("acct", it.key));
  const statements = async (node: IndexedNode, limit: number) =>
    (await Promise.all(ids.map((id) => movementsOf(node, id, limit)))).flat();
  const expected = (await statements(dense, 100)).map((it) => ({
    ...it,
    height: (it.height ?? 0) * SPACING,
  }));
  expect(await statements(spaced, 1)).toEqual(expected);
  const heights = new Set(expected.map((it) => it.height));
  expect(heights.size).toBeGreaterThan(1);
  for (const pruned of [...heights].sort((a, b) => a - b)) {
    spaced.chain.first = Height.of(pruned + 1);
    spaced.chain.append({ writes: [], receipts: [] });
    expect(await statements(spaced, 2)).toEqual(expected.filter((it) => it.height > pruned));
  }
}

export function statementSuite(database: NewDatabase): void {
  test("statements stay complete across ranges of heights, and when part of a range is pruned", async () => {
    await expectSameAcrossRanges(new PlayedStory(SETTLED).ledger, database);
  });

  test("after a disputed order, statements and earnings add up to the ledger's balances", async () => {
    await expectStatementsAddUp(new PlayedStory(SETTLED).ledger, database);
  });

  test.each(["core-remanufactured", "core-disputed", "warranty-claimed"])(
    "after the story %s, statements add up to the ledger's balances",
    async (story) => {
      await expectStatementsAddUp(new PlayedStory(`${story}.story`).ledger, database);
    },
  );

  test("SC-11 after a ruling on a rental, statements add up to the ledger's balances", async () => {
    await expectStatementsAddUp(new PlayedStory("rental-damaged.story").ledger, database);
  });

  test.each(["invoice-paid", "invoice-defaulted", "advance-repaid", "credit-paid"])(
    "after the story %s, statements add up to the ledger's balances",
    async (story) => {
      await expectStatementsAddUp(new PlayedStory(`${story}.story`).ledger, database);
    },
  );

  test("an advance that settlement repays, and money in an invoice's pool, are accounted for", async () => {
    const repaid = new PlayedStory(
      "bracket-made.story",
      `+1 s | Mia | advance.request order=three financier=Max amount=900 repayment=950 lateInterest={bpsPerYear=0 capBps=0} -> advn loan | ok
+1 s | Max | advance.fund advance=loan | ok
+1 s | Moe | order.deliver order=three | ok
+1 s | Cy | order.confirm order=three | ok; advance.ended amount=950`,
    );
    await expectStatementsAddUp(repaid.ledger, database);
    const pooled = new PlayedStory(
      "invoice-issued.story",
      "+1 s | Cy | invoice.pay invoice=bill amount=36 | ok",
    );
    await expectStatementsAddUp(pooled.ledger, database);
  });

  test("royalties that a contest withheld count as earnings once it is dismissed", async () => {
    // Backup becomes Cy's affiliate, so that only Arb can be drawn.
    const story = new PlayedStory(
      "bracket-made.story",
      `+1 s | Cy | participant.affiliate participant=Cy other=Backup consent={until=@2 d signature=consent(Cy, Backup, @2 d)} | ok
+1 s | Cy | design.contest version=d2 bond=1000 reason=digest(mine) | ok
+1 s | Moe | order.deliver order=three | ok
+1 s | Cy | order.confirm order=three | ok; design.royaltiesWithheld amount=699
+3 d | clock | waits | runs design.contestLapses
+1 s | Arb | design.resolve version=d2 upheld=no reason=digest(no) | ok
+14 d | clock | waits | runs design.contestLapses; design.royaltiesPaid`,
    );
    await expectStatementsAddUp(story.ledger, database);
    const node = await caughtUp(story.chain(), await database());
    const { items } = await node.get("/v1/balances/{id}/earnings", { id: story.id("acct", "Ben") });
    expect(items).toMatchObject([{ version: story.id("vers", "d2"), source: "royalty", amount: 699 }]);
  });

  test("in members mode only the holder reads a statement, and a designer does not learn the buyer", async () => {
    const story = new PlayedStory(SETTLED);
    const node = await caughtUp(story.chain(), await database());
    const id = story.id("acct", "Ada");
    for (const name of ["holds", "movements", "earnings"]) {
      const answer = await node.get(`/v1/balances/{id}/${name}`, { id, as: story.member("Cy") });
      expect(answer.code).toBe("ACCESS_DENIED");
    }
    const own = await node.get<Item>("/v1/balances/{id}/movements", { id, as: story.member("Ada") });
    expect(own.items.map((it) => it.reason)).toContain("royalty");
    expect(JSON.stringify(own)).not.toMatch(new RegExp(`${story.id("acct", "Cy")}|ordr1`));
  });

  test("a node without the earliest blocks says that its figures are incomplete", async () => {
    const story = new PlayedStory(SETTLED);
    const node = await caughtUp(story.chain(), await database());
    const call = { id: story.id("acct", "Ada") };
    const answers = () =>
      Promise.all(["movements", "earnings"].map((it) => node.get(`/v1/balances/{id}/${it}`, call)));
    expect(await answers()).toMatchObject([{ isComplete: true }, { isComplete: true }]);
    node.chain.first = Height.of(node.chain.height + 1);
    node.chain.append({ writes: [], receipts: [] });
    await node.catchUp();
    expect(await answers()).toMatchObject(Array(2).fill({ items: [], isComplete: false }));
  });
}
