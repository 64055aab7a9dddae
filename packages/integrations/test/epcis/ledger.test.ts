import { Nanos, toDigest } from "@touchmark/core";
import { EPC_FIELDS, epcisEventHash, recordUri, validateEpcisDocument } from "@touchmark/standards";
import { expect, test, vi } from "vitest";
import { listValues } from "../../src/epcis/search.ts";
import { documentOf, id, observation, TestRepository } from "./support.ts";

const [mia, bob] = [id("acct", 1), id("acct", 2)];
const [unit, other, order, job] = [id("unit", 1), id("unit", 2), id("ordr", 1), id("job", 1)];
const [lot, machine, version, recall] = [id("lot", 1), id("mach", 1), id("vers", 1), id("rcll", 1)];
const [digest, time] = [toDigest(new Uint8Array(32)), Nanos.of(1_800_000_000_000_000_000n)];
const GTIN = "09521234000020";
const LINK = `https://id.gs1.org/01/${GTIN}/21/A1`;
const made = { kind: "unit.made", unit, job, order, version, maker: mia, serial: "A1" };
const flagged = { kind: "unit.flagged", unit, flag: "stolen" };
const prefix = { prefix: "9521234", holder: mia, registrar: bob };
const confirmed = { kind: "gtin.prefixConfirmed", ...prefix, predecessors: [] };
const assigned = { kind: "unit.gtinAssigned", unit, gtin: GTIN, serial: "A1", brand: mia };

function history(repository: TestRepository, epc: string): readonly unknown[] {
  return repository.values("touchmark:event", `MATCH_anyEPC=${epc}`);
}

test("identical ledger events in one millisecond get distinct ids, which are their hashes", () => {
  const repository = new TestRepository();
  repository.emit(...Array(20).fill(flagged));
  expect(new Set(repository.values("eventID")).size).toBe(20);
  expect(repository.find().map((it) => epcisEventHash(it))).toEqual(repository.values("eventID"));
});

test("an id does not depend on which private events the organisation may read", () => {
  const [maker, outsider] = [new TestRepository(), new TestRepository()];
  maker.emit({ kind: "lot.consumed", job, lot, quantity: 5 }, made);
  outsider.emit({ kind: "transferred" }, made);
  expect(maker.values("transformationID")).toEqual(Array(2).fill(recordUri("job", job)));
  expect(outsider.values("eventID")).toEqual(maker.values("eventID").slice(1));
});

test("a GTIN that is assigned later finds the whole history, and changes no event", () => {
  const repository = new TestRepository();
  repository.emit(made, { ...made, unit: other });
  const before = repository.find();
  repository.emit(confirmed, assigned, flagged);
  repository.capture("acme", documentOf([observation({ epcList: ["urn:epc:id:sgtin:9521234.000002.A1"] })]));
  expect(repository.find().slice(0, 2)).toEqual(before);
  expect(repository.values("epcList", "EQ_disposition=stolen")).toEqual([[LINK]]);
  for (const epc of [
    LINK,
    recordUri("unit", unit),
    "https://example.com/01/9521234000020/21/A1",
    "urn:epc:idpat:sgtin:9521234.000002.*",
    `https://id.gs1.org/01/${GTIN}`,
  ])
    expect(history(repository, epc), epc).toEqual([
      "unit.made",
      "unit.gtinAssigned",
      "unit.flagged",
      undefined,
    ]);
  expect(history(repository, `${LINK}1`)).toEqual([]);
  expect(listValues(repository.db, EPC_FIELDS, "", 10)).toEqual([LINK, recordUri("unit", other)]);
});

test("the GTIN of a received unit finds its events, although its assignment was private", async () => {
  const repository = new TestRepository();
  const accepted = { kind: "unit.accepted", unit, what: "both", from: mia, to: bob };
  // One value serves as the assignment and as its prefix.
  const get = () => Promise.resolve({ ...confirmed, ...assigned } as never);
  await repository.facts.loadReceivedGtin({ get }, accepted);
  repository.emit(confirmed, accepted);
  expect(repository.values("epcList", `MATCH_anyEPC=${LINK}`)).toEqual([[recordUri("unit", unit)]]);
});

test.each([
  { kind: "gtin.prefixRevoked", ...prefix },
  { ...confirmed, holder: bob },
  { ...assigned, kind: "unit.gtinRemoved" },
])("after $kind, the GTIN no longer stands for the unit", (event) => {
  const repository = new TestRepository();
  repository.emit(made, confirmed, assigned, event, flagged);
  expect(history(repository, LINK)).toEqual(["unit.gtinAssigned"]);
  expect(history(repository, recordUri("unit", unit))).toEqual(
    expect.arrayContaining(["unit.made", "unit.gtinAssigned", "unit.flagged"]),
  );
});

