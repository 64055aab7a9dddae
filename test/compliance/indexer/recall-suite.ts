/** Tests of the recall routes and of the loop that extends a recall. They run on both databases. */
import { diversionReport, recalledUnits, recallProgress, recallSteps } from "@touchmark/api";
import { bytesToHex, fromJson, type Id, idToText, isRejection, must, type Schema } from "@touchmark/core";
import { lots, markCountOf, participants } from "@touchmark/state";
import { followRecallSteps } from "@touchmark/tasks/recalls";
import { expect, test } from "vitest";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import type { IndexedNode, RouteCall } from "../../../packages/services/test/indexer/indexed-node.ts";
import {
  REFUND,
  REPAIR,
  RecallFixture,
} from "../../../packages/state/test/modules/recalls/recall-fixture.ts";
import { caughtUp, type NewDatabase } from "./indexing-suite.ts";
import { RecallWorld } from "./recall-world.ts";

const BASELINE_UNITS = 60;
/** The reads depend on which assemblies above a part are marked: at most 12 for each of 8 levels, and 1 at the top. */
const UPDATE_READS_MAX = 12 * 8 + 1;
export const RECALL_UNITS = 250;

/** An index that follows a fixture's ledger. It reads the ledger's own state, which includes planted records. */
class RecallNode {
  private readonly fixture: RecallFixture;
  private readonly node: IndexedNode;

  private constructor(fixture: RecallFixture, node: IndexedNode) {
    this.fixture = fixture;
    this.node = node;
  }

  static async start(fixture: RecallFixture, database: NewDatabase): Promise<RecallNode> {
    const chain = Object.assign(new FakeChainReader(fixture.ledger.genesisWrites), { view: fixture.view });
    return new RecallNode(fixture, await caughtUp(chain, await database()));
  }

  async json(path: string, call: RouteCall) {
    const { fixture, node } = this;
    for (const { receipts } of fixture.ledger.blocks.slice(node.chain.height))
      node.chain.append({ writes: [], receipts });
    expect(await node.catchUp(), `${node.warnings}`).toBe("ready");
    return await node.get(path, call);
  }

  async get<T>(schema: Schema<T>, path: string, call: RouteCall): Promise<T> {
    const json = await this.json(path, call);
    const parsed = fromJson(schema, json);
    if (isRejection(parsed)) throw new Error(`${path}: ${JSON.stringify(json)} ${this.node.warnings}`);
    return parsed;
  }

  as(name: string): Pick<RouteCall, "as"> {
    return { as: { kind: "member", participant: this.fixture.ledger.id(name) } };
  }

  /** Runs the recall command's loop. It fails instead of sending transaction number `failAt`. */
  extend(recall: Id<"rcll">, { by = "Cy", failAt = 0 } = {}) {
    const id = idToText("rcll", recall);
    let sent = 0;
    return followRecallSteps(
      recall,
      (after) => this.get(recallSteps, "/v1/recalls/{id}/steps", { id, query: { ...(after && { after }) } }),
      (ops) =>
        ++sent === failAt
          ? Promise.reject(new Error("interrupted"))
          : Promise.resolve(void this.fixture.mustSend(by, ...ops)),
    );
  }

  async units(recall: Id<"rcll">, caller: Pick<RouteCall, "as"> = {}) {
    const page = (after?: string) =>
      this.get(recalledUnits, "/v1/recalls/{id}/units", {
        id: idToText("rcll", recall),
        query: { limit: "100", ...(after && { after }) },
        ...caller,
      });
    const pages = [await page()];
    for (let next = pages[0]?.next; next !== undefined; next = pages.at(-1)?.next)
      pages.push(await page(next));
    return pages.flatMap((it) => it.items);
  }

  async inbox(name: string): Promise<readonly unknown[]> {
    const { items } = await this.json("/v1/inbox", {
      query: { participant: idToText("acct", this.fixture.ledger.id(name)) },
    });
    return items
      .map((it) => it["action"])
      .filter((it) => /ecall/.test(`${it}`))
      .sort();
  }
}

