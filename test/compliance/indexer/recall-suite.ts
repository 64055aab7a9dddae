/** Tests of the recall routes and of the inbox. They run on both databases. */
import { diversionReport, recalledUnits, recallProgress } from "@touchmark/api";
import { bytesToHex, fromJson, type Id, idToText, isRejection, must, type Schema } from "@touchmark/core";
import { acknowledgementOfUnit, designVersions, participants } from "@touchmark/state";
import { expect, test } from "vitest";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import type { IndexedNode, RouteCall } from "../../../packages/services/test/indexer/indexed-node.ts";
import { BatchFixture } from "../../../packages/state/test/modules/fabrication/batch-fixture.ts";
import {
  REFUND,
  REPAIR,
  RecallFixture,
} from "../../../packages/state/test/modules/recalls/recall-fixture.ts";
import { caughtUp, type NewDatabase } from "./indexing-suite.ts";
import { RecallWorld } from "./recall-world.ts";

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

  /** The edges through a partner, from the first two pages of one edge each. */
  async roundTrips(name: string, lot: Id<"lot">, direction = "forward") {
    const edges: unknown[] = [];
    for (const after of ["0", "1"]) {
      const query = { records: idToText("lot", lot), direction, after, limit: "1" };
      const { items } = await this.json("/v1/trace", { query, ...this.as(name) });
      edges.push(...items.flatMap((it) => it["edges"]));
    }
    return edges.filter((it) => JSON.stringify(it).includes("cameBack"));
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

function scaleTest(database: NewDatabase, units: number): void {
  test(`the report on a recalled lot lists exactly the affected ones of ${units} units`, async () => {
    const world = new RecallWorld(units);
    const { fixture } = world;
    const node = await RecallNode.start(fixture, database);
    const recall = fixture.recall("Sue", { kind: "lot", id: world.source.id });
    fixture.spread();
    const listed = await node.units(recall, node.as("Mia"));
    const namesOf = (found: typeof listed) => found.map((it) => bytesToHex(it.id)).sort();
    expect(namesOf(listed)).toEqual(world.namesOf((it) => world.containsSource(it)));
    expect(namesOf(listed.filter((it) => !it.isInPart))).toEqual(
      world.namesOf((it) => world.isMadeFromSource(it)),
    );
    expect([await node.inbox("Mia"), await node.units(recall, node.as("Sue"))]).toEqual([
      ["recall.quarantine"],
      [],
    ]);
    fixture.mustSend("Sue", { kind: "recall.withdraw", recall });
    expect(await node.inbox("Mia")).toEqual([]);
    fixture.spread();
    expect(await node.units(recall)).toEqual([]);
  });
}

function reportTests(database: NewDatabase): void {
  test("holders see their recalled units, also after a sale, and the maker sees only its direct customers", async () => {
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
    it.spread();
    expect([await node.inbox("Cy"), await node.inbox("Max"), await node.inbox("Mia")]).toEqual([
      ["recall.read"],
      ["recall.read"],
      [],
    ]);
    expect(await node.units(recall, node.as("Ada"))).toEqual([]);
    it.mustSend("Cy", { ...it.offerOp(assembly), to: it.ledger.id("Ada") });
    it.mustSend("Ada", it.acceptOp(assembly, { acknowledged: acknowledgementOfUnit(it.view, assembly) }));
    expect([await node.inbox("Cy"), await node.inbox("Ada")]).toEqual([[], ["recall.read"]]);
    expect(await node.units(recall, node.as("Cy"))).toEqual([]);
    expect((await node.units(recall, node.as("Ada"))).filter(({ isInPart }) => !isInPart)).toMatchObject([
      { id: part, assemblies: [{ id: assembly }], owner: it.ledger.id("Ada") },
    ]);
    const seenByIssuer = await node.units(recall, node.as("Mia"));
    expect(seenByIssuer.flatMap(({ assemblies }) => assemblies)).toEqual([]);
    expect(seenByIssuer.find(({ isInPart }) => isInPart)?.customer).toEqual(it.ledger.id("Cy"));
    expect(seenByIssuer.filter(({ owner, custodian }) => owner ?? custodian)).toMatchObject([
      { id: scrapped },
    ]);
    it.mustSend("Mia", it.offerRemedyOp({ recall, unit: part }, REPAIR));
    it.mustSend("Ada", it.acceptRemedyOp({ recall, unit: part }, REPAIR));
    expect(await node.inbox("Ada")).toEqual([]);
    it.mustSend("Max", it.requestRefundOp({ recall, unit: loose }));
    const requests = async (name: string) =>
      (await node.json("/v1/recalls/{id}/requests", { id: idToText("rcll", recall), ...node.as(name) }))
        .items;
    expect([await requests("Mia"), await requests("Ada")]).toEqual([[idToText("unit", loose)], []]);
    expect(await node.inbox("Mia")).toContain("recall.answerRequests");
    it.mustSend("Mia", it.offerRemedyOp({ recall, unit: loose }, REFUND));
    expect(await node.inbox("Mia")).not.toContain("recall.answerRequests");
    expect(await node.inbox("Max")).toContain("recall.acceptRemedy");
    it.mustSend("Max", it.acceptRemedyOp({ recall, unit: loose }, REFUND));
    expect(await node.inbox("Max")).toEqual([]);
    expect(
      await node.get(recallProgress, "/v1/recalls/{id}/progress", { id: idToText("rcll", recall) }),
    ).toEqual({
      ...{ units: 3, repaired: 1, replaced: 0, refunded: 1, outOfService: 1 },
      overall: 100,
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
    const version = must(it.view.get(designVersions, it.version), "the version");
    ledger.plant(designVersions, it.version, { ...version, policy: "private" });
    const node = await RecallNode.start(it, database);
    const ofDesigner = { query: { participant: idToText("acct", ledger.id("Ada")) }, ...node.as("Ada") };
    expect((await node.get(diversionReport, "/v1/diversions", ofDesigner)).items).toHaveLength(2);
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

function roundTripTests(database: NewDatabase): void {
  const edgeTo = (lot: Id<"lot">) => ({ kind: "cameBack", record: idToText("lot", lot) });

  test("RC-31 a trace links a despatch to the receipts that contain it, and shows nothing between them", async () => {
    const it = new BatchFixture();
    const [sent, version] = [it.pass(it.giveLot("Mia", 100), "Mia", "Max"), it.part("Max")];
    const plate = (lot: Id<"lot">) => it.make(it.declareBatchOp({ version, quantity: 9 }, lot), "Max");
    const plated = plate(sent);
    const deliver = (to: string) => it.pass(it.split(plated, 2, "Max"), "Max", to);
    const [back, ofRival] = [deliver("Mia"), deliver("Cy")];
    const unrelated = it.pass(it.split(plate(it.giveLot("Max", 100)), 2, "Max"), "Max", "Mia");
    const node = await RecallNode.start(it, database);
    expect(await node.roundTrips("Mia", sent)).toEqual([edgeTo(back)]);
    expect(await node.roundTrips("Mia", back, "backward")).toEqual([edgeTo(sent)]);
    expect(await node.roundTrips("Mia", unrelated, "backward")).toEqual([]);
    expect(await node.roundTrips("Cy", ofRival, "backward")).toEqual([]);
    expect(await node.roundTrips("Sue", sent)).toEqual([]);
  });

  test("RC-31 a trace ignores a partner's earlier movements, and reports a path that is too long", async () => {
    const it = new BatchFixture();
    const stock = it.giveLot("Max", 100);
    it.pass(it.split(stock, 1, "Max"), "Max", "Mia");
    const lot = it.pass(stock, "Max", "Mia");
    const resold = it.pass(lot, "Mia", "Max");
    const node = await RecallNode.start(it, database);
    expect(await node.roundTrips("Mia", resold)).toEqual([]);
    for (let [part, left] = [resold, 70]; left > 0; left--) part = it.split(part, left, "Max");
    expect(await node.roundTrips("Mia", resold)).toEqual([{ kind: "cameBack" }]);
  });
}

function inboxTests(database: NewDatabase): void {
  test("RC-32 recalls come first, and a withdrawal offers to release only lots with no other reason", async () => {
    const it = new RecallFixture();
    const root = it.register(100);
    const buy = (by: string) => it.pass(it.split(root, 10, "Sue"), "Sue", by);
    const [lot, twice] = [buy("Mia"), buy("Mia"), buy("Max")];
    it.running();
    const recall = it.recall("Sue", { kind: "lot", id: root });
    it.recall("Sue", { kind: "lot", id: twice });
    it.spread();
    it.mustSend("Mia", { kind: "lot.quarantine", lot }, { kind: "lot.quarantine", lot: twice });
    const node = await RecallNode.start(it, database);
    const { items } = await node.json("/v1/inbox", {
      query: { participant: idToText("acct", it.ledger.id("Mia")) },
    });
    expect(items.map(({ action }) => action).slice(0, 3)).toEqual([
      "recall.read",
      "recall.read",
      "job.finish",
    ]);

    it.mustSend("Sue", { kind: "recall.withdraw", recall });
    it.spread();
    const releasable = async (caller: Pick<RouteCall, "as">) =>
      (await node.json("/v1/recalls/{id}/lots", { id: idToText("rcll", recall), ...caller })).items;
    expect([await node.inbox("Mia"), await node.inbox("Max"), await node.inbox("Sue")]).toEqual([
      ["recall.read", "recall.release"],
      ["recall.readWithdrawal"],
      [],
    ]);
    for (const caller of [node.as("Mia"), {}])
      expect(await releasable(caller)).toMatchObject([{ id: idToText("lot", lot) }]);
    expect(await releasable(node.as("Sue"))).toEqual([]);
    it.mustSend("Mia", { kind: "lot.release", lot }, { kind: "lot.quarantine", lot });
    expect(await node.inbox("Mia")).toEqual(["recall.read", "recall.readWithdrawal"]);
  });
}

export function recallSuite(database: NewDatabase, units = RECALL_UNITS): void {
  scaleTest(database, units);
  reportTests(database);
  roundTripTests(database);
  inboxTests(database);
}
