import { importParts } from "@touchmark/importer";
import { EPCIS_CONTEXT, searchTermsOf } from "@touchmark/standards";
import { jsonIn, parser, type Target } from "../../../test/support/fuzz/target.ts";
import { captureContent, parseCapture } from "../src/epcis/capture-file.ts";
import { HttpError } from "../src/server/http-error.ts";
import { inputOf } from "../src/tasks/input.ts";

const TIME = "2027-01-31T12:00:00Z";
const EVENT = {
  type: "ObjectEvent",
  action: "OBSERVE",
  eventTime: TIME,
  eventTimeZoneOffset: "+00:00",
  epcList: ["urn:epc:id:sgtin:0614141.107346.2017", "https://a.example/01/09521234000013/21/7"],
  "a:b": [{ "a:c": 1 }, "d"],
};
const DOCUMENT = {
  "@context": [EPCIS_CONTEXT, { a: "https://a.example/" }],
  type: "EPCISDocument",
  schemaVersion: "2.0",
  creationDate: TIME,
  epcisBody: { eventList: [EVENT, EVENT] },
};
const INPUT = {
  file: { name: "a.csv", text: "a" },
  skipInvalid: true,
  headerRow: 2,
  related: [{ upload: "1" }, { upload: "2" }],
};

function requestBody(name: string, sample: object, read: (text: string) => unknown): Target {
  return parser(name, [JSON.stringify(sample)], (text) => {
    try {
      return jsonIn(text) !== undefined && read(text);
    } catch (error) {
      if (error instanceof HttpError) return false;
      throw error;
    }
  });
}

export const INTEGRATIONS_TARGETS: readonly Target[] = [
  requestBody("epcis-capture", DOCUMENT, (text) =>
    parseCapture(captureContent("erp", text)).events.map((it) => searchTermsOf(it.event)),
  ),
  requestBody("task-input", INPUT, (text) => inputOf(importParts).read(jsonIn(text), "")),
];
