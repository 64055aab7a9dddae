import { DAY, must } from "@touchmark/core";
import { arbiterRoster, SINGLETON_KEY } from "@touchmark/engine";
import { accountOf } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { mergeLegalEntities } from "../../refusals/cases.ts";
import { channelGenesisOf } from "../../support/channel-genesis.ts";
import { digestOf } from "../../support/parties.ts";
import { OrderFixture } from "../orders/order-fixture.ts";

const IN_CHANNEL = { genesis: channelGenesisOf() };
const digest = digestOf("reasons");

test("H-16 the single arbiter must still be independent of the buyer and the maker", () => {
  for (const party of ["Cy", "Mia"]) {
    const it = new OrderFixture(IN_CHANNEL);
    mergeLegalEntities(it.ledger, "Arb", party);
    expect(it.code("Cy", it.placeOp())).toBe("NOT_INDEPENDENT");
  }
});

test("H-16 AR-6 a single arbiter can rule in the backup's term, and is paid once", () => {
  const it = new OrderFixture(IN_CHANNEL);
  const arbiter = it.ledger.id("Arb");
  const { dependents } = accountOf(it.ledger.view, arbiter);
  it.ledger.plant(arbiterRoster, SINGLETON_KEY, [arbiter]);
  const order = it.disputed();
  it.ledger.wait(must(it.order(order).until, "a deadline") + 1n - it.ledger.now);
  const ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 10_000, bondBps: 0 };
  it.mustSend("Arb", { kind: "order.rule", order, ruling, digest, ...seenUnits(it.order(order)) });
  it.ledger.wait(3n * DAY);
  expect([it.order(order).status, ...it.free("Arb")]).toEqual(["SETTLED", 600]);
  expect(accountOf(it.ledger.view, arbiter).dependents).toBe(dependents);
  it.expectInvariants();
});
