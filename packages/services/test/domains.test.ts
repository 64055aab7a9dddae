import { ENTITIES, recalls } from "@touchmark/state";
import { expect, test } from "vitest";
import type { Route } from "../src/api/router.ts";
import { loadRoutes } from "../src/api/routes/table.ts";
import { DOMAINS } from "../src/domains.ts";

test("a route table without a domain and its records lacks exactly their routes", async () => {
  const pathsOf = (routes: readonly Route[]) => routes.map((it) => it.path);
  const domains = DOMAINS.filter((it) => it.name !== "recalls");
  const entities = ENTITIES.filter((it) => it.name !== recalls.name);
  const kept = pathsOf(await loadRoutes(domains, entities));
  expect(pathsOf(await loadRoutes()).filter((it) => !kept.includes(it))).toEqual([
    "/v1/recalls",
    "/v1/recalls/{id}",
    "/v1/warnings",
    "/v1/recalls/{id}/lots",
    "/v1/recalls/{id}/units",
    "/v1/recalls/{id}/progress",
    "/v1/diversions",
  ]);
});
