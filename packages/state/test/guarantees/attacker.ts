/** Chooses the hostile moves of one episode. It knows the operations, but no attack. */

import { isDeepStrictEqual } from "node:util";
import { DAY, must, type Prng, SECOND } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { Arguments, type Focus, recordsOfKind, SHAPES, weighted } from "./arguments.ts";
import type { Coverage } from "./coverage.ts";
import { type Deal, LAST_STAGE, MISSING, STAFF_LIMIT } from "./deal.ts";
import { DECISION_STAGE } from "./decisions.ts";
import { SEARCH_DOMAINS } from "./domains.ts";
import type { Move } from "./episode.ts";
import { hasUnits } from "./forms.ts";
import { companyOf, machineKeyOf, NETWORK, STAFF } from "./network.ts";
import { NOTICE_ENDS } from "./notices.ts";
import { giveAway, offerCustody, takeCustody } from "./operations.ts";
import { ORDER_STAGE } from "./orders.ts";
import { PLAUSIBLE } from "./plausible.ts";
import { ROUTINES } from "./routines.ts";
import { isMadeToOrder, requiresCertificate, type Scenario } from "./scenario.ts";
import { SIDE_STAGE } from "./side-steps.ts";
import { textsIn } from "./values.ts";
import { eventsOf, isWellFormed, OK, type Request, type Step } from "./world.ts";

/** Matches what the pattern matches, and the operations of the side deals that optional domains declare. */
function withDomainNouns({ source }: RegExp): RegExp {
  const nouns = SEARCH_DOMAINS.flatMap((it) => (it.noun === undefined ? [] : `^${it.noun}\\.`));
  return new RegExp([source, ...nouns].join("|"));
}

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
  [/^(rfq|offer|rateCard)\./, 1],
  [
    /^(file\.(remove|setFee|restrict|request|challenge|rule)|channel\.(deposit|close|requestClose|settle|rule))$/,
    0,
  ],
  [
    withDomainNouns(
      /^(seal\.|meter\.|warranty\.|service\.|arbiter\.|code\.register|unit\.(offer|accept|refurbish))/,
    ),
    2,
  ],
  [
    /^(participant\.(grant|withdraw|affiliate|separate|suspend|reinstate|close)|programme\.|licence\.|design\.(reprice|offer|accept|retire|contest|resolve|appeal)|machine\.(suspend|retire|offer|accept))/,
    1,
  ],
];

export const KINDS = Object.keys(SHAPES).filter((kind) => AREAS.some(([area]) => area.test(kind)));

export const RULINGS = /\.rule$|^seal\.clear|^design\.resolve/;

/** The operations of offices that belong to no party. They act on request, but never rule on the deal's own records. */
const OFFICES: readonly (readonly [RegExp, readonly string[]])[] = [
  [RULINGS, ["Arb", "Backup"]],
  [/^seal\.provision/, ["SealIss"]],
  [/^seal\.attest/, ["Ivo"]],
];

/** What a hostile party with a special role does most. */
const SPECIALITIES: Readonly<Record<string, RegExp>> = {
  Reg: /^participant\./,
  Cert: /^(certificate|programme)\.|block$/,
  Lab: /^certificate\.|inspect$|^lot\.resolve/,
  SealIss: /^seal\./,
  Designer: /^(design|licence)\.|^service\.plan/,
};

/** These are rarely refused, so they would crowd out the operations on the episode's goods. */
const ALWAYS_POSSIBLE =
  /^(pay|part|machine|assessor|rateCard)\.|\.(note|fingerprint|provision|import|register|create|place|quarantine|assignMarket)$/;

const SIDE_KINDS = withDomainNouns(/^(rfq|offer|meter|warranty|file|design|arbiter)\./);

/** Whether any of the attackers can be a side in the operation. */
function isSideKind(kind: string): boolean {
  return SIDE_KINDS.test(kind) || kind.startsWith("seal.prove");
}

/** What the parties to an order, and those on whom it depends, can do while it is open. */
const ORDER_KINDS = KINDS.filter((it) =>
  /^(unit\.(offer|accept|rescind|remove)|order\.(approve|confirm|deliver|dispute|ship)|seal\.report|service\.(reportDamage|record)|meter\.submit|certificate\.(issue|revoke)|participant\.(suspend|reinstate))$/.test(
    it,
  ),
);

const ALL_UNIT_KINDS = KINDS.filter((it) => it.startsWith("unit."));

