/** Larger sizes of the cases in `mqtt.test.ts`, `server.test.ts` and `epcis.test.ts`. */
import { EPCIS_EVENT_TYPES } from "@touchmark/standards";
import { expect, onTestFinished, test } from "vitest";
import { privateDevnet } from "../../support/devnet.ts";
import { Caller, kindsOf, validLedgerEvents } from "./support/epcis.ts";
import { MqttFactory } from "./support/mqtt-factory.ts";
import { TestServer } from "./support/server.ts";
import { expectOrderedDelivery } from "./support/webhook-stream.ts";

test("12 steps over MQTT have no gap and no duplicate, although every gateway ends with kill -9", async () => {
  const plant = await MqttFactory.start();
  onTestFinished(() => plant.stop());
  await plant.expectNoLoss(12, "kill");
});

test("3,000 events reach a webhook in order, despite outages and kill -9 of the server", async () => {
  const devnet = await privateDevnet();
  onTestFinished(() => devnet.stop());
  await expectOrderedDelivery(devnet, 1_000, "kill");
});

test("the events of four demos cover all five EPCIS types, and are valid", async () => {
  const devnet = await privateDevnet("manufacturing");
  onTestFinished(() => devnet.stop());
  await devnet.stop();
  await devnet.start("--demo", "fleet", "recall", "remanufacture");
  const server = await TestServer.create(devnet, "mia");
  onTestFinished(() => server.close());
  const events = await validLedgerEvents(await Caller.create(await server.start(), "erp", "read", "capture"));
  expect(new Set(events.map((it) => it["type"]))).toEqual(new Set(EPCIS_EVENT_TYPES));
  expect([...kindsOf(events)]).toEqual(
    expect.arrayContaining(["meter.read", "recall.opened", "unit.remedied", "unit.recycled"]),
  );
});
