/** The CSV and invoice guides, every command that accepts --csv, and the invoice routes, in members mode. */

import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "csv-parse/sync";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { csvCommandPaths } from "../../../packages/cli/test/support/csv-commands.ts";
import { textsAt } from "../../../packages/standards/test/ubl/schematron.ts";
import { inProcessDevnet, scratchDirectory, type TestDevnet } from "../../support/devnet.ts";
import { END_TO_END_DOMAINS } from "../../support/domains/domains.ts";
import { runGuide } from "../../support/guides/run-page.ts";
import { TestServer } from "./support/server.ts";

const ROOT = join(import.meta.dirname, "../../..");
const EXAMPLE = join(ROOT, "examples/integrations/invoices");
const directory = scratchDirectory();
let devnet: TestDevnet;

// The guides' commands must succeed and print the output shown. They also create the invoice that the tests export.
beforeAll(async () => {
  devnet = await inProcessDevnet("manufacturing");
  for (const name of ["invoices", "csv"])
    await runGuide({ home: devnet.home, directory }, `integrations/${name}.md`);
});

afterAll(() => devnet?.stop());

function touchmark(as: string, ...args: readonly string[]) {
  return devnet.attempt(args.map((it) => `"${it}"`).join(" "), { env: { TOUCHMARK_AS: as } });
}

async function rows(
  as: string,
  command: string,
  ...args: readonly string[]
): Promise<readonly Record<string, string>[]> {
  const { code, out, err } = await touchmark(as, ...command.split(" "), ...args, "--csv");
  expect(code, err).toBe(0);
  return parse<Record<string, string>>(out, { columns: true });
}

test("the invoices of the guide have the ledger's totals", async () => {
  const { out } = await touchmark(
    "mia",
    "order",
    "export",
    "Idler wheel",
    "--parties",
    join(EXAMPLE, "parties.yaml"),
  );
  const documents = [out, readFileSync(join(directory, "invoice.xml"), "utf8")];
  expect(documents.flatMap((it) => textsAt(it, "LegalMonetaryTotal/TaxInclusiveAmount"))).toEqual([
    "5.00",
    "195.00",
  ]);
});

/** These commands sign, need the operator's API key, or need records that this devnet lacks. */
const NOT_RUN = [
  "unit code create",
  "integrations key list",
  "integrations webhook list",
  "production job finish",
  "production job inspect",
  "node load",
  "service recall lots",
  "service recall show",
  "service recall units",
  ...END_TO_END_DOMAINS.flatMap((it) => it.commandsWithoutRecords ?? []),
  "unit inspect",
  "node admin api-key list",
  "chain clocks",
  "integrations bank review",
  "participant application list",
  "pay withdrawals",
  "chain peers",
  "part bill show",
  "part show",
  "part usage",
  "purchase show",
  "shipment show",
  "shipment delivery recalled",
  "purchase credit show",
  ...csvCommandPaths().filter((it) => it.startsWith("import ")),
];

async function argumentsByCommand(): Promise<Readonly<Record<string, readonly (readonly string[])[]>>> {
  const first = async (noun: string) => (await rows("mia", noun, "list"))[0]?.["id"] ?? "";
  const [order, rfq, unit, lot] = [
    await first("order"),
    await first("trade rfq"),
    (await rows("cy", "unit", "list"))[0]?.["id"] ?? "",
    await first("production lot"),
  ];
  const block =
    (await rows("mia", "chain block")).find((it) => it["transactionCount"] !== "0")?.["height"] ?? "";
  return {
    "chain block": [[], [block]],
    "chain tx get": [[(await rows("mia", "chain block", block))[0]?.["txid"] ?? ""]],
    "chain events": [["--from", "0.0", "--limit", "5"]],
    "file log": [["Guide roller"]],
    "node genesis show": [[join(devnet.home, "genesis.json")]],
    "finance invoice show": [["Idler wheel"]],
    "production lot show": [[lot]],
    "production trace": [[lot]],
    "production machine conditions": [["mia-printer"]],
    "service meter show": [[unit]],
    "order show": ["parts", "sub-orders", "documents"].map((it) => [order, "--table", it]),
    "participant reputation": [["mia"]],
    "pay balance": [["mia"]],
    "trade rfq match": [[rfq]],
    "trade rfq show": [[rfq], [rfq, "--table", "documents"]],
    "order review list": [["mia"]],
    "service history": [[unit]],
    "service show-plan": [["Guide roller"]],
  };
}

