import { must } from "@touchmark/core";
import { isRefusalCode, type Module, type Named, type Receipt } from "@touchmark/engine";
import { catalog } from "../../src/records/all.ts";

/** How often an operation or timer succeeded, and how often it was refused with each code. */
interface Outcomes {
  taken: number;
  readonly refused: Map<string, number>;
}

/** Counts by operation or timer name. Plain data, so that it can be sent between workers. */
export type Coverage = Map<string, Outcomes>;

/** L-3: the row for refusals that happen before any operation runs. */
export const ENVELOPE = "(envelope)";

/** L-3: the codes that the envelope checks can produce. */
const ENVELOPE_CODES = [
  "WRONG_CHAIN",
  "REPLAYED",
  "NOT_YET_VALID",
  "EXPIRED",
  "VALID_TOO_LONG",
  "QUOTA",
  "BLOCK_FULL",
  "DAILY_BUDGET",
  "STATE_QUOTA",
  "UNKNOWN_SENDER",
  "NOT_DELEGATED",
  "SUSPENDED",
  "CLOSED",
  "SESSION_OVER",
];

function outcomesOf(coverage: Coverage, name: string): Outcomes {
  const outcomes = coverage.get(name) ?? { taken: 0, refused: new Map<string, number>() };
  coverage.set(name, outcomes);
  return outcomes;
}

export function noteTaken(coverage: Coverage, name: string, times = 1): void {
  outcomesOf(coverage, name).taken += times;
}

export function noteRefused(coverage: Coverage, name: string, code: string, times = 1): void {
  const { refused } = outcomesOf(coverage, name);
  refused.set(code, (refused.get(code) ?? 0) + times);
}

/** Counts a block's receipts. `transactions` holds the operations of each transaction, in order. */
export function noteBlock(
  coverage: Coverage,
  receipts: readonly Receipt[],
  transactions: readonly (readonly Named[])[],
): void {
  const remaining = transactions.values();
  for (const receipt of receipts) {
    const { refusal } = receipt;
    if (receipt.kind === "transaction") {
      const ops = must(remaining.next().value, "the operations of a transaction");
      noteTransaction(coverage, ops, refusal);
    } else if (refusal === undefined) noteTaken(coverage, receipt.timer.kind);
    else noteRefused(coverage, receipt.timer.kind, refusal.code);
  }
}

/** L-5: operations before a refused one were rolled back and are not counted. */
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

/** How often the transition ended with this refusal code, or with "ok". */
export function timesOf(coverage: Coverage, name: string, code: string): number {
  const { taken = 0, refused } = coverage.get(name) ?? {};
  return code === "ok" ? taken : (refused?.get(code) ?? 0);
}

interface Row {
  readonly module: string;
  readonly name: string;
  readonly number: string;
  readonly declared: readonly string[];
}

type Entries = readonly Pick<Module["timers"][number], "name" | "number" | "codes">[];

/** Rows in number order. Timer numbers get a prefix, because they can equal operation numbers. */
function rowsOf(module: string, entries: Entries, prefix: string): readonly Row[] {
  return entries
    .toSorted((a, b) => a.number - b.number)
    .map(({ name, number, codes }) => ({
      module,
      name,
      number: `${prefix}${number}`,
      declared: [...new Set(codes)],
    }));
}

function rowsOfAll(modules: readonly Module[]): readonly Row[] {
  return [
    { module: "engine", name: ENVELOPE, number: "", declared: ENVELOPE_CODES },
    ...modules.flatMap(({ name, operations, timers }) => [
      ...rowsOf(name, Object.values(operations), ""),
      ...rowsOf(name, timers, "⏱"),
    ]),
  ];
}

/**
 * Lists transitions that never succeeded, declared codes that never occurred, and timers that refused (L-10).
 */
export function gapsOf(coverage: Coverage, modules: readonly Module[]): readonly string[] {
  const never = rowsOfAll(modules).flatMap(({ name, declared }) =>
    ["ok", ...declared]
      .filter((code) => timesOf(coverage, name, code) === 0)
      .map((code) => `${name} never results in ${code}`),
  );
  const timers = modules.flatMap((it) => it.timers.map(({ name }) => name));
  const faults = timers.flatMap((name) =>
    [...(coverage.get(name)?.refused.keys() ?? [])].map((code) => `timer ${name} was refused with ${code}`),
  );
  return [...never, ...faults];
}

/** In number order, without the retired codes. */
const CODES: readonly string[] = catalog.refusals
  .map((it) => it.code)
  .filter((it) => isRefusalCode(catalog, it));

/** Codes that never occurred. */
export function unseenCodes(coverage: Coverage): readonly string[] {
  const seen = new Set([...coverage.values()].flatMap((it) => [...it.refused.keys()]));
  return CODES.filter((code) => !seen.has(code));
}

const HEAD = ["module", "transition", "number", "taken", "refused"];
/** The right-aligned columns. */
const RIGHT_ALIGNED: ReadonlySet<number> = new Set([2, 3]);

/** A declared code that never occurred is shown with a count of 0. */
function refusedText(coverage: Coverage, { name, declared }: Row): string {
  const refused = coverage.get(name)?.refused ?? new Map<string, number>();
  const all = [...new Set([...declared, ...refused.keys()])];
  all.sort((a, b) => CODES.indexOf(a) - CODES.indexOf(b));
  return all.map((code) => `${code} ${refused.get(code) ?? 0}`).join(", ");
}

/** Formats one row per transition, then any other counters, then a summary line. */
export function coverageTable(coverage: Coverage, modules: readonly Module[]): string {
  const known = rowsOfAll(modules);
  const names = new Set(known.map((it) => it.name));
  const others = [...coverage.keys()].filter((name) => !names.has(name)).sort();
  const rows = [...known, ...others.map((name) => ({ module: "", name, number: "", declared: [] }))];
  const cells = rows.map((row) => {
    const taken = `${timesOf(coverage, row.name, "ok")}`;
    return [row.module, row.name, row.number, taken, refusedText(coverage, row)];
  });
  const widths = HEAD.map((_, i) => Math.max(...[HEAD, ...cells].map((row) => row[i]?.length ?? 0)));
  const lines = [HEAD, ...cells].map((row) =>
    row
      .map((cell, i) => (RIGHT_ALIGNED.has(i) ? cell.padStart(widths[i] ?? 0) : cell.padEnd(widths[i] ?? 0)))
      .join("  ")
      .trimEnd(),
  );
  return [...lines, summaryOf(coverage, known)].join("\n");
}

function summaryOf(coverage: Coverage, rows: readonly Row[]): string {
  const transitions = rows.filter((it) => it.name !== ENVELOPE);
  const taken = transitions.filter((it) => timesOf(coverage, it.name, "ok") > 0).length;
  const declared = rows.flatMap(({ name, declared: codes }) => codes.map((code) => ({ name, code })));
  const provoked = declared.filter(({ name, code }) => timesOf(coverage, name, code) > 0).length;
  const refusals = `${provoked} of ${declared.length} declared refusals`;
  return `transitions: ${taken} of ${transitions.length} taken, ${refusals}`;
}
