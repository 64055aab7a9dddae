/** Chooses the hostile moves of one episode. It knows the operations, but no attack. */
import { DAY, must, type Prng, SECOND } from "@touchmark/core";
import type { Named } from "../../src/engine/registry.ts";
import { Arguments, recordsOfKind, SHAPES, weighted } from "./arguments.ts";
import type { Coverage } from "./coverage.ts";
import { type Deal, MISSING, STAFF_LIMIT } from "./deal.ts";
import type { Move } from "./episode.ts";
import { companyOf, machineKeyOf, STAFF } from "./network.ts";
import { PLAUSIBLE } from "./plausible.ts";
import { hasUnits, isMadeToOrder, type Scenario } from "./scenario.ts";
import { textsIn } from "./values.ts";
import { isWellFormed, OK, type Request } from "./world.ts";

/** An episode concentrates on two of these areas. The number is the area's weight. */
const AREAS: readonly (readonly [RegExp, number])[] = [
  [/^(lot\.(split|merge|lose|restore|count|register|import|withdraw)|piece\.|delivery\.(send|takeBack))/, 5],
  [/^(batch\.reverse|job\.(declare|amend)|lot\.(split|merge)|piece\.)/, 5],
  [/^(job|part|kit)\./, 2],
  [
    /^(lot\.(inspect|decide|resolve|quarantine|release|block|unblock)|batch\.inspect|certificate\.|assessor\.)/,
    4,
  ],
  [/^(shipment|credit)\./, 5],
  [
    /^(purchase\.|credit\.|invoice\.|receivable\.|advance\.|shipment\.adjust|pay\.(transfer|hold|post|void|redeem))/,
    3,
  ],
  [/^(recall|piece)\./, 4],
  [/^(unit|piece)\./, 3],
  [/^(order|advance)\./, 2],
  [/^(rfq|offer|rateCard|reward)\./, 1],
  [
    /^(seal\.(?!prove|reportClone)|core\.|warranty\.|contract\.|service\.|arbiter\.|code\.register|unit\.(offer|accept|refurbish))/,
    2,
  ],
  [
    /^(participant\.(grant|withdraw|affiliate|separate|suspend|reinstate|close)|programme\.|licence\.|design\.(reprice|offer|accept|retire|contest|resolve|appeal)|machine\.(suspend|retire|offer|accept))/,
    1,
  ],
];

export const KINDS = Object.keys(SHAPES).filter((kind) => AREAS.some(([area]) => area.test(kind)));

/** The operations of offices that belong to no party. They act on request, but never rule on the deal's own order. */
const OFFICES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/\.rule$|^seal\.clear|^design\.resolve/, ["Arb", "Backup"]],
  [/^seal\.provision/, ["SealIss"]],
  [/^seal\.attest/, ["Ivo"]],
];

/** What a hostile party with a special role does most. */
const SPECIALITIES: Readonly<Record<string, RegExp>> = {
  Reg: /^participant\./,
  Cert: /^(certificate|programme)\.|block$/,
  Lab: /^certificate\.|inspect$|^lot\.resolve/,
  SealIss: /^seal\./,
  Designer: /^(design|licence)\./,
};

/** These are rarely refused, so they would crowd out the operations on the episode's goods. */
const ALWAYS_POSSIBLE =
  /^(pay|part|machine|assessor|rateCard)\.|\.(note|fingerprint|provision|import|register|create|place|quarantine|assignMarket)$/;

const KINDS_TRIED_MAX = 14;
const CANDIDATES = 4;
const REPETITIONS = [2, 3, 17, 17, 17, 33, 70];
const WAITS = [2n, 2n, 4n, 15n, 31n, 100n].map((days) => days * DAY);
const CHANCE = {
  beforeGoods: 0.15,
  beforeSale: 0.45,
  afterSale: 0.7,
  plausible: 0.9,
  mutate: 0.2,
  join: 0.15,
  repeat: 0.07,
  rush: 0.15,
  wait: 0.07,
};
const WEIGHT = { area: 25, typicalArea: 2.5, newRecord: 8, newPair: 2, refused: 0.4, alwaysPossible: 0.25 };

