/** Validates EPCIS 2.0 documents in JSON, and lists their events. */
import type { Json } from "@touchmark/core";
import { boundsProblem, copiedContextProblem } from "./bounds.ts";
import { anyEvent, context } from "./event-rules.ts";
import { isJsonObject, itemsOf, type JsonObject, valuesAt } from "./json.ts";
import { isEpcisContext } from "./namespaces.ts";
import { expecting, list, object, oneOf, string, stringThat, timestamp, uri } from "./rules.ts";

const PROBLEMS_MAX = 10;

const attributeValue = expecting(
  "a number, a string or an object",
  (it) => typeof it === "number" || typeof it === "string" || isJsonObject(it),
);
const attribute = object({ id: uri, attribute: attributeValue }, { required: ["id"] });
const element = object({ id: uri, attributes: list(attribute), children: list(uri) }, { required: ["id"] });
const vocabularyList = list(
  object({ type: uri, vocabularyElementList: list(element) }, { required: ["type"] }),
);
const eventList = list(anyEvent);

const HEAD_FIELDS = {
  "@context": context,
  id: uri,
  type: oneOf("EPCISDocument", "EPCISQueryDocument"),
  schemaVersion: stringThat("a version such as 2.0", (it) => /^\d+(\.\d+)*$/.test(it)),
  creationDate: timestamp,
};

const captureDocument = object(
  {
    ...HEAD_FIELDS,
    instanceIdentifier: string,
    sender: string,
    receiver: string,
    epcisHeader: object({ epcisMasterData: object({ vocabularyList }) }),
    epcisBody: object({ eventList }, { required: ["eventList"] }),
  },
  { required: ["@context", "type", "schemaVersion", "creationDate", "epcisBody"] },
);

const queryResults = object(
  {
    queryName: string,
    subscriptionID: string,
    resultsBody: object({ eventList, vocabularyList }, { required: ["eventList"] }),
  },
  { required: ["queryName", "resultsBody"] },
);
const queryDocument = object(
  { ...HEAD_FIELDS, epcisBody: object({ queryResults }, { required: ["queryResults"] }) },
  { required: ["@context", "type", "epcisBody"] },
);

function isQueryDocument(document: Json): boolean {
  return isJsonObject(document) && document["type"] === "EPCISQueryDocument";
}

function eventListOf(document: Json): readonly Json[] {
  const body = isQueryDocument(document) ? ["queryResults", "resultsBody"] : [];
  return valuesAt(document, "epcisBody", ...body, "eventList");
}

/** Returns the first few problems, each with the path of its field. The list is empty for a valid document. */
export function validateEpcisDocument(document: Json): readonly string[] {
  const outOfBounds = boundsProblem(document) ?? copiedContextProblem(document, eventListOf(document).length);
  if (outOfBounds !== undefined) return [outOfBounds];
  const problems: string[] = [];
  for (const problem of (isQueryDocument(document) ? queryDocument : captureDocument)(document, "")) {
    if (problems.push(problem) === PROBLEMS_MAX) break;
  }
  return problems;
}

/** The events of a valid document. Each gets the document's namespaces, so that it can stand alone. */
export function epcisEventsOf(document: Json): readonly JsonObject[] {
  const inherited = valuesAt(document, "@context").filter((it) => !isEpcisContext(it));
  return eventListOf(document)
    .filter(isJsonObject)
    .map(({ "@context": own, ...fields }) => {
      const contexts = [...inherited, ...itemsOf(own)];
      return contexts.length === 0 ? fields : { "@context": contexts, ...fields };
    });
}
