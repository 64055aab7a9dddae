import { must } from "@touchmark/core";
import { REFUSAL_CODES } from "../../src/engine/codes.ts";
import type { Module } from "../../src/engine/module.ts";
import type { Receipt } from "../../src/engine/receipt.ts";
import type { Named } from "../../src/engine/registry.ts";

/** What became of one transition: how often it was taken, and how often refused with which code. */
interface Tried {
  taken: number;
  readonly refused: Map<string, number>;
}

/** By the names of operations and timers, and whatever else is counted. Plain, so that workers can hand it on. */
export type Coverage = Map<string, Tried>;

/** L-3: a transaction as a whole, which may be refused before any of its operations runs. */
export const ENVELOPE = "(envelope)";

/** L-3: with these codes, and no other. */
const ENVELOPE_CODES = [
  "WRONG_CHAIN",
  "REPLAYED",
  "NOT_YET_VALID",
  "EXPIRED",
  "VALID_TOO_LONG",
  "QUOTA",
  "UNKNOWN_SENDER",
  "NOT_DELEGATED",
  "SUSPENDED",
  "CLOSED",
  "SESSION_OVER",
];

function triedOf(coverage: Coverage, name: string): Tried {
  const tried = coverage.get(name) ?? { taken: 0, refused: new Map<string, number>() };
  coverage.set(name, tried);
  return tried;
}

export function noteTaken(coverage: Coverage, name: string, times = 1): void {
  triedOf(coverage, name).taken += times;
}

export function noteRefused(coverage: Coverage, name: string, code: string, times = 1): void {
  const { refused } = triedOf(coverage, name);
  refused.set(code, (refused.get(code) ?? 0) + times);
}

/** The receipts of a block, and the operations of each of its transactions, in their order. */
export function noteBlock(
  coverage: Coverage,
  receipts: readonly Receipt[],
  transactions: readonly (readonly Named[])[],
): void {
  const left = transactions.values();
  for (const receipt of receipts) {
    const { refusal } = receipt;
    if (receipt.kind === "transaction") {
      const ops = must(left.next().value, "the operations of a transaction");
      noteTransaction(coverage, ops, refusal);
    } else if (refusal === undefined) noteTaken(coverage, receipt.timer.kind);
    else noteRefused(coverage, receipt.timer.kind, refusal.code);
  }
}

/** What stood before the operation that was refused was taken back: it counts as neither (L-5). */
function noteTransaction(coverage: Coverage, ops: readonly Named[], refusal: Receipt["refusal"]): void {
  if (refusal === undefined) {
    for (const { kind } of [{ kind: ENVELOPE }, ...ops]) noteTaken(coverage, kind);
    return;
  }
  const { code, opIndex } = refusal;
  const name = opIndex === undefined ? ENVELOPE : must(ops[opIndex], "the refused operation").kind;
  noteRefused(coverage, name, code);
}

export function addCoverage(to: Coverage, from: Coverage): void {
  for (const [name, { taken, refused }] of from) {
    noteTaken(to, name, taken);
    for (const [code, times] of refused) noteRefused(to, name, code, times);
  }
}

/** How often this came of a transition: the code of a refusal, or `ok` where it was taken. */
export function timesOf(coverage: Coverage, name: string, code: string): number {
  const { taken = 0, refused } = coverage.get(name) ?? {};
  return code === "ok" ? taken : (refused?.get(code) ?? 0);
}

interface Row {
  readonly machine: string;
  readonly name: string;
  readonly number: string;
  readonly declared: readonly string[];
}

type Entries = readonly Pick<Module["timers"][number], "name" | "number" | "codes">[];

/** Ascending by number; the number of a timer has a mark, since an operation may have the same one. */
function rowsOf(machine: string, entries: Entries, mark: string): readonly Row[] {
  return entries
    .toSorted((a, b) => a.number - b.number)
    .map(({ name, number, codes }) => ({
      machine,
      name,
      number: `${mark}${number}`,
      declared: [...new Set(codes)],
    }));
}

