/** One row of an import: its values by field, and what the checks have found. */
import { ClientError, InputError } from "@touchmark/client";
import type { SheetRow } from "@touchmark/client/files";
import { timeFromText } from "@touchmark/client/text";
import { type Nanos, utf8Length } from "@touchmark/core";
import { yieldToEventLoop } from "../runtime/csv.ts";
import { type Notation, plainDate, plainNumber } from "./notation.ts";
import { splitAmount } from "./units.ts";

export interface Cell {
  /** The column's name in the file. */
  readonly column: string;
  readonly text: string;
  /** A workbook stores the value as a number, so it has a decimal point. */
  readonly isNumber?: boolean | undefined;
  /** The value is not from the file. */
  readonly isDefault?: boolean;
  /** The number of spaces before the text. */
  readonly indent?: number;
}

export interface Finding {
  readonly row: number;
  readonly column: string;
  readonly reason: string;
}

export const VALUE_BYTES_MAX = 2_048;
const ROWS_PER_TURN = 1_000;

/** Ends the checks of a row whose problem has been recorded. */
class RowRejected extends Error {}

export class Row {
  readonly number: number;
  /** The first reason why the row cannot be imported. */
  problem: Finding | undefined;
  /** How the ledger differs from a row that can be imported. */
  readonly notes: Finding[] = [];
  readonly cells = new Map<string, Cell>();
  /** Why the row is left out, although it is not an error. */
  exclusion: Finding | undefined;
  /** The row takes its part from a row above it in an indented bill. */
  isNested = false;
  /** The row is in a file of refused rows. */
  wasRefused = false;
  /** The row repeats a row of a stock list, with the quantity in this column. */
  addedColumn: string | undefined;
  notation: Notation = {};
  readonly source: SheetRow;

  constructor(source: SheetRow) {
    this.number = source.number;
    this.source = source;
  }

  exclude(field: string, reason: string): void {
    this.exclusion ??= this.finding(field, reason);
  }

  set(field: string, text: string): void {
    this.cells.set(field, { column: field, ...this.cells.get(field), text });
  }

  reject(field: string, reason: string): void {
    this.problem ??= this.finding(field, reason);
  }

  fail(field: string, reason: string): never {
    this.reject(field, reason);
    throw new RowRejected(reason);
  }

  note(field: string, reason: string): void {
    this.notes.push(this.finding(field, reason));
  }

  /** Fails at the first field whose value on the ledger differs from that in the file. */
  requireUnchanged(values: Readonly<Record<string, readonly [ledger: unknown, file: unknown]>>): void {
    for (const [field, [ledger, file]] of Object.entries(values)) {
      if (ledger !== file) {
        this.fail(field, `the row has changed: the ledger has ${JSON.stringify(ledger ?? "")}`);
      }
    }
  }

  /** The unchecked text, which is empty if the file has no such column. */
  raw(field: string): string {
    return this.cells.get(field)?.text ?? "";
  }

  has(field: string): boolean {
    return this.raw(field) !== "";
  }

  text(field: string, bytesMax = VALUE_BYTES_MAX): string {
    const text = this.raw(field);
    if (utf8Length(text) > bytesMax) this.fail(field, `the value has more than ${bytesMax} bytes`);
    if (/[\p{Cc}\uFFFD]/u.test(text)) this.fail(field, "the value has an unreadable character");
    return text;
  }

  required(field: string, bytesMax?: number): string {
    return this.text(field, bytesMax) || this.fail(field, "the value is missing");
  }

  /** Records an input error as the problem of this field. */
  failWith(field: string, error: unknown): never {
    if (error instanceof InputError) {
      this.fail(field, [error.message, error.advice].filter(Boolean).join(". "));
    }
    if (error instanceof ClientError && error.code === "MEASUREMENT_INVALID") this.fail(field, error.message);
    throw error;
  }

  parse<T>(field: string, parse: (text: string) => T): T {
    try {
      return parse(this.text(field));
    } catch (error) {
      return this.failWith(field, error);
    }
  }

  /** An empty cell means the first choice. */
  choice<const Word extends string>(field: string, choices: readonly [Word, ...Word[]]): Word {
    const text = this.text(field).toLowerCase() || choices[0];
    return (
      choices.find((it) => it === text) ??
      this.fail(field, `expected one of ${choices.join(", ")}, got ${JSON.stringify(text)}`)
    );
  }

  flag(field: string): boolean {
    const yes = ["yes", "y", "true", "1", "x", "ja", "wahr"];
    return yes.includes(this.choice(field, ["no", "n", "false", "0", "nein", "falsch", ...yes]));
  }

  decimal(field: string): string {
    return this.parse(field, (it) => plainNumber(it, this.notationOf(field)));
  }

  /** Returns a string such as "2.5 m". A part that was registered in grams is stored like one in kg, so no unit is assumed. */
  amount(field: string, unitField = "unit"): string {
    const [digits, unit] = splitAmount(this.required(field));
    const number = this.parse(field, () => plainNumber(digits, this.notationOf(field)));
    return `${number} ${unit || this.text(unitField)}`;
  }

  /** Returns YYYY-MM-DD. */
  day(field: string): string {
    return this.parse(field, (it) => plainDate(it, this.notation));
  }

  date(field: string, ofDay: "start" | "end"): Nanos | undefined {
    if (!this.has(field)) return undefined;
    const date = this.day(field);
    return timeFromText(date, 0, ofDay) ?? this.fail(field, `the date ${date} is out of range`);
  }

  private notationOf(field: string): Notation {
    return this.cells.get(field)?.isNumber ? { decimal: "point" } : this.notation;
  }

  private finding(field: string, reason: string): Finding {
    return { row: this.number, column: this.cells.get(field)?.column ?? field, reason };
  }
}

/** Returns the results of `check`, apart from those that are undefined or have failed a row. */
export async function checkEach<T, R>(
  items: readonly T[],
  check: (item: T, at: number) => R | undefined | Promise<R | undefined>,
): Promise<R[]> {
  const results: R[] = [];
  for (const [at, item] of items.entries()) {
    if ((at + 1) % ROWS_PER_TURN === 0) await yieldToEventLoop();
    if (item instanceof Row && item.problem !== undefined) continue;
    try {
      const result = await check(item, at);
      if (result !== undefined) results.push(result);
    } catch (error) {
      if (!(error instanceof RowRejected)) throw error;
    }
  }
  return results;
}

export type Group<T> = readonly [T, ...T[]];

/** The groups and their items keep the order of the file. */
export function groupsOf<T>(items: readonly T[], keyOf: (item: T) => string): readonly Group<T>[] {
  const groups = [...Map.groupBy(items, keyOf).values()];
  return groups.flatMap(([first, ...rest]): Group<T>[] => (first === undefined ? [] : [[first, ...rest]]));
}

/** Returns a check that fails a row if an earlier row had the same key. */
export function uniqueIn(field: string, advice: string): (row: Row, key: string) => void {
  const seen = new Map<string, number>();
  return (row, key) => {
    if (seen.has(key)) row.fail(field, `${JSON.stringify(key)} is also in row ${seen.get(key)}. ${advice}`);
    seen.set(key, row.number);
  };
}

export function areValid(rows: readonly Row[]): boolean {
  return rows.every((it) => it.problem === undefined);
}
