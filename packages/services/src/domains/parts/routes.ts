import { listParts } from "@touchmark/api";
import { partSources } from "@touchmark/state";
import { currentIndex } from "../../api/index-access.ts";
import { type Route, route } from "../../api/router.ts";
import { findParts } from "./search.ts";

export const PART_ROUTES: readonly Route[] = [
  route(listParts, async (service, { path: { id }, query, viewer }) => {
    viewer.requireSelf(id, (it) => it.reads.includes(partSources.name));
    return await findParts(await currentIndex(service), service.chain.view, id, query);
  }),
];
