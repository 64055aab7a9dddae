import { bytesToHex, type Id, must } from "@touchmark/core";
import { BLOCK_TIMER_COST_MAX } from "@touchmark/engine/testing";
import { expect, onTestFinished, vi } from "vitest";
import { registry } from "../../../src/ledger/ledger.ts";
import { lots } from "../../../src/records/materials.ts";
import { LARGE_BUDGETS, RecallFixture } from "./recall-fixture.ts";

const COMPANIES = ["Sue", "Max", "Cy", "Mia"] as const;

/** Four companies each split a quarter of `count` lots off what they bought, and the first recalls its lot. */
export function expectRecallToCrossCompanies(count: number): void {
  const it = new RecallFixture(LARGE_BUDGETS);
  const root = it.register(10 * count);
  let lot: Id<"lot"> = root;
  for (const [tier, by] of COMPANIES.entries()) {
    it.fanOut(by, lot, count / COMPANIES.length);
    const buyer = COMPANIES[tier + 1];
    if (buyer !== undefined) lot = it.pass(it.split(lot, (4 - tier) * count, by), by, buyer);
  }
  const { job, unit } = it.madeFrom(lot);
  it.sell(unit, "Mia", "Ada");

  const timer = registry.timer("recall.spread");
  const [{ run }, costs] = [timer, new Map<number, number>()];
  const spy = vi.spyOn(timer, "run").mockImplementation((ctx, fields) => {
    run(ctx, fields);
    costs.set(ctx.height, (costs.get(ctx.height) ?? 0) + ctx.cost);
  });
  onTestFinished(() => spy.mockRestore());
  const firstBlock = it.ledger.blocks.length;
  it.recall("Sue", { kind: "lot", id: root });
  it.spread();

  const receipts = it.ledger.blocks.slice(firstBlock).flatMap((block) => block.receipts);
  expect(receipts.filter(({ kind }) => kind === "transaction")).toHaveLength(1);
  const line = (id: Uint8Array, owner: Uint8Array) => `${bytesToHex(id)} ${bytesToHex(owner)}`;
  const notified = receipts
    .flatMap(({ events }) => events.filter(({ kind }) => kind === "recall.marked"))
    .map(({ subject, owner }) => line((subject as { id: Uint8Array }).id, owner as Uint8Array));
  const held = it.ledger.store.all(lots).map(([id, { owner }]) => line(id, owner));
  expect(held.length).toBeGreaterThan(count);
  const made = [line(job, it.ledger.id("Mia")), line(unit, must(it.unit(unit).owner, "an owner"))];
  expect(notified.toSorted()).toEqual([...held, ...made].toSorted());
  expect(costs.size).toBeGreaterThan(1);
  expect(Math.max(...costs.values())).toBeLessThanOrEqual(BLOCK_TIMER_COST_MAX / 2);
  it.expectInvariants();
}
