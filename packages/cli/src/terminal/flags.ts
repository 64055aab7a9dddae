/** Helpers for defining commands and parsing their flags. */
import {
  type Duration,
  durationFromText,
  durationToText,
  type Id,
  type IdKind,
  idFromText,
  isRejection,
} from "@touchmark/core";
import { type Command, Option } from "commander";
import { usageError } from "./errors.ts";

/** Appends examples to a command's help. */
export function withExample(command: Command, ...lines: readonly string[]): Command {
  const examples = lines.map((it) => `  touchmark ${it}`).join("\n");
  return command.addHelpText("after", `\nExample:\n${examples}`);
}

/** An option, or its usage and help with its default or `collect`. */
export type Flag =
  Option | readonly [usage: string, help: string, defaultOrCollect?: string | typeof collect];

export function withFlags(command: Command, flags: readonly Flag[]): Command {
  for (const flag of flags) {
    if (flag instanceof Option) command.addOption(flag);
    else if (typeof flag[2] === "function") command.option(flag[0], flag[1], flag[2]);
    else command.option(flag[0], flag[1], flag[2]);
  }
  return command;
}

/** The full command, such as `touchmark pay transfer`. */
export function commandPath(command: Command): string {
  return command.parent === null ? command.name() : `${commandPath(command.parent)} ${command.name()}`;
}

const REQUIRED = " (required)";

class RequiredOption extends Option {}

/** A required flag, enforced by `checkRequiredOptions`. */
export function requiredOption(flags: string, description: string): Option {
  return new RequiredOption(flags, `${description}${REQUIRED}`);
}

/**
 * Checks required flags after parsing. The built-in check of the commander library runs too early: it would
 * report a mistyped flag as missing instead of suggesting the right spelling.
 */
export function checkRequiredOptions(program: Command): void {
  program.hook("preAction", (_, command) => {
    const missing = command.options.find(
      (it) => it instanceof RequiredOption && command.getOptionValue(it.attributeName()) === undefined,
    );
    if (missing === undefined) return;
    throw usageError(
      `missing required flag ${missing.long}`,
      `Run \`${commandPath(command)} --help\` for usage.`,
    );
  });
}

/** Accumulates the values of a repeatable flag. */
export function collect(value: string, previous: readonly string[] | undefined): readonly string[] {
  return [...(previous ?? []), value];
}

export function parseInteger(name: string, text: string, min: number, max: number): number {
  const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw usageError(`invalid ${name} ${JSON.stringify(text)}`, `Expected an integer from ${min} to ${max}.`);
}

/** W-30: parses a duration flag such as `--timeout 30s`. */
export function parseDuration(name: string, text: string, min: Duration, max: Duration): Duration {
  const value = durationFromText(text);
  if (value !== undefined && value >= min && value <= max) return value;
  const advice = `Expected a duration with a unit, from ${durationToText(min)} to ${durationToText(max)}.`;
  throw usageError(`invalid ${name} ${JSON.stringify(text)}`, advice);
}

export function parseId<Kind extends IdKind>(kind: Kind, text: string): Id<Kind> {
  const id = idFromText(kind, text);
  if (!isRejection(id)) return id;
  throw usageError(`invalid id ${JSON.stringify(text)}`, `Expected an id that starts with ${kind}1.`);
}

/** Checks a user-chosen name. Valid names are safe to use as file names. */
export function checkName(label: string, name: string, maxLength = 64): void {
  if (name.length <= maxLength && /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(name)) return;
  const advice = `Use up to ${maxLength} letters, digits, dots, underscores and hyphens.`;
  throw usageError(`invalid ${label} ${JSON.stringify(name)}`, advice);
}

/** Checks the --url that the address of a passport starts with. */
export function checkBaseUrl(url: string | undefined): void {
  if (url !== undefined && !/^https?:\/\/[^\s/?#]+(?:\/[^\s?#]*)?$/.test(url)) {
    throw usageError(`invalid --url ${url}`, "Use an http or https URL without ? and #.");
  }
}

export function isLoopbackUrl(url: string): boolean {
  return /^(?:localhost|\[::1\]|127(?:\.\d+){3})$/.test(URL.parse(url)?.hostname ?? "");
}

export const YES_FLAG = ["-y, --yes", "Do not ask for confirmation"] as const;

/** A script can then pass --yes to any command, without knowing which ones ask. */
export function acceptYesFlag(command: Command): void {
  for (const it of command.commands) acceptYesFlag(it);
  if (command.commands.length === 0 && !command.options.some((it) => it.long === "--yes")) {
    command.addOption(new Option(...YES_FLAG).hideHelp());
  }
}
