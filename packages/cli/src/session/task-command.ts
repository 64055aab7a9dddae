/** Renders a task as a command. */

import { bytesSource } from "@touchmark/client/files";
import type { AnyField, AnyTask, Entries, Entry } from "@touchmark/tasks";
import { performTask } from "@touchmark/tasks";
import { Argument, type Command, Option } from "commander";
import { withCsv } from "../terminal/csv.ts";
import { usageError } from "../terminal/errors.ts";
import { fileInput, readFileOrInput } from "../terminal/files.ts";
import { collect, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { chipOption } from "./chips.ts";
import { defineCommand, type Invocation, onWrite } from "./invocation.ts";
import type { SessionOf } from "./session.ts";
import { commandOf, flagOf } from "./suggestions.ts";

type Flags = Readonly<Record<string, unknown>>;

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
  const [flag, help] = [flagOf(name, field), helpOf(field)];
  const isAlwaysRequired = isRequired && condition === undefined;
  const add = (it: Option) => {
    command.addOption(section === undefined ? it : it.helpGroup(`${section}:`));
    return () => command.getOptionValue(it.attributeName());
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
    const reads = options.map((it) =>
      add(it.conflicts(options.filter((other) => other !== it).map((other) => other.attributeName()))),
    );
    return () => control.choices.find((_, at) => reads[at]?.() === true);
  }
  const usage = `--${flag} <${argument}>`;
  const option = isAlwaysRequired ? requiredOption(usage, help) : new Option(usage, help);
  if (control.kind === "choice") option.choices(control.choices);
  return add(isList ? option.argParser(collect) : option);
}

async function entryOf(cli: Invocation, field: AnyField, word: string): Promise<Entry> {
  if (field.kind.control.kind !== "file") {
    // A task treats empty text as a value that was left out. An unset shell variable must not select a default.
    if (word !== "") return word;
    throw usageError(`"${field.options.label}" is empty`, "Pass a value, or leave the argument out.");
  }
  if (field.kind.control.presets?.includes(word)) return word;
  if (word !== "-") return await fileInput(word);
  return { name: "standard input", source: bytesSource(await readFileOrInput(cli.session.io, word)) };
}

/** For a task that needs something on this computer, such as a new key file. */
export interface LocalSteps {
  /** The fields for which `run` supplies the value or the entry. */
  readonly omit?: readonly string[];
  /** Calls `performTask`, and passes its report to `cli.report`. */
  run(cli: Invocation, entries: Entries, flags: Flags): Promise<void>;
}

/** Adds a task's command. A domain calls this itself only to pass `local`, and can then add flags to the result. */
export function addTaskCommand(
  program: Command,
  task: AnyTask,
  sessionOf: SessionOf,
  local?: LocalSteps,
): Command {
  const words = task.name.split(".");
  const [first, ...others] = task.examples;
  const example = (it: string) => `${commandOf(task.name)} ${it}`.trim();
  const command = defineCommand(group(program, words.slice(0, -1).join(" ")), words.at(-1) ?? "", {
    ...task,
    examples: [example(first), ...others.map(example)],
  });
  const fields = Object.entries(task.input)
    .filter(([name, { kind }]) => kind.control.kind !== "provided" && !local?.omit?.includes(name))
    .map(([name, field]) => ({ name, field, read: addField(command, name, field) }));
  if (task.hasTable) withCsv(command);
  if (task.usesChips) command.addOption(chipOption());
  return onWrite(command, sessionOf, async (cli) => {
    const entries: Record<string, Entry[]> = {};
    for (const { name, field, read } of fields)
      entries[name] = await Promise.all([read() ?? []].flat().map((it) => entryOf(cli, field, `${it}`)));
    if (local !== undefined) return await local.run(cli, entries, command.opts());
    await cli.report((await performTask(cli.client, task, entries)).report);
  });
}

/** Adds the tasks that have no command yet. */
export function addTaskCommands(program: Command, tasks: readonly AnyTask[], sessionOf: SessionOf): void {
  for (const task of tasks) {
    const words = task.name.split(".");
    const parent = group(program, words.slice(0, -1).join(" "));
    if (!parent.commands.some((it) => it.name() === words.at(-1))) addTaskCommand(program, task, sessionOf);
  }
}