/** Recalls the source lot, compares the result with the oracle, and then uses every other measured operation. */
async function recallAtScale(unitCount: number, database: NewDatabase) {
  const world = new RecallWorld(unitCount);
  const { fixture } = world;
  const node = await RecallNode.start(fixture, database);
  const flagged = () => world.namesOf((it) => fixture.isAffected(it.id));
  const recall = fixture.recall("Sue", { kind: "lot", id: world.source.id });
  await expect(node.extend(recall, { failAt: 2 })).rejects.toThrow("interrupted");
  const steps = await node.extend(recall);
  const [direct, affected] = [
    world.namesOf((it) => world.isMadeFromSource(it)),
    world.namesOf((it) => world.containsSource(it)),
  ];
  expect(flagged()).toEqual(affected);
  expect((await node.units(recall)).map((it) => bytesToHex(it.id)).sort()).toEqual(direct);
  expect(await node.extend(recall)).toEqual({ links: 0, parts: 0 });
  expect(direct.length).toBeLessThan(affected.length);
  expect(affected.length).toBeLessThan(unitCount);
  const [part, below, top] = [0, -2, -1].map((it) => must(world.deepest.at(it), "a unit").id) as [
    Id<"unit">,
    Id<"unit">,
    Id<"unit">,
  ];
  fixture.mustSend(
    "Mia",
    { kind: "unit.remove", unit: below },
    fixture.installOp(below, top, 1),
    fixture.offerOp(top),
  );
  fixture.mustSend("Cy", fixture.acceptOp(top, { acknowledged: markCountOf(fixture.view, top) }));
  fixture.mustSend("Sue", fixture.offerRemedyOp({ recall, unit: part }, REPAIR));
  fixture.mustSend("Cy", fixture.acceptRemedyOp({ recall, unit: part }, REPAIR));
  expect(flagged()).toHaveLength(affected.length - world.deepest.length);
  fixture.mustSend("Sue", { kind: "recall.withdraw", recall });
  await node.extend(recall);
  expect(flagged()).toEqual([]);
  const sizes = {
    units: world.items.length,
    lots: world.lotCount,
    direct: direct.length,
    affected: affected.length,
  };
  return { ...sizes, ...steps, costs: Object.fromEntries(world.costs) };
}

function scaleTest(database: NewDatabase, units: number): void {
  const name = `recalling one lot among ${units} units flags exactly the affected ones, at a bounded cost per operation`;
  test(name, async ({ annotate }) => {
    const [baseline, result] = [
      await recallAtScale(BASELINE_UNITS, database),
      await recallAtScale(units, database),
    ];
    await annotate(JSON.stringify(result));
    const update = "recall.updateAssemblies";
    expect(result.costs[update]?.reads).toBeLessThanOrEqual(UPDATE_READS_MAX);
    const anyReads = { ...baseline.costs[update], reads: expect.any(Number) };
    expect(result.costs).toEqual({ ...baseline.costs, [update]: anyReads });
    expect(Object.keys(result.costs)).toHaveLength(9);
  });
}

function linkTests(database: NewDatabase): void {
  test("a machine recall reaches only the jobs in its period", async () => {
    const it = new RecallFixture();
    const lot = it.giveLot("Mia", 100);
    const early = it.madeFrom(lot);
    const from = it.ledger.now;
    const inside = it.madeFrom(lot);
    const to = it.ledger.now;
    const late = it.madeFrom(lot);
    const node = await RecallNode.start(it, database);
    await node.extend(it.recall("Mia", { kind: "machine", id: it.printer, from, to }));
    expect([early, inside, late].filter(({ unit }) => it.isAffected(unit))).toEqual([inside]);
  });

  test("a recall reaches the units made from a recycled unit, and lots that are split later", async () => {
    const it = new RecallFixture();
    const [source, recycled] = [it.giveLot("Mia", 100), it.giveLot("Mia", 100)];
    it.ledger.plant(lots, recycled, {
      ...must(it.view.get(lots, recycled), "a lot"),
      recycledFrom: it.madeFrom(source).unit,
    });
    const second = it.madeFrom(recycled);
    const node = await RecallNode.start(it, database);
    const recall = it.recall("Sue", { kind: "lot", id: source });
    expect(await node.extend(recall)).toEqual({ links: 3, parts: 0 });
    expect([it.isAffected(second.unit), await node.inbox("Sue")]).toEqual([true, []]);
    it.split(source, 10);
    expect(await node.inbox("Sue")).toEqual(["recall.extend"]);
  });

  test("the loop repeats a search whose earlier page had links, and accepts the same empty page in both", async () => {
    const it = new RecallFixture();
    const [{ recall, unit }, to] = [it.recalled(), it.giveLot("Mia", 1)];
    const last = { links: [], parts: [], next: undefined };
    const empty = { ...last, next: "a" };
    const found = { ...last, links: [{ kind: "unitToLot", from: unit, to } as const], next: "b" };
    const pages = [empty, found, last, empty, last];
    await followRecallSteps(
      recall,
      async () => must(pages.shift(), "a page"),
      () => Promise.resolve(),
    );
    expect(pages).toEqual([]);
  });

  test("the loop stops if a node keeps listing the same steps", async () => {
    const it = new RecallFixture();
    const { recall, unit } = it.recalled();
    const steps = { links: [], parts: [unit], next: idToText("unit", unit) };
    await expect(
      followRecallSteps(
        recall,
        () => Promise.resolve(steps),
        () => Promise.resolve(),
      ),
    ).rejects.toThrow("keeps listing");
  });
}

