import { expect, test } from "vitest";
import { purchasingDomain } from "../../../packages/services/src/domains/purchasing/domain.ts";
import { combineRules } from "../../../packages/services/src/indexer/event-rule.ts";
import { ReturnFixture } from "../../../packages/state/test/modules/purchasing/return-fixture.ts";

test("dashboards count a delivery, but not its return", () => {
  const it = new ReturnFixture();
  const activityOf = combineRules([purchasingDomain.activity ?? {}]);
  const shipment = it.despatched(10);
  const metrics = [
    it.mustSend("Cy", it.receiveOp(shipment)),
    it.mustSend("Mia", it.receiveOp(it.adjustment(shipment, 4))),
  ].map(({ events }) =>
    events.flatMap((event) => activityOf(event, it.ledger.view)).map((row) => row.metric),
  );
  expect(metrics).toEqual([["delivered", "received"], []]);
});
