import { DAY, MINUTE, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { INBOX_CANDIDATES_MAX, inboxesOf } from "../../../packages/services/test/indexer/inboxes.ts";
import { ReturnFixture } from "../../../packages/state/test/modules/purchasing/return-fixture.ts";

/** More would exceed the sender's allowance. */
const SHIPMENTS_PER_MINUTE = 20;

function sendAndReverse(world: ReturnFixture, count: number): void {
  const { ledger } = world;
  const unit = world.liveUnit();

  for (let sent = 0; sent < count; sent++) {
    const { events } = world.mustSend("Mia", { ...world.despatchOp(unit), receiver: ledger.id("Ben") });
    const { shipment } = must(
      events.find((it) => it.kind === "shipment.despatched"),
      "a despatch",
    );
    world.mustSend("Mia", { kind: "shipment.takeBack", shipment, reason: "Wrong address" });

    if (sent % SHIPMENTS_PER_MINUTE === 0) ledger.wait(MINUTE);
  }
}

async function inboxOfBen({ ledger }: ReturnFixture) {
  const inboxes = await inboxesOf(ledger, new Map([["Ben", ledger.id("Ben")]]), ledger.now);
  return must(inboxes.get("Ben"), "an inbox");
}

test("N-1070 a stranger's reversed shipments displace no hold, and leave no pages behind", async () => {
  const world = new ReturnFixture();
  const ben = world.ledger.id("Ben");
  const until = world.after(20n * DAY);
  world.mustSend("Cy", {
    kind: "pay.hold",
    currency: "EUR",
    amount: 5_000,
    releaser: ben,
    payee: ben,
    until,
  });

  sendAndReverse(world, INBOX_CANDIDATES_MAX + 1);

  const flooded = await inboxOfBen(world);
  expect(flooded.items.filter((it) => it.group === "own").map((it) => it.action)).toEqual(["hold.post"]);
  expect(flooded.items.map((it) => it.action)).toContain("shipment.reversed");

  world.ledger.wait(8n * DAY);
  expect(await inboxOfBen(world)).toMatchObject({ isComplete: true, next: [] });
});
