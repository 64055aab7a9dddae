/** The file that holds a captured document, with everything that is needed to restore its events. */
import { createHash } from "node:crypto";
import type { Json } from "@touchmark/core";
import {
  epcisEventHash,
  epcisEventsOf,
  ignoredFieldsOf,
  isJsonObject,
  type JsonObject,
  usesTouchmarkNamespace,
  validateEpcisDocument,
} from "@touchmark/standards";
import { HttpError } from "../server/http-error.ts";
import type { IdentifiedEvent } from "./event-store.ts";
import { CAPTURE_BYTES_MAX, CAPTURE_EVENTS_MAX } from "./http.ts";

/** Leaves space for the wrapper and for encryption. */
export const CAPTURE_FILE_BYTES_MAX = 2 * CAPTURE_BYTES_MAX;

export interface Capture {
  /** The SHA-256 digest of `content` in hexadecimal, which is also in the file's record on the ledger. */
  readonly id: string;
  /** The name of the API key. */
  readonly partner: string;
  readonly content: string;
  readonly events: readonly IdentifiedEvent[];
}

/** `document` must be valid JSON. Its text is kept, so that the partner can compute the digest too. */
export function captureContent(partner: string, document: string): string {
  return `{"capturedBy":${JSON.stringify(partner)},"document":${document}}`;
}

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

function checkedEvents(document: Json): readonly JsonObject[] {
  const problems = validateEpcisDocument(document);
  if (problems.length > 0) {
    throw new HttpError(400, "DOCUMENT_INVALID", `This is not valid EPCIS 2.0: ${problems.join("; ")}.`);
  }
  const events = epcisEventsOf(document);
  if (events.length > CAPTURE_EVENTS_MAX) {
    const detail = `The document has ${events.length} events, and the limit is ${CAPTURE_EVENTS_MAX}. Split it.`;
    throw new HttpError(413, "TOO_MANY_EVENTS", detail);
  }
  if (events.some(usesTouchmarkNamespace)) {
    const detail =
      "Only ledger events may use the touchmark prefix and its namespace. Use a namespace of your own.";
    throw new HttpError(400, "NAMESPACE_RESERVED", detail);
  }
  return events;
}

/** Throws `HttpError` if the document cannot be captured, and `SyntaxError` if the content is not JSON. */
export function parseCapture(content: string): Capture {
  const json: Json = JSON.parse(content);
  const { capturedBy: partner, document = null }: JsonObject = isJsonObject(json) ? json : {};
  if (typeof partner !== "string") {
    throw new HttpError(400, "DOCUMENT_INVALID", "The file has no capturedBy.");
  }
  const checked = checkedEvents(document);
  const ignored = ignoredFieldsOf(document);
  const events = checked.map((event) => {
    const { eventID, errorDeclaration } = event;
    const fullHash = epcisEventHash(event);
    const hash = ignored.size === 0 ? fullHash : epcisEventHash(event, ignored);
    const declaration = errorDeclaration === undefined ? "" : digestOf(JSON.stringify(errorDeclaration));
    return { event, id: typeof eventID === "string" ? eventID : hash, hash, fullHash, declaration };
  });
  return { id: digestOf(content), partner, content, events };
}
