import { operationPurpose } from "@touchmark/client/text";
import { must } from "@touchmark/core";
import { loadAllTasks } from "@touchmark/importer/internal/catalog";
import { type Op, registry } from "@touchmark/state";
import { describeOperations, operationTitle } from "@touchmark/tasks/internal/operations";
import { expect, test, vi } from "vitest";
import { SAMPLES } from "../../packages/state/test/wire/samples/all.ts";
import { SAMPLE_TIME, sampleId } from "../../packages/state/test/wire/samples/sample.ts";
import { offlineClient } from "../support/offline-client.ts";
import { toOp } from "../support/operations.ts";

/** Field names, statuses and cryptography, which only a specification mentions. */
const SPECIFICATION_WORDS = /`|\b[a-z]+[A-Z]|\b(?!GTIN)[A-Z]{4,}\b|25519|digest|parameter|possession/;
/** A longer title is a rule. A task's title that is this short may happen to equal a description. */
const SHORT_TITLE_WORDS = 5;

const tasks = await loadAllTasks();
const samples = SAMPLES.flatMap((it) => it.operations).map(toOp);

/** The summary that a dialog shows for the operation, on a ledger without records. */
async function summaryOf(operation: Op) {
  const client = offlineClient();
  vi.spyOn(client, "get").mockResolvedValue(undefined);
  vi.spyOn(client, "getMany").mockImplementation(async (_, keys) => keys.map(() => undefined));
  vi.spyOn(client, "now").mockReturnValue(SAMPLE_TIME);
  vi.spyOn(client, "me").mockResolvedValue(sampleId("acct", 1));

  const [summary] = await describeOperations(client, [operation]);
  return must(summary, "a summary");
}

test("no dialog's title is an operation's description", async () => {
  const problems: string[] = [];
  for (const sample of samples) {
    const { title, notes = [] } = await summaryOf(sample);
    const purpose = operationPurpose(sample.kind).toLowerCase();
    const isDescription = [title, ...notes].some((it) => it.toLowerCase().replace(/\.$/, "") === purpose);
    if (isDescription) problems.push(`${sample.kind}: ${title}`);
  }

  expect(new Set(samples.map((it) => it.kind))).toEqual(new Set(registry.operations.map((it) => it.name)));
  expect(problems, "give these a title in operations/titles.ts or operations/domains.ts").toEqual([]);
});

test("no title of an operation or a task uses the words of the specification", () => {
  const operations = registry.operations.map((it) => operationTitle(it.name));
  const purposes = new Set(registry.operations.map((it) => operationPurpose(it.name)));
  const isCopied = (title: string) => purposes.has(title) && title.split(" ").length > SHORT_TITLE_WORDS;

  expect(operations.filter((it) => SPECIFICATION_WORDS.test(it))).toEqual([]);
  expect([...operations, ...tasks.map((it) => it.title)].filter(isCopied)).toEqual([]);
});

test("a custom module's operation is titled with its name", () => {
  expect(operationTitle("toolLoan.markReturned")).toBe("Tool loan: mark returned");
});
