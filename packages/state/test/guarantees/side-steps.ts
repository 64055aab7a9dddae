import { DAY, HOUR } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { keyOf } from "../support/parties.ts";
import type { Deal } from "./deal.ts";
import { DOCUMENT } from "./network.ts";
import { type Fields, hex, textsIn } from "./values.ts";
import { type LedgerEvent, OK } from "./world.ts";

/** Starts the name of each stage. The rest starts with the kind of the step's operation. */
export const SIDE_STAGE = "after ";
/** The steps that a stalling party leaves out. */
const DUTIES = /\.(reveal|choose|answer|close|return|acceptReturn|refund)$/;
const ARBITERS = ["Arb", "Backup"];
/** An arbiter looks at its cases at this interval, so many times. */
const ARBITER_INTERVAL = 3n * DAY + HOUR;
const ARBITER_VISITS = 8;
export const HOUR_METER = { meter: "hours", maxRate: { amount: 1, per: HOUR } };

export type Stages<Result = void> = Generator<string, Result>;

function labelOf(by: string, op: Named): string {
  return [...textsIn([op.kind, by, op])].join(" ");
}

/** Returns the id of the record in this field of the step's events, which then belongs to the deal. */
export function* step(deal: Deal, by: string, op: Named, field = ""): Stages<string | undefined> {
  if (deal.scenario.isStalling && deal.isHostile(by) && DUTIES.test(op.kind)) return undefined;
  const label = labelOf(by, op);
  const { accepted = [], events = [] } = deal.act(by, label, op).steps.at(-1) ?? {};
  if (accepted.length === 0) return undefined;
  const id = events.map((it: Fields) => it[field]).find((it) => typeof it === "string");
  if (id !== undefined) deal.records.add(id);
  yield SIDE_STAGE + label;
  return id;
}

/**
 * The arbiter that gets the case sends the operations, unless the scenario's arbiters never decide.
 * While it waits, the attackers may act after a draw of an arbiter and after the event `opening`.
 */
export function* arbitrate(
  deal: Deal,
  round: string,
  ruling: Named | readonly Named[],
  opening: LedgerEvent["kind"] = "arbiter.drawn",
): Stages {
  const ops = [ruling].flat();
  const { world, scenario } = deal;
  if (scenario.disputes === "undecided") return;
  for (let visit = 0; visit < ARBITER_VISITS; visit++) {
    const label = `${ops.at(-1)?.kind} ${round} ${visit}`;
    const hasRuled = ARBITERS.some((by) => world.submit({ by, label: `${label} ${by}`, ops }) === OK);
    if (!hasRuled) world.wait(ARBITER_INTERVAL);
    if (hasRuled || (world.last("arbiter.drawn") ?? world.last(opening)) !== undefined)
      yield SIDE_STAGE + label;
    if (hasRuled) return;
  }
}

export function productOwner({ scenario }: Deal): string {
  return scenario.product === "part" ? "Maker" : "Designer";
}

export function verdict({ scenario }: Deal) {
  return { upheld: scenario.disputes === "upheld", digest: DOCUMENT };
}

export function* bindMeter(deal: Deal, owner: string, unit: string): Stages {
  const until = deal.world.inDays(100);
  deal.act(owner, `authorise ${unit}`, { kind: "service.authorise", unit, organisation: "Cert", until });
  const values = [{ meter: "hours", value: 0 }];
  yield* step(deal, "Cert", { kind: "meter.bind", unit, key: hex(keyOf("meter")), values });
}

/** The latest accepted operation of this kind on the record. */
export function sent({ world }: Deal, kind: string, id: string) {
  return world.steps
    .flatMap((it) => it.accepted)
    .findLast((it) => it.kind === kind && Object.values(it).includes(id));
}