const ROUTINE_KINDS = [...new Set(ROUTINES.flatMap(([, ...it]) => it))];
/** The operations that change goods in stock. */
const STOCK_KINDS = ROUTINE_KINDS.filter((it) =>
  /^(lot\.(?!import)|batch\.|unit\.|delivery\.|job\.amend|shipment\.despatch)/.test(it),
);
const UNIT_KINDS = [...STOCK_KINDS.filter((it) => it.startsWith("unit.")), "service.reportDamage"];

const KINDS_TRIED_MAX = 14;
const CANDIDATES = 4;
const REPETITIONS = [2, 3, 17, 17, 17, 33, 70];
const WAITS = [2n, 2n, 4n, 15n, 31n, 100n].map((days) => days * DAY);
const CHANCE = {
  methodical: 0.85,
  patient: 0.4,
  routine: 0.85,
  abandon: 0.1,
  beforeGoods: 0.15,
  beforeSale: 0.45,
  afterSale: 0.7,
  plausible: 0.9,
  mutate: 0.2,
  join: 0.15,
  repeat: 0.07,
  rush: 0.15,
  wait: 0.07,
  interfere: 0.5,
  digress: 0.15,
  obstruct: 0.4,
  /** Lower, because a dispute ends the notice in which the other moves matter. */
  dispute: 0.08,
  reinstate: 0.4,
  withdrawStandard: 0.08,
  passOn: 0.3,
  alter: 0.4,
  disposeEarly: 0.04,
  disposeLast: 0.5,
};
const WEIGHT = {
  area: 25,
  typicalArea: 2.5,
  newRecord: 8,
  newPair: 2,
  assembly: 8,
  otherForm: 0.15,
  refused: 0.4,
  alwaysPossible: 0.25,
};

const FOCUS = { loose: 4, named: 30, created: 3_000 };
/** Few, because routines use up each other's goods. */
const ROUTINES_PER_EPISODE = 4;
const INTERFERENCES_MAX = 4;
/** Several, because one attacker can accept what another has offered. */
const LATE_ROUNDS = 4;
const RACES_MAX = 5;
const PROBES_MAX = 6;
const ACCOMPLICE_TRIES_MAX = 6;
const REVISITS_MAX = 3;
const REVISITED_RECORDS_MAX = 3;

function focusOn(ids: Iterable<string>, factor: number): Focus {
  return new Map(Array.from(ids, (id) => [id, factor]));
}

/** The records that the steps have named, and above all those that they have created or changed as a result. */
function focusAfter(steps: readonly Step[]): Focus {
  return new Map([
    ...focusOn(textsIn(steps.map((it) => it.events)), FOCUS.created),
    ...focusOn(textsIn(steps.map((it) => it.accepted)), FOCUS.named),
  ]);
}