type Signer = Pick<Request, "by" | "for">;

/** The kinds of record that each operation cannot do without. */
const NEEDS = new Map(
  KINDS.map((kind) => [
    kind,
    Object.values(SHAPES[kind] ?? {}).flatMap((it) => (it.kind === "id" && it.of !== "acct" ? it.of : [])),
  ]),
);
const ID_KINDS = [...new Set([...NEEDS.values()].flat())];

/** Early attacks often end the deal, and leave no victim. */
function attackChance(deal: Deal): number {
  const owners = [...deal.world.view.goods.values()].map((it) => it.owner);
  if (owners.includes("Buyer")) return CHANCE.afterSale;
  const isInvolved =
    deal.order !== MISSING || owners.some((it = "") => it !== "Rival" && !deal.victims.includes(it));
  return isInvolved ? CHANCE.beforeSale : CHANCE.beforeGoods;
}

export class Attacker {
  readonly moves: Move[] = [];
  private readonly prng: Prng;
  private readonly coverage: Coverage;
  private readonly preferred: ReadonlySet<string>;

  constructor(prng: Prng, coverage: Coverage, { hostile, form, deal }: Scenario) {
    this.prng = prng;
    this.coverage = coverage;
    const typical = [
      ...(hasUnits(form) ? ["unit.offer"] : ["lot.split"]),
      ...(isMadeToOrder(deal) ? ["order.ship"] : ["credit.issue"]),
    ];
    const area = () =>
      weighted(
        prng,
        AREAS,
        ([it, weight]) => weight * (typical.some((kind) => it.test(kind)) ? WEIGHT.typicalArea : 1),
      )?.[0];
    const areas = [area(), area(), ...hostile.map((it) => SPECIALITIES[it])];
    this.preferred = new Set(KINDS.filter((kind) => areas.some((it) => it?.test(kind))));
  }

  /** The caller applies each move before it asks for the next. */
  *movesAt(stage: string, deal: Deal): Iterable<Move> {
    const { prng } = this;
    const refusals = new Map<string, number>();
    for (let left = prng.chance(attackChance(deal)) ? prng.between(2, 8) : 0; left > 0; left--) {
      const first = this.find(deal, refusals);
      if (first === undefined) return;
      const request =
        (prng.chance(CHANCE.join) ? this.find(deal, new Map(refusals), first) : undefined) ?? first;
      const usualPause = prng.chance(CHANCE.rush) ? 0n : SECOND;
      const move = {
        ...request,
        stage,
        times: prng.chance(CHANCE.repeat) ? prng.pick(REPETITIONS) : 1,
        pause: prng.chance(CHANCE.wait) ? prng.pick(WAITS) : usualPause,
      };
      this.moves.push(move);
      yield move;
    }
  }

  /** Finds a transaction that the ledger accepts. With `start`, it adds an operation to that transaction. */
  private find(deal: Deal, refusals: Map<string, number>, start?: Request): Request | undefined {
    const latest = deal.world.steps.findLast((it) => it.accepted.length > 0);
    const focus = textsIn(start?.ops ?? [latest?.accepted, latest?.events]);
    const weights = this.weights(deal, focus, (start?.ops ?? latest?.accepted)?.at(-1)?.kind ?? "");
    const trial = deal.world.fork();
    for (let tries = 0; tries < KINDS_TRIED_MAX; tries++) {
      const kind = must(
        weighted(
          this.prng,
          KINDS,
          (it) => (weights.get(it) ?? 0) * WEIGHT.refused ** (refusals.get(it) ?? 0),
        ),
        "an operation",
      );
      const candidates = Array.from({ length: CANDIDATES }, (_, index) => {
        const signer = start ?? this.signer(deal, kind);
        const op = this.operation(
          kind,
          new Arguments(this.prng, deal, signer.for ?? companyOf(signer.by), focus),
        );
        const cap =
          signer.by === STAFF && deal.scenario.staff?.role === "integration"
            ? [{ kind: "pay.cap", cost: STAFF_LIMIT }]
            : [];
        return op === undefined
          ? []
          : {
              ...signer,
              isMove: true,
              label: `move ${this.moves.length}/${index}`,
              ops: [...(start?.ops ?? cap), op],
            };
      }).flat();
      const codes =
        candidates.length === 0 ? [] : trial.block(candidates).map((it) => it.refusal?.code ?? OK);
      const found =
        candidates[
          codes.findIndex((it) => it === OK || it === "WARNING_UNACKNOWLEDGED" || it === "HANDLER_FAULT")
        ];
      if (found !== undefined) return found;
      refusals.set(kind, (refusals.get(kind) ?? 0) + 1);
    }
    return undefined;
  }

