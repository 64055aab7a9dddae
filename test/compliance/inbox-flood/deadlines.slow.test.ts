/** N-1070: no number of hostile records hides a deadline that can cost a party money, goods or its account. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { INBOX_ACTIONS, INBOX_PAGE_MAX } from "@touchmark/api";
import { idToText, must } from "@touchmark/core";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { INBOX_CANDIDATES_MAX } from "../../../packages/services/test/indexer/inboxes.ts";
import { sampleSize } from "../../support/sample-size.ts";
import { Scene } from "../inbox-scene.ts";
import { VICTIM } from "./cases.ts";
import { DEADLINES, TEMPLATES } from "./domains.ts";
import { allItems, FloodedIndex } from "./flooded-index.ts";

const ROWS_EXAMINED_MAX = INBOX_CANDIDATES_MAX + 50;
/** Each sort of hostile record alone exceeds every limit. */
const RECORDS_PER_SORT = sampleSize({
  quick: ROWS_EXAMINED_MAX + 50,
  full: Math.ceil(100_000 / TEMPLATES.length),
});
const FLOOD_TIMEOUT_MS = 600_000;

const CASES = Object.entries(DEADLINES).flatMap(([action, cases]) =>
  typeof cases === "string" ? [] : cases.map((it) => ({ action, ...it })),
);

let directory: string;
let index: FloodedIndex;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-inbox-"));
  index = new FloodedIndex(directory, ROWS_EXAMINED_MAX);
  await index.flood(RECORDS_PER_SORT);
}, FLOOD_TIMEOUT_MS);

afterAll(async () => {
  await index.database.close();
  rmSync(directory, { recursive: true });
});

test("every inbox action has a case, or a reason why it needs none", () => {
  expect(Object.keys(DEADLINES).sort()).toEqual(INBOX_ACTIONS.toSorted());
});

test.each(CASES)("N-1070 $who gets $action in $story despite the hostile records", async (it) => {
  const scene = new Scene(it.story, it.stopAt);
  if (it.wait !== undefined) scene.setup.ledger.wait(it.wait);

  const undisturbed = must((await scene.inboxes()).get(it.who), "an inbox").items;
  const { action, record, deadline } = must(
    undisturbed.find((item) => item.action === it.action),
    it.action,
  );
  const isOwnAccount = record === idToText("acct", scene.id("acct", it.who));
  const expected = isOwnAccount ? idToText("acct", VICTIM) : record;

  await index.withStory(scene, it.who, async (inbox) => {
    const items = it.isOnFirstPage ? (await inbox.read()).items : await allItems(inbox, it.group);

    const found = items.filter((item) => item.action === action && item.record === expected);
    expect(found).toMatchObject([{ deadline, group: it.group }]);
  });
});

test("N-1071 the pages of a group list the signed record first, and then each hostile record once", async () => {
  await index.withStory(new Scene("order-overdue", "@53 d"), "Cy", async (inbox) => {
    const [first, ...hostile] = await allItems(inbox, "own");

    expect(first?.action).toBe("order.reviewOutcome");
    expect(hostile).toHaveLength(2 * RECORDS_PER_SORT);
    expect(new Set(hostile.map((it) => it.record)).size).toBe(hostile.length);
  });
});

test("N-1070 a staff member's first page has the items of its role, however many others precede them", async () => {
  await index.withStory(new Scene("staff", "approval=second"), "Cy", async (inbox) => {
    const { items, isComplete } = await inbox.read({ readsKind: (kind) => kind === "aprq" });

    expect(items.map((it) => it.action)).toEqual(["approval.decide"]);
    expect(isComplete).toBe(true);
  });
});

test("N-73 one read examines fewer rows and records than there are hostile records of one sort", async () => {
  await index.withStory(new Scene("order-overdue", "order.rule"), "Backup", async (inbox) => {
    const get = vi.spyOn(inbox.state, "get");

    // This connection sees only the hostile records, and fails a statement that examines too many rows.
    const { items, next } = await inbox.read({}, index.database.limitedReader);

    expect(next.map((it) => it.group)).toEqual(["own", "disputes", "other"]);
    expect(items).toHaveLength(next.length * INBOX_PAGE_MAX);
    expect(get.mock.calls.length).toBeLessThan(ROWS_EXAMINED_MAX);
  });
});
