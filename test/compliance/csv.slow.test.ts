import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { eachPage } from "@touchmark/client";
import { csvColumns, csvLines } from "@touchmark/client/text";
import { list, Nanos, optional, Prng, text, tuple, variant } from "@touchmark/core";
import { parse } from "csv-parse/sync";
import { expect, onTestFinished, test } from "vitest";
import { commandsThatList, csvCommandPaths } from "../../packages/cli/test/support/csv-commands.ts";
import { TestUser } from "../../packages/cli/test/support/test-io.ts";
import { CSV_ROUTES, ROUTES_WITH_LISTS } from "../../packages/services/test/api/handlers.ts";
import { call, payment, startNode } from "../../packages/services/test/api/node.ts";

const PACKAGES = join(import.meta.dirname, "../../packages");

function filesWith(directory: string, has: RegExp, lacks: RegExp): readonly string[] {
  const cwd = join(PACKAGES, directory);
  const matches = (source: string) => has.test(source) && !lacks.test(source);
  return globSync("**/*.{ts,tsx}", { cwd })
    .filter((it) => matches(readFileSync(join(cwd, it), "utf8")))
    .sort();
}

test.each(["=1+1", "+1", "-1+1", "@SUM(A1)", "\t=1", "\r=1", "  =cmd|' /C calc'!A0", "\uff1d1", "'=1"])(
  "a spreadsheet reads %j as text",
  (value) => expect(parse(csvLines([[value, "x"]]))).toEqual([[`'${value}`, "x"]]),
);

test("numbers stay numbers, absent values are empty, and terminal escapes are removed", () => {
  expect(csvLines([[-5, "-12.50", 2n ** 64n, undefined, false, ["a"], "\u001b[2J"], [""]])).toBe(
    '-5,-12.50,18446744073709551616,,false,"[""a""]",\ufffd[2J\r\n""\r\n',
  );
});

test("a parser that removes one leading apostrophe recovers random text", () => {
  const prng = new Prng(1);
  const alphabet = [..."\"',;\r\n\t =-+@a1é🏭"];
  const field = () =>
    Array.from({ length: prng.below(6) }, () => alphabet[prng.below(alphabet.length)]).join("");
  const rows = Array.from({ length: 500 }, () => [field(), field(), field()]);
  const parsed = parse(csvLines(rows), { record_delimiter: "\r\n" });
  expect(parsed.map((row) => row.map((it) => it.replace(/^'/, "")))).toEqual(rows);
});

test("nested fields get columns, times keep their nanoseconds, and text that looks like a time stays text", () => {
  const name = text(0, 32);
  const action = variant({ set: [1, { name }] });
  const { shape } = tuple({
    serial: name,
    offer: optional(tuple({ until: Nanos.schema })),
    tags: list(name, 0, 2),
    action,
  });
  const json = {
    serial: "1800000000000000001",
    offer: { until: "1800000000000000001" },
    tags: ["a"],
    action: { kind: "set", name: "x" },
  };
  expect(csvColumns(shape).map((it) => [it.name, it.read(json), it.read({})])).toEqual([
    ["serial", "1800000000000000001", undefined],
    ["offer.until", "2027-01-15T08:00:00.000000001Z", undefined],
    ["tags", ["a"], undefined],
    ["action.kind", "set", undefined],
    ["action.fields", { name: "x" }, undefined],
  ]);
});

test("a node that repeats a page cannot make an export endless", async () => {
  const pages = eachPage(() => Promise.resolve({ items: [1], next: "same" }));
  await pages.next();
  await pages.next();
  await expect(pages.next()).rejects.toThrow("the same page twice");
});

test("every route whose response has a list returns CSV, except those that return one record or proof", () => {
  expect(ROUTES_WITH_LISTS.filter((it) => !CSV_ROUTES.includes(it)).sort()).toEqual([
    "/v1/blocks/{height}",
    "/v1/dashboard",
    "/v1/ledger-versions",
    "/v1/lots/{id}/pieces",
    "/v1/overview",
    "/v1/pieces/{token}",
    "/v1/proofs/events",
    "/v1/proofs/receipts/{txid}",
    "/v1/proofs/txids",
    "/v1/transactions/{txid}",
  ]);
});

test("the Link headers lead through every row of the JSON list", async () => {
  const { url, loop } = await startNode();
  for (let count = 0; count < 3; count++) await loop.commit([payment(loop)]);
  for (const [path, key] of [
    ["/v1/participants", "id"],
    ["/v1/blocks", "height"],
    ["/v1/transactions", "txid"],
  ] as const) {
    const items = (await call(url, path)).body["items"] as readonly Record<string, unknown>[];
    const rows: Record<string, string>[] = [];
    let response = await fetch(`${url}${path}?limit=2`, { headers: { accept: "text/csv" } });
    for (;;) {
      expect(response.headers.get("content-type")).toMatch(/^text\/csv/);
      rows.push(...parse<Record<string, string>>(await response.text(), { columns: true }));
      const [, next] = /^<(.*)>; rel="next"$/.exec(response.headers.get("link") ?? "") ?? [];
      if (next === undefined) break;
      response = await fetch(new URL(next, url));
    }
    expect(items.length).toBeGreaterThan(2);
    expect(rows.map((it) => it[key])).toEqual(items.map((it) => `${it[key]}`));
  }
  for (const path of ["/v1/participants?format=xml", "/v1/status?format=csv"])
    expect((await call(url, path)).status).toBe(400);
});

test("every command that lists or prints a table accepts --csv", () => {
  expect(commandsThatList().length).toBeGreaterThan(40);
  const accepted = csvCommandPaths();
  expect(commandsThatList().filter((it) => !accepted.includes(it))).toEqual([]);
  const undeclared = filesWith("cli/src", /\bout\.list\(/, /\bwithCsv\(|\bcsv: (?:true|tables|\[)/).filter(
    (it) => !it.startsWith("devnet/"),
  );
  // These print for commands that are declared in other files, or show what the user must confirm.
  expect(undeclared).toEqual([
    "chain/block-transactions.ts",
    "chain/list-csv.ts",
    "chain/tx-report.ts",
    "load/report.ts",
    "session/invocation.ts",
    "setup/review.ts",
  ]);
});

test("--table selects one table, which has a header even if it is empty", async () => {
  const user = await new TestUser().start();
  onTestFinished(() => user.stop());
  expect(parse((await user.run("chain", "peers", "--csv")).out)[0]).toContain("address");
  expect(parse((await user.run("chain", "peers", "--csv", "--table", "bans")).out)[0]).toEqual([
    "target",
    "reason",
    "until",
  ]);
  expect((await user.run("key", "list", "--csv")).out).toBe("name,publicKey\r\n");
  expect((await user.run("key", "list", "--csv", "--json")).err).toContain("cannot be combined");
});

test("every table and every paged list of the web app exports all of its rows, except in the shop", () => {
  expect(filesWith("web/src", /<table\b/, /<DownloadCsv\b/)).toEqual([]);

  const withoutExport = filesWith("web/src", /<(?:Paged|Pager)\b/, /<DownloadCsv\b|\ball(?:Rows|Designs)=/);
  expect(withoutExport).toEqual([
    "domains/designs/catalogue-page.tsx",
    "domains/designs/participant-designs.tsx",
  ]);
});
