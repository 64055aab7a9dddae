/** Flag parsing and exit codes shared by the `sim` commands. */

import { parseArgs } from "node:util";
import { closestMatch } from "@touchmark/core";

export const EXIT_OK = 0;
export const EXIT_VIOLATION = 1;
export const EXIT_USAGE = 2;

export class UsageError extends Error {}

/** Flag values by name. A flag without a value is `true`. */
export type Flags = ReadonlyMap<string, string | true>;

/** A flag in `listFlags` takes values separated by commas, and may be repeated. */
export function parseFlags(
  args: readonly string[],
  valueFlags: readonly string[],
  switches: readonly string[],
  listFlags: readonly string[] = [],
): Flags {
  const { tokens } = parseArgs({
    // pnpm passes a lone `--` through. Drop it, so that the flags after it are still parsed.
    args: args.filter((arg) => arg !== "--"),
    options: {
      ...Object.fromEntries([...valueFlags, ...listFlags].map((name) => [name, { type: "string" } as const])),
      ...Object.fromEntries(switches.map((name) => [name, { type: "boolean" } as const])),
    },
    allowPositionals: true,
    strict: false,
    tokens: true,
  });
  const known = [...valueFlags, ...listFlags, ...switches];
  const flags = new Map<string, string | true>();
  for (const token of tokens) {
    if (token.kind === "positional") throw new UsageError(`Unexpected argument "${token.value}".`);
    if (token.kind !== "option") continue;
    if (!known.includes(token.name)) {
      throw new UsageError(
        `Unknown flag ${token.rawName}. Did you mean --${closestMatch(token.name, known)}?`,
      );
    }
    if (switches.includes(token.name) && token.value !== undefined) {
      throw new UsageError(`${token.rawName} does not take a value.`);
    }
    const earlier = listFlags.includes(token.name) ? textFlag(flags, token.name) : undefined;
    flags.set(token.name, earlier === undefined ? (token.value ?? true) : `${earlier},${token.value ?? ""}`);
  }
  return flags;
}

function parseInteger(text: string | true, flag: string, min: number, max: number): number {
  const value = text !== true && /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw new UsageError(
    `--${flag} must be an integer from ${min} to ${max}, got "${text === true ? "" : text}".`,
  );
}

export function integerFlag(flags: Flags, flag: string, min: number, max: number): number | undefined {
  const text = flags.get(flag);
  return text === undefined ? undefined : parseInteger(text, flag, min, max);
}

function listFlag(flags: Flags, flag: string): readonly string[] | undefined {
  return textFlag(flags, flag)?.split(",");
}

/** The distinct values, in ascending order. */
export function integerListFlag(
  flags: Flags,
  flag: string,
  min: number,
  max: number,
): readonly number[] | undefined {
  const values = listFlag(flags, flag)?.map((it) => parseInteger(it, flag, min, max));
  return values && [...new Set(values)].sort((a, b) => a - b);
}

export function nameFlag(
  flags: Flags,
  flag: string,
  known: ReadonlyMap<string, unknown>,
): string | undefined {
  const name = flags.get(flag);
  if (name === undefined) return undefined;
  if (name === true) throw new UsageError(`--${flag} requires a name.`);
  if (known.has(name)) return name;
  throw new UsageError(
    `Unknown value "${name}" for --${flag}. Did you mean ${closestMatch(name, known.keys())}?`,
  );
}

export function textFlag(flags: Flags, flag: string): string | undefined {
  const text = flags.get(flag);
  if (text === true) throw new UsageError(`--${flag} requires a value.`);
  return text;
}
