import { parseTolerances } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { type AnyTask, type Entries, performTask, resolveVersion } from "@touchmark/tasks";
import { createDesign, readDesignPage, reviseDesign } from "@touchmark/tasks/designs";
import type { Command } from "commander";
import { defineCommand, type Invocation, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { addTaskCommand } from "../session/task-command.ts";
import { fileInput } from "../terminal/files.ts";
import { parseId } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { printable } from "../terminal/output.ts";
import { paint } from "../terminal/terminal.ts";
import { formatGeometry, pageJson, pageLines, royaltyLines } from "./design-page.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  for (const task of [createDesign, reviseDesign])
    addTaskCommand(program, task, sessionOf, {
      run: (cli, entries, flags) => publish(cli, task, entries, flags),
    })
      .optionsGroup("Production:")
      .option("--qif <file>", "A QIF plan or results file whose characteristics become tolerances")
      .option("--qif-units <units>", "For a QIF file that states no units, such as in,deg (default: mm,deg)");
  addShow(group(program, "design"), sessionOf);
}

type Flags = Readonly<Record<string, unknown>>;

/** The tolerances of the QIF file, followed by those that the user listed. */
async function qifTolerancesOf(cli: Invocation, entries: Entries, { qif, qifUnits }: Flags) {
  if (typeof qif !== "string") return undefined;
  const { qifTolerances, readQif } = await import("@touchmark/standards/qif");
  const units = typeof qifUnits === "string" ? qifUnits.split(",") : undefined;
  const { tolerances, warnings } = qifTolerances(await readQif(await fileInput(qif), units));
  for (const warning of warnings) cli.warn(warning);
  const listed = [entries["tolerances"]].flat().filter((it) => typeof it === "string");
  return [...tolerances, ...listed.flatMap(parseTolerances)];
}

async function publish(cli: Invocation, task: AnyTask, entries: Entries, flags: Flags): Promise<void> {
  const { client } = cli;
  const { report } = await performTask(client, task, entries, {
    tolerances: await qifTolerancesOf(cli, entries, flags),
  });
  const page = await readDesignPage(client, parseId("vers", `${report.fields?.["version"]}`));
  const geometry = page.metadata?.geometry;
  const facts = cli.session.isJson
    ? { geometry: geometry && { ...geometry, dimensions: { ...geometry.dimensions } } }
    : {
        size: page.metadata && formatGeometry(page.metadata),
        royalties: (await royaltyLines(client, page)).join(", ") || "none",
      };
  await cli.report({ ...report, fields: { ...report.fields, ...facts } });
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineCommand(noun, "show <design>", {
    summary: "Show a design's catalogue page",
    details:
      "Give a title, or the id of a design or a version. Everything shown is verified against the genesis.",
    examples: ['design show "Wheel hub"'],
  });
  onRead(show, sessionOf, async (cli, name: string) => {
    const { id } = await resolveVersion(cli.client, name);
    const page = await readDesignPage(cli.client, id);
    const { io, isJson } = cli.session;
    if (isJson) return cli.out.record({ ...pageJson(id, page), isProven: true });
    const lines = await pageLines(cli.client, id, page);
    io.out(`${paint(io, "bold", printable(page.metadata?.title ?? shortId("vers", id)))}\n`);
    cli.out.note(...lines);
    cli.out.verification(true);
    if (page.version.status === "LIVE")
      cli.hint(`order create ${shortId("vers", id)} --maker MAKER --qty 1 --due 14d`);
  });
}
