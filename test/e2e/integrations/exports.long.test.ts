/** The CSV and invoice guides, every command that accepts --csv, and the invoice routes, in members mode. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { parse } from "csv-parse/sync";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { csvCommandPaths } from "../../../packages/cli/test/support/csv-commands.ts";
import { TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { brokenRules, isAbsent, textsAt } from "../../../packages/standards/test/ubl/schematron.ts";
import { type RunningDevnet, startMembersDevnet } from "../devnet-process.ts";
import { ServerProcess } from "./server-process.ts";

const ROOT = join(import.meta.dirname, "../../..");
const EXAMPLE = join(ROOT, "examples/integrations/invoices");
const directory = mkdtempSync(join(tmpdir(), "touchmark-exports-"));
const home = join(directory, "net");
const user = new TestUser();
let devnet: RunningDevnet | undefined;

beforeAll(async () => {
  devnet = await startMembersDevnet(home, "--demo");
});

afterAll(async () => {
  await devnet?.stop();
  for (const it of [directory, user.directory]) rmSync(it, { recursive: true, force: true });
});

function touchmark(as: string, ...args: readonly string[]) {
  return user.runIn({ env: { TOUCHMARK_HOME: home, TOUCHMARK_NODE: undefined, TOUCHMARK_AS: as } }, ...args);
}

async function rows(as: string, ...args: readonly string[]): Promise<readonly Record<string, string>[]> {
  const { code, out, err } = await touchmark(as, ...args, "--csv");
  expect(code, err).toBe(0);
  return parse<Record<string, string>>(out, { columns: true });
}

test.each(["invoices", "csv"])(
  "the commands in the guide %s.md succeed and print the output shown",
  (name) => {
    const page = join(ROOT, `docs/guide/integrations/${name}.md`);
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [join(ROOT, "test/e2e/guides/run-page.ts"), page],
      {
        cwd: directory,
        env: { ...process.env, TOUCHMARK_HOME: home },
        encoding: "utf8",
      },
    );
    expect(status, `${stdout}${stderr}`).toBe(0);
  },
);

test("N-628 the invoices of the guide have the ledger's totals and break no fatal rule", async () => {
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
  if (!isAbsent) expect(documents.flatMap((it) => brokenRules(it))).toEqual([]);
});

/** These commands sign, need the operator's API key, or need records that this devnet lacks. */
const NOT_RUN = [
  "code issue",
  "contract show",
  "integrations key list",
  "integrations webhook list",
  "job finish",
  "job inspect",
  "load",
  "recall units",
  "reward show",
  "unit inspect",
  "admin api-key list",
  "clocks",
  "peers",
];

async function argumentsByCommand(): Promise<Readonly<Record<string, readonly (readonly string[])[]>>> {
  const first = async (noun: string) => (await rows("mia", noun, "list"))[0]?.["id"] ?? "";
  const [order, rfq, unit, lot] = [
    await first("order"),
    await first("rfq"),
    (await rows("cy", "unit", "list"))[0]?.["id"] ?? "",
    await first("lot"),
  ];
  const block = (await rows("mia", "block")).find((it) => it["transactionCount"] !== "0")?.["height"] ?? "";
  return {
    block: [[], [block]],
    "tx get": [[(await rows("mia", "block", block))[0]?.["txid"] ?? ""]],
    events: [["--from", "0.0", "--limit", "5"]],
    "file log": [["Guide roller"]],
    "genesis show": [[join(home, "genesis.json")]],
    "invoice show": [["Idler wheel"]],
    "lot trace": [[lot]],
    "machine conditions": [["mia-printer"]],
    "meter show": [[unit]],
    "order show": ["parts", "sub-orders", "documents"].map((it) => [order, "--table", it]),
    "participant reputation": [["mia"]],
    "pay balance": [["mia"]],
    "rfq match": [[rfq]],
    "rfq show": [[rfq], [rfq, "--table", "documents"]],
    search: [[], ["--makers"]],
    "service history": [[unit]],
    "service show-plan": [["Guide roller"]],
  };
}

test("N-623 every command prints only a table, with a header, complete ids and plain amounts and times", async () => {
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

test("N-623 an export has the rows of every page, decimal amounts, and only what the caller may read", async () => {
  const all = await rows("mia", "participant", "list");
  expect(all.length).toBeGreaterThan(20);
  expect(await rows("mia", "participant", "list", "--limit", "3")).toEqual(all.slice(0, 3));
  const heights = (await rows("mia", "block")).map((it) => Number(it["height"]));
  expect(heights.length).toBeGreaterThan(10);
  expect(heights).toEqual(heights.map((_, at) => (heights[0] ?? 0) - at));
  expect(await rows("cy", "invoice", "list")).toMatchObject([
    { amount: "195.00", pooled: "45.00", currency: "EUR" },
  ]);
  expect(await rows("dave", "invoice", "list")).toEqual([]);
});

test("N-623 a command without a table fails with --csv, and signs nothing", async () => {
  const before = await rows("cy", "pay", "balance", "cy");
  const { code, out, err } = await touchmark("cy", "pay", "transfer", "mia", "1.00", "--yes", "--csv");
  expect({ code, out, err }).toEqual({ code: 2, out: "", err: expect.stringContaining("prints no list") });
  expect(await rows("cy", "pay", "balance", "cy")).toEqual(before);
});

test("N-629 the server exports the organisation's records to a key with the scope, and nothing else", async () => {
  const server = await ServerProcess.create(
    home,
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
  onTestFinished(() => server.stop());
  await server.start();
  const [{ id: invoice = "", order = "" } = {}] = await rows("mia", "invoice", "list");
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
    "place",
    "Guide roller",
    "--maker",
    "max",
    "--qty",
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
  expect([incomplete.status, (await incomplete.text()).includes(home)]).toEqual([422, false]);
});
