/** Tests of due dates, forecasts and their inbox items. They run on both databases. */
import { DAY, HOUR, type Id, idToText, MILLISECOND, type Nanos, SECOND } from "@touchmark/core";
import { catalog } from "@touchmark/state";
import { expect, test } from "vitest";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import {
  HOUR_METER,
  hours,
  installOp,
  MeterFixture,
} from "../../../packages/state/test/modules/meters/meter-fixture.ts";
import { caughtUp, type NewDatabase } from "./indexing-suite.ts";

/** An engine that needs service every 50 hours, with a fan that lasts 100 inside a housing. */
function setUp() {
  const it = new MeterFixture();
  const engine = it.engine(it.design({ meters: [{ ...HOUR_METER, serviceInterval: 50 }] }));
  const housing = it.make();
  const fan = it.fanIn(housing);
  it.mustSend("Mia", installOp(housing, engine));
  /** Runs the engine for some hours on each day. */
  const runDays = (days: number, perDay: number) => {
    for (let day = 0; day < days; day++) {
      it.ledger.wait(DAY - SECOND);
      it.report(engine, perDay);
    }
  };
  return { it, engine, fan, runDays };
}

export function maintenanceSuite(database: NewDatabase): void {
  async function nodeOf({ ledger }: MeterFixture) {
    // The fixture plants some records without a block, so the chain starts from its final state.
    const state = catalog.keyspaceNumbers.flatMap((number) => [...ledger.store.entries(number)]);
    const chain = new FakeChainReader(
      state,
      ledger.blocks.map(({ receipts }) => ({ writes: [], receipts })),
    );
    const node = await caughtUp(chain, await database());
    node.now = ledger.now;
    return node;
  }
  const limitsOf = async (it: MeterFixture, unit: Id<"unit">) =>
    (await (await nodeOf(it)).get("/v1/units/{id}/maintenance", { id: idToText("unit", unit) })).items;
  const inDays = (now: Nanos, days: bigint) => `${(now / MILLISECOND) * MILLISECOND + days * DAY}`;

  test("the forecast uses the last 30 days of the nearest device, for the unit and its nested parts", async () => {
    const { it, engine, runDays } = setUp();
    runDays(1, 10);
    runDays(35, 1);
    expect(await limitsOf(it, engine)).toMatchObject([
      { limit: "service", total: 45, dueAt: 50, status: "due", forecast: inDays(it.ledger.now, 5n) },
      { limit: "life", total: 45, dueAt: 100, status: "ok", forecast: inDays(it.ledger.now, 55n) },
    ]);
  });

  test("a correction does not count as recent usage", async () => {
    const { it, engine, runDays } = setUp();
    runDays(2, 1);
    it.certify(engine, 30);
    runDays(2, 2);
    expect((await limitsOf(it, engine))[0]).toMatchObject({
      total: 34,
      status: "ok",
      forecast: inDays(it.ledger.now, 8n),
    });
  });

  test("only the owner sees its fleet, and its inbox lists each problem of a unit or part", async () => {
    const { it, engine, fan } = setUp();
    it.run(engine, 95);
    it.mustSend("Mia", it.damageOp(fan));
    it.ledger.wait(HOUR);
    it.bind(engine, hours(0), "replacement");
    const node = await nodeOf(it);
    const mia = idToText("acct", it.ledger.id("Mia"));
    const as = (name: string) => ({ kind: "member", participant: it.ledger.id(name) }) as const;
    expect(await node.get("/v1/maintenance", { query: { owner: mia }, as: as("Max") })).toMatchObject({
      code: "ACCESS_DENIED",
    });
    expect((await node.get("/v1/maintenance", { query: { owner: mia }, as: as("Mia") })).items).toMatchObject(
      [
        { limit: "service", status: "overdue" },
        { limit: "life", status: "due", assembly: { unit: idToText("unit", engine) } },
      ],
    );
    const { items } = await node.get<{ action: string; record: string }>("/v1/inbox", {
      query: { participant: mia },
    });
    const actionsOn = (unit: Id<"unit">) =>
      items.filter(({ record }) => record === idToText("unit", unit)).map(({ action }) => action);
    expect(actionsOn(engine)).toEqual(["unit.service", "unit.certifyUsage"]);
    expect(actionsOn(fan)).toEqual(["unit.lifeLimit", "unit.inspectDamage", "unit.certifyUsage"]);
  });
}
