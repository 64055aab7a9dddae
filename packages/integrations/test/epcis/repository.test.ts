import type { Json } from "@touchmark/core";
import { expect, test } from "vitest";
import { type Position, searchEvents, selectionOf } from "../../src/epcis/search.ts";
import { documentOf, observation, queryOf, TestRepository } from "./support.ts";

const shipped = observation({ eventID: "urn:example:1", bizStep: "shipping" });
const errorDeclaration = { declarationTime: "2027-02-01T00:00:00Z", reason: "did_not_occur" };

test("a partner cannot replace or retract another partner's event", () => {
  const repository = new TestRepository();
  repository.capture("acme", documentOf([shipped]));
  const { eventID: _, ...withoutId } = shipped;
  for (const event of [
    { ...shipped, bizStep: "receiving" },
    { ...shipped, errorDeclaration },
    { ...withoutId, errorDeclaration },
  ])
    expect(repository.capture("rival", documentOf([event]))).toEqual([
      expect.stringContaining("another API key"),
    ]);
  // Forwarding the same event is harmless, and gives no rights to it.
  expect(repository.capture("rival", documentOf([shipped]))).toEqual([]);
  expect(repository.capture("rival", documentOf([{ ...shipped, errorDeclaration }]))).toHaveLength(1);
  expect(repository.find()).toHaveLength(1);
});

test("a partner corrects its own event only with an error declaration, and repeats are skipped", () => {
  const repository = new TestRepository();
  const changed = { ...shipped, bizStep: "receiving" };
  expect(repository.capture("acme", documentOf([shipped, changed]))).toEqual([
    expect.stringContaining("other content"),
  ]);
  for (let round = 0; round < 2; round++)
    expect(
      repository.capture("acme", documentOf([shipped, shipped, { ...shipped, errorDeclaration }])),
    ).toEqual([]);
  expect(repository.values("errorDeclaration")).toEqual([undefined, errorDeclaration]);
});

test("a partner cannot retract another partner's event under an id of its own", () => {
  const repository = new TestRepository();
  repository.capture("acme", documentOf([shipped]));
  const eventID = "urn:example:rival";
  const events = [observation({ eventID }), { ...shipped, eventID, errorDeclaration }];
  expect(repository.capture("rival", documentOf(events))).toEqual([
    expect.stringContaining("another API key"),
  ]);
});

test("an event id has at most 16 error declarations", () => {
  const repository = new TestRepository();
  const declared = (number: number) => ({
    ...shipped,
    errorDeclaration: { ...errorDeclaration, "example:number": number },
  });
  const allowed = Array.from({ length: 16 }, (_, number) => declared(number));
  expect(repository.capture("acme", documentOf([shipped, ...allowed, ...allowed]))).toEqual([]);
  expect(repository.capture("acme", documentOf([declared(16)]))).toEqual([expect.stringContaining("limit")]);
});

test("a small document that expands to many megabytes is rejected", () => {
  const capture = (context: Json, events: readonly Json[]) => () =>
    new TestRepository().capture(
      "acme",
      JSON.stringify({ ...JSON.parse(documentOf(events)), "@context": context }),
    );
  const prefixes = Object.fromEntries(Array.from({ length: 200 }, (_, number) => [`p${number}`, "urn:a"]));
  expect(capture(prefixes, Array(1_000).fill(observation({})))).toThrow("allows at most");
  const repeated = observation({ "a:b": Array(20_000).fill(0) });
  expect(capture({ a: `urn:${"a".repeat(250)}` }, [repeated])).toThrow("characters of field names");
});

const SAMPLES = [
  observation({
    epcList: ["urn:epc:id:sgtin:9521234.000002.1"],
    bizStep: "shipping",
    readPoint: { id: "urn:epc:id:sgln:9521234.00001.0" },
    bizTransactionList: [{ type: "po", bizTransaction: "urn:example:po" }],
    sourceList: [{ type: "owning_party", source: "urn:example:mia" }],
  }),
  observation({
    eventTime: "2027-01-31T12:30:00+01:00",
    action: "ADD",
    disposition: "active",
    quantityList: [{ epcClass: "urn:epc:class:lgtin:9521234.000002.B7", quantity: 2.5, uom: "KGM" }],
    bizTransactionList: [{ type: "inv", bizTransaction: "urn:example:po" }],
    sensorElementList: [{ sensorReport: [{ type: "Temperature", deviceID: "urn:example:probe" }] }],
  }),
  {
    type: "AggregationEvent",
    ...{ eventTime: "2027-01-31T13:00:00Z", eventTimeZoneOffset: "+00:00", action: "ADD", errorDeclaration },
    parentID: "https://example.com/01/09521234000020/21/1",
    childEPCs: ["urn:example:part"],
  },
].map((it, index) => ({ ...it, "example:number": index }));