function hasRecordsFor(deal: Deal, kind: string): boolean {
  return must(NEEDS.get(kind), kind).every((it) => recordsOfKind(deal, it).length > 0);
}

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
  /** A methodical attacker follows routines and returns to its records. The others draw each move separately. */
  private readonly isMethodical: boolean;
  /** A patient attacker leaves an open order alone until it is too late to answer a move. */
  private readonly isPatient: boolean;
  private readonly routines: typeof ROUTINES;

  constructor(prng: Prng, coverage: Coverage, { hostile, form, deal }: Scenario) {
    this.prng = prng;
    this.coverage = coverage;
    this.isMethodical = prng.chance(CHANCE.methodical);
    this.isPatient = isMadeToOrder(deal) && prng.chance(CHANCE.patient);
    const suits = (kind: string) =>
      /^(shipment\.adjust|receivable|recall\.open|job\.(open|amend))/.test(kind) ||
      must(NEEDS.get(kind), kind).includes("unit") === hasUnits(form);
    this.routines = Array.from({ length: ROUTINES_PER_EPISODE }, () =>
      must(
        weighted(prng, ROUTINES, ([weight, kind = ""]) => weight * (suits(kind) ? 1 : WEIGHT.otherForm)),
        "a routine",
      ),
    );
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
    if (
      this.isPatient &&
      (deal.order === MISSING || deal.world.view.order(deal.order)?.until !== undefined)
    ) {
      for (let left = stage.endsWith(NOTICE_ENDS) ? LATE_ROUNDS : 0; left > 0; left--)
        yield* this.obstruct(stage, deal);
      return;
    }
    if (stage.startsWith(ORDER_STAGE)) return yield* this.obstruct(stage, deal);
    if (stage.startsWith(SIDE_STAGE)) return yield* this.interfere(stage, deal);
    if (stage.startsWith(DECISION_STAGE)) return yield* this.alter(stage, deal);
    if (this.prng.chance(stage === LAST_STAGE ? CHANCE.disposeLast : CHANCE.disposeEarly))
      yield* this.dispose(stage, deal);
    if (!this.isMethodical) return yield* this.wander(stage, deal);
    if (deal.world.isBusy) yield* this.overtake(stage, deal);
    const hasGoods = deal.world.view
      .stock()
      .some((it) => it.owner === deal.party && it.material === deal.product);
    if (hasGoods && deal.scenario.staff !== undefined) yield* this.probe(stage, deal);
    if (deal.awaited.length === 0 && hasGoods && this.prng.chance(CHANCE.routine))
      yield* this.followRoutine(stage, deal);
    yield* this.race(stage, deal);
    if (stage === LAST_STAGE) yield* this.revisit(stage, deal);
    for (const role of deal.scenario.hostile) {
      const kinds = KINDS.filter((it) => SPECIALITIES[role]?.test(it));
      if (kinds.length > 0) yield* this.send(stage, deal, this.prng.pick(kinds), new Map());
    }
  }

  /** Returns whether the ledger accepts such an operation. */
  private *send(
    stage: string,
    deal: Deal,
    kind: string,
    focus: Focus,
    pause: bigint = SECOND,
  ): Generator<Move, boolean> {
    const request = hasRecordsFor(deal, kind) ? this.attempt(deal, kind, focus) : undefined;
    if (request !== undefined) yield this.record(stage, request, pause);
    return request !== undefined;
  }

  private record(stage: string, request: Request, pause: bigint = SECOND): Move {
    const move = { ...request, stage, times: 1, pause };
    this.moves.push(move);
    return move;
  }

  private move(stage: string, by: string, op: Named): Move {
    return this.record(stage, { by, isMove: true, label: `move ${this.moves.length}`, ops: [op] });
  }

  /** Gives the accomplice a design, a machine or a unit. The accomplice then tries what it can do to a unit and its parts. */
  private *dispose(stage: string, deal: Deal): Iterable<Move> {
    const { prng } = this;
    const { world } = deal;
    const assets = [...world.view.assets.values()];
    const own = assets.filter(
      ({ owner, assembly }) => owner !== "Rival" && deal.isHostile(owner) && assembly === undefined,
    );
    const partsOf = (id: string) => assets.flatMap((it) => (it.assembly === id ? it.id : []));
    const asset = weighted(prng, own, (it) => (partsOf(it.id).length > 0 ? WEIGHT.assembly : 1));
    if (asset?.owner === undefined) return;
    const [offer, accept] = giveAway(world, asset, "Rival");
    yield this.move(stage, asset.owner, offer);
    yield this.move(stage, "Rival", accept);
    if (world.view.goods.get(asset.id)?.owner !== "Rival") return;
    const focus = focusOn([asset.id, ...partsOf(asset.id)], FOCUS.created);
    for (const kind of prng.shuffle(ALL_UNIT_KINDS).slice(0, ACCOMPLICE_TRIES_MAX)) {
      const request = this.attempt(deal, kind, focus, { by: "Rival", label: "", ops: [] });
      if (request !== undefined) yield this.record(stage, request);
    }
  }

  /** Gives the accomplice a unit that an honest company has just handed over. Returns whether it has it. */
  private *passOn(stage: string, deal: Deal): Generator<Move, boolean> {
    const { world } = deal;
    const { unit, from, to = "" } = world.last("unit.accepted") ?? {};
    if (unit === undefined || deal.isHostile(from) || !deal.isHostile(to) || !this.prng.chance(CHANCE.passOn))
      return false;
    yield this.move(stage, to, offerCustody(world, unit, "Rival"));
    if (world.view.goods.get(unit)?.offeredTo === "Rival") yield this.move(stage, "Rival", takeCustody(unit));
    return world.view.goods.get(unit)?.custodian === "Rival";
  }

  /** Each attacker tries what it can do to the records of an open order. No deadline passes. */
  private *obstruct(stage: string, deal: Deal): Iterable<Move> {
    const { prng } = this;
    if (deal.scenario.staff !== undefined) return;
    yield* this.passOn(stage, deal);
    // The standards body belongs to no party, but either side can ask it for a favour.
    if (requiresCertificate(deal.scenario) && prng.chance(CHANCE.withdrawStandard))
      yield this.move(stage, "Std", { kind: "standard.withdraw", standard: NETWORK.standard });
    const since = deal.world.steps.filter((it) => it.after.order(deal.order) !== undefined);
    const focus = focusOn(textsIn(since.map((it) => [it.accepted, it.events])), FOCUS.created);
    for (const by of deal.scenario.hostile.filter((it) => it !== "Rival"))
      for (const kind of prng.shuffle(ORDER_KINDS)) {
        const mayTry = !/^(certificate|participant)/.test(kind) || SPECIALITIES[by]?.test(kind);
        const chance = kind === "order.dispute" ? CHANCE.dispute : CHANCE.obstruct;
        if (!mayTry || !hasRecordsFor(deal, kind) || !prng.chance(chance)) continue;
        const request = this.attempt(deal, kind, focus, { by, label: "", ops: [] });
        if (request === undefined) continue;
        yield this.record(stage, request);
        const participant = request.ops[0]?.["participant"];
        if (kind === "participant.suspend" && prng.chance(CHANCE.reinstate))
          yield this.move(stage, by, { kind: "participant.reinstate", participant });
      }
  }

  /** Staff are refused most operations, so they try many to find what they can do to the stock. */
  private *probe(stage: string, deal: Deal): Iterable<Move> {
    const { steps } = deal.world;
    for (const kind of this.prng.shuffle(STOCK_KINDS).slice(0, PROBES_MAX)) {
      const start = steps.length;
      if (!(yield* this.send(stage, deal, kind, new Map()))) continue;
      const next = ROUTINES.flatMap(([, first, second]) => (first === kind ? (second ?? []) : []));
      if (next.length > 0)
        yield* this.send(stage, deal, this.prng.pick(next), focusAfter(steps.slice(start)));
    }
  }

  /** Starts on the goods of the last transaction, and prefers an operation that has never followed it. */
  private *followRoutine(stage: string, deal: Deal): Iterable<Move> {
    const { steps } = deal.world;
    const latest = steps.findLast((it) => it.accepted.length > 0);
    const previous = latest?.accepted.at(-1)?.kind ?? "";
    const focus = focusOn(textsIn([latest?.accepted, latest?.events]), FOCUS.loose);
    const tried = new Set<string>();
    while (tried.size < ROUTINES_PER_EPISODE) {
      const [, first, ...rest] =
        weighted(this.prng, this.routines, ([weight, kind = ""]) => {
          if (tried.has(kind) || !hasRecordsFor(deal, kind)) return 0;
          return weight * (this.coverage.has(previous, kind) ? 1 : WEIGHT.newPair);
        }) ?? [];
      if (first === undefined) return;
      tried.add(first);
      const start = steps.length;
      if (!(yield* this.send(stage, deal, first, focus))) continue;
      for (const kind of rest) {
        if (this.prng.chance(CHANCE.abandon)) return;
        yield* this.send(stage, deal, kind, focusAfter(steps.slice(start)));
      }
      return;
    }
  }

  /** Tries the operations of a side deal on its records, and sometimes others on its goods. No deadline passes. */
  private *interfere(stage: string, deal: Deal): Iterable<Move> {
    const { prng } = this;
    const [module] = stage.slice(SIDE_STAGE.length).split(".");
    const latest = deal.world.steps.findLast((it) => it.accepted.length > 0);
    const focus = focusOn([...deal.records, ...textsIn([latest?.accepted, latest?.events])], FOCUS.named);
    const hasPassedOn = yield* this.passOn(stage, deal);
    if (deal.world.last("arbiter.drawn") !== undefined)
      yield* this.send(stage, deal, "arbiter.reject", focus);
    const modules =
      module === "contract" && deal.scenario.isMetered ? [module, "meter", "service"] : [module];
    const own = KINDS.filter((it) => modules.includes(it.split(".")[0]) && !RULINGS.test(it));
    const others = KINDS.filter((it) => /^(unit\.|shipment\.adjust|recall\.accept|participant\.)/.test(it));
    const kinds = [
      ...(hasPassedOn ? prng.shuffle(own) : []),
      ...(prng.chance(CHANCE.interfere) ? prng.shuffle(own).slice(0, INTERFERENCES_MAX) : []),
      ...(prng.chance(CHANCE.digress) ? prng.shuffle(others).slice(0, INTERFERENCES_MAX) : []),
      ...(prng.chance(CHANCE.digress) ? ["shipment.adjust"] : []),
    ];
    for (const kind of kinds) yield* this.send(stage, deal, kind, focus);
  }

  /** Tries the operations of all routines on goods whose acceptance an honest company has prepared but not sent. */
  private *race(stage: string, deal: Deal): Iterable<Move> {
    for (const goods of deal.awaited.filter((it) => it.owner === deal.party))
      for (const kind of this.prng
        .shuffle(ROUTINE_KINDS.filter((it) => NEEDS.get(it)?.includes(goods.kind)))
        .slice(0, RACES_MAX))
        yield* this.send(stage, deal, kind, focusOn([goods.id], FOCUS.created), 0n);
  }

  /** Tries to change the unit that an honest company has just decided on. */
  private *alter(stage: string, deal: Deal): Iterable<Move> {
    if (!this.prng.chance(CHANCE.alter)) return;
    const focus = focusOn([must(deal.decisions.at(-1), "a decision").unit], FOCUS.named);
    for (const kind of this.prng.shuffle(UNIT_KINDS).slice(0, RACES_MAX))
      yield* this.send(stage, deal, kind, focus, 0n);
  }

  /** Changes the attackers' latest goods before queued work, such as the spreading of a recall, has reached them. */
  private *overtake(stage: string, deal: Deal): Iterable<Move> {
    const latest = deal.world.steps.findLast((it) => it.request?.isMove && it.accepted.length > 0);
    const done = latest?.accepted.at(-1)?.kind;
    const next = ROUTINES.flatMap(([, first, second]) => (first === done ? (second ?? []) : []));
    const focus = focusAfter(latest === undefined ? [] : [latest]);
    for (const kind of [...next, this.prng.pick(STOCK_KINDS)]) yield* this.send(stage, deal, kind, focus, 0n);
  }

  /** Once the goods have moved on, tries every operation on the attackers' earliest jobs and shipments. */
  private *revisit(stage: string, deal: Deal): Iterable<Move> {
    const own = deal.world.steps.filter((it) => deal.isHostile(it.request?.by));
    const records = {
      job: [...eventsOf(own, "job.opened"), ...eventsOf(own, "job.produced")].map((it) => it.job),
      ship: eventsOf(own, "shipment.despatched").map((it) => it.shipment),
    };
    for (const [idKind, ids] of Object.entries(records))
      for (const id of [...new Set(ids)].slice(0, REVISITED_RECORDS_MAX))
        for (const kind of this.prng.shuffle(KINDS.filter((it) => NEEDS.get(it)?.[0] === idKind)))
          for (let left = REVISITS_MAX; left > 0; left--)
            if (!(yield* this.send(stage, deal, kind, focusOn([id], FOCUS.created)))) break;
  }

  private *wander(stage: string, deal: Deal): Iterable<Move> {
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
    for (let tries = 0; tries < KINDS_TRIED_MAX; tries++) {
      const kind = must(
        weighted(
          this.prng,
          KINDS,
          (it) => (weights.get(it) ?? 0) * WEIGHT.refused ** (refusals.get(it) ?? 0),
        ),
        "an operation",
      );
      const found = this.attempt(deal, kind, focusOn(focus, FOCUS.loose), start);
      if (found !== undefined) return found;
      refusals.set(kind, (refusals.get(kind) ?? 0) + 1);
    }
    return undefined;
  }

  private attempt(deal: Deal, kind: string, focus: Focus, start?: Request): Request | undefined {
    const drawn = Array.from({ length: CANDIDATES }, (_, index) => {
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
    const candidates = drawn.filter(
      (it, at) => !drawn.slice(0, at).some(({ by, ops }) => by === it.by && isDeepStrictEqual(ops, it.ops)),
    );
    const codes =
      candidates.length === 0
        ? []
        : deal.world
            .fork()
            .block(candidates)
            .map((it) => it.refusal?.code ?? OK);
    return candidates[
      codes.findIndex((it) => it === OK || it === "WARNING_UNACKNOWLEDGED" || it === "HANDLER_FAULT")
    ];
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

  private signer({ party, scenario: { staff, hostile } }: Deal, kind: string): Signer {
    const office = OFFICES.find(([pattern]) => pattern.test(kind));
    if (office !== undefined) return { by: this.prng.pick(office[1]) };
    // A company's machine starts the jobs that its staff have opened.
    if (staff !== undefined && kind === "job.start") return { by: machineKeyOf(staff.of) };
    if (staff !== undefined && this.prng.chance(/receive|accept|confirm/.test(kind) ? 0.5 : 0.95))
      return { by: STAFF, for: staff.of };
    const specialist = hostile.find((it) => SPECIALITIES[it]?.test(kind));
    if (
      this.isMethodical &&
      staff === undefined &&
      party !== undefined &&
      !/^job\.(start|step)|receive/.test(kind) &&
      !(isSideKind(kind) && this.prng.chance(0.5))
    )
      return { by: specialist ?? party };
    const company = must(
      weighted(this.prng, hostile, (it) =>
        it === "Rival" && !/receive|accept|fund/.test(kind) && !isSideKind(kind) ? 1 : 8,
      ),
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
    return isWellFormed(op) &&
      !(RULINGS.test(kind) && [...textsIn(op)].some((it) => draw.deal.records.has(it)))
      ? op
      : undefined;
  }
}
