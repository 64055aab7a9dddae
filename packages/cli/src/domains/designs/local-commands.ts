import { parseTolerances } from "@touchmark/client/files";
import { type AnyTask, type Entries, performTask } from "@touchmark/tasks";
import {
  createDesign,
  formatGeometry,
  readDesignPage,
  reviseDesign,
  royaltyLines,
} from "@touchmark/tasks/internal/designs";
import { Option } from "commander";
import { type AddCommands, commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { taskCommand } from "../../session/task-command.ts";
import { fileInput } from "../../terminal/files.ts";
import { parseId } from "../../terminal/flags.ts";

interface PublishFlags {
  readonly description?: string;
  readonly qif?: string;
  readonly qifUnits?: string;
}

/** The tolerances of the QIF file, followed by those that the user listed. */
async function readQifTolerances(cli: Invocation, entries: Entries, { qif, qifUnits }: PublishFlags) {
  if (qif === undefined) return undefined;
  const { qifTolerances, readQif } = await import("@touchmark/standards/qif");
  const qifFile = await fileInput(qif);
  const parsed = await readQif(qifFile, qifUnits?.split(","));
  const { tolerances, warnings } = qifTolerances(parsed);
  for (const warning of warnings) cli.warn(warning);
  const listed = [entries["tolerances"]].flat().filter((it) => typeof it === "string");
  return [...tolerances, ...listed.flatMap(parseTolerances)];
}

async function publish(cli: Invocation, task: AnyTask, entries: Entries, flags: PublishFlags): Promise<void> {
  const { client } = cli;
  const { report } = await performTask(client, task, entries, {
    description: flags.description,
    tolerances: await readQifTolerances(cli, entries, flags),
  });
  const page = await readDesignPage(client, parseId("vers", `${report.fields["version"]}`));
  const geometry = page.metadata?.geometry;
  const facts = cli.session.isJson
    ? { geometry: geometry && { ...geometry, dimensions: { ...geometry.dimensions } } }
    : {
        size: page.metadata && formatGeometry(page.metadata),
        royalties: (await royaltyLines(client, page)).join(", ") || "none",
      };
  await cli.report(report, facts);
}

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

export const addCommands = commands(publishCommand(createDesign), publishCommand(reviseDesign));