test("every command prints only a table, with a header, complete ids and plain amounts and times", async () => {
  const byCommand = await argumentsByCommand();
  for (const command of csvCommandPaths().filter((it) => !NOT_RUN.includes(it)))
    for (const args of byCommand[command] ?? [[]]) {
      const label = [command, ...args].join(" ");
      const { code, out, err } = await touchmark("mia", ...command.split(" "), ...args, "--csv");
      expect.soft(code, `${label}: ${err}`).toBe(0);
      const [header = [], ...lines] = parse(out);
      expect.soft(header.length, label).toBeGreaterThan(1);
      expect.soft(new Set(header).size, label).toBe(header.length);
      const inexact = /^(?:[a-z]{3,4}1[a-z0-9]{8}|[\d.]+ EUR|\d{19}|\d{4}-[\d-]+T[\d:]+Z)$/;
      expect
        .soft(
          lines.flat().filter((it) => inexact.test(it)),
          label,
        )
        .toEqual([]);
    }
});

test("an export has the rows of every page, decimal amounts, and only what the caller may read", async () => {
  const all = await rows("mia", "participant", "list");
  expect(all.length).toBeGreaterThan(20);
  expect(await rows("mia", "participant", "list", "--limit", "3")).toEqual(all.slice(0, 3));
  const heights = (await rows("mia", "chain block")).map((it) => Number(it["height"]));
  expect(heights.length).toBeGreaterThan(10);
  expect(heights).toEqual(heights.map((_, at) => (heights[0] ?? 0) - at));
  expect(await rows("cy", "finance", "invoice", "list")).toMatchObject([
    { amount: "195.00", pooled: "45.00", currency: "EUR" },
  ]);
  expect(await rows("dave", "finance", "invoice", "list")).toEqual([]);
});

test("a command without a table fails with --csv, and signs nothing", async () => {
  const before = await rows("cy", "pay", "balance", "cy");
  const { code, out, err } = await touchmark("cy", "pay", "transfer", "mia", "1.00", "--yes", "--csv");
  expect({ code, out, err }).toEqual({ code: 2, out: "", err: expect.stringContaining("prints no list") });
  expect(await rows("cy", "pay", "balance", "cy")).toEqual(before);
});

test("the server exports the organisation's records to a key with the scope, and nothing else", async () => {
  const server = await TestServer.create(
    devnet,
    "mia",
    readFileSync(join(EXAMPLE, "integrations.yaml"), "utf8"),
  );
  const [partiesFile, parties] = [
    join(dirname(server.configFile), "parties.yaml"),
    readFileSync(join(EXAMPLE, "parties.yaml"), "utf8"),
  ];
  writeFileSync(partiesFile, parties);
  const [erp, other] = [
    await server.apiKey("erp", "invoices:read"),
    await server.apiKey("other", "webhooks"),
  ];
  onTestFinished(() => server.close());
  await server.start();
  const [{ id: invoice = "", order = "" } = {}] = await rows("mia", "finance", "invoice", "list");
  const get = (path: string, headers = {}) => fetch(`${server.url}${path}`, { headers });

  const response = await get(`/invoices/${invoice}/ubl?number=7`, erp);
  expect(response.headers.get("content-type")).toMatch(/^application\/xml/);
  const xml = await response.text();
  expect(["ID", "LegalMonetaryTotal/PayableAmount"].flatMap((it) => textsAt(xml, it))).toEqual([
    "7",
    "150.00",
  ]);
  // The maker sold the receivable, and may no longer read who holds it.
  expect(textsAt(xml, "PayeeParty")).toEqual([]);
  expect(
    textsAt(await (await get(`/orders/${order}/ubl`, erp)).text(), "LegalMonetaryTotal/TaxInclusiveAmount"),
  ).toEqual(["5.00"]);

  const placed = await touchmark(
    "cy",
    "order",
    "create",
    "Guide roller",
    "--maker",
    "max",
    "--quantity",
    "1",
    "--price",
    "9",
    "--yes",
    "--json",
  );
  const foreign = `/orders/${JSON.parse(placed.out).order}/ubl`;
  const own = `/invoices/${invoice}/ubl`;
  const statuses = [get(own), get(own, other), get(foreign, erp), get(`/invoices/${order}/ubl`, erp)];
  expect((await Promise.all(statuses)).map((it) => it.status)).toEqual([401, 403, 404, 400]);
  for (const query of ["number=%00", "number=%ff", "numbr=1", "number=1&number=2"])
    expect((await get(`${own}?${query}`, erp)).status, query).toBe(400);

  writeFileSync(partiesFile, parties.replace("  cy:", "  unknown:"));
  const incomplete = await get(own, erp);
  expect(incomplete.status).toBe(422);
  expect(await incomplete.text()).not.toContain(dirname(partiesFile));
});
