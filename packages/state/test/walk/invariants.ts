import { bytesToHex, must } from "@touchmark/core";
import {
  accountUsage,
  arbiterRoster,
  chainSpace,
  currencies,
  delegations,
  deposits,
  holds,
  machines,
  NO_USAGE,
  participants,
  proposals,
  type Registry,
  SINGLETON_KEY,
  sessions,
  validators,
} from "@touchmark/engine";
import type { DecodedStore } from "@touchmark/engine/testing";
import { purchaseOrders, shipments } from "../../src/modules/purchasing/records.ts";
import { bids, type Rfq, rfqs } from "../../src/modules/trade/rfq-records.ts";
import { accreditations, programmes, standards } from "../../src/records/certification.ts";
import { claims, contests, designOffers, designs, designVersions } from "../../src/records/designs.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { fileRequests } from "../../src/records/files.ts";
import { invoices } from "../../src/records/finance.ts";
import { kits } from "../../src/records/kits.ts";
import { licences } from "../../src/records/licences.ts";
import { lots } from "../../src/records/materials.ts";
import { type Order, offers, orders } from "../../src/records/orders.ts";
import { recallBacklog, remedyOffers } from "../../src/records/recalls.ts";
import { attestations, sealCases } from "../../src/records/seals.ts";
import { units } from "../../src/records/units.ts";
import { warrantyClaims } from "../../src/records/warranties.ts";
import { billViolations } from "../invariants/bills.ts";
import { bonusViolations } from "../invariants/bonuses.ts";
import { certificationViolations } from "../invariants/certification.ts";
import { designViolations } from "../invariants/designs.ts";
import { fabricationViolations } from "../invariants/fabrication.ts";
import { fileViolations } from "../invariants/files.ts";
import { governanceViolations } from "../invariants/governance.ts";
import { gtinViolations } from "../invariants/gtins.ts";
import { identityViolations } from "../invariants/identity.ts";
import { invoiceDependents, invoiceViolations } from "../invariants/invoices.ts";
import { materialViolations } from "../invariants/materials.ts";
import { meterViolations } from "../invariants/meters.ts";
import { orderViolations } from "../invariants/orders.ts";
import { moneyViolations } from "../invariants/payments.ts";
import { pieceViolations } from "../invariants/pieces.ts";
import { projectionViolations } from "../invariants/projections.ts";
import { recallViolations } from "../invariants/recalls.ts";
import { rfqViolations } from "../invariants/rfqs.ts";
import { sealViolations } from "../invariants/seals.ts";
import { shipmentViolations } from "../invariants/shipments.ts";
import { unitViolations } from "../invariants/units.ts";
import { warrantyViolations } from "../invariants/warranties.ts";
import { timerName } from "./domain.ts";
import { WALK_DOMAINS } from "./domains.ts";

export interface Violation {
  /** A short name, such as `money` or `timers`. */
  readonly invariant: string;
  readonly detail: string;
}

export function violationsNamed(invariant: string, details: readonly string[]): readonly Violation[] {
  return details.map((detail) => ({ invariant, detail }));
}

type Invariant = (store: DecodedStore, registry: Registry) => readonly string[];

const INVARIANTS: Readonly<Record<string, Invariant>> = {
  money: moneyViolations,
  materials: materialViolations,
  pieces: pieceViolations,
  shipments: shipmentViolations,
  designs: designViolations,
  certification: certificationViolations,
  files: fileViolations,
  orders: orderViolations,
  rfqs: rfqViolations,
  bonuses: bonusViolations,
  invoices: invoiceViolations,
  bills: billViolations,
  seals: sealViolations,
  recalls: recallViolations,
  identity: identityViolations,
  fabrication: fabricationViolations,
  units: unitViolations,
  gtins: gtinViolations,
  meters: meterViolations,
  warranties: warrantyViolations,
  projections: projectionViolations,
  governance: governanceViolations,
  ...Object.fromEntries(WALK_DOMAINS.map((it) => [it.name, it.violations])),
  timers: timerViolations,
  counters: counterViolations,
};

/** Checks all invariants that depend only on the current state. */
export function violationsOf(store: DecodedStore, registry: Registry): readonly Violation[] {
  return Object.entries(INVARIANTS).flatMap(([name, invariant]) => {
    const details = store.check(name, () => invariant(store, registry));
    return violationsNamed(name, details);
  });
}

