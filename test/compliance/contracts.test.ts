/** The client's and the node's view of metered contracts that the real ledger rules produced. */
import { DAY } from "@touchmark/core";
import { plantAccount } from "@touchmark/engine/testing";
import { usageByPeriod } from "@touchmark/tasks/internal/contracts";
import { expect, test } from "vitest";
import { inboxesOf } from "../../packages/services/test/indexer/inboxes.ts";
import {
  ContractFixture,
  disputeOp,
  RENTAL,
} from "../../packages/state/test/modules/contracts/contract-fixture.ts";

async function actionsOf({ ledger }: ContractFixture, name: string) {
  const inboxes = await inboxesOf(ledger, new Map([[name, ledger.id(name)]]), ledger.now);
  return inboxes.get(name)?.items.map(({ action }) => action);
}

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
  it.usePeriod(id, 2);
  expect(await actionsOf(it, "Cy")).toEqual([]);
  it.passDeadline(id);
  expect(await actionsOf(it, "Cy")).toEqual(["contract.report"]);
  it.read(2);
  expect(await actionsOf(it, "Cy")).toEqual([]);
});

test("SC-13 the inbox shows both sides and the arbiter when a dispute ends, and with what result", async () => {
  const it = new ContractFixture();
  const id = it.started({ ...RENTAL, periods: 40 }, 2_000);
  it.mustSend("Cy", disputeOp(id));
  const itemsOf = async (name: string) =>
    (await inboxesOf(it.ledger, new Map([[name, it.ledger.id(name)]]), it.ledger.now)).get(name)?.items;
  const itemsWith = (action: string, text: RegExp) => [
    { action, deadline: it.contract(id).dispute?.until, otherwise: expect.stringMatching(text) },
  ];
  for (const name of ["Mia", "Cy"])
    expect(await itemsOf(name)).toMatchObject(
      itemsWith("contract.reviewDispute", /a backup arbiter takes over/),
    );
  it.ledger.wait(15n * DAY);
  expect(await itemsOf("Arb")).toEqual([]);
  expect(await itemsOf("Backup")).toMatchObject(
    itemsWith("contract.rule", /^Without a ruling, the provider gets the held charges/),
  );
});

test("A-7 the inbox stops offering contract.rule to a dismissed arbiter", async () => {
  const it = new ContractFixture();
  it.disputed();
  expect(await actionsOf(it, "Arb")).toContain("contract.rule");
  plantAccount(it.ledger, it.ledger.id("Arb"), { roles: [] });
  expect(await actionsOf(it, "Arb")).not.toContain("contract.rule");
});
