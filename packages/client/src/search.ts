/** Queries on a node's index. The results are that node's word, without proofs. */
import {
  Amount,
  boolean,
  type Id,
  idSchema,
  idToText,
  list,
  optional,
  type Schema,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { countSchema, currencyCode, publicUnits, resourceFields } from "@touchmark/state";
import type { Api, CallOptions } from "./http.ts";

export const SEARCH_PAGE_MAX = 100;
export const DESIGN_SORTS = ["relevance", "newest", "price", "price-desc"] as const;
export type DesignSort = (typeof DESIGN_SORTS)[number];
export const MAKER_MACHINES_MAX = 8;
export const TRACE_LOTS_MAX = 1_000;
const TAGS_MAX = 16;
const REASONS_MAX = 32;

const acct = idSchema("acct");
const line = text(0, 1_024);

function pageOf<T>(item: Schema<T>) {
  return tuple({ items: list(item, 0, SEARCH_PAGE_MAX), next: optional(line) });
}

const foundDesign = tuple({
  design: idSchema("dsgn"),
  /** The newest version that can be ordered. */
  version: idSchema("vers"),
  /** Absent while the node lacks a valid metadata file. */
  title: optional(line),
  /** The start of the description. */
  summary: line,
  tags: list(line, 0, TAGS_MAX),
  designer: acct,
  designerName: optional(line),
  policy: line,
  licence: line,
  currency: currencyCode,
  price: Amount.schema,
});
export type FoundDesign = ValueOf<typeof foundDesign>;
export const designsFound = pageOf(foundDesign);

const foundMachine = tuple({
  id: idSchema("mach"),
  model: line,
  region: line,
  tags: list(line, 0, TAGS_MAX),
});
export type FoundMachine = ValueOf<typeof foundMachine>;

const makerFields = {
  maker: acct,
  name: optional(line),
  country: line,
  /** RP-1: the numbers of distinct buyers with a completed order, a late delivery and a dispute. */
  completed: countSchema,
  late: countSchema,
  disputed: countSchema,
} as const;

const foundMaker = tuple({ ...makerFields, machines: list(foundMachine, 1, MAKER_MACHINES_MAX) });
export type FoundMaker = ValueOf<typeof foundMaker>;
export const makersFound = pageOf(foundMaker);

const makerMatch = tuple({
  ...makerFields,
  isEligible: boolean,
  /** The machine and the qualifications that fit best. A bid must name them. */
  machine: optional(foundMachine),
  qualifications: resourceFields.qualifications,
  /** One for each criterion that the RFQ sets. */
  reasons: list(tuple({ criterion: line, isMet: boolean, detail: line }), 0, REASONS_MAX),
});
export type MakerMatch = ValueOf<typeof makerMatch>;
export const makerMatches = pageOf(makerMatch);

const tracedUnit = tuple({ id: idSchema("unit"), record: publicUnits.value });
export type TracedUnit = ValueOf<typeof tracedUnit>;
export const lotTrace = tuple({
  /** The lots that were split or merged from the lot, directly or not. Only on the first page. */
  lots: list(idSchema("lot"), 0, TRACE_LOTS_MAX),
  items: list(tracedUnit, 0, SEARCH_PAGE_MAX),
  next: optional(line),
});

interface SearchPage extends CallOptions {
  /** The `next` value of the previous page. */
  readonly after?: string | undefined;
  readonly limit?: number | undefined;
}

export interface DesignSearch extends SearchPage {
  /** Words that must all occur in the title, description, tags or designer's name. */
  readonly text?: string | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly designer?: Id<"acct"> | undefined;
  readonly policy?: string | undefined;
  readonly licence?: string | undefined;
  /** A file extension, such as `stl`. */
  readonly format?: string | undefined;
  readonly currency?: string | undefined;
  /** Needs `currency`. */
  readonly maxPrice?: Amount | undefined;
  readonly sort?: DesignSort | undefined;
}

export function searchDesigns(api: Api, search: DesignSearch): Promise<ValueOf<typeof designsFound>> {
  const { signal, text: words, tags = [], designer, ...filters } = search;
  const query = {
    ...filters,
    q: words?.toWellFormed() || undefined,
    tags: tags.join(",") || undefined,
    designer: designer && idToText("acct", designer),
  };
  return api.json(designsFound, { path: "/v1/search/designs", query, signal });
}

export interface MakerSearch extends SearchPage {
  /** One machine must have the process, the material and the region. */
  readonly process?: string | undefined;
  readonly material?: string | undefined;
  /** `EU`, a country such as `DE`, or a subdivision such as `DE-BY`. */
  readonly region?: string | undefined;
  /** The maker needs an active programme, or the machine a valid certificate, under this standard. */
  readonly standard?: Id<"stnd"> | undefined;
  readonly minCompleted?: number | undefined;
  readonly maxDisputedBps?: number | undefined;
}

/** The makers with the most completed orders come first. More pages may follow a short one. */
export function searchMakers(api: Api, search: MakerSearch): Promise<ValueOf<typeof makersFound>> {
  const { signal, standard, ...filters } = search;
  const query = { ...filters, standard: standard && idToText("stnd", standard) };
  return api.json(makersFound, { path: "/v1/search/makers", query, signal });
}

/** The makers that may bid on an RFQ. With `include: "all"`, also the others, with the criteria that they miss. */
export function matchMakers(
  api: Api,
  rfq: Id<"rfq">,
  {
    signal,
    maker,
    ...rest
  }: SearchPage & { readonly include?: "eligible" | "all"; readonly maker?: Id<"acct"> } = {},
): Promise<ValueOf<typeof makerMatches>> {
  const query = { ...rest, maker: maker && idToText("acct", maker) };
  return api.json(makerMatches, { path: `/v1/rfqs/${idToText("rfq", rfq)}/makers`, query, signal });
}

/** The units that may contain material from a lot. */
export function traceLot(
  api: Api,
  lot: Id<"lot">,
  { signal, ...query }: SearchPage = {},
): Promise<ValueOf<typeof lotTrace>> {
  return api.json(lotTrace, { path: `/v1/lots/${idToText("lot", lot)}/trace`, query, signal });
}

export const custodyOutlook = tuple({
  /** All live encrypted files. */
  files: countSchema,
  /** Those with fewer than k + f shares among the validators, including the unreadable ones. */
  atRisk: countSchema,
  /** Those with fewer than k shares. */
  unreadable: countSchema,
});
export type CustodyOutlook = ValueOf<typeof custodyOutlook>;

/** F-8: the key shares that would remain if the validator of `without` left. */
export function readCustodyOutlook(
  api: Api,
  without: Id<"acct">,
  { signal }: CallOptions = {},
): Promise<CustodyOutlook> {
  return api.json(custodyOutlook, {
    path: "/v1/custody",
    query: { without: idToText("acct", without) },
    signal,
  });
}
