/** Which tasks and filters the integration server has. The stories check the order of each task's steps. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { loadAllTasks } from "@touchmark/importer/internal/catalog";
import { LOCAL_REASONS, taskAndReadRoutes } from "@touchmark/integrations";
import { registry, roleCovers } from "@touchmark/state";
import { expect, test } from "vitest";
import { checkedText, takeResponseErrors } from "../support/http-responses.ts";
import { objectAt, valueAt } from "../support/unknown-values.ts";

const tasks = await loadAllTasks();

test("the guide names each task that has no route, with its reason", () => {
  const guide = readFileSync(join(import.meta.dirname, "../../docs/guide/integrations/http-api.md"), "utf8");
  const rows = Object.entries(LOCAL_REASONS).map(([reason, text]) => {
    const paths = tasks
      .filter((it) => it.localReason === reason)
      .map((it) => `\`${it.name.replaceAll(".", "/")}\``);
    return `| ${text} | ${paths.sort((a, b) => (a < b ? -1 : 1)).join(", ")} |`;
  });
  expect(guide.split("| Reason | Tasks |\n|---|---|\n")[1]?.split("\n\n")[0]?.split("\n")).toEqual(rows);
});

test("no task with a route needs a local value, or a chip or a key that the company lacks for its main operation", () => {
  const blocked = tasks.filter(({ localReason, input, operations: [main] }) => {
    if (localReason !== undefined) return false;
    const needsValue = Object.entries(input).some(
      ([name, { kind, options }]) =>
        kind.control.kind === "provided" &&
        name !== "destination" &&
        (options.isRequired || name.startsWith("chip")),
    );
    if (needsValue || main === undefined || roleCovers(["integration"], main)) return needsValue;
    const { by, carriesFileKey } = registry.operation(main);
    return carriesFileKey || by?.includes("key") === false;
  });
  expect(blocked.map((it) => it.name)).toEqual([]);
});

/** The lists whose items have no time of creation that a caller could filter by. */
const UNDATED = {
  "the present state":
    "balances warnings records/currencies reads/inbox reads/service/due reads/purchase/partner/list reads/participant/auditor/list reads/governance/follower/list reads/governance/parameter/list reads/governance/timer/list reads/production/machine/conditions",
  "a search": "catalogue reads/design/search reads/trade/makers reads/trade/rfq/match",
  "the reach of a trace or a recall":
    "trace reads/service/recall/lots reads/service/recall/units reads/shipment/delivery/recalled",
};

test("every list filters by since and until, and by status if its items have one", async () => {
  const lists = (await taskAndReadRoutes()).flatMap(({ method, path, query, response }) => {
    const item = valueAt(response, "properties", "items", "items", "properties");
    if (method !== "GET" || item === undefined || path.endsWith("/show")) return [];
    const fields = objectAt(valueAt(item, "record", "properties") ?? item);
    return [{ name: path.replace("/v1/", ""), query, hasStatus: "status" in fields }];
  });
  const undated = lists.filter(({ query }) => !("since" in query && "until" in query));
  expect
    .soft(new Set(undated.map((it) => it.name)))
    .toEqual(new Set(Object.values(UNDATED).flatMap((it) => it.split(" "))));
  const unfiltered = lists.filter((it) => it.hasStatus && !("status" in it.query));
  // A design with a status is never listed, and a trace is a graph.
  expect(unfiltered.map((it) => it.name)).toEqual(["records/designs", "trace"]);
});

test.each([
  [200, { id: "a", name: "b", chainId: "c", more: 1 }, ".more is unknown"],
  [200, { id: "a", name: null, chainId: "c" }, ".name: not a string"],
  [201, {}, "is not declared"],
  [404, { status: 404, detail: "a" }, ".code is missing"],
])("the check of responses refuses %i %j", async (status, body, error) => {
  const headers = { "content-type": status < 400 ? "application/json" : "application/problem+json" };
  await checkedText("GET", Response.json(body, { status, headers }), "http://localhost/v1/me");
  expect(await takeResponseErrors()).toEqual([expect.stringContaining(error)]);
});
