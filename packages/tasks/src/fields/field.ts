/** The kinds of field. Each function takes the field's label and a hint without a full stop. */
import { InputError } from "@touchmark/client";
import {
  digestOfSource,
  type FileInput,
  formatShare,
  parseShare,
  readAllBytes,
} from "@touchmark/client/files";
import { durationInWords, formatMoney, formatSize, parseMoney, timeFromText } from "@touchmark/client/text";
import {
  type Amount,
  DAY,
  Duration,
  durationFromText,
  durationToText,
  Nanos,
  SECOND,
  utf8Length,
} from "@touchmark/core";
import type { Deadline } from "../runtime/client.ts";
import { type Entry, Field, type FieldContext } from "../runtime/field.ts";
import { splitAmount } from "../runtime/input.ts";
import { parsed } from "./parsed.ts";
import { participant, record } from "./records.ts";

const DURATION_MAX = 3_650n * DAY;
const FILE_TEXT_BYTES_MAX = 1_048_576;
/** YAML is slow to parse, and a server parses it on its only thread. */
export const YAML_BYTES_MAX = 65_536;

function invalid(label: string, entry: string, advice: string): InputError {
  return new InputError(`invalid ${label.toLowerCase()} ${JSON.stringify(entry)}`, advice);
}

interface TextOptions {
  /** Shows a text area. */
  readonly isLong?: boolean;
  readonly bytesMax?: number;
}

function text(label: string, hint?: string, { isLong, bytesMax }: TextOptions = {}): Field<string> {
  return parsed(label, hint, {
    control: { kind: isLong ? "paragraph" : "text" },
    parse(it) {
      if (bytesMax === undefined || utf8Length(it) <= bytesMax) return it;
      throw new InputError(`"${label}" is too long`, `Write at most ${bytesMax} bytes.`);
    },
    display: (it) => it,
  });
}

function integer(label: string, hint: string | undefined, min: number, max: number): Field<number> {
  return parsed(label, hint, {
    control: { kind: "number" },
    argument: "number",
    parse(it) {
      const value = /^\d{1,15}$/.test(it) ? Number(it) : Number.NaN;
      if (value >= min && value <= max) return value;
      throw invalid(label, it, `Expected an integer from ${min} to ${max}.`);
    },
    display: String,
  });
}

/** Parses "2.50" or "2.50 EUR" in the task's currency. */
export async function parseAmount(entry: string, context: FieldContext): Promise<Amount> {
  const { number, code } = splitAmount(entry);
  const format = await context.currency();
  if (code === undefined || code.toUpperCase() === format.code) return parseMoney(number, format);
  throw new InputError(`${entry} is not an amount in ${format.code}`, `Write the amount in ${format.code}.`);
}

/** All amounts of a task have one currency. */
function money(label: string, hint?: string, { mayBeZero = false } = {}): Field<Amount> {
  return parsed(label, hint, {
    control: { kind: "money" },
    argument: "amount",
    async parse(it, context) {
      const amount = await parseAmount(it, context);
      if (amount > 0 || mayBeZero) return amount;
      throw new InputError(`the ${label.toLowerCase()} is zero`, "Use a positive amount.");
    },
    display: async (it, context) => formatMoney(it, await context.currency()),
  });
}

/** The code of the task's currency. The default is the code in an amount, the record's, or the network's only one. */
function currency(hint = "Needed only if the network has several"): Field<string, false> {
  const { kind, options } = parsed<string>("Currency", hint, {
    control: { kind: "currency" },
    argument: "code",
    parse: async (_, context) => (await context.currency()).code,
    display: (it) => it,
  });
  return new Field<string, false>(kind, { ...options, isRequired: false, isInferred: true });
}

/** A length of time, such as "14d". */
function duration(label: string, hint?: string, { min = SECOND, max = DURATION_MAX }: DurationRange = {}) {
  return parsed<Duration>(label, hint, {
    control: { kind: "duration" },
    argument: "duration",
    parse(it) {
      const value = durationFromText(it);
      if (value !== undefined && value >= min && value <= max) return value;
      const [from, to] = [min, max].map((limit) => durationToText(Duration.of(limit)));
      throw invalid(label, it, `Expected a duration with a unit, from ${from} to ${to}.`);
    },
    display: (it) => durationInWords(it),
  });
}

