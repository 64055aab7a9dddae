/** With equal weights for 300 operations, few would meet on one record. A walk's seed selects one area. */
import { must, Quantity } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { valueAt } from "../../../../../test/support/unknown-values.ts";
import type { Op } from "../../../src/ledger/ledger.ts";
import { jobs, lots, units } from "../../../src/records/all.ts";
import { ALL_ACTIONS } from "../actions/all.ts";
import { isSame, type WalkAction, type World } from "../world.ts";

/** An operation, or one use of it, that a short walk would rarely reach by chance. */
export interface Target {
  readonly name: string;
  draw(world: World): WalkAction | undefined;
  matches(op: Named): boolean;
}

export interface Area {
  /** Without it, the walk uses the themes of the ordinary walk, which cover every module. */
  readonly operations?: RegExp;
  readonly targets?: readonly Target[];
}

function anyUse(...kinds: readonly Op["kind"][]): readonly Target[] {
  return kinds.map((kind) => ({ name: kind, draw: ALL_ACTIONS[kind][1], matches: (op) => op.kind === kind }));
}

function oneUse(kind: Op["kind"], use: string, matches: Target["matches"]): Target {
  return {
    name: `${kind} (${use})`,
    draw: ALL_ACTIONS[kind][1],
    matches: (op) => op.kind === kind && matches(op),
  };
}

/** OP-6 */
const OFFER_OF_DELIVERY: Target = {
  name: "shipment.despatch (delivered lot)",
  draw: ALL_ACTIONS["delivery.takeBack"][1],
  matches: (op) => op.kind === "shipment.despatch",
};

/** The ordinary walk recalls several jobs only if one has made units. */
const RECALL_OF_JOBS: Target = {
  name: "recall.open (jobs)",
  draw(world) {
    const maker = world.pickMatching(jobs, () => true)?.[1].maker;
    const ids = world.all(jobs).flatMap(([id, it]) => (isSame(it.maker, maker) ? [id] : []));
    const notice = { reason: "Defect", notice: undefined, certificates: [] };
    return maker && world.by(maker, { kind: "recall.open", source: { kind: "jobs", ids }, ...notice });
  },
  matches: (op) => op.kind === "recall.open",
};

/** The ordinary walk amends only batches. */
const AMENDMENT_OF_UNITS: Target = {
  name: "job.amend (units)",
  draw(world) {
    const job = world.pickMatching(units, (it) => it.batch === undefined)?.[1].job;
    if (job === undefined)
      return ALL_ACTIONS[world.pick(["job.open", "job.start", "job.produce"] as const)][1](world);
    const { maker, status } = must(world.find(jobs, job), "a job");
    if (status === "RUNNING") return world.by(maker, { kind: "job.close", job });
    const [lot] = world.pickMatching(lots, (it) => isSame(it.owner, maker)) ?? [];
    if (lot === undefined) return undefined;
    const change = { added: [{ lot, quantity: Quantity.of(1) }], returned: [] };
    return world.by(maker, { kind: "job.amend", job, batch: undefined, reason: "Mistake", ...change });
  },
  matches: (op) => op.kind === "job.amend" && op["batch"] === undefined,
};

const AREAS = {
  stock: {
    operations:
      /^(?:part\.register|lot\.(?:import|split|merge)|shipment\.(?:despatch|receive)|piece\.|recall\.)/,
  },
  production: { operations: /^job\.|^part\.(?:register|share)|^lot\.import/, targets: [AMENDMENT_OF_UNITS] },
  batches: {
    operations: /^(?:part|batch)\.|^job\.declare|^lot\.(?:import|split)|^recall\.(?:open|withdraw)/,
  },
  certification: {
    operations: /^(?:lot|assessor|certificate|recall)\.|^(?:part|machine)\.register/,
    targets: anyUse("lot.inspect", "lot.decide", "lot.resolve", "lot.count", "lot.restore"),
  },
  shipping: { operations: /^(?:shipment|purchase|assessor|batch|lot|piece)\.|^job\.declare|^part\.register/ },
  service: {
    operations: /^(?:core|warranty|piece)\.|^part\.register|^lot\.import|^participant\.(?:suspend|reinstate)/,
  },
  units: { operations: /^(?:unit|piece|recall|service|contract|seal)\.|^part\.register|^lot\.import/ },
  partners: {
    operations:
      /^(?:partner\.|delivery\.|part\.register|lot\.(?:import|merge|release|count|inspect)|recall\.open|shipment\.(?:receive|handOver|takeBack|allowReversal))/,
    targets: [
      ...anyUse("partner.record", "delivery.send", "delivery.takeBack", "delivery.replaceLink"),
      OFFER_OF_DELIVERY,
      ...anyUse("shipment.allowReversal"),
      oneUse("shipment.takeBack", "reversal", (op) => op["reason"] !== undefined),
    ],
  },
  corrections: {
    operations:
      /^(?:batch\.|job\.(?:declare|amend)|shipment\.(?:despatch|receive)|part\.(?:register|correct|setBill|approveDeviation)|lot\.(?:import|count|restore|inspect)|recall\.open)/,
    targets: [
      ...anyUse("batch.reverse", "job.amend", "part.correct", "part.approveDeviation"),
      oneUse("job.declare", "deviation", (op) => valueAt(op, "output", "deviation") !== undefined),
      RECALL_OF_JOBS,
    ],
  },
  returns: {
    operations:
      /^(?:credit\.|shipment\.(?:despatch|receive|adjust)|purchase\.(?:create|confirm)|receivable\.(?:offer|accept)|part\.register|lot\.import)/,
    targets: [
      ...anyUse("credit.issue"),
      ...["return", "lower", "raise"].map((it) =>
        oneUse("shipment.adjust", it, (op) => op["purpose"] === it),
      ),
    ],
  },
  themes: {},
} satisfies Record<string, Area>;

export type AreaName = keyof typeof AREAS;
export const AREA_NAMES: readonly string[] = Object.keys(AREAS);

export function areaOf(seed: number): Area {
  return must(Object.values<Area>(AREAS)[seed % AREA_NAMES.length], "an area");
}
