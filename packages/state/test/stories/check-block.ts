/** Checks that a block's receipts are exactly the transactions and timers that its rows expect, in order. */
import type { Receipt } from "@touchmark/engine";
import { eventsOf } from "../support/ledger.ts";
import { type Fail, firstMismatch, matchesLiteral } from "./literals.ts";
import type { Names } from "./names.ts";
import type { Pattern, Row } from "./parse.ts";

interface Block {
  readonly rows: readonly Row[];
  readonly receipts: readonly Receipt[];
  readonly names: Names;
  readonly failAt: (line: number) => Fail;
}

interface Mismatch {
  readonly line: number;
  readonly message: string;
}

interface LocatedPattern extends Pattern {
  readonly line: number;
}

/** The expectations for one receipt. */
interface ExpectedReceipt {
  readonly line: number;
  /** Undefined for a transaction. */
  readonly timer: LocatedPattern | undefined;
  readonly refused: (LocatedPattern & { readonly operationIndex: number }) | undefined;
  readonly events: LocatedPattern[];
  readonly row: Row;
}

/** Groups a row's outcomes by receipt. A transaction that lists only events is expected to succeed. */
function expectedReceipts(row: Row, fail: Fail): readonly ExpectedReceipt[] {
  const all: ExpectedReceipt[] = [];
  for (const { line, operationIndex, outcome } of row.outcomes) {
    if (outcome.is === "event") {
      const expected = all.at(-1) ?? { line, timer: undefined, refused: undefined, events: [], row };
      if (all.length === 0) all.push(expected);
      expected.events.push({ ...outcome, line });
      continue;
    }
    if (outcome.is !== "runs" && all.some((it) => it.timer === undefined))
      fail("a transaction has one result, which must come before its events");
    const timer = outcome.is === "runs" ? { ...outcome, line } : undefined;
    const refused = outcome.is === "refused" ? { ...outcome, line, operationIndex } : undefined;
    all.push({ line, timer, refused, events: [], row });
  }
  const hasTransaction = all.some((it) => it.timer === undefined);
  if (row.operations.length > 0 && !hasTransaction) fail("missing result: write ok or a refusal code");
  if (row.operations.length === 0 && hasTransaction)
    fail("an event in a clock row must follow the timer that emits it");
  return all;
}

export function checkBlock({ rows, receipts, names, failAt }: Block): Mismatch | undefined {
  const expected = rows.flatMap((row) => expectedReceipts(row, failAt(row.line)));
  for (const [i, it] of expected.entries()) {
    const receipt = receipts[i];
    if (receipt === undefined)
      return { line: it.line, message: `expected ${nameOf(it)}, but nothing else ran` };
    const mismatch = checkReceipt(it, receipt, names, failAt);
    if (mismatch !== undefined) return mismatch;
  }
  const extra = receipts[expected.length];
  const line = rows.at(-1)?.line ?? 0;
  return extra === undefined ? undefined : { line, message: `unexpected ${describeReceipt(extra, names)}` };
}

function nameOf({ timer }: ExpectedReceipt): string {
  return timer === undefined ? "transaction" : `timer ${timer.name}`;
}

function checkReceipt(
  expected: ExpectedReceipt,
  receipt: Receipt,
  names: Names,
  failAt: (line: number) => Fail,
): Mismatch | undefined {
  const { line, timer } = expected;
  const isWrongKind = receipt.kind === "timer" ? receipt.timer.kind !== timer?.name : timer !== undefined;
  if (isWrongKind)
    return { line, message: `expected ${nameOf(expected)}, got ${describeReceipt(receipt, names)}` };
  if (receipt.kind === "timer" && timer !== undefined) {
    const name = firstMismatch(timer.fields, receipt.timer, names.readings, failAt(line));
    if (name !== undefined)
      return { line, message: `${timer.name} ran with ${name}=${names.show(receipt.timer[name])}` };
    if (receipt.refusal !== undefined) return { line, message: describeReceipt(receipt, names) };
  }
  return checkRefusal(expected, receipt, names, failAt) ?? checkEvents(expected, receipt, names, failAt);
}

function checkRefusal(
  { line, refused, row }: ExpectedReceipt,
  receipt: Receipt,
  names: Names,
  failAt: (line: number) => Fail,
): Mismatch | undefined {
  const { refusal } = receipt;
  if (refused === undefined)
    return refusal === undefined ? undefined : { line, message: describeReceipt(receipt, names) };
  const fail = failAt(refused.line);
  if (refusal === undefined || refusal.code !== refused.name)
    return {
      line: refused.line,
      message: `expected ${refused.name}, got ${describeReceipt(receipt, names)}`,
    };
  if (row.operations.some((it) => it.creates.length > 0))
    fail("a refused transaction creates nothing: remove the ->");
  const operationIndex = operationRowOf(row, refusal.opIndex ?? 0);
  if (operationIndex !== refused.operationIndex)
    return { line: refused.line, message: `the refusal came from operation ${operationIndex + 1}` };
  for (const [name, literal] of refused.fields) {
    const actual = refusal.data.find((it) => it.name === name)?.value.value;
    if (!matchesLiteral(literal, actual, names.readings, fail))
      return {
        line: refused.line,
        message: `${name} is ${names.show(actual)}: ${describeReceipt(receipt, names)}`,
      };
  }
  return undefined;
}

/** The index of the row that an operation came from. One row can repeat its operation. */
function operationRowOf({ operations }: Row, opIndex: number): number {
  let before = 0;
  return operations.findIndex(({ times }) => {
    before += times;
    return opIndex < before;
  });
}

/** The expected events must occur in order. Other events may come between them. */
function checkEvents(
  { events }: ExpectedReceipt,
  receipt: Receipt,
  names: Names,
  failAt: (line: number) => Fail,
): Mismatch | undefined {
  let from = 0;
  for (const { line, name, fields } of events) {
    const fail = failAt(line);
    const rest = receipt.events.slice(from);
    const found = rest.findIndex(
      (it) => it.kind === name && firstMismatch(fields, it, names.readings, fail) === undefined,
    );
    if (found < 0) {
      const seen = receipt.events.map((it) => names.show(it)).join(", ");
      return { line, message: `no matching ${name} event in ${seen === "" ? "an empty list" : seen}` };
    }
    from += found + 1;
  }
  return undefined;
}

function describeReceipt(receipt: Receipt, names: Names): string {
  const subject = receipt.kind === "timer" ? `timer ${names.show(receipt.timer)}` : "transaction";
  const { refusal } = receipt;
  if (refusal === undefined) return `${subject}: ok ${eventsOf(receipt).join(" ")}`.trimEnd();
  const details = refusal.data.map((it) => ` ${it.name}=${names.show(it.value.value)}`);
  const at = refusal.opIndex === undefined ? "" : ` (operation ${refusal.opIndex + 1})`;
  return `${subject}: ${refusal.code}${details.join("")}${at}`;
}