/** A length of time from now, a UTC time, or a date, which means the end of that day in UTC. */
function deadline(label: string, hint?: string, { min = SECOND, max = DURATION_MAX }: DurationRange = {}) {
  const [from, to] = [min, max].map((limit) => durationToText(Duration.of(limit)));
  const advice = `Expected a duration such as 14d or a date such as 2027-02-01, between ${from} and ${to} from now.`;
  return parsed<Deadline>(label, hint, {
    control: { kind: "duration", acceptsDate: true },
    argument: "duration|date",
    async parse(it, context) {
      const isInRange = (left: Duration) => left >= min && left <= max;
      const length = durationFromText(it);
      if (length !== undefined && isInRange(length)) return length;
      // A retry skips these checks, so that it can resume after the time has passed.
      const time = await context.lookUp(`${label} ${it}`, () => {
        const at = timeFromText(it, Date.now(), "end");
        if (at !== undefined && at < context.client.now()) {
          throw new InputError(`${it} is in the past`, advice);
        }
        if (at !== undefined && isInRange(context.client.timeUntil({ at }))) return Promise.resolve(`${at}`);
        throw new InputError(`invalid deadline ${JSON.stringify(it)}`, advice);
      });
      return { at: Nanos.of(BigInt(time)) };
    },
    display: (it, { client }) => durationInWords(client.timeUntil(it)),
  });
}

interface DurationRange {
  readonly min?: bigint;
  readonly max?: bigint;
}

/** A percentage, whose value is in basis points. */
function percent(label: string, hint?: string): Field<number> {
  return parsed(label, hint, {
    argument: "percent",
    parse: (it) => parseShare(it.endsWith("%") ? it : `${it}%`),
    display: formatShare,
  });
}

/** One of a few words. With `isFlags`, the command has a flag for each word, such as --uphold and --dismiss. */
function choice<const Word extends string>(
  label: string,
  hint: string | undefined,
  choices: readonly Word[],
  { isFlags = false } = {},
): Field<Word> {
  return parsed(label, hint, {
    control: { kind: "choice", choices, isFlags },
    argument: "choice",
    parse(it) {
      const word = choices.find((other) => other === it);
      if (word !== undefined) return word;
      throw invalid(label, it, `Choose one of: ${choices.join(", ")}.`);
    },
    display: (it) => it,
  });
}

function flag(label: string, hint?: string): Field<boolean, false> {
  return parsed(label, hint, { control: { kind: "flag" }, parse: (it) => it === "true" }).default("false");
}

/** A document or a model, which is read as a stream. `accept` lists file extensions for a browser. */
function file(label: string, hint?: string, accept?: string): Field<FileInput> {
  return new Field<FileInput>(
    {
      control: { kind: "file", accept },
      argument: "file",
      parse([it]) {
        if (typeof it === "object") return it;
        throw new InputError(`"${label}" is not a file`, "Choose a file.");
      },
      prepare: async (it, { client }) => ({
        ...it,
        digest: it.digest ?? (await digestOfSource(it.source, client.hasher)),
      }),
      identify: (it) => it.digest,
      display: (it) => it.name,
    },
    { label, hint, isRequired: true },
  );
}

/** A small text file, such as YAML or JSON, whose value is what `parse` makes of it. */
function textFile<V extends object | string>(
  label: string,
  hint: string | undefined,
  parse: (text: string, name: string, context: FieldContext) => V | Promise<V>,
  bytesMax = FILE_TEXT_BYTES_MAX,
): Field<V> {
  const { kind, options } = file(label, hint);
  const read = async (entries: readonly Entry[], context: FieldContext) => {
    const { source, name } = await kind.parse(entries, context);
    if (source.size > bytesMax) {
      throw new InputError(
        `${name} is larger than ${formatSize(bytesMax)}`,
        "Check that it is the right file.",
      );
    }
    return await parse(new TextDecoder().decode(await readAllBytes(source.stream(0))), name, context);
  };
  return new Field<V>({ control: kind.control, argument: kind.argument, parse: read }, options);
}

/** A value that the caller supplies, such as a new key. `identify` returns the part that a retry also has. */
function provided<V extends object | string | number | bigint | boolean>(
  label: string,
  identify: (value: V) => unknown,
): Field<V> {
  const parse = (): never => {
    throw new InputError(`"${label}" cannot be entered`, "Leave it out.");
  };
  return new Field<V>(
    { control: { kind: "provided" }, argument: "", parse, identify },
    { label, isRequired: true },
  );
}

export const field = {
  choice,
  currency,
  deadline,
  duration,
  file,
  flag,
  integer,
  money,
  parsed,
  participant,
  percent,
  provided,
  record,
  text,
  textFile,
};