  /** Prefers the episode's areas, the records of the last transaction, new pairs and rare operations. */
  private weights(deal: Deal, focus: ReadonlySet<string>, previous: string): ReadonlyMap<string, number> {
    const records = new Map(ID_KINDS.map((it) => [it, recordsOfKind(deal, it)]));
    const recent = ID_KINDS.filter(
      (it) =>
        !["lot", "unit", "vers", "mach", "stnd", "prog"].includes(it) &&
        records.get(it)?.some(([id]) => focus.has(String(id))),
    );
    return new Map(
      [...NEEDS].map(([kind, needs]) => {
        if (needs.some((it) => records.get(it)?.length === 0)) return [kind, 0];
        const uses = this.moves.filter((it) => it.ops.at(-1)?.kind === kind).length;
        const isNewPair = this.coverage.pairs.has(kind) && !this.coverage.has(previous, kind);
        const weight =
          (this.preferred.has(kind) ? WEIGHT.area : 1) *
          (needs.some((it) => recent.includes(it)) ? WEIGHT.newRecord : 1) *
          (isNewPair ? WEIGHT.newPair : 1);
        return [kind, (weight * (ALWAYS_POSSIBLE.test(kind) ? WEIGHT.alwaysPossible : 1)) / (1 + uses)];
      }),
    );
  }

  private signer({ scenario: { staff, hostile } }: Deal, kind: string): Signer {
    const office = OFFICES.find(([pattern]) => pattern.test(kind));
    if (office !== undefined) return { by: this.prng.pick(office[1]) };
    // A company's machine starts the jobs that its staff have opened.
    if (staff !== undefined && kind === "job.start") return { by: machineKeyOf(staff.of) };
    if (staff !== undefined && this.prng.chance(/receive|accept|confirm/.test(kind) ? 0.5 : 0.95))
      return { by: STAFF, for: staff.of };
    const company = must(
      weighted(this.prng, hostile, (it) => (it === "Rival" && !/receive|accept|fund/.test(kind) ? 1 : 8)),
      "an attacker",
    );
    return { by: /^job\.(start|step)/.test(kind) ? machineKeyOf(company) : company };
  }

  private operation(kind: string, draw: Arguments): Named | undefined {
    const shapes = must(SHAPES[kind], kind);
    const plausible =
      kind === "seal.attest" || this.prng.chance(CHANCE.plausible) ? PLAUSIBLE[kind] : undefined;
    const given = plausible === undefined ? {} : plausible(draw, draw.deal.world);
    if (given === undefined) return undefined;
    const others = Object.entries(shapes).filter(
      ([name, it]) => !(name in given) && (plausible === undefined || it.kind !== "optional"),
    );
    const known = Object.entries(given).filter(([name]) => name in shapes);
    const op: Record<string, unknown> & Named = {
      ...Object.fromEntries(known),
      ...draw.fields(Object.fromEntries(others)),
      kind,
    };
    if (plausible !== undefined && kind !== "seal.attest" && this.prng.chance(CHANCE.mutate)) {
      const [name, shape] = this.prng.pick(Object.entries(shapes));
      op[name] = draw.value(name, shape.kind === "optional" ? shape.of : shape);
    }
    return isWellFormed(op) && !(kind === "order.rule" && op["order"] === draw.deal.order) ? op : undefined;
  }
}
