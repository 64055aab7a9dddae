/** Resolves the prefixes of extension fields. Remote JSON-LD contexts are never fetched. */
import type { Json } from "@touchmark/core";
import { isJsonObject, type JsonObject, stringsAt, valuesAt } from "./json.ts";
import { CBV, GS1_WEB_VOCABULARY } from "./vocabulary.ts";

export const EPCIS_CONTEXT = "https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld";
const TOUCHMARK_PREFIX = "touchmark";
const TOUCHMARK_NAMESPACE = "urn:touchmark:epcis:";
/** Declares the prefix of the extension fields in ledger events. */
export const TOUCHMARK_EPCIS_CONTEXT = { [TOUCHMARK_PREFIX]: TOUCHMARK_NAMESPACE };

const EPCIS_CONTEXTS = /^https:\/\/ref\.gs1\.org\/standards\/epcis\/(2\.0\.0\/)?epcis-context\.jsonld$/;

/** The prefixes that the EPCIS context declares for use in events. */
const STANDARD_PREFIXES = {
  cbv: CBV,
  cbvmda: "urn:epcglobal:cbv:mda:",
  gs1: GS1_WEB_VOCABULARY,
  rdfs: "http://www.w3.org/2000/01/rdf-schema#",
};

export type Namespaces = ReadonlyMap<string, string>;

export function isEpcisContext(context: Json): boolean {
  return typeof context === "string" && EPCIS_CONTEXTS.test(context);
}

/** The prefixes that apply to an event. */
export function namespacesOf(value: JsonObject): Namespaces {
  const declared = valuesAt(value, "@context")
    .filter(isJsonObject)
    .flatMap((context) => Object.entries(context))
    .flatMap(([prefix, it]) =>
      [...stringsAt(it), ...stringsAt(it, "@id")].map((uri) => [prefix, uri] as const),
    );
  return new Map([...Object.entries(STANDARD_PREFIXES), ...declared]);
}

/** Splits `prefix:name` into its namespace and local name. Returns undefined without a declared prefix. */
export function resolveName(name: string, namespaces: Namespaces) {
  const colon = name.indexOf(":");
  const namespace = colon < 0 ? undefined : namespaces.get(name.slice(0, colon));
  return namespace === undefined ? undefined : { namespace, localName: name.slice(colon + 1) };
}

/** Whether an event declares or uses the prefix or the namespace that marks ledger events. */
export function usesTouchmarkNamespace(event: JsonObject): boolean {
  const namespaces = namespacesOf(event);
  const isReserved = (name: string) => {
    const resolved = resolveName(name, namespaces);
    const uri = resolved === undefined ? name : `${resolved.namespace}${resolved.localName}`;
    return name.split(":")[0] === TOUCHMARK_PREFIX || uri.startsWith(TOUCHMARK_NAMESPACE);
  };
  const hasReservedName = (value: Json): boolean =>
    typeof value === "object" &&
    value !== null &&
    Object.entries(value).some(([name, child]) => isReserved(name) || hasReservedName(child));
  return hasReservedName(event) || JSON.stringify(event["@context"] ?? []).includes(TOUCHMARK_NAMESPACE);
}
