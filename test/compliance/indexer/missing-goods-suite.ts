/** Tests of the queries about goods that a receipt reported missing. They run on both databases. */
import { idToText } from "@touchmark/core";
import { findMissingUnits, findUnaccounted, findUnchecked } from "@touchmark/services/indexer/unaccounted";
import { expect, test } from "vitest";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import { idIn } from "../../../packages/state/test/modules/certification/world.ts";
import { difference } from "../../../packages/state/test/modules/purchasing/purchasing-fixture.ts";
import { ReturnFixture } from "../../../packages/state/test/modules/purchasing/return-fixture.ts";
import { caughtUp, type NewDatabase } from "./indexing-suite.ts";

/** Reads the ledger's own state, which includes planted records. */
async function indexOf({ ledger, view }: ReturnFixture, database: NewDatabase) {
  const chain = Object.assign(new FakeChainReader(ledger.genesisWrites), { view });
  for (const { receipts } of ledger.blocks) chain.append({ writes: [], receipts });
  const node = await caughtUp(chain, await database());
  return { node, source: { sql: node.indexer, state: view } };
}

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
}
