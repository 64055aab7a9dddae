import { formatUnit, partLabel } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { participantName, resolveVersion, searchParts, versionTitle, warningLines } from "@touchmark/tasks";
import { describeBill, readPartPage } from "@touchmark/tasks/parts";
import { confidentialValues } from "../files/confidential.ts";
import { command, commands } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { parseLimit } from "../terminal/csv.ts";

const LIMIT_MAX = 1_000_000;
const HIDDEN_NAME = "(hidden)";

const listCommand = command("part list [words...]", {
  summary: "List or search your parts",
  details: "A part matches if every word is within its number, its name or a supplier's number for it.",
  examples: ["part list --as mia", "part list bracket --as mia"],
  flags: [["--limit <count>", "The most parts to show", "100"]],
  csv: true,
}).onRead(async ({ client, out }, words: readonly string[], flags: { readonly limit: string }) => {
  const { items, next } = await searchParts(client, words.join(" "), parseLimit(flags.limit, LIMIT_MAX));
  const rows = items.map(({ version, part, isRetired }) => ({
    number: part.number,
    revision: part.revision,
    name: part.hiddenName === undefined ? part.name : HIDDEN_NAME,
    unit: formatUnit(part.unit),
    status: isRetired ? "RETIRED" : "LIVE",
    version: out.id("vers", version),
  }));
  out.list(["number", "revision", "name", "unit", "status", "version"], rows, "No parts to show.");
  if (next !== undefined) out.note(`These are the first ${rows.length}. Raise --limit to see more.`);
  if (rows.length > 0) out.unproven();
});

export async function showPart(cli: Invocation, id: Id<"vers">): Promise<void> {
  const { client, out } = cli;
  const { part, version, owner, newest, nameFile, boughtAs, madeBy } = await readPartPage(client, id);
  const names = await confidentialValues(cli, nameFile);
  out.record({
    version: idToText("vers", id),
    number: part.number,
    revision: part.revision || undefined,
    name: part.hiddenName ? (names?.[partLabel(part)] ?? HIDDEN_NAME) : part.name || undefined,
    nameFile: nameFile && idToText("file", nameFile),
    unit: formatUnit(part.unit),
    owner: await participantName(client, owner),
    status: version.status,
    newest: newest && (await versionTitle(client, newest)),
    boughtAs: boughtAs.length > 0 ? out.items(boughtAs, "; ") : undefined,
    madeBy: madeBy.length > 0 ? out.items(madeBy, "; ") : undefined,
    warnings: (await warningLines(client.api, [idToText("vers", id)])).join("; ") || undefined,
  });
  out.verification(true);
}

const PART_ARGUMENT = "NUMBER, NUMBER@REVISION, COMPANY/NUMBER or an id";

const showCommand = command("part show <part>", {
  summary: "Show a part and its suppliers",
  examples: ["part show BRK-100 --as mia"],
  argument: PART_ARGUMENT,
}).onRead(async (cli, name: string) => showPart(cli, (await resolveVersion(cli.client, name)).id));

const billCommand = command("part bill show <part>", {
  summary: "Show what goes into a part",
  examples: ["part bill show BRK-100 --as mia"],
  argument: PART_ARGUMENT,
  csv: true,
}).onRead(async ({ client, out }, name: string) => {
  const lines = await describeBill(client, (await resolveVersion(client, name)).id);
  const rows = lines.map((it) => ({ ...it, version: it.version && out.id("vers", it.version) }));
  out.list(["line", "item", "quantity", "per", "notes"], rows, "The part has no bill.", {
    csvColumns: ["version"],
  });
  out.verification(true);
});

export const addCommands = commands(listCommand, showCommand, billCommand);
