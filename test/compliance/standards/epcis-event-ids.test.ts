/** The ids under which captured events come back from a query. */
import type { Json } from "@touchmark/core";
import { EPCIS_CONTEXT, epcisEventHash, type JsonObject } from "@touchmark/standards";
import { expect, test } from "vitest";
import {
  documentOf,
  observation,
  TestRepository,
} from "../../../packages/integrations/test/epcis/support.ts";
import { examples, isAbsent, readData } from "../../../packages/standards/test/epcis/conformance-data.ts";

const plain = observation({ bizStep: "shipping", readPoint: { id: "urn:example:dock" } });
const annotated = { ...plain, "repository:captureID": "7" };
const CONTEXT = [EPCIS_CONTEXT, { repository: "https://repository.example/" }];

function documentIgnoring(fields: readonly string[], eventList: readonly Json[]): string {
  const head = { "@context": CONTEXT, "repository:ignoreFields": fields };
  return JSON.stringify({ ...JSON.parse(documentOf(eventList)), ...head });
}

function withoutIds(text: string): string {
  return JSON.stringify(JSON.parse(text), (name, value) => (name === "eventID" ? undefined : value));
}

/** Captures a document in an empty repository, and returns the ids of its events. */
function idsOf(document: string): readonly unknown[] {
  const repository = new TestRepository();
  expect(repository.capture("acme", document)).toEqual([]);
  return repository.values("eventID");
}

test("an event with comments keeps them, and has the id of the same event without comments", () => {
  const readPoint = { id: "urn:example:dock", "rdfs:comment": "The north dock" };
  const commented: JsonObject = { ...plain, "rdfs:comment": "Left on time", readPoint };
  const repository = new TestRepository();
  repository.capture("acme", documentOf([commented]));
  expect(repository.find(`EQ_eventID=${epcisEventHash(plain)}`)).toMatchObject([commented]);
});

test("events that differ only in a document's ignored fields are one event", () => {
  const ignored = ["repository:captureID"];
  expect(idsOf(documentIgnoring(ignored, [annotated, plain]))).toEqual([epcisEventHash(plain)]);
  const queryResults = {
    queryName: "SimpleEventQuery",
    "repository:ignoreFields": ignored,
    resultsBody: { eventList: [annotated] },
  };
  const answer = { "@context": CONTEXT, type: "EPCISQueryDocument", epcisBody: { queryResults } };
  expect(idsOf(JSON.stringify(answer))).toEqual([epcisEventHash(plain)]);
});

test("a document cannot exclude a standard field from the hash", () => {
  const events = [plain, { ...plain, bizStep: "receiving" }];
  expect(idsOf(documentIgnoring(["bizStep"], events))).toEqual(events.map((it) => epcisEventHash(it)));
});

test.each([
  [["repository:captureID"], []],
  [[], ["repository:captureID"]],
])("ignoring %j and then %j does not let a partner retract another partner's event", (first, second) => {
  const repository = new TestRepository();
  repository.capture("acme", documentIgnoring(first, [annotated]));
  const errorDeclaration = { declarationTime: "2027-02-01T00:00:00Z" };
  const retraction = { ...annotated, eventID: "urn:example:rival", errorDeclaration };
  expect(repository.capture("rival", documentIgnoring(second, [retraction]))).toEqual([
    expect.stringContaining("another API key"),
  ]);
});

test.each(examples("event-hash"))(
  "the reference example $name keeps its own ids, and without them gets the published hashes",
  ({ name, text }) => {
    const hashes = readData("event-hash", `${name}.hashes`).trim().split(/\s+/);
    const own = [...text.matchAll(/"eventID":\s*"(.+?)"/g)].map(([, id]) => id);
    expect(idsOf(withoutIds(text))).toEqual([...new Set(hashes)]);
    expect(idsOf(text)).toEqual([...new Set(own.length > 0 ? own : hashes)]);
  },
);

test.skipIf(isAbsent)(
  "GS1's example with a comment gets the hashes that are published for it without one",
  () => {
    const [hash] = readData("event-hash", "epcisQueryDocument.hashes").split(/\s+/);
    expect(idsOf(withoutIds(readData("valid", "ObjectEvent_with_comment.json")))[0]).toBe(hash);
  },
);
