/** Tests of the inbox's pages, through its routes. They run on both databases. */
import { INBOX_PAGE_MAX, type InboxCursor, type InboxGroup } from "@touchmark/api";
import {
  addNanos,
  DAY,
  Duration,
  ID_BYTES,
  type IdKind,
  idToText,
  must,
  SECOND,
  toId,
} from "@touchmark/core";
import { holds, orders, recallCounts, recallMarks, recalls, units } from "@touchmark/state";
import { expect, test } from "vitest";
import type { Caller } from "../../../packages/services/test/api/handlers.ts";
import {
  digestOf,
  entry,
  FakeChainReader,
  plantedBlock,
} from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import type { IndexedNode } from "../../../packages/services/test/indexer/indexed-node.ts";
import { Scene } from "../inbox-scene.ts";
import { caughtUp, type NewDatabase } from "./indexing-suite.ts";

const MORE_THAN_A_PAGE = INBOX_PAGE_MAX + 20;
const NO_SPENDING = { limit: { currency: "EUR", amount: 0 }, period: DAY };

type Write = ReturnType<typeof entry>;

interface Page {
  readonly items: readonly { readonly action: string; readonly record: string }[];
  readonly next?: readonly InboxCursor[];
  readonly code?: string;
}

function newIds<Kind extends IdKind>(kind: Kind) {
  return Array.from({ length: MORE_THAN_A_PAGE }, (_, at) =>
    toId(kind, digestOf(`${kind} ${at}`).slice(0, ID_BYTES)),
  );
}

/** One participant's inbox, on a node whose state is that of a story with further entries. */
class PlantedInbox {
  readonly node: IndexedNode;
  private readonly participant: string;

  private constructor(node: IndexedNode, participant: string) {
    this.node = node;
    this.participant = participant;
  }

  static async open(database: NewDatabase, scene: Scene, who: string, writes: readonly Write[]) {
    const { genesisWrites, blocks, now } = scene.setup.ledger;
    const chain = new FakeChainReader(genesisWrites, [...blocks, plantedBlock(writes, [])]);
    const node = await caughtUp(chain, await database());
    node.now = now;

    return new PlantedInbox(node, idToText("acct", scene.id("acct", who)));
  }

  async page(query: Readonly<Record<string, string>>, as?: Caller): Promise<Page> {
    const call = { query: { participant: this.participant, ...query }, ...(as && { as }) };
    const answer: unknown = await this.node.get("/v1/inbox", call);
    return answer as Page;
  }

  /** The sorted records of one action, from the first two pages of a group. They must be its only pages. */
  async twoPages(group: InboxGroup, action: string, between?: (first: Page) => void) {
    const first = await this.page({ group });
    between?.(first);
    const second = await this.page({ group, cursor: cursorOf(first) });
    expect(second.next).toEqual([]);

    const items = [...first.items, ...second.items].filter((it) => it.action === action);
    return items.map((it) => it.record).sort();
  }
}

function cursorOf({ next }: Page): string {
  return must(next?.[0], "a cursor").cursor;
}

/** Holds that `releaser` can pay out. Each three have the same deadline. */
function plantedHolds(scene: Scene, releaser: string) {
  const source = new Scene("hold-deadline", "pay.post");
  const original = must(source.setup.ledger.view.get(holds, source.id("hold", "deposit")), "a hold");
  const account = scene.id("acct", releaser);
  const owner = { kind: "parties", releaser: account, payee: account } as const;

  return newIds("hold").map((id, at) => {
    const until = addNanos(scene.setup.ledger.now, Duration.of(BigInt(Math.ceil(at / 3)) * SECOND));
    const write = entry(holds, id, { ...original, payer: scene.id("acct", "Mia"), owner, until });
    return { record: idToText("hold", id), write };
  });
}

