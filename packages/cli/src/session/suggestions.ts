/** Prints the tasks that the SDK suggests as commands. */

import { InputError, type Suggestion, TransactionError } from "@touchmark/client";
import { ModuleError } from "@touchmark/client/native";
import { shellQuote, shortIdText } from "@touchmark/client/text";
import { findTask, withTaskNames } from "@touchmark/importer/internal/catalog";
import { type AnyField, suggestedEntries } from "@touchmark/tasks/internal";
import { CliError } from "../terminal/errors.ts";

/** Interactive zsh has no comments by default, so the text keeps only characters that no shell interprets. */
export function shellComment(text: string): string {
  return `# ${text.replaceAll(/[^\p{L}\p{M}\p{N} .,_-]/gu, "")}`;
}

export const DEFAULT_DISPUTE_KIND = "order";

/** The tasks `dispute.VERB.KIND` share one command for each verb. */
export function commandOf(taskName: string): string {
  const [group, verb, kind] = taskName.split(".");
  if (group !== "dispute") return taskName.replaceAll(".", " ");
  return kind === DEFAULT_DISPUTE_KIND ? `dispute ${verb}` : `dispute ${verb} --kind ${kind}`;
}

export function flagOf(name: string, field: AnyField | undefined): string {
  return field?.options.flag ?? name.replaceAll(/[A-Z]/g, (it) => `-${it.toLowerCase()}`);
}

/** The words for one field in a suggested command. A required field without a value gets a placeholder. */
function wordsOf(name: string, field: AnyField | undefined, value: string | undefined): readonly string[] {
  const flag = flagOf(name, field);
  const control = field?.kind.control;
  const isNeeded = field?.options.isRequired === true && field.options.condition === undefined;
  if (control?.kind === "provided" || (value === undefined && !isNeeded)) return [];

  if (control?.kind === "choice" && control.isFlags) {
    return [(value === undefined ? control.choices : [value]).map((it) => `--${it}`).join("|")];
  }
  if (control?.kind === "flag") return [`--${flag}`];

  const missing = control?.kind === "file" || control?.kind === "participant" ? field?.kind.argument : flag;
  const placeholder = control?.kind === "choice" ? control.choices.join("|") : `${missing}`.toUpperCase();
  // Another participant may have chosen the value, which must not become a flag.
  const isLikeFlag = field?.options.isPositional === true && value?.startsWith("-") === true;
  const word = value === undefined || isLikeFlag ? placeholder : shellQuote(value);
  return field?.options.isPositional ? [word] : [`--${flag}`, word];
}

/** Adds the user's --as to a command that the same user runs next. */
export async function commandFor(suggestion: Suggestion, key: string | undefined): Promise<string> {
  const command = await suggestedCommand(suggestion);
  return key === undefined || suggestion.by !== undefined ? command : `${command} --as ${shellQuote(key)}`;
}

/** The command without "touchmark". A required value that is not known appears in capitals. */
export async function suggestedCommand(suggestion: Suggestion): Promise<string> {
  const { task: name, record, values = {}, by } = suggestion;
  const task = await findTask(name);

  // In members mode, an arbiter cannot search seals by prefix, and a certifier cannot search another company's units.
  const needsFullId = record?.startsWith("seal1") || (record?.startsWith("unit1") && by !== undefined);
  const isId = /^[a-z]+1[a-z0-9]{38}$/.test(record ?? "");
  const id = isId && !needsFullId ? shortIdText(record ?? "") : record;

  const known = task === undefined ? values : suggestedEntries(task, { task: name, record: id, values });
  const names = new Set([...Object.keys(task?.input ?? {}), ...Object.keys(known)]);
  return [
    commandOf(name),
    ...(task === undefined && id !== undefined ? [shellQuote(id)] : []),
    ...[...names].flatMap((it) => wordsOf(it, task?.input[it], known[it])),
  ].join(" ");
}

/** Adds the command that fixes an error to its advice. `cause` is the error that was thrown. */
export async function withFix(error: CliError, cause: unknown, key: string | undefined): Promise<CliError> {
  const fix =
    cause instanceof ModuleError
      ? cause.fix
      : [cause, error.cause].find((it) => it instanceof InputError || it instanceof TransactionError)?.fix;
  const named = await withTaskNames(error.advice, (it) => `\`touchmark ${commandOf(it.name)}\``);
  if (fix === undefined && named === error.advice) return error;
  const advice =
    fix === undefined
      ? named
      : `${named}\n${fix.by === undefined ? "Run" : `${fix.by} must run`} \`touchmark ${await commandFor(fix, key)}\`.`.trim();
  return new CliError(error.code, error.exit, error.message, advice, error.cause);
}
