import { bytesToHex, type Nanos } from "@touchmark/core";
import type { Registry } from "../../src/engine/registry.ts";
import { validators } from "../../src/engine/validators.ts";
import { accreditations, programmes } from "../../src/records/certification.ts";
import { claims, contests, designs } from "../../src/records/designs.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { deposits, proposals } from "../../src/records/governance.ts";
import { delegations, participants, sessions } from "../../src/records/identity.ts";
import { licences } from "../../src/records/licences.ts";
import { lots } from "../../src/records/materials.ts";
import { type Order, offers, orders } from "../../src/records/orders.ts";
import { holds } from "../../src/records/payments.ts";
import { type Rfq, rfqs } from "../../src/records/rfqs.ts";
import { attestations, sealCases } from "../../src/records/seals.ts";
import { units } from "../../src/records/units.ts";
import type { WalkStore } from "./store.ts";

const JOINING_ENDS = "validator.joiningEnds";

/** each status of an order but the last two ends by itself. */
const ENDS_OF_ORDERS: Readonly<Partial<Record<Order["status"], string>>> = {
  PLACED: "order.acceptanceEnds",
  ACCEPTED: "order.productionEnds",
  MAKING: "order.productionEnds",
  READY: "order.productionEnds",
  SHIPPED: "order.productionEnds",
  DELIVERED: "order.windowEnds",
  DISPUTED: "order.rulingTermEnds",
  RULED: "order.rulingTakesEffect",
};

/** and so does each of a request for quotes. */
const ENDS_OF_RFQS: Readonly<Partial<Record<Rfq["status"], string>>> = {
  OPEN: "rfq.biddingEnds",
  REVEALING: "rfq.revealingEnds",
  CHOOSING: "rfq.choosingEnds",
};

function nameOf(kind: string, due: Nanos, ...ids: readonly Uint8Array[]): string {
  return [kind, due, ...ids.map(bytesToHex)].join(" ");
}

/** L-10: the timers that must be there, read off the things that wait for them. */
function* expected(store: WalkStore): Iterable<string> {
  for (const [id, it] of store.all(participants)) {
    if (it.suspendedUntil !== undefined) yield nameOf("participant.suspensionEnds", it.suspendedUntil, id);
    if (it.previousKeyUntil !== undefined)
      yield nameOf("participant.previousKeyExpires", it.previousKeyUntil, id);
    if (it.pendingRecoveryKey !== undefined)
      yield nameOf("participant.recoveryKeyActivates", it.pendingRecoveryKey.due, id);
    if (it.recovery !== undefined) yield nameOf("participant.recoveryDue", it.recovery.due, id);
  }
  for (const [id, it] of store.all(sessions)) if (!it.revoked) yield nameOf("session.expires", it.until, id);
  for (const [{ from, to }, it] of store.all(delegations))
    yield nameOf("delegation.expires", it.until, from, to);
  for (const [id, { status, until }] of store.all(accreditations))
    if (status === "ACTIVE" || status === "SUSPENDED") yield nameOf("accreditation.expires", until, id);
  for (const [id, { status, lapsesAt, to }] of store.all(programmes)) {
    if (status === "APPLIED") yield nameOf("programme.lapses", lapsesAt, id);
    if (status === "ACTIVE" || status === "SUSPENDED") yield nameOf("programme.ends", to, id);
  }
  for (const [id, { offer }] of store.all(lots))
    if (offer !== undefined) yield nameOf("lot.offerExpires", offer.until, id);
  for (const [{ by, claim }, { until }] of store.all(claims))
    yield nameOf("design.claimLapses", until, by, claim);
  for (const [id, { offer }] of store.all(designs))
    if (offer !== undefined) yield nameOf("design.offerExpires", offer.until, id);
  for (const [id, { until }] of store.all(contests)) yield nameOf("design.contestLapses", until, id);
  for (const [id, { status, until }] of store.all(licences))
    if (status === "ACTIVE") yield nameOf("licence.expires", until, id);
  for (const [id, { owner, until }] of store.all(holds)) {
    const kind = owner.kind === "parties" ? "pay.holdExpires" : "pay.redemptionExpires";
    if (until !== undefined) yield nameOf(kind, until, id);
  }
  for (const [id, { status, until }] of store.all(offers))
    if (status === "OPEN") yield nameOf("offer.ends", until, id);
  for (const [id, { status, until }] of store.all(orders))
    if (until !== undefined) yield nameOf(ENDS_OF_ORDERS[status] ?? status, until, id);
  for (const [id, { status, until }] of store.all(rfqs))
    if (until !== undefined) yield nameOf(ENDS_OF_RFQS[status] ?? status, until, id);
  for (const [{ seal, statement }, { until }] of store.all(attestations))
    yield nameOf("seal.attestationEnds", until, seal, statement);
  for (const [id, { until }] of store.all(sealCases)) yield nameOf("seal.caseEnds", until, id);
  for (const [id, { status, dueBy }] of store.all(jobs))
    if (status === "OPEN" || status === "RUNNING") yield nameOf("job.overdue", dueBy, id);
  for (const [id, { offer }] of store.all(units))
    if (offer !== undefined) yield nameOf("unit.offerExpires", offer.until, id);
  for (const [id, { status, closesAt, executesAt }] of store.all(proposals)) {
    if (status === "OPEN") yield nameOf("proposal.closes", closesAt, id);
    if (status === "PASSED" && executesAt !== undefined) yield nameOf("proposal.executes", executesAt, id);
  }
  for (const [{ lane, by }, { until }] of store.all(deposits))
    yield nameOf("evidence.depositEnds", until, lane, by);
}

/** Every thing that waits has its timer, and there is no other timer. */
export function timerViolations(store: WalkStore, { timerSpace }: Registry): readonly string[] {
  const actual = new Set<string>();
  const joining = new Set<string>();
  for (const [{ due }, { kind, ...fields }] of store.all(timerSpace)) {
    const ids = Object.values(fields).filter((it) => it instanceof Uint8Array);
    // A joiner that has come, or gone, leaves its timer to find nothing.
    if (kind === JOINING_ENDS) for (const id of ids) joining.add(bytesToHex(id));
    else actual.add(nameOf(kind, due, ...ids));
  }
  const wanted = new Set(expected(store));
  const missing = [...wanted].filter((it) => !actual.has(it)).map((it) => `there is no timer ${it}`);
  const idle = [...actual].filter((it) => !wanted.has(it)).map((it) => `nothing waits for timer ${it}`);
  const endless = store
    .all(validators)
    .filter(
      ([key, { status }]) => (status === "WAITING" || status === "JOINING") && !joining.has(bytesToHex(key)),
    )
    .map(([key]) => `joiner ${bytesToHex(key)} would join for ever`);
  return [...missing, ...idle, ...endless];
}
