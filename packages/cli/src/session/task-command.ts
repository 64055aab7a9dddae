/** Renders a task as a command. */

import { InputError } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import {
  type AnyField,
  type AnyTask,
  DryRunStop,
  type Entries,
  type Entry,
  performTask,
} from "@touchmark/tasks/internal";
import { outputsIn, outputsOf, partsIn } from "@touchmark/tasks/internal/reads";
import { Argument, type Command, Option } from "commander";
import { usageError } from "../terminal/errors.ts";
import { fileInput, readFileOrInput } from "../terminal/files.ts";
import { collect, type Flag, requiredOption, withFlags, YES_FLAG } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { inDomain } from "../terminal/hidden.ts";
import { chipOption } from "./chips.ts";
import { type AddCommands, addCommand, type CommandDeclaration, FOR_FLAG, KEY_FLAG } from "./command.ts";
import { DRY_RUN_FLAG, reportDryRun } from "./dry-run.ts";
import { type Invocation, type SigningFlags, withInvocation } from "./invocation.ts";
import type { SessionOf } from "./session.ts";
import { commandOf, flagOf } from "./suggestions.ts";
import { ONCE_FLAG } from "./transaction-flags.ts";

const TERMS_FLAG: Flag = ["--accept-terms <digest>", "Accept only the terms that --dry-run showed"];
const WRITE_FLAGS: readonly Flag[] = [KEY_FLAG, FOR_FLAG, YES_FLAG, TERMS_FLAG, ONCE_FLAG, DRY_RUN_FLAG];

function helpOf({ kind: { control }, options }: AnyField): string {
  const { label, hint = label, defaultText, isList, isPositional } = options;
  const notes = [
    ...(defaultText === undefined || control.kind === "flag" ? [] : [`default: ${defaultText}`]),
    ...(isList && !isPositional ? ["repeatable"] : []),
  ];
  return notes.length === 0 ? hint : `${hint} (${notes.join(", ")})`;
}

/** Adds a field to a command. Returns the function that reads the field's words after parsing. */
function addField(command: Command, name: string, field: AnyField): () => unknown {
  const { control, argument } = field.kind;
  const { isRequired, isList, isPositional, section, condition } = field.options;
  const flag = flagOf(name, field);
  const help = helpOf(field);
  const isAlwaysRequired = isRequired && condition === undefined;
  const add = (option: Option) => {
    inDomain(field.options.domain, option);
    command.addOption(section === undefined ? option : option.helpGroup(`${section}:`));
    return () => command.getOptionValue(option.attributeName());
  };

  if (isPositional) {
    const words = `${flag}${isList ? "..." : ""}`;
    const positional = new Argument(isAlwaysRequired ? `<${words}>` : `[${words}]`, help);
    const at = command.registeredArguments.length;
    command.addArgument(control.kind === "choice" ? positional.choices(control.choices) : positional);
    return () => command.processedArgs[at];
  }

  if (control.kind === "flag") return add(new Option(`--${flag}`, help));
  if (control.kind === "choice" && control.isFlags) {
    const options = control.choices.map(
      (it) => new Option(`--${it}`, `${field.options.label}: ${it}. ${help}`),
    );
    const reads = options.map((option) => {
      const others = options.filter((it) => it !== option).map((it) => it.attributeName());
      return add(option.conflicts(others));
    });
    return () => control.choices.find((_, at) => reads[at]?.() === true);
  }

  const usage = `--${flag} <${argument}>`;
  const valueOption = isAlwaysRequired ? requiredOption(usage, help) : new Option(usage, help);
  if (control.kind === "choice") valueOption.choices(control.choices);
  return add(isList ? valueOption.argParser(collect) : valueOption);
}

/** How an error names a field that the user gives with a flag. */
function flagTextOf(name: string, field: AnyField | undefined): string | undefined {
  if (field === undefined || field.options.isPositional === true) return undefined;
  const { control } = field.kind;
  if (control.kind === "provided") return undefined;
  const flags = control.kind === "choice" && control.isFlags ? control.choices : [flagOf(name, field)];
  return flags.map((it) => `--${it}`).join(" or ");
}

function mayBeMisplaced(command: Command, field: AnyField | undefined, { code }: InputError): boolean {
  const hasSeveral = command.registeredArguments.length > 1 && command.args.length > 1;
  return hasSeveral && field?.options.isPositional === true && (code === "USAGE" || code === "NOT_FOUND");
}

async function readEntry(cli: Invocation, name: string, field: AnyField, word: string): Promise<Entry> {
  if (field.kind.control.kind !== "file") {
    // A task treats empty text as a value that was left out. An unset shell variable must not select a default.
    if (word !== "") return word;
    const subject = flagTextOf(name, field) ?? `"${field.options.label}"`;
    throw usageError(`${subject} is empty`, "Pass a value, or leave the argument out.");
  }
  if (field.kind.control.presets?.includes(word) || field.kind.control.isName?.(word)) return word;
  if (word !== "-") return await fileInput(word);
  return { name: "standard input", source: bytesSource(await readFileOrInput(cli.session.io, word)) };
}

