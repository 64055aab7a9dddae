import { parseTolerances } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type AnyTask, type Entries, performTask, resolveVersion, warningLines } from "@touchmark/tasks";
import { createDesign, readDesignPage, reviseDesign } from "@touchmark/tasks/designs";
import { confidentialValues } from "@touchmark/tasks/files";
import { showPart } from "@touchmark/tasks/parts";
import { Option } from "commander";
import { type AddCommands, command, commands } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { printRead } from "../session/read-command.ts";
import { taskCommand } from "../session/task-command.ts";
import { fileInput } from "../terminal/files.ts";
import { parseId } from "../terminal/flags.ts";
import { printable } from "../terminal/output.ts";
import { paint } from "../terminal/terminal.ts";
import { formatGeometry, pageJson, pageLines, royaltyLines } from "./design-page.ts";

interface PublishFlags {
  readonly description?: string;
  readonly qif?: string;
  readonly qifUnits?: string;
}

/** The tolerances of the QIF file, followed by those that the user listed. */
async function qifTolerancesOf(cli: Invocation, entries: Entries, { qif, qifUnits }: PublishFlags) {
  if (qif === undefined) return undefined;
  const { qifTolerances, readQif } = await import("@touchmark/standards/qif");
  const { tolerances, warnings } = qifTolerances(await readQif(await fileInput(qif), qifUnits?.split(",")));
  for (const warning of warnings) cli.warn(warning);
  const listed = [entries["tolerances"]].flat().filter((it) => typeof it === "string");
  return [...tolerances, ...listed.flatMap(parseTolerances)];
}

async function publish(cli: Invocation, task: AnyTask, entries: Entries, flags: PublishFlags): Promise<void> {
  const { client } = cli;
  const { report } = await performTask(client, task, entries, {
    description: flags.description,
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

const showCommand = command("design show <design>", {
  summary: "Show a design's catalogue page",
  details:
    "Give a title, or the id of a design or a version. Everything but the warnings is verified against the genesis.",
  examples: ['design show "Wheel hub"'],
}).onRead(async (cli, name: string) => {
  const { id, record } = await resolveVersion(cli.client, name);
  if (record.part !== undefined)
    return await printRead(cli, showPart, await showPart(cli.client, { part: id }));
  const page = await readDesignPage(cli.client, id);
  const { io, isJson } = cli.session;
  const confidential = await confidentialValues(
    cli.client,
    page.files.find((it) => it.role === "listing")?.file,
  );
  const warnings = await warningLines(cli.client.api, [idToText("vers", id)]);
  if (isJson)
    return cli.out.record({
      ...pageJson(id, page),
      warnings: warnings.join("; ") || undefined,
      confidential,
      isProven: true,
    });
  const lines = await pageLines(cli.client, id, page);
  io.out(`${paint(io, "bold", printable(page.metadata?.title ?? shortId("vers", id)))}\n`);
  cli.out.note(
    ...warnings,
    ...Object.entries(confidential ?? {}).flatMap(([part, it]) =>
      it === "" ? [] : `Confidential ${part}: ${it}`,
    ),
    ...lines,
  );
  cli.out.verification(true);
  if (page.version.status === "LIVE")
    cli.hint(`order create ${shortId("vers", id)} --maker MAKER --qty 1 --due 14d`);
});

function publishCommand(task: AnyTask): AddCommands {
  const flag = (section: string, usage: string, help: string) =>
    new Option(usage, help).helpGroup(`${section}:`);
  return taskCommand(task, {
    // A task treats an empty entry as left out, but here it clears the previous version's description.
    omit: ["description"],
    flags: [
      flag("Listing", "--description <text>", 'What the design is, and how to make or use it. "" clears it'),
      flag(
        "Production",
        "--qif <file>",
        "A QIF plan or results file whose characteristics become tolerances",
      ),
      flag(
        "Production",
        "--qif-units <units>",
        "For a QIF file that states no units, such as in,deg (default: mm,deg)",
      ),
    ],
    run: (cli, entries, flags: PublishFlags) => publish(cli, task, entries, flags),
  });
}

export const addCommands = commands(publishCommand(createDesign), publishCommand(reviseDesign), showCommand);
