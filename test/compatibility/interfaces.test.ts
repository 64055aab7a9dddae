import { readFileSync } from "node:fs";
import { join } from "node:path";
import { openApi } from "@touchmark/api";
import { loadRoutes } from "@touchmark/services";
import { namesOnlyIn, OPTIONAL_DOMAIN_NAMES } from "@touchmark/state";
import { expect, test } from "vitest";
import { BETA_PACKAGE_COMMANDS } from "../../packages/cli/test/support/parser.ts";
import { fullDocument } from "../../packages/integrations/test/openapi-document.ts";
import { interfaceNames } from "./interfaces.ts";
import { CURRENT_RELEASE, INTERFACES_FILE, RELEASES_DIRECTORY, recordedReleases } from "./releases.ts";
import { BETA_PACKAGES } from "./stability.ts";

const current = await interfaceNames();

function recordOf(release: string): readonly string[] {
  return readFileSync(join(RELEASES_DIRECTORY, release, INTERFACES_FILE), "utf8")
    .trimEnd()
    .split("\n");
}

test("the current minor release is recorded", () => {
  expect(recordedReleases()).toContain(CURRENT_RELEASE);
});

test.each(recordedReleases())("every name in the interfaces of release %s still exists", (release) => {
  expect(recordOf(release).filter((it) => !current.has(it))).toEqual([]);
});

test.each([
  "command touchmark order create --maker",
  "command touchmark dispute create",
  "command touchmark finance invoice show",
  "command touchmark node start",
  "command touchmark-node init --genesis",
  "setting api.port",
  "metric touchmark_height",
  "route GET /v1/orders ?status",
  "field components schemas Order.status",
  "field components schemas Operation oneOf.amount",
  "export @touchmark/tasks/trade createOrder",
  "export @touchmark/client/light verifyAuthenticity",
])("the record has the stable name %s", (name) => {
  expect(recordOf(CURRENT_RELEASE)).toContain(name);
});

test("no name of a beta package, an optional domain or an internal entry point is frozen", () => {
  const commands = [...Object.values(BETA_PACKAGE_COMMANDS), "chain op"];
  const patterns = [
    new RegExp(`^command touchmark (?:${commands.join("|")})(?: |$)`),
    new RegExp(`^export @touchmark/(?:${BETA_PACKAGES.join("|")})\\b`),
    new RegExp(`\\b(?:${OPTIONAL_DOMAIN_NAMES.join("|")})(?: |$)(?<!^command touchmark finance ?)`),
    /channel|disclosure|reward|advance|rate-?card|core-?(?:deposit|charge)|remanufacture|trade contract|order buy/i,
    /order address|showAddress|Order\.purchase|Receivable\.(?:offer|pledge|recourse)/,
    /^integration |\/internal/,
  ];
  const names = new Set([...current, ...recordOf(CURRENT_RELEASE)]);
  expect([...names].filter((name) => patterns.some((it) => it.test(name)))).toEqual([]);
});

test("the help and the documentation name the same beta domains and packages as the declarations", () => {
  expect(Object.keys(BETA_PACKAGE_COMMANDS)).toEqual(BETA_PACKAGES);

  const read = (path: string) => readFileSync(join(import.meta.dirname, "../..", path), "utf8");
  const cellOf = (names: readonly string[]) =>
    `| ${names
      .toSorted()
      .map((it) => `\`${it}\``)
      .join(", ")} |\n`;
  expect(read("docs/compatibility.md")).toContain(cellOf(OPTIONAL_DOMAIN_NAMES));
  expect(read("docs/compatibility.md")).toContain(cellOf(BETA_PACKAGES));
  for (const name of BETA_PACKAGES) expect(read(`packages/${name}/README.md`)).toContain("is [beta]");
});

test("the OpenAPI documents mark the beta operations, variants, values and codes", async () => {
  const routes = await loadRoutes();
  const betaPath = routes.find((it) => it.domain !== undefined)?.path ?? "";
  const node = openApi(routes);
  const beta = { "x-stability": "beta", description: expect.stringMatching(/^Beta/) };
  expect(node).toMatchObject({
    paths: { [betaPath]: { get: beta } },
    components: { schemas: { Channel: beta, Unit: { properties: { contract: beta } } } },
  });
  expect(node).not.toHaveProperty(["paths", "/v1/orders", "get", "x-stability"]);
  expect(node["x-beta-refusal-codes"]).not.toEqual([]);
  expect(JSON.stringify(node)).toMatch(/"x-beta-values":\[[^\]]*"reward\.decide"/);

  const [operation] = namesOnlyIn(OPTIONAL_DOMAIN_NAMES, "operation");
  const variant = { ...beta, properties: expect.objectContaining({ kind: { const: operation } }) };
  expect(node).toHaveProperty(
    "components.schemas.Operation.oneOf",
    expect.arrayContaining([expect.objectContaining(variant)]),
  );

  expect(await fullDocument()).toMatchObject({
    info: beta,
    paths: { "/v1/tasks/order/create": { post: beta } },
  });
});
