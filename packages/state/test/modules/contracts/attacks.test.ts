import { plantAccount } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { handOver, offerCustody } from "../fabrication/custody.ts";
import { ContractFixture, op, RENTAL } from "./contract-fixture.ts";

test("SC-7 a provider cannot leave the unit with a friend to end an outage and bill the whole term", () => {
  const it = new ContractFixture();
  const id = it.started(RENTAL);
  expect(offerCustody(it, it.engine, "Cy", "Max")).toBe("UNIT_UNDER_CONTRACT");
  handOver(it, it.engine, "Cy", "Mia");
  expect(offerCustody(it, it.engine, "Mia", "Max")).toBe("UNIT_UNDER_CONTRACT");
  it.mustSend("Cy", op("reportOutage", id));
  expect(offerCustody(it, it.engine, "Mia", "Max")).toBe("UNIT_UNDER_CONTRACT");
  handOver(it, it.engine, "Mia", "Cy");
  expect(it.trySend("Mia", op("restore", id))).toBe("ok");
});

test("I-5 attack: suspended parties can fund their contract, and report and end an outage", () => {
  const it = new ContractFixture();
  const id = it.started();
  for (const participant of [it.ledger.id("Cy"), it.ledger.id("Mia")]) {
    plantAccount(it.ledger, participant, { registrar: it.ledger.id("Reg") });
    it.mustSend("Reg", { kind: "participant.suspend", participant });
  }
  expect([
    it.trySend("Cy", op("fund", id, { amount: 5 })),
    it.trySend("Cy", op("reportOutage", id)),
    it.trySend("Mia", op("restore", id)),
  ]).toEqual(["ok", "ok", "ok"]);
});