function reportTests(database: NewDatabase): void {
  test("holders see their recalled units, and the issuer sees the completion but no holder", async () => {
    const it = new RecallFixture();
    const [part, assembly, loose, scrapped] = [it.liveUnit(), it.liveUnit(), it.liveUnit(), it.liveUnit()];
    it.mustSend("Mia", it.installOp(part, assembly), {
      kind: "unit.scrap",
      unit: scrapped,
      how: "destroyed",
    });
    it.sell(assembly, "Mia", "Cy");
    it.sell(loose, "Mia", "Max");
    const node = await RecallNode.start(it, database);
    const recall = it.recall("Mia", { kind: "units", ids: [part, loose, scrapped] });
    await node.extend(recall);
    expect([await node.inbox("Cy"), await node.inbox("Max"), await node.inbox("Mia")]).toEqual([
      ["unit.partRecalled"],
      ["unit.recalled"],
      [],
    ]);
    expect(await node.units(recall, node.as("Cy"))).toMatchObject([
      { id: part, assemblies: [{ id: assembly }], owner: it.ledger.id("Cy") },
    ]);
    expect(await node.units(recall, node.as("Ada"))).toEqual([]);
    const seenByIssuer = await node.units(recall, node.as("Mia"));
    expect(seenByIssuer).toHaveLength(3);
    expect(seenByIssuer.filter(({ owner, custodian }) => owner ?? custodian)).toMatchObject([
      { id: scrapped },
    ]);
    it.mustSend("Mia", it.fundOp(recall));
    it.mustSend("Max", it.acceptRemedyOp({ recall, unit: loose }, REFUND));
    expect(await node.inbox("Max")).toEqual([]);
    expect(
      await node.get(recallProgress, "/v1/recalls/{id}/progress", { id: idToText("rcll", recall) }),
    ).toEqual({
      ...{ units: 3, repaired: 0, replaced: 0, refunded: 1, outOfService: 1, pendingLinks: 0 },
    });
  });

  test("the maker sees sales and code uses outside the market, and a buyer does not", async () => {
    const it = new RecallFixture();
    const { ledger } = it;
    ledger.plant(participants, ledger.id("Cy"), {
      ...must(it.view.get(participants, ledger.id("Cy")), "Cy"),
      country: "FR",
    });
    for (const market of ["EU", "US,CA", "Europe"]) {
      const unit = it.coded();
      it.mustSend("Mia", { kind: "unit.assignMarket", unit, market });
      it.sell(unit, "Mia", "Cy");
      it.mustSend("Max", it.useCodeOp(unit));
    }
    const node = await RecallNode.start(it, database);
    const query = { participant: idToText("acct", ledger.id("Mia")), limit: "1" };
    const first = await node.get(diversionReport, "/v1/diversions", { query, ...node.as("Mia") });
    const second = await node.get(diversionReport, "/v1/diversions", {
      query: { ...query, after: must(first.next, "a cursor") },
    });
    expect(
      [...first.items, ...second.items].map(
        ({ source, country, market }) => `${source} ${country} ${market}`,
      ),
    ).toEqual(["code DE US,CA", "sale FR US,CA"]);
    expect((await node.json("/v1/diversions", { query, ...node.as("Cy") })).code).toBe("ACCESS_DENIED");
    expect(
      (await node.json("/v1/diversions", { query: { participant: idToText("acct", ledger.id("Cy")) } }))
        .items,
    ).toEqual([]);
  });
}

export function recallSuite(database: NewDatabase, units = RECALL_UNITS): void {
  scaleTest(database, units);
  linkTests(database);
  reportTests(database);
}
