/** A company's own parts. */
import { boolean, tuple, type ValueOf } from "@touchmark/core";
import { partSchema, partSources, versionId } from "@touchmark/state";
import { get, visibilityOf } from "../declaration/endpoint.ts";
import {
  afterId,
  INDEX_PROBLEMS,
  pageLimit,
  pageOf,
  pageResponse,
  SEARCH_TEXT,
} from "../declaration/pages.ts";
import { idParameter, textParameter, writtenAs } from "../declaration/parameters.ts";

const listedPart = tuple({ version: versionId, part: partSchema, isRetired: boolean });
export type ListedPart = ValueOf<typeof listedPart>;

export const listParts = get("/v1/participants/{id}/parts", {
  visibility: visibilityOf(partSources),
  description:
    "Lists a company's parts by number and revision. With `q`, more pages may follow a short or empty one.",
  parameters: { id: idParameter("acct") },
  query: {
    q: writtenAs(
      textParameter(
        "Words that must all occur within the part's number, its name or its suppliers' numbers.",
        SEARCH_TEXT,
      ),
      (words: string) => words.toWellFormed() || undefined,
    ),
    after: afterId("vers"),
    limit: pageLimit,
  },
  response: pageResponse(pageOf(listedPart)),
  problems: INDEX_PROBLEMS,
});
