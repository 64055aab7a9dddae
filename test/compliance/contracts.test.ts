/** The client's and the node's view of metered contracts that the real ledger rules produced. */
import { usageByPeriod } from "@touchmark/tasks/internal/contracts";
import { expect, test } from "vitest";
import { inboxesOf } from "../../packages/services/test/indexer/inboxes.ts";
import { ContractFixture } from "../../packages/state/test/modules/contracts/contract-fixture.ts";

test("the usage chart shows late and corrected usage in its own period, and no value without a reading", () => {
  const it = new ContractFixture();
  const id = it.started({ periods: 9 }, 2_000);
  it.usePeriod(id, 20);
  it.certify(115);
  it.passDeadline(id, 2);
  it.usePeriod(id, 30);
  it.passDeadline(id);
  const { terms } = it.contract(id);
  const chart = (...numbers: readonly number[]) => {
    const statements = numbers.map((number) => ({
      ...it.statement(id, number),
      terms,
      number,
      isFinal: false,
    }));
    return usageByPeriod(terms, it.account(id), statements).map(({ usage }) => usage);
  };
  expect(chart(1, 2, 3, 4, 5)).toEqual([15, 10, 10, 10, undefined]);
  expect(chart(3, 4, 5)).toEqual([10, 10, undefined]);
});

test("a customer is asked for a reading after a period without one", async () => {
  const it = new ContractFixture();
  const id = it.started();
  const actions = async () => {
    const inboxes = await inboxesOf(it.ledger, new Map([["Cy", it.ledger.id("Cy")]]), it.ledger.now);
    return inboxes.get("Cy")?.items.map(({ action }) => action);
  };
  it.usePeriod(id, 2);
  expect(await actions()).toEqual([]);
  it.passDeadline(id);
  expect(await actions()).toEqual(["contract.report"]);
  it.read(2);
  expect(await actions()).toEqual([]);
});
