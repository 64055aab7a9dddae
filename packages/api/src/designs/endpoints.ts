/** The catalogue, bills of materials and offers of designs. */
import { Amount, idSchema, list, optional, tuple, type ValueOf } from "@touchmark/core";
import { billLines, bills, currencyCode, designOffers } from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterId,
  afterText,
  INDEX_PROBLEMS,
  pageLimit,
  pageOf,
  pageResponse,
  recordOf,
  SEARCH_TEXT,
  searchLimit,
  searchLine,
  searchPageOf,
} from "../declaration/pages.ts";
import {
  choiceParameter,
  idParameter,
  integerParameter,
  optionalId,
  textParameter,
  writtenAs,
} from "../declaration/parameters.ts";

export const DESIGN_SORTS = ["relevance", "newest", "price", "price-desc"] as const;
export type DesignSort = (typeof DESIGN_SORTS)[number];
export const FOUND_TAGS_MAX = 16;

const foundDesign = tuple({
  design: idSchema("dsgn"),
  /** The newest version that can be ordered. */
  version: idSchema("vers"),
  /** Absent while the node lacks a valid metadata file. */
  title: optional(searchLine),
  /** The start of the description. */
  summary: searchLine,
  tags: list(searchLine, 0, FOUND_TAGS_MAX),
  designer: idSchema("acct"),
  designerName: optional(searchLine),
  policy: searchLine,
  licence: searchLine,
  currency: currencyCode,
  price: Amount.schema,
});
export type FoundDesign = ValueOf<typeof foundDesign>;
const designsFound = searchPageOf(foundDesign);

/** The rank, number, price and currency of the last design that a page examined. */
export const DESIGN_CURSOR = /^([0-2])_(\d{1,15})_(\d{1,16})_([A-Z0-9.-]{1,12})$/;

export const searchDesigns = get("/v1/search/designs", {
  visibility: "public",
  description:
    "Searches the listed designs that can be ordered. Each result is a design's newest available version. In order of price, more pages may follow a short or empty one.",
  query: {
    q: writtenAs(
      textParameter(
        "Words that must all occur in the title, description, tags or designer's name.",
        SEARCH_TEXT,
      ),
      (words: string) => words.toWellFormed() || undefined,
    ),
    tags: writtenAs(
      textParameter("Comma-separated tags that a design must all have.", SEARCH_TEXT),
      // The integration server passes on the text that it has received.
      (tags: string | readonly string[]) => [tags].flat().join(",") || undefined,
    ),
    designer: optionalId("acct", "The design's owner."),
    policy: textParameter("The licensing policy: open or licensed.", /^(?:open|licensed)$/),
    licence: textParameter("The name of the licence, such as CC-BY-4.0.", SEARCH_TEXT),
    format: textParameter("The file format, such as stl.", SEARCH_TEXT),
    currency: textParameter("The currency of the price.", /^[A-Z0-9.-]{1,12}$/),
    maxPrice: integerParameter("The highest price per unit, in minor units of `currency`.", {
      max: Amount.max,
    }),
    sort: choiceParameter(
      "The order. relevance puts the exact title first, then titles with every word, and is newest first otherwise. Prices are grouped by currency.",
      DESIGN_SORTS,
      "relevance",
    ),
    after: afterText(DESIGN_CURSOR),
    limit: searchLimit,
  },
  response: pageResponse(designsFound),
  problems: INDEX_PROBLEMS,
});

export const billResponse = tuple({ items: billLines });

export const getBill = get("/v1/versions/{id}/bill", {
  visibility: visibilityOf(bills),
  description:
    "Lists the materials and parts of a version. Each line takes `min` to `max` of its item for every `per` of output.",
  parameters: { id: idParameter("vers") },
  response: jsonResponse("The lines of the bill of materials, if there is one.", billResponse),
  problems: ["RECORD_NOT_FOUND"],
});

export const assembliesResponse = pageOf(tuple({ version: idSchema("vers") }));

export const listAssemblies = get("/v1/versions/{id}/assemblies", {
  visibility: visibilityOf(bills),
  description:
    "Lists the versions whose bill of materials names this version as a direct part or a substitute. In members mode, the first 1,000 are examined for bills that the caller may read.",
  parameters: { id: idParameter("vers") },
  query: { after: afterId("vers"), limit: pageLimit },
  response: pageResponse(assembliesResponse),
  problems: INDEX_PROBLEMS,
});

export const getDesignOffer = get("/v1/designs/{id}/offer", {
  visibility: visibilityOf(designOffers),
  description: "Returns the pending offer to transfer a design.",
  parameters: { id: idParameter("dsgn") },
  response: jsonResponse("The offer.", recordOf(designOffers)),
  problems: ["RECORD_NOT_FOUND"],
});
