/** The routes that query the index. */
import { NAME_CHARACTERS_MAX, namesResponse } from "@touchmark/client";
import { must } from "@touchmark/core";
import { INDEXED_ENTITIES } from "../../indexer/ids.ts";
import { optionalId, requiredText } from "../parameters.ts";
import { json, type Route, reply, route } from "../router.ts";
import { currentIndex, INDEX_PROBLEMS } from "../search/index-access.ts";
import { findNames } from "../search/names.ts";

const KINDS = [...INDEXED_ENTITIES.keys()];
const TEXT = new RegExp(`^[\\s\\S]{1,${NAME_CHARACTERS_MAX}}$`);

export const SEARCH_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/names",
    visibility: "filtered",
    description:
      "Finds up to 50 records by id prefix or by exact name, ignoring case, newest first. A name is a participant's name, a serial number, a standard's code, a material, or the title of a record's design.",
    query: {
      kind: requiredText(
        `The prefix of the ids: ${KINDS.join(", ")}.`,
        new RegExp(`^(?:${KINDS.join("|")})$`),
      ),
      q: requiredText("A name or an id prefix, of at most 256 characters.", TEXT),
      party: optionalId(
        "acct",
        "If more than 50 records match, prefer this participant's. Defaults to the caller.",
      ),
    },
    responses: { 200: json("The matching records.", namesResponse) },
    problems: INDEX_PROBLEMS,
    async handle(service, { query: { kind, q, party }, viewer }) {
      const entity = must(INDEXED_ENTITIES.get(kind), "an indexed kind");
      // Preferring another participant's records would show which records name it.
      const query = { entity, text: q, party: viewer.seesEverything ? party : undefined };
      return reply(
        namesResponse,
        await findNames(await currentIndex(service), service.chain.view, viewer, query),
      );
    },
  }),
];
