/** Tests of the queries about goods that a receipt reported missing. They run on both databases. */
import { idToText } from "@touchmark/core";
import {
  findMissingOutcomes,
  findMissingUnits,
  findUnaccounted,
  findUnchecked,
} from "@touchmark/services/indexer/unaccounted";
import { expect, test } from "vitest";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import { idIn } from "../../../packages/state/test/modules/certification/world.ts";
import { difference } from "../../../packages/state/test/modules/purchasing/purchasing-fixture.ts";
import { ReturnFixture } from "../../../packages/state/test/modules/purchasing/return-fixture.ts";
import { digestOf } from "../../../packages/state/test/support/parties.ts";
import { caughtUp, type NewDatabase } from "./indexing-suite.ts";

/** Reads the ledger's own state, which includes planted records. */
async function indexOf({ ledger, view }: ReturnFixture, database: NewDatabase) {
  const chain = Object.assign(new FakeChainReader(ledger.genesisWrites), { view });
  for (const { receipts } of ledger.blocks) chain.append({ writes: [], receipts });
  const node = await caughtUp(chain, await database());
  return { node, source: { sql: node.indexer, state: view } };
}

/** Enough events to bury a find, if only the start or the end of a unit's history were read. */
const MANY_NOTES = 70;

export function missingGoodsSuite(database: NewDatabase): void {
  test("missing goods stay unaccounted for until they are found or written off", async () => {
    const it = new ReturnFixture();
    const shipment = it.despatched(100);
    it.mustSend("Cy", it.receiveOp(shipment, difference({ missing: 10 })));
    const lot = it.lotsOf(shipment).id;

    const proposal = it.adjustment(shipment, 4, { purpose: "raise" });
    it.mustSend("Cy", it.receiveOp(proposal, difference({ rejected: 4 })));
    const proposed = it.lotsOf(proposal).id;
    const found = idIn(
      it.mustSend("Mia", { kind: "lot.split", lot, quantities: [1] }),
      "lot.split",
      "lot",
      "part",
    );
    it.mustSend("Mia", { kind: "lot.lose", lot, quantity: 2 });

    const unit = it.liveUnit();
    it.mustSend("Cy", it.receiveOp(it.despatched(unit), difference({ missing: 1 })));

    const { node, source } = await indexOf(it, database);
    const unaccounted = await findUnaccounted(source, [lot, proposed, found]);
    expect(Object.fromEntries(unaccounted)).toEqual({
      [idToText("lot", lot)]: { unaccounted: 3, missingFrom: shipment },
      [idToText("lot", proposed)]: { unaccounted: 4, missingFrom: shipment },
    });
    expect(await findUnchecked(source, { first: 2 }, [lot])).toEqual(new Set());
    const units = [idToText("unit", unit)];
    expect(await findMissingUnits(source, units)).toEqual(new Set(units));

    const query = { owner: idToText("acct", it.ledger.id("Mia")), lot: idToText("lot", it.pieces) };
    expect(await node.get("/v1/stock/totals", { query })).toMatchObject({
      totals: { received: 1_000, despatched: 90, lost: 2, lostWhileMissing: 2 },
    });
    expect(await node.get("/v1/stock/history", { query })).toMatchObject({
      hasAllLots: true,
      foundLots: [idToText("lot", found)],
    });
  });

  test("a missing unit stays missing after a reversed despatch, and a found unit stays found", async () => {
    const it = new ReturnFixture();
    const missing = it.liveUnit();
    const found = it.liveUnit();
    for (const unit of [missing, found]) {
      it.mustSend("Cy", it.receiveOp(it.despatched(unit), difference({ missing: 1 })));
    }
    it.mustSend("Mia", { kind: "shipment.takeBack", shipment: it.despatched(missing), reason: "Typo" });

    const addNotes = () => {
      for (let count = 0; count < MANY_NOTES; count++) {
        it.mustSend("Mia", { kind: "unit.note", unit: found, digest: digestOf("note") });
      }
    };
    addNotes();
    it.mustSend("Mia", { kind: "unit.flag", unit: found, flag: "lost" });
    it.mustSend("Mia", { kind: "unit.unflag", unit: found });
    addNotes();

    const { node } = await indexOf(it, database);
    const unaccountedAmong = [missing, found].map((unit) => idToText("unit", unit)).join();
    const itemsOf = (name: string) =>
      node.get("/v1/serials", { query: { owner: idToText("acct", it.ledger.id(name)), unaccountedAmong } });
    expect(await itemsOf("Mia")).toMatchObject({ items: [{ record: idToText("unit", missing) }] });
    expect(await itemsOf("Cy")).toMatchObject({ items: [] });
  });

  test("only goods that are missing at their write-off count as lost while missing", async () => {
    const it = new ReturnFixture();
    const shippedLot = (damaged: number) => {
      const shipment = it.despatched(10);
      it.mustSend("Cy", it.receiveOp(shipment, difference({ missing: 5, damaged })));
      return it.lotsOf(shipment).id;
    };

    const mixed = shippedLot(3);
    it.mustSend("Mia", { kind: "lot.lose", lot: mixed, quantity: 3 });
    it.mustSend("Mia", { kind: "lot.restore", lot: mixed, quantity: 3, reason: "Typo" });
    it.mustSend("Mia", { kind: "lot.lose", lot: mixed, quantity: 5 });

    // The found goods of a blocked lot are released, because the lot cannot be split.
    const released = shippedLot(0);
    it.mustSend("Mia", { kind: "lot.lose", lot: released, quantity: 1 });
    it.mustSend("Mia", { kind: "lot.release", lot: released });
    it.mustSend("Mia", { kind: "lot.lose", lot: released, quantity: 4 });

    const { source } = await indexOf(it, database);
    expect(await findMissingOutcomes(source, [idToText("lot", mixed)])).toMatchObject({ writtenOff: 5 });
    expect(await findMissingOutcomes(source, [idToText("lot", released)])).toMatchObject({ writtenOff: 1 });
  });

  test("without its history, only a lot that a despatch can have left behind is possibly missing", async () => {
    const it = new ReturnFixture();
    const short = it.despatched(10);
    it.mustSend("Cy", it.receiveOp(short, difference({ missing: 5 })));
    const complete = it.despatched(10);
    it.mustSend("Cy", it.receiveOp(complete));

    const shipped = it.lotsOf(short).id;
    const received = it.lotsOf(complete).id;
    it.mustSend("Cy", { kind: "lot.quarantine", lot: received });
    it.mustSend("Mia", { kind: "lot.quarantine", lot: it.pieces });

    const { indexer } = await caughtUp(new FakeChainReader(it.ledger.genesisWrites), await database());
    const ids = [shipped, received, it.pieces];
    const unchecked = await findUnchecked({ sql: indexer, state: it.view }, { first: 2 }, ids);
    expect(unchecked).toEqual(new Set([idToText("lot", shipped)]));
  });
}
