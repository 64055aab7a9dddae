/** The sentences of an order's timeline. */
import type { Id } from "@touchmark/core";
import type { EventHandlers, Order, OrderFact } from "@touchmark/state";
import { counted } from "../../runtime/summary.ts";
import { partyIn } from "./order-checks.ts";

/** If `who` is present, it is the subject of `text`. */
export type Sentence = readonly [who: Id<"acct"> | undefined, text: string];

export const FACT_TEXTS: Readonly<Record<OrderFact["kind"], string>> = {
  licenceGranted: "granted the licence that the order uses",
  licenceRevoked: "revoked the licence. Its reserved units could still be made",
  licenceExpired: "The licence expired. Its reserved units could still be made",
  licenceStopped: "stopped the licence, so no more units could be made",
  shareWithdrawn: "The part's owner withdrew the maker's permission to make it",
  fileMissing: "The design has no stored file",
  fileNotRequested: "The maker has not requested the design file under a licence",
  fileRequested: "The maker requested the design file",
  fileNotReleased: "The design's owner did not release the file's key to the maker",
  challengeOpen: "The maker has challenged the design file, and no arbiter has ruled yet",
  challengeUpheld: "The maker's challenge of the design file succeeded",
  challengeFailed: "The maker's challenge of the design file failed",
  partsNotAwarded: "The maker's request for quotes for parts has no winner",
  partsOrdered: "The maker ordered parts",
  partsDelivered: "The maker's order for parts was delivered",
  partsOverdue: "The maker's order for parts was not delivered by its final deadline",
  partsCancelled: "The maker's order for parts was cancelled",
};

function roleOf(order: Order, id: Id<"acct">): string {
  const party = partyIn(order, id);
  return party === undefined || party === "arbiter" ? "another company" : `the ${party}`;
}

/** The events of the order, its jobs and its units. They name no unit, so that repeated ones can be grouped. */
export const ORDER_EVENTS: EventHandlers<Order, Sentence> = {
  "order.proposed": (it) => [it.by, "made a proposal"],
  "order.amended": () => [undefined, "The buyer and the maker amended the terms"],
  "order.noted": (it) => [it.by, "added a note or a document"],
  "order.reassigned": (it) => [it.backupArbiter, "was drawn as the backup arbiter"],
  "job.opened": (it) => [it.maker, `opened a job for ${counted(it.quantity, "unit")}`],
  "job.declared": (it) => [it.maker, `declared ${counted(it.units, "unit")} as made`],
  "job.produced": (it, { terms }) => [terms.maker, `made ${counted(it.units, "unit")}`],
  "job.aborted": (it) => [undefined, `A job ended early, after ${counted(it.made, "unit")}`],
  "job.inspected": (it) => [
    it.inspector,
    `${it.verdict === "PASS" ? "passed" : "failed"} a unit in an inspection`,
  ],
  "unit.reworked": (it) => [it.by, "reworked a unit"],
  "unit.conceded": (it) => [it.by, "accepted the deviation of a unit"],
  "unit.offered": (it, order) => [it.by, `offered a unit to ${roleOf(order, it.to)}`],
  "unit.accepted": (it, order) => [it.to, `accepted a unit from ${roleOf(order, it.from)}`],
  "unit.rescinded": (it) => [it.by, "refused or withdrew the offer of a unit"],
  "unit.offerLapsed": () => [undefined, "The offer of a unit expired"],
  "unit.flagged": (it) => [undefined, `A unit was reported as ${it.flag === "none" ? "found" : it.flag}`],
  "service.damageReported": (it) => [it.by, `reported damage to a unit: ${it.reason}`],
  "seal.activated": (it) => [it.by, "activated a seal"],
  "seal.tampered": (it) => [it.by, "scanned a seal that had been opened"],
  "seal.suspected": (it) => [
    it.by,
    it.isCloned ? "showed that a seal was cloned" : "reported a seal as suspect",
  ],
  "seal.cleared": () => [undefined, "A suspect seal was cleared"],
  "seal.suspended": (it) => [it.by, "suspended a seal"],
  "seal.resumed": (it) => [it.by, "ended the suspension of a seal"],
};

/** The events that take a right away or restore it. The context has a record's holder and its name. */
export const STANDING_EVENTS: EventHandlers<Sentence, Sentence> = {
  "participant.suspended": (it) => [it.participant, "was suspended"],
  "participant.reinstated": (it) => [it.participant, "was reinstated"],
  "participant.withdrawn": (it) => [it.participant, `lost the role ${it.role}`],
  "accreditation.suspended": (_, [holder, code]) => [holder, `had its accreditation for ${code} suspended`],
  "accreditation.reinstated": (_, [holder, code]) => [holder, `had its accreditation for ${code} reinstated`],
  "accreditation.revoked": (_, [holder, code]) => [holder, `had its accreditation for ${code} revoked`],
  "standard.withdrawn": (_, [body, code]) => [body, `withdrew the standard ${code}`],
  "design.retired": (_, [, title]) => [undefined, `The design ${title} was retired`],
  "design.repriced": (_, [, title]) => [undefined, `The royalty of the design ${title} changed`],
};
