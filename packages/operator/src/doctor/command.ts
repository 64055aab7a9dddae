/** The command line and the output of `touchmark node doctor`. */
import { printable } from "@touchmark/client/text";
import { flagOf, SETTING_NAMES, SETTINGS } from "@touchmark/node/config/settings";
import { NodeError } from "@touchmark/node/runtime/errors";
import { Command, CommanderError, Option } from "commander";
import { diagnose, type Result } from "./doctor.ts";
import type { Sources } from "./subject.ts";

/** N-530: the convention of monitoring plug-ins. */
const EXIT = { ok: 0, warning: 1, critical: 2, unknown: 3 } as const;
/** A known problem is more urgent than a check that could not run. */
const SEVERITIES = ["critical", "warning", "unknown"] as const;
const JSON_VERSION = 1;
const THRESHOLDS = SETTING_NAMES.filter((it) => it.startsWith("doctor."));
const LABEL_WIDTH = "CRITICAL".length;

export interface DoctorOptions {
  readonly home: string;
  readonly isJson: boolean;
  readonly env: Sources["env"];
  out(text: string): void;
  err(text: string): void;
}

export function statusOf(results: readonly Result[]): keyof typeof EXIT {
  return SEVERITIES.find((severity) => results.some((it) => it.status === severity)) ?? "ok";
}

function linesOf(result: Result, checks: string): readonly string[] {
  const heading = `${result.status.toUpperCase().padEnd(LABEL_WIDTH)} ${checks}: ${result.message}`;
  if (!("fix" in result)) return [heading];
  const { advice, commands } = result.fix;
  return ["", heading, ...(advice === "" ? [] : [`  Fix: ${advice}`]), ...commands.map((it) => `    ${it}`)];
}

/** The first line is a summary, because monitoring systems show only that line. */
export function formatResults(results: readonly Result[], isVerbose: boolean): string {
  const status = statusOf(results);
  const problems = SEVERITIES.flatMap((severity) => results.filter((it) => it.status === severity));
  const failed = new Set(
    problems.filter((it) => status === "unknown" || it.status !== "unknown").map((it) => it.check),
  );
  const summary = status === "ok" ? [] : [`TOUCHMARK ${status.toUpperCase()}: ${[...failed].join(", ")}`];
  const passed = isVerbose ? results.filter((it) => !("fix" in it)) : [];
  // Checks that could not run for the same reason share a line.
  const groups = [...Map.groupBy(problems, (it) => it.message).values()];

  const lines = [
    ...summary,
    ...passed.flatMap((it) => linesOf(it, it.check)),
    ...groups.flatMap((all) =>
      all.slice(0, 1).flatMap((it) => linesOf(it, all.map(({ check }) => check).join(", "))),
    ),
  ];
  return lines.map((it) => `${printable(it)}\n`).join("");
}

function commandOf({ out, err }: DoctorOptions): Command {
  const command = new Command("touchmark node doctor")
    .description(
      "Check a node, and print each problem with its fix. Prints nothing if the node is healthy.\n\nExit codes: 0 healthy, 1 warning, 2 critical, 3 unknown.",
    )
    .option("--home <dir>", "the node's home (default: $TOUCHMARK_HOME, ~/.touchmark or /var/lib/touchmark)")
    .option("--verbose", "also list the checks that passed")
    .option("--json", "print every result as JSON")
    .addHelpText(
      "after",
      "\nThe --doctor flags override the [doctor] section of config.toml.\n\nExample:\n  sudo touchmark node doctor --verbose",
    )
    .configureOutput({ writeOut: out, writeErr: err })
    .exitOverride();
  for (const name of THRESHOLDS) {
    const setting = SETTINGS[name];
    const suffix = setting.kind === "integer" ? ` (default: ${setting.defaultValue})` : "";
    command.option(`${flagOf(name)} <value>`, `${setting.description}${suffix}`);
  }
  return command;
}

/** Returns the exit code. The doctor's own failures are "unknown", so that none looks like a finding. */
export async function runDoctor(args: readonly string[], options: DoctorOptions): Promise<number> {
  const { home, isJson, env, out, err } = options;
  try {
    const values: Readonly<Record<string, unknown>> = commandOf(options).parse(args, { from: "user" }).opts();
    const entries = THRESHOLDS.flatMap((name) => {
      const value = values[new Option(flagOf(name)).attributeName()];
      return typeof value === "string" ? [[name, value] as const] : [];
    });
    const results = await diagnose(home, { flags: Object.fromEntries(entries), env });
    const status = statusOf(results);
    const json = { version: JSON_VERSION, home, status, results };
    out(isJson ? `${JSON.stringify(json)}\n` : formatResults(results, values["verbose"] === true));
    return EXIT[status];
  } catch (error) {
    // Commander has already printed its message or the help text.
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.unknown;
    err(`TOUCHMARK UNKNOWN: ${error instanceof NodeError ? error.message : error}\n`);
    return EXIT.unknown;
  }
}
