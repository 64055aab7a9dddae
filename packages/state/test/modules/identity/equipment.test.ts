import { DAY, Duration, type Id, must, Nanos, SECOND, toId } from "@touchmark/core";
import { type Machine, machines } from "@touchmark/engine";
import { expect, test } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { openJobCounts } from "../../../src/records/machines.ts";
import { Ledger } from "../../support/ledger.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import {
  code,
  codeAt,
  createdId,
  expectInvariants,
  later,
  machineRegistration,
  participantOf,
  proofOf,
  registration,
  sendOk,
} from "./world.ts";

const NAMES = ["update", "rotate", "suspend", "resume", "retire", "offer", "accept", "rescind"] as const;

function withMachine(owner = "Mia", key = "printer"): { ledger: Ledger; id: Id<"mach"> } {
  const ledger = new Ledger();
  return { ledger, id: registerMachine(ledger, owner, key) };
}

function registerMachine(ledger: Ledger, owner: string, key: string): Id<"mach"> {
  return toId("mach", createdId(ledger.send(owner, machineRegistration(ledger, owner, key)), "machine"));
}

function machineOf(ledger: Ledger, id: Id<"mach">): Machine {
  return must(ledger.view.get(machines, id), "a machine");
}

function rotation(ledger: Ledger, machine: Id<"mach">, owner: string, key: string) {
  const proof = proofOf(ledger, "machine", key, ledger.id(owner));
  return { kind: "machine.rotate", machine, key: keyOf(key), proof } as const;
}

function opOf(ledger: Ledger, name: (typeof NAMES)[number], machine: Id<"mach">): Op {
  if (name === "update") return { kind: "machine.update", machine, site: "", region: "", tags: ["SLS"] };
  if (name === "rotate") return rotation(ledger, machine, "Mia", `printer ${ledger.blocks.length}`);
  if (name === "offer") return { kind: "machine.offer", machine, to: ledger.id("Max") };
  return { kind: `machine.${name}`, machine };
}

test("I-10 a verified participant can register a machine once per model and serial, with a new key", () => {
  const { ledger, id } = withMachine();
  expect(machineOf(ledger, id)).toMatchObject({ owner: ledger.id("Mia"), status: "ACTIVE" });
  expect(code(ledger, "Mia", machineRegistration(ledger, "Mia", "other", "printer"))).toBe("DUPLICATE");
  expect(code(ledger, "Max", machineRegistration(ledger, "Max", "printer", "other"))).toBe("KEY_USED");
  expect(code(ledger, "Max", machineRegistration(ledger, "Mia", "other"))).toBe("POSSESSION_UNPROVEN");
  expect(participantOf(ledger, ledger.id("Mia")).openObjects).toBe(1);
  const unverified = new Ledger({
    genesis: { parameters: [{ number: 6, value: { kind: "number", value: 1 } }] },
  });
  sendOk(unverified, "Nia", registration(unverified, "Nia", undefined));
  expect(code(unverified, "Nia", machineRegistration(unverified, "Nia", "printer"))).toBe("NOT_VERIFIED");
  expectInvariants(ledger);
});

test("I-10 serials are unique per registrant, and stay taken after retirement", () => {
  const ledger = new Ledger();
  const squatted = createdId(ledger.send("Max", machineRegistration(ledger, "Max", "fake", "A1")), "machine");
  sendOk(ledger, "Max", { kind: "machine.retire", machine: toId("mach", squatted) });
  expect(code(ledger, "Max", machineRegistration(ledger, "Max", "again", "A1"))).toBe("DUPLICATE");
  sendOk(ledger, "Mia", machineRegistration(ledger, "Mia", "real", "A1"));
  expectInvariants(ledger);
});

test("I-10 a parent machine must exist, have the same owner and not be retired", () => {
  const { ledger, id } = withMachine();
  const part = { ...machineRegistration(ledger, "Mia", "laser"), parent: id };
  expect(code(ledger, "Max", { ...machineRegistration(ledger, "Max", "laser"), parent: id })).toBe(
    "NOT_YOURS",
  );
  const unknownMachine = { ...part, parent: toId("mach", new Uint8Array(20)) };
  expect(code(ledger, "Mia", unknownMachine)).toBe("NOT_FOUND");
  sendOk(ledger, "Mia", part);
  sendOk(ledger, "Mia", opOf(ledger, "retire", id));
  const late = { ...machineRegistration(ledger, "Mia", "lens"), parent: id };
  expect(code(ledger, "Mia", late)).toBe("WRONG_STATUS");
  expectInvariants(ledger);
});