function pagingTests(database: NewDatabase): void {
  test("N-1071 the second page misses nothing after the items of the first have closed", async () => {
    const scene = new Scene("staff");
    const planted = plantedHolds(scene, "Cy");
    const inbox = await PlantedInbox.open(
      database,
      scene,
      "Cy",
      planted.map((it) => it.write),
    );

    const records = await inbox.twoPages("own", "hold.post", ({ items }) => {
      const closed = planted.filter(({ record }) => items.some((it) => it.record === record));
      inbox.node.chain.append(
        plantedBlock(
          closed.map(({ write }) => ({ key: write.key, value: undefined })),
          [],
        ),
      );
    });

    expect(records).toEqual(planted.map((it) => it.record).sort());
  });

  test("N-1071 the items of one order continue on the next page", async () => {
    const scene = new Scene("bracket-made", "NOT_READY_TO_SHIP");
    const { view } = scene.setup.ledger;
    const id = scene.id("ordr", "three");
    const order = must(view.get(orders, id), "an order");
    const unit = must(view.get(units, scene.id("unit", "b1")), "a unit");
    const failed = newIds("unit");

    const inbox = await PlantedInbox.open(database, scene, "Mia", [
      ...failed.map((it) => entry(units, it, { ...unit, quality: "FAIL" })),
      entry(orders, id, { ...order, terms: { ...order.terms, quantity: failed.length }, units: failed }),
    ]);

    expect(await inbox.twoPages("own", "unit.replace")).toEqual(
      failed.map((it) => idToText("unit", it)).sort(),
    );
  });

  test("RC-32 the pages of warnings have every recall once", async () => {
    const scene = new Scene("lot-recalled", "recall.requestRefund");
    const { view } = scene.setup.ledger;
    const damp = scene.id("rcll", "damp");
    const subject = { kind: "unit", id: scene.id("unit", "b1") } as const;
    const recall = must(view.get(recalls, damp), "a recall");
    const mark = must(view.get(recallMarks, { subject, index: 0 }), "a mark");
    const counts = must(view.get(recallCounts, subject), "the counts");
    const all = [damp, ...newIds("rcll")];

    const inbox = await PlantedInbox.open(database, scene, "Cy", [
      ...all.map((id) => entry(recalls, id, recall)),
      ...all.map((id, index) => entry(recallMarks, { subject, index }, { ...mark, recall: id })),
      entry(recallCounts, subject, { ...counts, open: all.length, added: all.length }),
    ]);

    expect(await inbox.twoPages("warnings", "recall.read")).toEqual(
      all.map((it) => idToText("rcll", it)).sort(),
    );
  });
}

function accessTests(database: NewDatabase): void {
  test("N-1071 a cursor shows no id, and is refused if it is forged or lacks its own group", async () => {
    const scene = new Scene("staff");
    const inbox = await PlantedInbox.open(
      database,
      scene,
      "Cy",
      plantedHolds(scene, "Cy").map((it) => it.write),
    );
    const cursor = cursorOf(await inbox.page({}));

    expect(`${cursor} ${Buffer.from(cursor, "hex")}`).not.toContain("hold1");
    for (const query of [
      { cursor },
      { cursor, group: "other" },
      { cursor: `00${cursor.slice(2, -2)}00`, group: "own" },
    ]) {
      expect(await inbox.page(query)).toMatchObject({ code: "PARAMETER_INVALID" });
    }
  });

  test("N-1070 holds do not fill the page of a staff member whose role does not read them", async () => {
    const scene = new Scene("bracket-delivered", "unit.accept");
    const { ledger } = scene.setup;
    const invitation = {
      to: ledger.id("Max"),
      roles: ["warehouse"],
      until: addNanos(ledger.now, Duration.of(DAY)),
    };
    const { events } = ledger.sendAny({
      by: "Cy",
      ops: [{ kind: "delegation.invite", ...invitation, ...NO_SPENDING }],
    });
    const acceptance = {
      kind: "delegation.accept",
      from: ledger.id("Cy"),
      delegation: events[0]?.["delegation"],
    };
    ledger.sendAny({ by: "Max", ops: [acceptance] });
    const inbox = await PlantedInbox.open(
      database,
      scene,
      "Cy",
      plantedHolds(scene, "Cy").map((it) => it.write),
    );

    const page = await inbox.page({}, { kind: "member", participant: ledger.id("Max") });

    expect(page).toMatchObject({ items: [{ action: "order.receive" }], next: [] });
  });
}

export function inboxSuite(database: NewDatabase): void {
  pagingTests(database);
  accessTests(database);
}