test("each filter selects exactly the matching events", () => {
  const repository = new TestRepository();
  repository.capture("acme", documentOf(SAMPLES));
  const expected = {
    "eventType=AggregationEvent|TransactionEvent": [2],
    "EQ_action=ADD&eventType=ObjectEvent": [1],
    "EQ_bizStep=urn:epcglobal:cbv:bizstep:shipping|receiving": [0],
    "EQ_disposition=https://ref.gs1.org/cbv/Disp-active": [1],
    "EQ_readPoint=https://id.gs1.org/414/9521234000013": [0],
    "EQ_bizTransaction_po=urn:example:po": [0],
    "EQ_source_owning_party=urn:example:mia": [0],
    "EQ_destination_owning_party=urn:example:mia": [],
    "GE_eventTime=2027-01-31T12:00:00Z&LT_eventTime=2027-01-31T13:00:00Z": [0],
    "LT_recordTime=2020-01-01T00:00:00Z": [],
    "MATCH_epc=https://id.gs1.org/01/09521234000020/21/1|urn:example:part": [0, 2],
    "MATCH_parentID=urn:epc:id:sgtin:9521234.000002.1": [2],
    "MATCH_anyEPCClass=urn:epc:idpat:sgtin:9521234.000002.*": [1],
    "MATCH_inputEPC=urn:example:part": [],
    "GT_quantity=2&LE_quantity=2.5": [1],
    "LT_quantity=2.5": [],
    "EQ_type=Temperature&EQ_deviceID=urn:example:probe": [1],
    "EXISTS_errorDeclaration=true&EQ_errorReason=did_not_occur": [2],
    "EXISTS_errorDeclaration=false": [0, 1, 2],
    "orderBy=eventTime": [2, 0, 1],
    "orderBy=eventTime&orderDirection=ASC&eventCountLimit=2": [1, 0],
    "maxEventCount=3": [0, 1, 2],
  };
  const found = Object.keys(expected).map((it) => [it, repository.values("example:number", it)]);
  expect(Object.fromEntries(found)).toEqual(expected);
  expect(() => repository.find("maxEventCount=2")).toThrow("More than 2 events match");
});

test.each([
  ...[
    "WD_readPoint=urn:example:1",
    "EQ_example:field=1",
    "EQ_bizstep=shipping",
    "EQ_bizTransaction_=urn:a:b",
  ],
  ...[
    "GT_eventTime=2027-01-31T12:00:00Z",
    "GE_eventTime=yesterday",
    "EQ_action=add",
    "EQ_bizStep=",
    "eventType=Object",
  ],
  ...["MATCH_epc=urn:epc:idpat:sgtin:9521234.*.*", "orderBy=bizStep", "eventCountLimit=1", "maxEventCount=0"],
])("the query %s is an error", (query) => {
  expect(() => queryOf(query)).toThrow(expect.objectContaining({ code: expect.stringMatching(/^QUERY_/) }));
});

test.each([
  "MATCH_anyEPC=https://id.gs1.org/01/09521234000020",
  "EQ_bizStep=shipping&GT_quantity=1",
  "GE_eventTime=2027-01-31T12:00:00Z&orderBy=eventTime",
  "GE_recordTime=2027-01-31T12:00:00Z",
])("the query %s scans no table", (query) => {
  const [sql, parameters] = selectionOf(queryOf(query), 1, undefined);
  const plan = new TestRepository().db.all(`EXPLAIN QUERY PLAN ${sql}`, [...parameters, 1]);
  const scans = plan.map((it) => String(it["detail"])).filter((it) => /^SCAN (?!.*VIRTUAL TABLE)/.test(it));
  expect(scans).toEqual([]);
});

test("a GTIN that is repeated in any notation is searched once", () => {
  const selection = (values: readonly string[]) =>
    selectionOf(queryOf(`MATCH_anyEPC=${values.join("|")}`), 1, undefined);
  const repeated = Array.from({ length: 200 }, (_, at) => `http://host${at}/01/9506000134352`);
  expect(selection(repeated)).toEqual(selection(["https://id.gs1.org/01/09506000134352"]));
});

test.each([
  "",
  "orderBy=eventTime",
  "orderBy=recordTime&orderDirection=ASC",
  "orderBy=eventTime&eventCountLimit=7",
])("the pages of the query '%s' have no gap or duplicate while events arrive", (query) => {
  const repository = new TestRepository();
  let count = 0;
  const add = () =>
    observation({ eventTime: `2027-01-0${(++count % 3) + 1}T00:00:00Z`, "example:number": count });
  repository.capture("acme", documentOf(Array.from({ length: 10 }, add)));
  const expected = repository.find(query);
  const paged: unknown[] = [];
  let position: Position | undefined;
  do {
    const page = searchEvents(repository.db, queryOf(query), 3, position);
    paged.push(...page.events.map((it) => it.event));
    position = page.next;
    repository.capture("acme", documentOf([add(), add()]));
  } while (position !== undefined);
  expect(paged).toEqual(expected);
});
