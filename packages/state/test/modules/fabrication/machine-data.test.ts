import { must } from "@touchmark/core";
import { allows, canRead } from "@touchmark/engine";
import { expect, test } from "vitest";
import { CHARACTERISTICS_MAX } from "../../../src/records/designs.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { fileDigests, files } from "../../../src/records/files.ts";
import { MACHINE_CONDITIONS_MAX, machineConditions } from "../../../src/records/machines.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { FabricationFixture } from "./fabrication-fixture.ts";

function inspectWith(it: FabricationFixture, count: number): string {
  const codes = Array.from({ length: count }, (_, at) => `D${at}`);
  const values = codes.map((code) => ({ code, value: 1 }));
  const op = { ...it.inspectOp(it.liveUnit()), values };
  it.plantVersion({
    characteristics: codes.map((code) => ({ code, nominal: 1, lower: 0, upper: 2, unit: "" })),
  });
  return it.trySend("Mia", op);
}

test("J-5 an inspection can have a measurement for each of the most characteristics that a design can have", () => {
  expect(inspectWith(new FabricationFixture(), CHARACTERISTICS_MAX)).toBe("ok");
});

test("J-1 a job records when it was opened", () => {
  const it = new FabricationFixture();
  const job = it.open();
  expect(it.view.get(jobs, job)?.openedAt).toBe(it.ledger.now);
});

test("F-9 a machine's file belongs to its owner, and does not replace the owner's file with the same digest", () => {
  const it = new FabricationFixture();
  const [digest, registrant] = [digestOf("report"), it.ledger.id("Mia")];
  const store = (by: string, kind: string) => {
    const receipt = it.mustSend(by, { kind, size: 9, mediaType: "text/csv", digest, encryption: undefined });
    return idIn(receipt, "file.registered", "file", "file");
  };
  const [own, telemetry] = [store("Mia", "file.register"), store("printer", "file.registerTelemetry")];
  expect(it.view.get(files, telemetry)).toMatchObject({ registrant, machine: it.printer });
  expect(it.view.get(fileDigests, { registrant, digest })).toEqual(own);
  for (const file of [own, telemetry])
    expect(it.trySend("printer", { kind: "file.remove", file })).toBe("NOT_PERMITTED");
});

test("I-15 the state keeps a machine's latest conditions, which only the owner can read", () => {
  const it = new FabricationFixture();
  const codes = Array.from({ length: MACHINE_CONDITIONS_MAX + 1 }, (_, at) => `E${at}`);
  const report = { kind: "machine.reportCondition", level: "fault", text: "", observedAt: it.ledger.now };
  const event = must(
    it.mustSend("printer", ...codes.map((code) => ({ ...report, code }))).events[0],
    "an event",
  );
  const key = { machine: it.printer, owner: it.ledger.id("Mia") };
  expect(it.view.get(machineConditions, key)?.map((entry) => entry.code)).toEqual(codes.slice(1));
  const { visibility } = must(
    it.ledger.registry.events.find(({ name }) => name === event.kind),
    "a definition",
  );
  const access = ["Mia", "Max"].map((name) => {
    const member = { id: it.ledger.id(name), state: it.view, now: it.ledger.now };
    return [canRead(member, machineConditions, key), allows(visibility, member, event)];
  });
  expect(access).toEqual([
    [true, true],
    [false, false],
  ]);
});