type TaskOrRead = Pick<AnyTask, "name" | "examples" | "input">;

export function examplesOf({ name, examples: [first, ...others] }: TaskOrRead): [string, ...string[]] {
  const example = (it: string) => `${commandOf(name)} ${it}`.trim();
  return [example(first), ...others.map(example)];
}

/** Returns a function that passes the parsed entries to `use`, and names the flag in an error. */
export function addFields(command: Command, declared: TaskOrRead, omit: readonly string[] = []) {
  const fields = Object.entries(declared.input)
    .filter(([name, { kind }]) => kind.control.kind !== "provided" && !omit.includes(name))
    .map(([name, field]) => ({ name, field, read: addField(command, name, field) }));
  return async (cli: Invocation, use: (entries: Record<string, Entry[]>) => Promise<void>) => {
    const entries: Record<string, Entry[]> = {};
    for (const { name, field, read } of fields) {
      entries[name] = await Promise.all(
        [read() ?? []].flat().map((it) => readEntry(cli, name, field, `${it}`)),
      );
    }
    try {
      await use(entries);
    } catch (error) {
      if (!(error instanceof InputError) || error.field === undefined) throw error;
      const flag = flagTextOf(error.field, declared.input[error.field]);
      if (flag !== undefined) {
        error.message += ` (${flag})`;
      } else if (mayBeMisplaced(command, declared.input[error.field], error)) {
        error.advice =
          `${error.advice}\nCheck the order of the arguments: ${command.usage().replace("[options] ", "")}\nExample: touchmark ${examplesOf(declared)[0]}`.trim();
      }
      throw error;
    }
  };
}

/** For a task that needs something on this computer, such as a new key file. */
interface LocalSteps<Flags> extends Pick<CommandDeclaration, "argument" | "flags"> {
  /** Sentences for the help that apply only to the command. */
  readonly note?: string;
  /** `run` prints a table that the task does not report. */
  readonly csv?: boolean;
  /** The fields for which `run` supplies the value or the entry. */
  readonly omit?: readonly string[];
  /** Runs the task, and prints its result. */
  run(cli: Invocation, entries: Entries, flags: Flags, command: Command): Promise<void>;
}

/** Adds the flags that every task has, and the action. */
export function onTask(
  command: Command,
  sessionOf: SessionOf,
  perform: (cli: Invocation) => Promise<void>,
): void {
  withFlags(command, WRITE_FLAGS).action(() =>
    withInvocation(sessionOf(command), command.opts<SigningFlags>(), async (cli) => {
      try {
        await perform(cli);
      } catch (error) {
        if (!(error instanceof DryRunStop)) throw error;
        return await reportDryRun(cli, error);
      }
    }),
  );
}

/** A task's command. A domain calls this itself only to pass `local`. */
export function taskCommand<Flags extends object>(task: AnyTask, local?: LocalSteps<Flags>): AddCommands {
  return (program, sessionOf) => {
    const added = addCommand(program, commandOf(task.name), {
      summary: task.summary,
      details: [task.details ?? [], local?.note ?? []].flat().join(" ") || undefined,
      examples: examplesOf(task),
      argument: local?.argument,
      csv: local?.csv ?? outputsIn(outputsOf(task), "csv").some((it) => it.isTable),
    });
    const withEntries = addFields(added, task, local?.omit);
    withFlags(added, [...(task.usesChips ? [chipOption()] : []), ...(local?.flags ?? [])]);
    onTask(added, sessionOf, (cli) =>
      withEntries(
        cli,
        (entries) => local?.run(cli, entries, added.opts<Flags>(), added) ?? runTask(cli, task, entries),
      ),
    );
  };
}

/** Runs a task, and prints its report. */
export async function runTask(cli: Invocation, task: AnyTask, entries: Entries): Promise<void> {
  await printReport(cli, task, await performTask(cli.client, task, entries));
}

/** Unlike `cli.report` alone, this also prints the task's tables. */
export async function printReport(
  cli: Invocation,
  task: AnyTask,
  { report, data }: Awaited<ReturnType<typeof performTask>>,
): Promise<void> {
  const parts = partsIn(outputsOf(task), cli.session.isCsv ? "csv" : "text", data);
  await cli.report(
    report,
    {},
    parts.flatMap(({ part }) => (part.kind === "table" ? [part] : [])),
  );
}

/** Adds the tasks that have no command yet. */
export function addTaskCommands(program: Command, tasks: readonly AnyTask[], sessionOf: SessionOf): void {
  for (const task of tasks) {
    const words = task.name.split(".");
    // views/disputes.ts adds these.
    if (words[0] === "dispute") continue;
    const parent = group(program, words.slice(0, -1).join(" "));
    if (!parent.commands.some((it) => it.name() === words.at(-1))) taskCommand(task)(program, sessionOf);
  }
}