function rowsOfAll(machines: readonly Module[]): readonly Row[] {
  return [
    { machine: "engine", name: ENVELOPE, number: "", declared: ENVELOPE_CODES },
    ...machines.flatMap(({ name, operations, timers }) => [
      ...rowsOf(name, Object.values(operations), ""),
      ...rowsOf(name, timers, "⏱"),
    ]),
  ];
}

/** Transitions never taken, declared codes never provoked, and timers that refused, which is a fault (L-10). */
export function gapsOf(coverage: Coverage, machines: readonly Module[]): readonly string[] {
  const never = rowsOfAll(machines).flatMap(({ name, declared }) =>
    ["ok", ...declared]
      .filter((code) => timesOf(coverage, name, code) === 0)
      .map((code) => `${name} never comes to ${code}`),
  );
  const timers = machines.flatMap((it) => it.timers.map(({ name }) => name));
  const faults = timers.flatMap((name) =>
    [...(coverage.get(name)?.refused.keys() ?? [])].map((code) => `timer ${name} comes to ${code}`),
  );
  return [...never, ...faults];
}

/** In the order of their numbers. */
const CODES: readonly string[] = Object.keys(REFUSAL_CODES);

/** Codes with which nothing was ever refused. */
export function unseenCodes(coverage: Coverage): readonly string[] {
  const seen = new Set([...coverage.values()].flatMap((it) => [...it.refused.keys()]));
  return CODES.filter((code) => !seen.has(code));
}

const HEAD = ["machine", "transition", "number", "taken", "refused"];
/** Numbers stand right, words left. */
const RIGHT: ReadonlySet<number> = new Set([2, 3]);

/** A code that is declared and never came stands there with a 0. */
function refusedText(coverage: Coverage, { name, declared }: Row): string {
  const refused = coverage.get(name)?.refused ?? new Map<string, number>();
  const all = [...new Set([...declared, ...refused.keys()])];
  all.sort((a, b) => CODES.indexOf(a) - CODES.indexOf(b));
  return all.map((code) => `${code} ${refused.get(code) ?? 0}`).join(", ");
}

/**
 * A line for each transition of these machines, by number, then one for whatever else was counted, and a last one that
 * sums up.
 */
export function coverageTable(coverage: Coverage, machines: readonly Module[]): string {
  const known = rowsOfAll(machines);
  const names = new Set(known.map((it) => it.name));
  const others = [...coverage.keys()].filter((name) => !names.has(name)).sort();
  const rows = [...known, ...others.map((name) => ({ machine: "", name, number: "", declared: [] }))];
  const cells = rows.map((row) => {
    const taken = `${timesOf(coverage, row.name, "ok")}`;
    return [row.machine, row.name, row.number, taken, refusedText(coverage, row)];
  });
  const widths = HEAD.map((_, i) => Math.max(...[HEAD, ...cells].map((row) => row[i]?.length ?? 0)));
  const lines = [HEAD, ...cells].map((row) =>
    row
      .map((cell, i) => (RIGHT.has(i) ? cell.padStart(widths[i] ?? 0) : cell.padEnd(widths[i] ?? 0)))
      .join("  ")
      .trimEnd(),
  );
  return [...lines, sumOf(coverage, known)].join("\n");
}

function sumOf(coverage: Coverage, rows: readonly Row[]): string {
  const transitions = rows.filter((it) => it.name !== ENVELOPE);
  const taken = transitions.filter((it) => timesOf(coverage, it.name, "ok") > 0).length;
  const declared = rows.flatMap(({ name, declared: codes }) => codes.map((code) => ({ name, code })));
  const provoked = declared.filter(({ name, code }) => timesOf(coverage, name, code) > 0).length;
  const refusals = `${provoked} of ${declared.length} declared refusals`;
  return `transitions: ${taken} of ${transitions.length} taken, ${refusals}`;
}