test("I-10 only the owner can manage a machine, and not after it is retired", () => {
  const { ledger, id } = withMachine();
  const owned = NAMES.filter((name) => name !== "accept" && name !== "rescind");
  for (const name of owned)
    expect([name, code(ledger, "Max", opOf(ledger, name, id))]).toEqual([name, "NOT_YOURS"]);
  const unknownMachine = toId("mach", new Uint8Array(20));
  for (const name of NAMES) expect(code(ledger, "Mia", opOf(ledger, name, unknownMachine))).toBe("NOT_FOUND");
  sendOk(ledger, "Mia", opOf(ledger, "offer", id), opOf(ledger, "retire", id));
  for (const name of NAMES) {
    expect([name, code(ledger, "Mia", opOf(ledger, name, id))]).toEqual([name, "WRONG_STATUS"]);
  }
  expect(participantOf(ledger, ledger.id("Mia")).openObjects).toBe(0);
  expect(code(ledger, "Mia", machineRegistration(ledger, "Mia", "again", "printer"))).toBe("DUPLICATE");
  expectInvariants(ledger);
});

test("I-10 a machine can be suspended and resumed, and its key cannot act while suspended", () => {
  const { ledger, id } = withMachine();
  const suspend = { kind: "machine.suspend", machine: id } as const;
  expect(code(ledger, "printer", suspend)).toBe("NOT_PERMITTED");
  expect(code(ledger, "Mia", opOf(ledger, "resume", id))).toBe("WRONG_STATUS");
  sendOk(ledger, "Mia", opOf(ledger, "suspend", id));
  expect(code(ledger, "Mia", opOf(ledger, "suspend", id))).toBe("WRONG_STATUS");
  expect(code(ledger, "printer", suspend)).toBe("UNKNOWN_SENDER");
  sendOk(ledger, "Mia", opOf(ledger, "update", id), opOf(ledger, "resume", id));
  expect(machineOf(ledger, id)).toMatchObject({ status: "ACTIVE", tags: ["SLS"] });
  expectInvariants(ledger);
});

test("I-10 rotation disables the old machine key, and sessions cannot rotate or offer a machine", () => {
  const { ledger, id } = withMachine();
  sendOk(ledger, "Mia", rotation(ledger, id, "Mia", "printer 2"));
  const suspend = { kind: "machine.suspend", machine: id } as const;
  expect([code(ledger, "printer", suspend), code(ledger, "printer 2", suspend)]).toEqual([
    "UNKNOWN_SENDER",
    "NOT_PERMITTED",
  ]);
  expect(code(ledger, "Mia", rotation(ledger, id, "Mia", "printer"))).toBe("KEY_USED");
  const until = later(ledger, DAY);
  const mia = ledger.id("Mia");
  const proof = proofOf(ledger, "session", "gate", mia);
  const scope = { ops: [121, 122, 126], objects: [id], limits: [], until };
  sendOk(ledger, "Mia", { kind: "session.grant", key: keyOf("gate"), proof, ...scope, read: false });
  expect(code(ledger, "gate", rotation(ledger, id, "Mia", "printer 3"))).toBe("NOT_PERMITTED");
  expect(code(ledger, "gate", opOf(ledger, "offer", id))).toBe("NOT_PERMITTED");
  expect(code(ledger, "gate", opOf(ledger, "update", id))).toBe("ok");
  const other = registerMachine(ledger, "Mia", "other printer");
  expect(code(ledger, "gate", opOf(ledger, "update", other))).toBe("OUT_OF_SCOPE");
});

test("I-10 a machine with a running job cannot be rekeyed, retired or transferred", () => {
  const { ledger, id } = withMachine();
  sendOk(ledger, "Mia", opOf(ledger, "offer", id));
  ledger.plant(openJobCounts, id, 1);
  expect(code(ledger, "Max", opOf(ledger, "accept", id))).toBe("MACHINE_BUSY");
  sendOk(ledger, "Mia", opOf(ledger, "rescind", id));
  for (const name of ["rotate", "retire", "offer"] as const) {
    expect([name, code(ledger, "Mia", opOf(ledger, name, id))]).toEqual([name, "MACHINE_BUSY"]);
  }
});

test("I-10 either party can rescind an offer, and the recipient can accept and rotate the key in one transaction", () => {
  const { ledger, id } = withMachine();
  const [offer, accept, rescind] = [
    opOf(ledger, "offer", id),
    opOf(ledger, "accept", id),
    opOf(ledger, "rescind", id),
  ];
  expect(code(ledger, "Mia", { kind: "machine.offer", machine: id, to: ledger.id("Mia") })).toBe(
    "SAME_PARTY",
  );
  expect(code(ledger, "Max", accept)).toBe("NOT_YOURS");
  expect(code(ledger, "Mia", rescind)).toBe("WRONG_STATUS");
  for (const by of ["Mia", "Max"]) {
    sendOk(ledger, "Mia", offer);
    expect(code(ledger, "Mia", offer)).toBe("WRONG_STATUS");
    expect(code(ledger, "Moe", rescind)).toBe("NOT_YOURS");
    sendOk(ledger, by, rescind);
  }
  sendOk(ledger, "Mia", offer);
  expect([code(ledger, "Moe", accept), code(ledger, "Mia", accept)]).toEqual(["NOT_YOURS", "NOT_YOURS"]);
  sendOk(ledger, "Max", accept, rotation(ledger, id, "Max", "printer of Max"));
  expect(machineOf(ledger, id)).toMatchObject({ owner: ledger.id("Max"), key: keyOf("printer of Max") });
  expect(code(ledger, "Mia", opOf(ledger, "update", id))).toBe("NOT_YOURS");
  const open = (name: string) => participantOf(ledger, ledger.id(name)).openObjects;
  expect([open("Mia"), open("Max")]).toEqual([0, 1]);
  expectInvariants(ledger);
});

