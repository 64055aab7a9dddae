/** Whether a block came to what its rows say: transactions and timers in this order, and nothing else. */
import type { Receipt } from "../../src/engine/receipt.ts";
import { eventsOf } from "../support/ledger.ts";
import type { Names } from "./names.ts";
import type { Act, Claim } from "./parse.ts";
import { amissOf, type Complain, isAsWritten } from "./written.ts";

interface Block {
  readonly acts: readonly Act[];
  readonly receipts: readonly Receipt[];
  readonly names: Names;
  readonly complainAt: (line: number) => Complain;
}

interface Amiss {
  readonly line: number;
  readonly why: string;
}

interface Placed extends Claim {
  readonly line: number;
}

/** One receipt as it is told. */
interface Told {
  readonly line: number;
  /** The timer; none for a transaction. */
  readonly timer: Placed | undefined;
  readonly refused: (Placed & { readonly deed: number }) | undefined;
  readonly events: Placed[];
  readonly act: Act;
}

/** A transaction of which only events are told is ok. */
function toldIn(act: Act, complain: Complain): readonly Told[] {
  const all: Told[] = [];
  for (const { line, deed, outcome } of act.outcomes) {
    if (outcome.is === "event") {
      const told = all.at(-1) ?? { line, timer: undefined, refused: undefined, events: [], act };
      if (all.length === 0) all.push(told);
      told.events.push({ ...outcome, line });
      continue;
    }
    if (outcome.is !== "runs" && all.some((it) => it.timer === undefined))
      complain("a transaction comes to one thing, and its events stand behind it");
    const timer = outcome.is === "runs" ? { ...outcome, line } : undefined;
    const refused = outcome.is === "refused" ? { ...outcome, line, deed } : undefined;
    all.push({ line, timer, refused, events: [], act });
  }
  const isTold = all.some((it) => it.timer === undefined);
  if (act.deeds.length > 0 && !isTold) complain("what comes out of it? ok, or a code");
  if (act.deeds.length === 0 && isTold) complain("an event belongs to what runs before it");
  return all;
}

export function judgeBlock({ acts, receipts, names, complainAt }: Block): Amiss | undefined {
  const told = acts.flatMap((act) => toldIn(act, complainAt(act.line)));
  for (const [i, it] of told.entries()) {
    const receipt = receipts[i];
    if (receipt === undefined) return { line: it.line, why: `${nameOf(it)} is told, and doesn't happen` };
    const amiss = judge(it, receipt, names, complainAt);
    if (amiss !== undefined) return amiss;
  }
  const more = receipts[told.length];
  const line = acts.at(-1)?.line ?? 0;
  return more === undefined ? undefined : { line, why: `${shown(more, names)}, and no row says so` };
}

function nameOf({ timer }: Told): string {
  return timer === undefined ? "the transaction" : `runs ${timer.name}`;
}

function judge(
  told: Told,
  receipt: Receipt,
  names: Names,
  complainAt: (line: number) => Complain,
): Amiss | undefined {
  const { line, timer } = told;
  const isOther = receipt.kind === "timer" ? receipt.timer.kind !== timer?.name : timer !== undefined;
  if (isOther) return { line, why: `${nameOf(told)} is told, but ${shown(receipt, names)}` };
  if (receipt.kind === "timer" && timer !== undefined) {
    const name = amissOf(timer.facts, receipt.timer, names.readings, complainAt(line));
    if (name !== undefined)
      return { line, why: `${timer.name} with ${name}=${names.show(receipt.timer[name])}` };
    if (receipt.refusal !== undefined) return { line, why: shown(receipt, names) };
  }
  return judgeRefusal(told, receipt, names, complainAt) ?? judgeEvents(told, receipt, names, complainAt);
}

function judgeRefusal(
  { line, refused, act }: Told,
  receipt: Receipt,
  names: Names,
  complainAt: (line: number) => Complain,
): Amiss | undefined {
  const { refusal } = receipt;
  if (refused === undefined) return refusal === undefined ? undefined : { line, why: shown(receipt, names) };
  const complain = complainAt(refused.line);
  if (refusal === undefined || refusal.code !== refused.name)
    return { line: refused.line, why: `${refused.name} is told, but ${shown(receipt, names)}` };
  if (act.deeds.some((it) => it.makes.length > 0)) complain("what is refused makes nothing");
  const deed = deedOf(act, refusal.opIndex ?? 0);
  if (deed !== refused.deed)
    return { line: refused.line, why: `it is operation ${deed + 1} that is refused` };
  for (const [name, written] of refused.facts) {
    const fact = refusal.data.find((it) => it.name === name)?.value.value;
    if (!isAsWritten(written, fact, names.readings, complain))
      return { line: refused.line, why: `${name} is ${names.show(fact)}: ${shown(receipt, names)}` };
  }
  return undefined;
}

/** The place of the row to which an operation of the transaction belongs. */
function deedOf({ deeds }: Act, opIndex: number): number {
  let before = 0;
  return deeds.findIndex(({ times }) => {
    before += times;
    return opIndex < before;
  });
}

/** The events that are told come in this order; others may stand between them. */
function judgeEvents(
  { events }: Told,
  receipt: Receipt,
  names: Names,
  complainAt: (line: number) => Complain,
): Amiss | undefined {
  let from = 0;
  for (const { line, name, facts } of events) {
    const complain = complainAt(line);
    const rest = receipt.events.slice(from);
    const found = rest.findIndex(
      (it) => it.kind === name && amissOf(facts, it, names.readings, complain) === undefined,
    );
    if (found < 0) {
      const seen = receipt.events.map((it) => names.show(it)).join(", ");
      return { line, why: `${name} isn't there as told, but ${seen === "" ? "nothing" : seen}` };
    }
    from += found + 1;
  }
  return undefined;
}

function shown(receipt: Receipt, names: Names): string {
  const what = receipt.kind === "timer" ? `${names.show(receipt.timer)} runs` : "the transaction";
  const { refusal } = receipt;
  if (refusal === undefined) return `${what}: ok ${eventsOf(receipt).join(" ")}`.trimEnd();
  const facts = refusal.data.map((it) => ` ${it.name}=${names.show(it.value.value)}`);
  const at = refusal.opIndex === undefined ? "" : ` (operation ${refusal.opIndex + 1})`;
  return `${what}: ${refusal.code}${facts.join("")}${at}`;
}