test("a shipped order lists its units without the scrapped ones, and no price", () => {
  const repository = new TestRepository();
  const parties = { order, buyer: bob, maker: mia };
  repository.emit(
    { kind: "order.placed", ...parties, version, quantity: 1, currency: "EUR", unitPrice: 987_654 },
    ...[made, { kind: "unit.scrapped", unit, how: undefined }, { ...made, unit: other }],
    { kind: "order.statusChanged", ...parties, status: "SHIPPED" },
  );
  const query = `EQ_bizStep=shipping&EQ_bizTransaction_po=${recordUri("ordr", order)}`;
  expect(repository.find(query)).toMatchObject([
    { type: "TransactionEvent", epcList: [recordUri("unit", other)] },
  ]);
  expect(JSON.stringify(repository.find())).not.toMatch(/\b987654\b|EUR/);
});

test("a settlement shows the custody that it moves, and ends the transaction only if no unit is paid for", () => {
  const repository = new TestRepository();
  const settled = { kind: "order.settled", order, buyer: bob, maker: mia };
  repository.emit(
    { kind: "unit.paid", unit, owner: bob, custodyFrom: mia },
    { kind: "unit.paid", unit: other, owner: bob },
    ...[2, 0].map((units) => ({ ...settled, units })),
  );
  expect(repository.find(`EQ_bizLocation=${recordUri("acct", bob)}`)).toMatchObject([
    { epcList: [recordUri("unit", unit)], sourceList: [{ source: recordUri("acct", mia) }] },
  ]);
  expect(repository.values("action")).toEqual(["OBSERVE", "OBSERVE", "DELETE"]);
  expect(validateEpcisDocument(JSON.parse(documentOf(repository.find())))).toEqual([]);
});

test("conditions become sensor data in standard units, whatever their names contain", () => {
  const repository = new TestRepository();
  const condition = { kind: "unit.conditionReported", unit, machine, from: time, to: time, digest };
  repository.emit(
    { ...condition, measured: "temperature", in: "mC", min: -1_500, max: 8_250 },
    { ...condition, measured: "Stoß <g>", in: "x g", min: 0, max: 3 },
    { kind: "machine.conditionReported", machine, level: "fault", code: "E1", text: "", observedAt: time },
  );
  expect(repository.values("sensorElementList")).toMatchObject([
    [{ sensorReport: [{ type: "Temperature", minValue: -1.5, maxValue: 8.25, uom: "CEL" }] }],
    [{ sensorReport: [{ maxValue: 3, "touchmark:unit": "x g" }] }],
    [{ sensorReport: [{ exception: "ERROR_CONDITION" }] }],
  ]);
  expect(validateEpcisDocument(JSON.parse(documentOf(repository.find())))).toEqual([]);
});

test("the ledger events that no demo emits also become valid EPCIS events", () => {
  const repository = new TestRepository();
  const kinds = [
    ...["lot.split", "lot.movedInto", "lot.lost", "lot.withdrawn", "lot.blocked", "lot.unblocked"],
    ...["lot.gtinRemoved", "unit.rescinded", "unit.offerLapsed", "unit.reworked", "unit.retired"],
    ...[
      "seal.tampered",
      "seal.suspected",
      "seal.cleared",
      "seal.retired",
      "recall.opened",
      "recall.withdrawn",
      "unit.recalled",
    ],
  ];
  const lots = { lot, part: id("lot", 2), into: id("lot", 3), quantity: 5, gtin: GTIN, batch: "B/1" };
  const fields = {
    ...lots,
    owner: mia,
    unit,
    seal: id("seal", 1),
    recall,
    how: "destroyed",
    reason: "Cracks",
  };
  const marks = ["recall.marked", "recall.cleared"].flatMap((kind) => [
    { kind, recall, subject: { kind: "lot", id: lot } },
    { kind, recall, subject: { kind: "unit", id: unit } },
  ]);
  repository.emit(...kinds.map((kind) => ({ kind, ...fields })), ...marks, {
    kind: "order.statusChanged",
    order,
    buyer: bob,
    maker: mia,
    status: "CANCELLED",
  });
  expect(repository.find()).toHaveLength(kinds.length + marks.length + 1);
  expect(validateEpcisDocument(JSON.parse(documentOf(repository.find())))).toEqual([]);
});