test("I-10 an unverified, closed or unknown participant cannot receive a machine", () => {
  const open = new Ledger({ genesis: { parameters: [{ number: 6, value: { kind: "number", value: 1 } }] } });
  sendOk(open, "Pia", registration(open, "Pia", undefined));
  const printer = registerMachine(open, "Mia", "printer");
  sendOk(open, "Mia", { kind: "machine.offer", machine: printer, to: open.id("Pia") });
  expect(code(open, "Pia", opOf(open, "accept", printer))).toBe("NOT_VERIFIED");
  const { ledger, id } = withMachine();
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  sendOk(ledger, "Mia", { kind: "machine.offer", machine: id, to: ledger.id("Nia") });
  sendOk(ledger, "Nia", { kind: "participant.close" });
  expect(code(ledger, "Nia", opOf(ledger, "accept", id))).toBe("CLOSED");
  const unknownAccount = toId("acct", new Uint8Array(20));
  sendOk(ledger, "Mia", opOf(ledger, "rescind", id));
  expect(code(ledger, "Mia", { kind: "machine.offer", machine: id, to: unknownAccount })).toBe("NOT_FOUND");
});

/** Publishes a standard and accredits Ivo as its auditor. */
function accreditAuditor(ledger: Ledger): Id<"stnd"> {
  const content = { version: 1, digest: digestOf("text"), auditMaxAge: Duration.of(100n * DAY) };
  const publish = { kind: "standard.publish", code: "ISO 17025", ...content } as const;
  const standard = toId("stnd", createdId(ledger.send("Std", publish), "standard"));
  const until = later(ledger, 300n * DAY);
  const grant = { standard, holder: ledger.id("Ivo"), office: "auditor", until } as const;
  sendOk(ledger, "Std", { kind: "accreditation.grant", ...grant });
  return standard;
}

test("I-10 an accredited auditor can calibrate for at most two years, and cannot shorten a calibration", () => {
  const { ledger, id } = withMachine();
  const standard = accreditAuditor(ledger);
  const report = { machine: id, standard, digest: digestOf("report") } as const;
  const calibration = (end: Nanos) => ({ kind: "machine.calibrate", ...report, until: end }) as const;
  const until = later(ledger, 200n * DAY);
  expect(code(ledger, "Aud", calibration(until))).toBe("NOT_ACCREDITED");
  expect(code(ledger, "Mia", calibration(until))).toBe("NOT_ACCREDITED");
  expect(code(ledger, "Ivo", calibration(ledger.now))).toBe("DEADLINE_PASSED");
  const now = Nanos.of(ledger.now + SECOND);
  const latest = Nanos.of(now + 730n * DAY);
  expect(codeAt(ledger, "Ivo", now, calibration(Nanos.of(latest + 1n)))).toBe("DEADLINE_OUT_OF_BOUNDS");
  sendOk(ledger, "Ivo", calibration(until));
  expect(code(ledger, "Ivo", calibration(until))).toBe("DEADLINE_OUT_OF_BOUNDS");
  expect(codeAt(ledger, "Ivo", Nanos.of(ledger.now + SECOND), calibration(latest))).toBe("ok");
  expect(machineOf(ledger, id).calibratedUntil).toBe(latest);
  expectInvariants(ledger);
});

test("I-10 an auditor cannot calibrate an affiliate's machine, and a transfer clears the calibration", () => {
  const { ledger, id } = withMachine();
  const standard = accreditAuditor(ledger);
  const until = later(ledger, 100n * DAY);
  const calibrate = {
    kind: "machine.calibrate",
    machine: id,
    standard,
    until,
    digest: digestOf("r"),
  } as const;
  const pair = { participant: ledger.id("Max"), other: ledger.id("Ivo"), consent: undefined };
  sendOk(ledger, "Reg", { kind: "participant.affiliate", ...pair });
  sendOk(ledger, "Ivo", calibrate);
  sendOk(ledger, "Mia", opOf(ledger, "offer", id));
  sendOk(ledger, "Max", opOf(ledger, "accept", id));
  expect(machineOf(ledger, id).calibratedUntil).toBeUndefined();
  expect(code(ledger, "Ivo", calibrate)).toBe("NOT_INDEPENDENT");
  sendOk(ledger, "Max", opOf(ledger, "retire", id));
  expect(code(ledger, "Ivo", calibrate)).toBe("WRONG_STATUS");
  expectInvariants(ledger);
});
