/** The inbox while a node rebuilds an index that has an older schema. The tests run on both databases. */
import { Height } from "@touchmark/core";
import { expect, test } from "vitest";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import type { IndexedNode, IndexSettings } from "../../../packages/services/test/indexer/indexed-node.ts";
import { differenceIn, withWriter } from "./difference.ts";
import { caughtUp, EVENTUALLY, type NewDatabase, startNode } from "./indexing-suite.ts";
import { eventCountsIn, PlayedStory } from "./stories.ts";

/** No test runs for long enough to replay this many blocks. */
const ENDLESS_HISTORY = 2 ** 31;
/** The indexer needs several transactions for this many blocks. */
const LONG_HISTORY = 35_000;

/** A chain whose first `emptyBlocks` blocks are empty. The story's blocks follow them. */
class OldChain extends FakeChainReader {
  private readonly emptyBlocks: number;

  constructor({ ledger }: PlayedStory, emptyBlocks: number, storyBlocks: number) {
    super(ledger.genesisWrites, ledger.blocks.slice(0, storyBlocks));
    this.emptyBlocks = emptyBlocks;
  }

  override get height(): Height {
    return Height.of(this.emptyBlocks + super.height);
  }

  override receipts(height: Height) {
    return height <= this.emptyBlocks ? [] : super.receipts(Height.of(height - this.emptyBlocks));
  }
}

/** At the story's end, Cy's order is overdue, and its notice is running. */
function overdueOrder() {
  const story = new PlayedStory("bracket-ordered.story", "@40 d | clock | waits | runs order.periodEnds");
  const placedAt = story.ledger.blocks.findIndex(({ receipts }) =>
    receipts.some((receipt) => receipt.events.some((it) => it.kind === "order.placed")),
  );

  return { story, placedAt };
}

async function indexWithOlderSchema(database: NewDatabase, story: PlayedStory): Promise<IndexSettings> {
  const settings = await database();
  const { indexer } = await caughtUp(story.chain(1), settings);
  await indexer.close();

  await withWriter(settings, async (sql) => {
    await sql.query("UPDATE index_state SET schema_version = schema_version - 1");
    await sql.query("CREATE VIEW report_of_an_analyst AS SELECT id FROM orders");
  });
  return settings;
}

function inboxOfBuyer(node: IndexedNode, story: PlayedStory) {
  node.now = story.ledger.now;

  return node.get("/v1/inbox", { query: { participant: story.id("acct", "Cy") }, as: story.member("Cy") });
}

function noticeOf(story: PlayedStory) {
  return expect.objectContaining({ record: story.id("ordr", "three"), notice: expect.anything() });
}

export function rebuildSuite(database: NewDatabase): void {
  test.each(["before", "during"])(
    "the notice of an order that was placed %s the rebuild arrives while an endless history is replayed",
    async (placed) => {
      const { story, placedAt } = overdueOrder();
      const { blocks } = story.ledger;
      const known = placed === "before" ? blocks.length : placedAt;
      const chain = new OldChain(story, ENDLESS_HISTORY, known);
      const node = startNode(chain, await indexWithOlderSchema(database, story));

      await expect.poll(() => inboxOfBuyer(node, story), EVENTUALLY).toMatchObject({ isComplete: false });
      for (const block of blocks.slice(known)) chain.append(block);

      await expect
        .poll(() => inboxOfBuyer(node, story), EVENTUALLY)
        .toMatchObject({ items: expect.arrayContaining([noticeOf(story)]), isComplete: false });
      expect(await node.indexer.reach(chain.height, 0)).toBe("behind");
    },
  );

  test("the inbox is refused, and not empty, until every record is indexed", async () => {
    const { story } = overdueOrder();
    const chain = new OldChain(story, LONG_HISTORY, story.ledger.blocks.length);
    const scan = Promise.withResolvers<undefined>();
    const entries = chain.entries.bind(chain);
    const scanning = Promise.withResolvers<undefined>();
    chain.entries = (range) => {
      scanning.resolve(undefined);
      return scan.promise.then(() => entries(range));
    };

    const node = startNode(chain, await indexWithOlderSchema(database, story));
    await scanning.promise;
    const readiness = await node.indexer.reach(chain.height, 0, "records");
    scan.resolve(undefined);

    expect(readiness).toBe("behind");
  });

  test("an index that followed new blocks during its rebuild is complete and correct afterwards", async () => {
    const { story, placedAt } = overdueOrder();
    const settings = await indexWithOlderSchema(database, story);
    const chain = new OldChain(story, LONG_HISTORY, placedAt);
    const node = startNode(chain, settings);

    // The story continues while the indexer replays an old block.
    const later = story.ledger.blocks.slice(placedAt);
    const receipts = chain.receipts.bind(chain);
    chain.receipts = (height) => {
      if (height === 1) for (const block of later.splice(0)) chain.append(block);
      node.indexer.final(chain.height);
      return receipts(height);
    };

    await expect
      .poll(() => inboxOfBuyer(node, story), EVENTUALLY)
      .toMatchObject({ items: expect.arrayContaining([noticeOf(story)]), isComplete: true });
    expect(await eventCountsIn(node.indexer)).toEqual(story.eventCounts);

    await node.indexer.close();
    const sameChain = new OldChain(story, LONG_HISTORY, story.ledger.blocks.length);
    expect(await differenceIn(settings, sameChain)).toBeUndefined();
  });
}
