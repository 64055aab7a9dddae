/** A simple sale, and the faults that the tests of the oracles plant in it. */

import { type Context, Refusal } from "@touchmark/engine";
import { expect, onTestFinished, vi } from "vitest";
import { registry } from "../../src/index.ts";
import { check, replay } from "./episode.ts";
import type { Scenario } from "./scenario.ts";

export const SALE: Scenario = {
  form: "bulk",
  deal: "prepaid",
  product: "part",
  seller: "Maker",
  isCertified: true,
  isMachineSigned: false,
  sequels: [],
  hostile: ["Rival"],
};

/** Plays the sale without attacks. Every step must succeed, and no oracle may report a failure. */
export function expectSound(changes: Partial<Scenario>): void {
  const deal = replay({ ...SALE, ...changes }, []);
  expect(deal.refused).toEqual([]);
  expect(check(deal)).toEqual([]);
}

/** Plays an escrow order in which a hostile buyer or carrier lies, and returns what the money oracle reports. */
export function lossesInOrder(changes: Partial<Scenario>): string[] {
  const order = { form: "units", deal: "escrow", product: "design", holdUp: "lie" } as const;
  return check(replay({ ...SALE, ...order, ...changes }, []), [1], []).map((it) => it.outcome);
}

export function replaceHandler(kind: string, run: (ctx: Context) => void): void {
  const spy = vi.spyOn(registry.operation(kind), "run").mockImplementation(run);
  onTestFinished(() => spy.mockRestore());
}

export function refusing(kind: string): () => void {
  return () =>
    replaceHandler(kind, () => {
      throw new Refusal("OVERFLOW", {});
    });
}

export function stopTimer(kind: string): void {
  const spy = vi.spyOn(registry.timer(kind), "run").mockImplementation(() => undefined);
  onTestFinished(() => spy.mockRestore());
}
