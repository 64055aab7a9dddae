/** The CSV form of the list routes. It converts the JSON reply, so the same access rules apply. */

import { choiceParameter, type Parameters } from "@touchmark/api";
import { type CsvColumn, csvColumns, csvLines } from "@touchmark/client/text";
import { propertiesOf, type Shape } from "@touchmark/core";

export const CSV_TYPE = "text/csv; charset=utf-8; header=present";
/** Set to `true` where the JSON form has `isComplete: false`. */
export const INCOMPLETE_HEADER = "touchmark-incomplete";

export const FORMAT_QUERY = {
  format: choiceParameter(
    "The format of the response. With csv, the Link header names the next page. `Accept: text/csv` has the same effect.",
    ["json", "csv"],
    "json",
  ),
} as const;

export interface CsvReply {
  readonly kind: "csv";
  readonly text: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** The shape of an item, if the response is a list or has a list of `items`. */
export function itemShapeOf(response: Shape | undefined): Shape | undefined {
  const list = response?.kind === "tuple" ? response.fields["items"] : response;
  return list?.kind === "list" ? list.of : undefined;
}

function qualityOf(accept: string, type: string): number | undefined {
  for (const range of accept.toLowerCase().split(",")) {
    const [name, ...parameters] = range.split(";").map((it) => it.trim());
    if (name === type) return Number(parameters.find((it) => it.startsWith("q="))?.slice(2) ?? 1);
  }
  return undefined;
}

/** JSON wins a tie, unless only a wildcard accepts it. */
export function prefersCsv(accept = ""): boolean {
  const csv = qualityOf(accept, "text/csv") ?? 0;
  if (!(csv > 0)) return false;
  const json = qualityOf(accept, "application/json");
  return json === undefined ? csv >= (qualityOf(accept, "*/*") ?? 0) : csv > json;
}

/** A record's fields are columns of the item itself, so `record.status` is named `status`. */
function headerOf(columns: readonly CsvColumn[]): readonly string[] {
  const names = columns.map((it) => it.name);
  return names.map((name) => {
    const short = name.replace(/^record\./, "");
    return names.includes(short) ? name : short;
  });
}

interface ListRequest {
  /** The route's path template and the query parameters that it accepts. */
  readonly route: { readonly path: string; readonly query: Parameters };
  readonly path: ReadonlyMap<string, string>;
  readonly query: ReadonlyMap<string, string>;
}

/** The link is relative, because the node does not know its address behind a proxy. */
function nextLink({ route, path, query }: ListRequest, next: string): string {
  const search = new URLSearchParams([...query]);
  search.set("before" in route.query ? "before" : "after", next);
  if (route.query["format"] === FORMAT_QUERY.format) search.set("format", "csv");
  const target = route.path.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent(path.get(name) ?? ""),
  );
  return `<${target}?${search}>; rel="next"`;
}

export function csvReply(item: Shape, json: unknown, request: ListRequest): CsvReply {
  const page: Readonly<Record<string, unknown>> = Array.isArray(json) ? { items: json } : propertiesOf(json);
  const { items, next, isComplete } = page;
  const columns = csvColumns(item);
  const rows = (Array.isArray(items) ? items : []).map((row: unknown) => columns.map((it) => it.read(row)));
  const headers = {
    ...(next !== undefined && { link: nextLink(request, String(next)) }),
    ...(isComplete === false && { [INCOMPLETE_HEADER]: "true" }),
  };
  return { kind: "csv", text: csvLines([headerOf(columns), ...rows]), headers };
}