test("a partner cannot keep, repeat or retract the id of a ledger event", () => {
  const [preview, repository] = [new TestRepository(), new TestRepository()];
  preview.emit(flagged);
  const eventID = String(preview.values("eventID")[0]);
  const forged = observation({ eventID, bizStep: "destroying" });
  expect(repository.capture("acme", documentOf([forged]))).toEqual([]);
  repository.emit(flagged);
  expect(repository.values("touchmark:event")).toEqual(["unit.flagged"]);
  expect(listValues(repository.db, ["bizStep"], "", 10)).toEqual(["other"]);
  for (const event of [forged, { ...forged, errorDeclaration: { declarationTime: "2027-02-01T00:00:00Z" } }])
    expect(repository.capture("acme", documentOf([event]))).toEqual([
      expect.stringContaining("is a ledger event"),
    ]);
  expect(() => repository.capture("acme", documentOf(preview.find()))).toThrow("Only ledger events may use");
});

test("quantities of an imported batch have its GTIN, but a quarantine names only its own lot", () => {
  const repository = new TestRepository();
  const [part, epcClass] = [id("lot", 2), `https://id.gs1.org/01/${GTIN}/10/B1`];
  repository.emit(
    { kind: "batch.made", lot, maker: mia, version, job, number: "B1", quantity: 9, origin: "imported" },
    { kind: "purchase.received", purchase: id("pord", 1), buyer: mia, lot, quantity: 9 },
    confirmed,
    { kind: "lot.gtinAssigned", lot, gtin: GTIN, batch: "B1", brand: mia },
    { kind: "batch.inspected", lot, inspector: bob, verdict: "FAIL" },
    { kind: "lot.split", lot, part, quantity: 4 },
    { kind: "lot.quarantined", lot: part, owner: mia },
    { kind: "lot.quarantineEnded", lot: part, owner: mia },
    { kind: "piece.converted", lot: part, owner: mia, into: unit },
  );
  const events = repository.find(`MATCH_anyEPCClass=${epcClass}`);
  expect(events).toMatchObject([
    { type: "ObjectEvent", action: "ADD", ilmd: { "cbvmda:lotNumber": "B1" } },
    { bizStep: "receiving", bizTransactionList: [{ type: "po" }] },
    { bizStep: "encoding" },
    { disposition: "non_conformant" },
    { outputQuantityList: [{ epcClass }] },
    { bizStep: "holding", quantityList: [{ epcClass: recordUri("lot", part) }] },
    { disposition: "active" },
    { inputQuantityList: [{ epcClass, quantity: 1 }] },
  ]);
  expect(validateEpcisDocument(JSON.parse(documentOf(events)))).toEqual([]);
});

test("a lot's query finds its corrections after the GTIN that they name has been removed", () => {
  const repository = new TestRepository();
  const [goods, gtin] = [
    { lot, owner: mia, quantity: 5 },
    { lot, gtin: GTIN, batch: "B1", brand: mia },
  ];
  repository.emit(
    confirmed,
    { kind: "lot.gtinAssigned", ...gtin },
    { kind: "lot.lost", ...goods },
    { kind: "lot.gtinRemoved", ...gtin },
    { kind: "lot.restored", ...goods, quantity: 2, into: id("lot", 3), wasLost: true },
  );
  const query = `EQ_action=DELETE&MATCH_anyEPCClass=${recordUri("lot", lot)}`;
  expect(repository.values("touchmark:quantity", query)).toEqual([5, 5, 3]);
});

test("an unreadable packing list delays no other, and is retried a limited number of times", async () => {
  const { packing } = new TestRepository();
  const client = { require: vi.fn().mockRejectedValue(new Error("unavailable")), checkAborted: vi.fn() };
  const readAt = (now: number) => packing.readNext({ client, log: { warn: vi.fn() } } as never, vi.fn(), now);
  for (const fill of [1, 2]) packing.add(id("ship", fill), { origin: {}, identifiers: [] });
  expect([await readAt(0), await readAt(0), await readAt(0)]).toEqual([true, true, false]);
  for (let round = 1; round < 100; round++) await readAt(round * 1e9);
  expect(client.require).toHaveBeenCalledTimes(40);
});

test("a packing list whose attempts never end is dropped after a limited number of them", () => {
  const { packing } = new TestRepository();
  const client = { require: vi.fn(() => new Promise(() => undefined)) };
  packing.add(id("ship", 1), { origin: {}, identifiers: [] });
  for (let round = 0; round < 100; round++) void packing.readNext({ client } as never, vi.fn(), round * 1e9);
  expect(client.require).toHaveBeenCalledTimes(20);
});