class Tally {
  private readonly counts = new Map<string, number>();

  add(id: Uint8Array): void {
    const name = bytesToHex(id);
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  of(id: Uint8Array): number {
    return this.counts.get(bytesToHex(id)) ?? 0;
  }
}

function isOpen({ status }: Order): boolean {
  return status !== "SETTLED" && status !== "CANCELLED";
}

function openFileRequests(store: DecodedStore) {
  return store
    .all(fileRequests)
    .filter(([, it]) => ["OPEN", "WAITING", "PENDING", "CHALLENGED"].includes(it.status));
}

/** Counts each participant's open entities by scanning the state. */
function countOpenEntities(store: DecodedStore): Tally {
  const open = new Tally();
  for (const [, { owner, status }] of store.all(machines)) if (status !== "RETIRED") open.add(owner);
  for (const [, { grantor: of, revoked }] of store.all(sessions)) if (!revoked) open.add(of);
  for (const [, { standard, status }] of store.all(accreditations)) {
    const { body } = must(store.find(standards, standard), "a standard");
    if (status === "ACTIVE" || status === "SUSPENDED") open.add(body);
  }
  for (const [, { producer, status }] of store.all(programmes))
    if (["APPLIED", "ACTIVE", "SUSPENDED"].includes(status)) open.add(producer);
  for (const [, { owner, status }] of store.all(lots))
    if (status !== "EXHAUSTED" && status !== "WITHDRAWN") open.add(owner);
  for (const [, { buyer, status }] of store.all(purchaseOrders))
    if (status === "PLACED" || status === "CONFIRMED") open.add(buyer);
  for (const [, { sender, endedAt }] of store.all(shipments)) if (endedAt === undefined) open.add(sender);
  // A hold that belongs to an entity is counted through that entity.
  for (const [, { payer, owner }] of store.all(holds)) if (owner.kind !== "object") open.add(payer);
  for (const [, { author, status }] of store.all(kits)) if (status === "LIVE") open.add(author);
  for (const [, { maker, status }] of store.all(offers)) if (status === "OPEN") open.add(maker);
  for (const [, order] of store.all(orders)) if (isOpen(order)) open.add(order.terms.buyer);
  for (const [, { buyer, until }] of store.all(rfqs)) if (until !== undefined) open.add(buyer);
  for (const [, { bidder, deposit }] of store.all(bids)) if (deposit !== undefined) open.add(bidder);
  for (const [, { by }] of store.all(sealCases)) open.add(by);
  for (const [, { claimant, until }] of store.all(warrantyClaims))
    if (until !== undefined) open.add(claimant);
  for (const [, { verifiers }] of store.all(attestations)) open.add(must(verifiers[0], "a verifier"));
  for (const [{ by }] of store.all(claims)) open.add(by);
  for (const [, { owner, current }] of store.all(designs)) if (current > 0) open.add(owner);
  for (const [, { contester }] of store.all(contests)) open.add(contester);
  for (const [, { taken, grantor, grantee, status }] of store.all(licences))
    if (status === "ACTIVE") open.add(taken ? grantee : grantor);
  for (const [, { maker, status }] of store.all(jobs))
    if (status === "OPEN" || status === "RUNNING") open.add(maker);
  for (const [, { proposer, status }] of store.all(proposals))
    if (status === "OPEN" || status === "PASSED") open.add(proposer);
  for (const [{ by }] of store.all(deposits)) open.add(by);
  for (const [, { requester }] of openFileRequests(store)) open.add(requester);
  for (const domain of WALK_DOMAINS) for (const id of domain.openEntities?.(store) ?? []) open.add(id);
  return open;
}

/** I-12: counts the entities that pay a participant or depend on it. */
function countDependents(store: DecodedStore): Tally {
  const dependents = new Tally();
  for (const [, { owner }] of store.all(holds)) if (owner.kind === "parties") dependents.add(owner.payee);
  for (const [, { issuer, attestor, bridged }] of store.all(currencies))
    if (bridged !== true) for (const id of [issuer, attestor]) dependents.add(id);
  for (const [, order] of store.all(orders)) {
    const { maker, inspector, carrier, arbiter } = order.terms;
    for (const id of [maker, inspector, carrier, arbiter, order.dispute?.backup])
      if (id !== undefined && isOpen(order)) dependents.add(id);
  }
  for (const [, { until, agreement }] of store.all(rfqs))
    for (const id of [agreement.inspector, agreement.carrier, agreement.arbiter])
      if (id !== undefined && until !== undefined) dependents.add(id);
  for (const domain of WALK_DOMAINS) for (const id of domain.dependents?.(store) ?? []) dependents.add(id);
  for (const id of invoiceDependents(store)) dependents.add(id);
  for (const [, { authors }] of store.all(designVersions))
    for (const { payee } of authors) dependents.add(payee);
  for (const [, { owner, custodian, status }] of store.all(units)) {
    const isDisposed = status === "RETIRED" || status === "SCRAPPED";
    for (const id of [owner, custodian]) if (id !== undefined && !isDisposed) dependents.add(id);
  }
  for (const id of store.find(arbiterRoster, SINGLETON_KEY) ?? []) dependents.add(id);
  dependents.add(must(store.find(chainSpace, SINGLETON_KEY), "the chain record").fund);
  return dependents;
}

/** I-12: each participant's stored counters match a recount from the state. */
function counterViolations(store: DecodedStore): readonly string[] {
  const [open, dependents] = [countOpenEntities(store), countDependents(store)];
  return store.all(participants).flatMap(([id]) => {
    const { openObjects, dependents: counted } = store.find(accountUsage, id) ?? NO_USAGE;
    const name = `participant ${bytesToHex(id)}`;
    return [
      ...(openObjects === open.of(id)
        ? []
        : [`${name} has openObjects=${openObjects}, expected ${open.of(id)}`]),
      ...(counted === dependents.of(id)
        ? []
        : [`${name} has dependents=${counted}, expected ${dependents.of(id)}`]),
    ];
  });
}

const JOINING_ENDS = "validator.joiningEnds";

/** the timer that ends each non-final status of a request for quotes. */
const RFQ_TIMERS: Readonly<Partial<Record<Rfq["status"], string>>> = {
  OPEN: "rfq.biddingEnds",
  REVEALING: "rfq.revealingEnds",
  CHOOSING: "rfq.choosingEnds",
};

/** L-10: the timers that must exist, derived from the entities that have deadlines. */
function* expectedTimers(store: DecodedStore): Iterable<string> {
  for (const [id, it] of store.all(participants)) {
    if (it.suspendedUntil !== undefined) yield timerName("participant.suspensionEnds", it.suspendedUntil, id);
    if (it.previousKeyUntil !== undefined)
      yield timerName("participant.previousKeyExpires", it.previousKeyUntil, id);
    if (it.pendingRecoveryKey !== undefined)
      yield timerName("participant.recoveryKeyActivates", it.pendingRecoveryKey.due, id);
    if (it.recovery !== undefined) yield timerName("participant.recoveryDue", it.recovery.due, id);
  }
  for (const [id, it] of store.all(sessions))
    if (!it.revoked) yield timerName("session.expires", it.until, id);
  for (const [{ from, to }, it] of store.all(delegations))
    yield timerName("delegation.expires", it.until, from, to);
  for (const [id, { status, until }] of store.all(accreditations))
    if (status === "ACTIVE" || status === "SUSPENDED") yield timerName("accreditation.expires", until, id);
  for (const [id, { status, lapsesAt, to }] of store.all(programmes)) {
    if (status === "APPLIED") yield timerName("programme.lapses", lapsesAt, id);
    if (status === "ACTIVE" || status === "SUSPENDED") yield timerName("programme.ends", to, id);
  }
  for (const [{ by, claim }, { until }] of store.all(claims))
    yield timerName("design.claimLapses", until, by, claim);
  for (const [id, { until }] of store.all(designOffers)) yield timerName("design.offerExpires", until, id);
  for (const [id, { until }] of store.all(contests)) yield timerName("design.contestLapses", until, id);
  for (const [id, { status, until }] of store.all(licences))
    if (status === "ACTIVE") yield timerName("licence.expires", until, id);
  for (const [id, { owner, until }] of store.all(holds)) {
    const kind = owner.kind === "parties" ? "pay.holdExpires" : "pay.redemptionExpires";
    if (until !== undefined) yield timerName(kind, until, id);
  }
  for (const [id, { status, until }] of store.all(offers))
    if (status === "OPEN") yield timerName("offer.ends", until, id);
  for (const [id, { status, until }] of store.all(orders))
    if (until !== undefined)
      yield timerName(status === "PLACED" ? "order.acceptanceEnds" : "order.periodEnds", until, id);
  for (const [id, { status, until }] of store.all(rfqs))
    if (until !== undefined) yield timerName(RFQ_TIMERS[status] ?? status, until, id);
  for (const [id, { status, dueAt, recourseUntil }] of store.all(invoices)) {
    if (status === "OPEN") yield timerName("invoice.matures", dueAt, id);
    if (recourseUntil !== undefined) yield timerName("invoice.recourseEnds", recourseUntil, id);
  }
  for (const [{ seal, statement }, { until }] of store.all(attestations))
    yield timerName("seal.attestationEnds", until, seal, statement);
  for (const [id, { statusAt }] of openFileRequests(store)) yield timerName("file.requestEnds", statusAt, id);
  for (const [id, { until }] of store.all(warrantyClaims))
    if (until !== undefined) yield timerName("warranty.claimEnds", until, id);
  for (const [id, { until }] of store.all(sealCases)) yield timerName("seal.caseEnds", until, id);
  if (store.all(recallBacklog).length > 0) yield "recall.spread";
  for (const [{ recall, unit }, { remedy, until }] of store.all(remedyOffers))
    if (remedy.kind === "refund") yield timerName("recall.refundEnds", until, recall, unit);
  for (const [id, { status, dueBy }] of store.all(jobs))
    if (status === "OPEN" || status === "RUNNING") yield timerName("job.overdue", dueBy, id);
  for (const [id, { offer }] of store.all(units))
    if (offer !== undefined) yield timerName("unit.offerExpires", offer.until, id);
  for (const [id, { status, closesAt, executesAt }] of store.all(proposals)) {
    if (status === "OPEN") yield timerName("proposal.closes", closesAt, id);
    if (status === "PASSED" && executesAt !== undefined) yield timerName("proposal.executes", executesAt, id);
  }
  for (const [{ lane, by }, { until }] of store.all(deposits))
    yield timerName("evidence.depositEnds", until, lane, by);
  for (const domain of WALK_DOMAINS) yield* domain.timers?.(store) ?? [];
}

/** Every deadline has a timer, and every timer has a deadline. */
function timerViolations(store: DecodedStore, { timerSpace }: Registry): readonly string[] {
  const actual = new Set<string>();
  const joining = new Set<string>();
  for (const [{ due }, { timer }] of store.all(timerSpace)) {
    const { kind, ...fields } = timer;
    // Never cancelled. The identity invariants check that each device has one.
    if (kind === "delegation.devicesExpire") continue;
    // A vote that withdraws the notice leaves its timer.
    if (kind === "shipment.readingsEnd") continue;
    const ids = Object.values(fields).filter((it) => it instanceof Uint8Array);
    // This timer is not cancelled when a validator finishes joining or is dropped.
    if (kind === JOINING_ENDS) for (const id of ids) joining.add(bytesToHex(id));
    // The backlog does not store the due time. A second timer gets its full name, and so is unexpected.
    else if (kind === "recall.spread" && !actual.has(kind)) actual.add(kind);
    else actual.add(timerName(kind, due, ...ids));
  }
  const expected = new Set(expectedTimers(store));
  const missing = [...expected].filter((it) => !actual.has(it)).map((it) => `missing timer ${it}`);
  const unexpected = [...actual].filter((it) => !expected.has(it)).map((it) => `unexpected timer ${it}`);
  const withoutTimeout = store
    .all(validators)
    .filter(
      ([key, { status }]) => (status === "WAITING" || status === "JOINING") && !joining.has(bytesToHex(key)),
    )
    .map(([key]) => `joining validator ${bytesToHex(key)} has no timeout`);
  return [...missing, ...unexpected, ...withoutTimeout];
}
