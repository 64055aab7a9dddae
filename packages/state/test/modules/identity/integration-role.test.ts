import { DAY } from "@touchmark/core";
import { DEFAULT_VIA, reserveShareOf, staffAccess } from "@touchmark/engine";
import { expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { registry } from "../../../src/ledger/ledger.ts";
import { roleCovers } from "../../../src/ledger/rights.ts";
import { REVIEWED_DOMAINS } from "../../reviewed/domains.ts";
import { codeOf } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { FileFixture } from "../files/file-fixture.ts";
import { later, machineRegistration, proofOf, sendOk } from "./world.ts";

/** These manage staff, exercise an office, change rights to designs, or make lasting commitments. */
const DENIED = {
  accreditation: "grant reinstate revoke suspend",
  approval: "approve",
  arbiter: "reject",
  assessor: "appoint dismiss",
  audit: "record",
  certificate: "accept issue revoke",
  delegation: "addDevice appoint dismiss removeDevice renewDevices update",
  design: "accept appeal approveRemix assign confirm contest offer reprice rescind resolve",
  evidence: "deposit submit",
  file: "registerEvidence rekey replace rule",
  gtin: "deauthorize",
  kit: "publish reprice retire",
  lot: "block resolve unblock",
  machine: "rescind retire",
  meter: "bind certify",
  order: "rule",
  passport: "consent",
  programme: "amend apply certify reinstate revoke suspend",
  seal: "attest clear provision report reportClone resume retire suspend",
  service: "authorise plan revoke",
  standard: "publish supersede withdraw",
  unit: "pledge release",
  warranty: "rule",
};

test("I-20 each operation that can be delegated is either in the integration role or listed as denied", () => {
  const uncovered = registry.operations
    .filter(({ by = DEFAULT_VIA }) => by.includes("delegation"))
    .map((it) => it.name)
    .filter((it) => !roleCovers(["integration"], it));
  const denied = [DENIED, ...REVIEWED_DOMAINS.map((it) => it.deniedToIntegrations)]
    .flatMap((it) => Object.entries(it))
    .flatMap(([noun, verbs]) => verbs.split(" ").map((it) => `${noun}.${it}`));
  expect(new Set(uncovered)).toEqual(new Set(denied));
});

test("I-21 an integration needs an approval to release money or claims that no limit measures", () => {
  const unmeasured = [
    "order.propose",
    "order.approve",
    "pay.void",
    "receivable.waive",
    "recall.offerRemedy",
    "design.register",
    "design.revise",
    "design.addRepresentation",
    "file.setFee",
    "file.restrict",
    ...REVIEWED_DOMAINS.flatMap((it) => it.unmeasuredOperations ?? []),
  ];
  for (const name of unmeasured)
    expect(staffAccess(["integration"], registry.operation(name).rights), name).toBe("withApproval");
});

test("I-20 attack: a stolen server key cannot give away or replace the file of a published design", () => {
  const it = new FileFixture();
  const { ledger } = it;
  const [ada, grantee] = [ledger.id("Ada"), ledger.id("Max")];
  const proof = proofOf(ledger, "device", "server", ada);
  sendOk(ledger, "Ada", { ...new Company(ledger).appointOp("server", "integration"), proof });
  const codes = [
    { kind: "file.grant", file: it.file, grantee },
    it.attachOp(it.store("Ada", it.version(it.subject.id).contentDigest), "content"),
    { kind: "file.grant", file: it.store("Ada", digestOf("packing list")), grantee },
  ].map((op) => codeOf(ledger.sendAny({ by: "server", for: ada, ops: [op] })));
  expect(codes).toEqual(["APPROVAL_NEEDED", "APPROVAL_NEEDED", "ok"]);
});

test("I-22 attack: a stolen server key registers no machine key that an approver has not seen", () => {
  const { ledger } = new FileFixture();
  const company = new Company(ledger, "Ada").appoint("Ada", "server", "integration");
  const registration = (key: string) => machineRegistration(ledger, "Ada", key, "CMM-1");
  expect(company.code("server", registration("thief"))).toBe("APPROVAL_NEEDED");
  const approval = company.request("server", undefined, registration("new gauge"));
  expect(company.code("server", approval, registration("new gauge"))).not.toBe("ok");
  expect(company.code("Ada", approval, registration("thief"))).toBe("APPROVAL_MISMATCH");
  expect(company.hire("Max", "approver").code("Max", approval, registration("new gauge"))).toBe("ok");
});

test("I-22 attack: a delegate without a role cannot register a machine", () => {
  const { ledger } = new FileFixture();
  const company = new Company(ledger, "Ada");
  const scope = {
    ops: [registry.operation("machine.register").number],
    limits: [],
    until: later(ledger, DAY),
  };
  const offer = { kind: "delegation.offer", to: ledger.id("Max"), ...scope };
  const delegation = idIn(company.send("Ada", [offer]), "delegation.offered", "dlgt", "delegation");
  sendOk(ledger, "Max", { kind: "delegation.accept", from: company.id, delegation });
  expect(company.code("Max", machineRegistration(ledger, "Ada", "thief"))).toBe("NOT_PERMITTED");
});

test("I-20 no staff member alone can restore the key of a suspended machine", () => {
  expect(registry.operation("machine.resume").rights.staff).toEqual([]);
});

test("L-57 a recall with a cost cap is still essential", () => {
  const ops = [{ kind: "recall.open" }, { kind: "pay.cap" }];
  expect(reserveShareOf(registry, { ops, bytes: 500 })).toBe("all");
});
