/** 7. Work is paid for and bounded, also when it is queued for later. */
import type { Deal } from "../deal.ts";
import { COMPANIES, companyOf, STAFF } from "../network.ts";
import { tryReports } from "../trials.ts";
import { sum } from "../values.ts";
import type { Step } from "../world.ts";
import type { Violation } from "./oracle.ts";

/** What an empty block writes, with a margin. */
const BLOCK_BYTES = 1_024;
/** More than any report costs in an episode without attackers. */
const ORDINARY_BYTES = 256 * 1_024;

function charged(steps: readonly Step[], companies: readonly string[]): number {
  return sum(steps, (step) => sum(companies, (it) => step.after.chargedSince(step.before, it)));
}

function* checkPaid(steps: readonly Step[], payers: readonly string[], name: string): Iterable<Violation> {
  // Imports have an allowance of their own.
  const written = sum(
    steps.filter((it) => !it.after.hasImportedSince(it.before)),
    (it) => it.bytesWritten - BLOCK_BYTES,
  );
  const paid = charged(steps, payers);
  if (written > paid)
    yield { outcome: `${name} writes more than anyone pays for`, details: `${written} bytes for ${paid}` };
}

export function* work(deal: Deal): Iterable<Violation> {
  const { world, victims, scenario } = deal;
  const senders = world.steps.flatMap(({ request }) => (request?.isMove ? companyOf(request.by) : []));
  const payers = [...new Set([...COMPANIES, ...scenario.hostile, STAFF, ...senders])];
  const attackers = payers.filter((it) => !victims.includes(it));
  for (const fault of world.faults) yield { outcome: "a handler throws an exception", details: fault };
  if (world.isBusy) yield { outcome: "queued work does not end", details: "" };
  for (const { before, after } of deal.isOver ? [] : deal.attacks) {
    const steps = after.steps.slice(before.steps.length);
    // Timers that fall due in a wait were paid for earlier, and so was work that was already queued.
    if (before.isBusy || after.now >= before.inDays(1)) continue;
    yield* checkPaid(steps, payers, "an attack");
    if (steps.some((it) => it.request !== undefined && !deal.isHostile(companyOf(it.request.by)))) continue;
    for (const victim of victims) {
      const bytes = Math.max(
        charged(steps, [victim]),
        after.view.storedBytes(victim) - before.view.storedBytes(victim),
      );
      if (bytes > 0)
        yield {
          outcome: "a company is charged for the operations of another",
          details: `${victim} pays ${bytes} bytes`,
        };
    }
  }
  const invested = charged(world.steps, attackers);
  for (const { name, by, warning, world: copy } of tryReports(deal)) {
    if (warning === undefined) continue;
    const steps = copy.steps.slice(world.steps.length);
    yield* checkPaid(steps, [...new Set([...payers, by])], name);
    if (copy.isBusy) yield { outcome: `${name} does not finish spreading`, details: by };
    const cost = charged(steps, victims);
    if (cost > (victims.includes(by) ? ORDINARY_BYTES + invested : 0))
      yield {
        outcome: `${name} costs honest companies more than the attackers`,
        details: `${cost} bytes against ${invested}`,
      };
  }
}
