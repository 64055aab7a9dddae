/** `dispute create` and `dispute rule`. Each runs the task `dispute.VERB.KIND` of the domain that has the record. */
import { InputError } from "@touchmark/client";
import { must } from "@touchmark/core";
import { domainsOf, loadTasks } from "@touchmark/importer/internal/catalog";
import { type AnyTask, recordFieldOf } from "@touchmark/tasks/internal";
import { Argument, Command, Option } from "commander";
import { addCommand } from "../session/command.ts";
import type { SessionOf } from "../session/session.ts";
import { DEFAULT_DISPUTE_KIND } from "../session/suggestions.ts";
import { addFields, examplesOf, onTask, runTask } from "../session/task-command.ts";
import { usageError } from "../terminal/errors.ts";
import { collect } from "../terminal/flags.ts";
import { inDomain } from "../terminal/hidden.ts";
import { BETA_MARK, markBeta } from "../terminal/stability.ts";

const SUMMARIES = { create: "Ask an arbiter to decide a dispute", rule: "Decide a dispute, as its arbiter" };

/** One kind of dispute. `parser` has only the flags of its task, so it checks them like any other command. */
function kindOf(task: AnyTask, domain: string, isBeta: boolean) {
  const parser = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  return {
    name: task.name.split(".").at(-1) ?? "",
    task,
    domain,
    isBeta,
    parser,
    withEntries: addFields(parser, task),
  };
}

type Kind = ReturnType<typeof kindOf>;

function describeKind({ name, task, isBeta }: Kind): string {
  const label = isBeta ? `${name} ${BETA_MARK}` : name;
  return `${label}: ${task.summary}. ${task.details ?? ""}`.trim();
}

/** The confirmation explains what a decision means for its kind, so a flag without a value gets one sentence. */
function helpOf({ description, required, argChoices }: Option): string {
  if (!required) return description.split(". ", 1).join("");
  return argChoices === undefined ? description : `${argChoices.join(" or ")}. ${description}`;
}

/** Adds each flag once. Where the kinds describe it differently, its help has each description. */
function addSharedFlags(
  command: Command,
  kinds: readonly Kind[],
  offered: readonly Kind[],
): readonly Option[] {
  const uses = kinds.flatMap((kind) => kind.parser.options.map((option) => ({ kind, option })));
  return [...Map.groupBy(uses, (it) => it.option.long).values()].flatMap((all) => {
    const shown = all.filter((it) => offered.includes(it.kind));
    const help = [...Map.groupBy(shown, (it) => helpOf(it.option))]
      .map(([text, same]) => `${same.map((it) => it.kind.name).join(", ")}: ${text}`)
      .join("\n");
    return all.slice(0, 1).map(({ kind, option: { flags, required } }) => {
      const option = new Option(flags, help);
      if (all.every((it) => it.kind.isBeta)) markBeta(option);
      command.addOption(
        inDomain(shown.length === 0 ? kind.domain : undefined, required ? option.argParser(collect) : option),
      );
      return option;
    });
  });
}

/** The kind never depends on the ledger's state. Otherwise a repeated command could open a second dispute. */
function chooseKind(kinds: readonly Kind[], name: string | undefined, record: string): Kind | undefined {
  if (name !== undefined) return kinds.find((it) => it.name === name);
  const isId = /^[a-z]+1[a-z0-9]+$/.test(record);
  const byId = kinds.filter(
    (it) => isId && record.startsWith(`${recordFieldOf(it.task)?.control.entity.idKind}1`),
  );
  if (byId.length > 1) {
    throw usageError(
      `${record} fits several kinds of dispute`,
      `Add ${byId.map((it) => `--kind ${it.name}`).join(" or ")}.`,
    );
  }
  return byId[0] ?? kinds.find((it) => it.name === DEFAULT_DISPUTE_KIND);
}

/** The words that the user gave for the shared flags. */
function wordsOf(command: Command, flags: readonly Option[], { name, parser }: Kind): readonly string[] {
  return flags.flatMap((option) => {
    const values: readonly unknown[] = [command.getOptionValue(option.attributeName()) ?? []].flat();
    const own = parser.options.find((it) => it.long === option.long);
    if (values.length > 0 && own === undefined) {
      throw usageError(
        `${option.long} does not apply to the kind "${name}"`,
        "Leave it out, or choose another --kind.",
      );
    }
    if (values.length > 1 && own?.parseArg !== collect) {
      throw usageError(`${option.long} is given twice`, `The kind "${name}" takes one value.`);
    }
    return values.map((it) => (it === true ? `${option.long}` : `${option.long}=${it}`));
  });
}

export async function addDisputeCommands(
  program: Command,
  sessionOf: SessionOf,
  { disabled, beta }: Readonly<Record<"disabled" | "beta", readonly string[]>>,
): Promise<void> {
  const loaded = domainsOf("dispute").map(async (domain) =>
    (await loadTasks(domain)).map((task) => ({ task, domain })),
  );
  const tasks = (await Promise.all(loaded)).flat();
  for (const [verb, summary] of Object.entries(SUMMARIES)) {
    const kinds = tasks
      .filter((it) => it.task.name.startsWith(`dispute.${verb}.`))
      .map((it) => kindOf(it.task, it.domain.name, beta.includes(it.domain.name)))
      .toSorted((a, b) => Number(b.name === DEFAULT_DISPUTE_KIND) - Number(a.name === DEFAULT_DISPUTE_KIND));
    const offered = kinds.filter((it) => !disabled.includes(it.domain));
    const [example = "", ...examples] = offered.map((it) => examplesOf(it.task)[0]);
    const command = addCommand(program, `dispute ${verb}`, {
      summary,
      details: offered.map(describeKind).join("\n\n"),
      examples: [example, ...examples],
      argument: new Argument("<record>", "The record's id, its design's title, or its unit's serial number"),
    });
    const kindHelp = `What the dispute is about (default: the kind of the id, or ${DEFAULT_DISPUTE_KIND})`;
    command.addOption(new Option("--kind <kind>", kindHelp).choices(kinds.map((it) => it.name)));
    const flags = addSharedFlags(command, kinds, offered);
    onTask(command, sessionOf, async (cli) => {
      const [record = ""] = command.args;
      const named: string | undefined = command.getOptionValue("kind");
      const kind = must(chooseKind(kinds, named, record), "a kind of dispute");
      kind.parser.parse([...wordsOf(command, flags, kind), "--", record], { from: "user" });
      try {
        await kind.withEntries(cli, (entries) => runTask(cli, kind.task, entries));
      } catch (error) {
        if (
          error instanceof InputError &&
          named === undefined &&
          error.field === recordFieldOf(kind.task)?.name
        ) {
          error.advice =
            `${error.advice}\nFor another kind of dispute, add --kind ${offered.map((it) => it.name).join("|")}.`.trim();
        }
        throw error;
      }
    });
  }
}
