/**
 * Checks that every change to a state entry follows the state machine of its entity and leaves immutable
 * fields alone.
 */

import { bytesToHex, equalBytes } from "@touchmark/core";
import {
  credentials,
  keys,
  machines,
  numberOfKey,
  participants,
  proposals,
  sessions,
  validators,
  type Write,
} from "@touchmark/engine";
import { bids, rfqs } from "../../src/modules/trade/rfq-records.ts";
import { certificates } from "../../src/records/certificates.ts";
import { accreditations, programmes, standards } from "../../src/records/certification.ts";
import { designs, designVersions } from "../../src/records/designs.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { fileRequests, files } from "../../src/records/files.ts";
import { invoices } from "../../src/records/finance.ts";
import { kits } from "../../src/records/kits.ts";
import { licences } from "../../src/records/licences.ts";
import { lots } from "../../src/records/materials.ts";
import { offers, orders } from "../../src/records/orders.ts";
import { seals } from "../../src/records/seals.ts";
import { units } from "../../src/records/units.ts";
import { WALK_DOMAINS } from "./domains.ts";
import { isSame, type Lifecycle, lifecycle } from "./lifecycle.ts";

/** A write and the value that it replaced, if any. */
export interface Change {
  readonly write: Write;
  readonly before: Uint8Array | undefined;
}

const LIFECYCLES: readonly Lifecycle[] = [
  lifecycle(participants, {
    statusOf: (it) => it.status,
    transitions: {
      UNVERIFIED: ["VERIFIED", "SUSPENDED", "CLOSED"],
      ADMITTED: ["VERIFIED", "SUSPENDED", "CLOSED"],
      VERIFIED: ["SUSPENDED", "CLOSED"],
      SUSPENDED: ["UNVERIFIED", "VERIFIED", "ADMITTED"],
      CLOSED: [],
      FUND: [],
    },
    fieldViolation: (previous, current) => {
      if (!equalBytes(previous.legalDigest, current.legalDigest)) return "legal entity changed";
      if (current.sessionGeneration < previous.sessionGeneration) return "session generation decreased";
      // L-8: a key change or a suspension ends all sessions.
      const endsSessions =
        !equalBytes(previous.key, current.key) ||
        (previous.status !== "SUSPENDED" && current.status === "SUSPENDED");
      return endsSessions && current.sessionGeneration === previous.sessionGeneration
        ? "sessions survived a key change or suspension"
        : undefined;
    },
  }),
  // L-7: a key never changes its holder.
  lifecycle(keys, {
    statusOf: (it) => it.kind,
    transitions: { participant: [], machine: [], session: [], seal: [], validator: [], device: [] },
    fieldViolation: (previous, current) =>
      equalBytes(previous.id, current.id) ? undefined : "key holder changed",
  }),
  lifecycle(machines, {
    statusOf: (it) => it.status,
    transitions: { ACTIVE: ["SUSPENDED", "RETIRED"], SUSPENDED: ["ACTIVE", "RETIRED"], RETIRED: [] },
    fieldViolation: (previous, current) =>
      previous.model === current.model && previous.serial === current.serial
        ? undefined
        : "model or serial changed",
  }),
  lifecycle(sessions, {
    statusOf: (it) => (it.revoked ? "revoked" : "open"),
    transitions: { open: ["revoked"], revoked: [] },
    fieldViolation: (previous, current) =>
      equalBytes(previous.key, current.key) && previous.until === current.until
        ? undefined
        : "key or expiry changed",
  }),
  lifecycle(credentials, { statusOf: (it) => it.status, transitions: { VALID: ["REVOKED"], REVOKED: [] } }),
  lifecycle(standards, {
    statusOf: (it) => it.status,
    transitions: { CURRENT: ["SUPERSEDED", "WITHDRAWN"], SUPERSEDED: ["WITHDRAWN"], WITHDRAWN: [] },
    fieldViolation: (previous, current) =>
      isSame(previous.body, current.body) && previous.version === current.version
        ? undefined
        : "standards body or version changed",
  }),
  lifecycle(accreditations, {
    statusOf: (it) => it.status,
    transitions: {
      ACTIVE: ["SUSPENDED", "EXPIRED", "REVOKED"],
      SUSPENDED: ["ACTIVE", "EXPIRED", "REVOKED"],
      EXPIRED: ["REVOKED"],
      REVOKED: [],
    },
    fieldViolation: (previous, current) =>
      isSame(previous.holder, current.holder) && previous.until === current.until
        ? undefined
        : "holder or expiry changed",
  }),
  lifecycle(programmes, {
    statusOf: (it) => it.status,
    transitions: {
      APPLIED: ["ACTIVE", "LAPSED"],
      ACTIVE: ["SUSPENDED", "ENDED", "REVOKED"],
      SUSPENDED: ["ACTIVE", "ENDED", "REVOKED"],
      ENDED: [],
      LAPSED: [],
      REVOKED: [],
    },
    fieldViolation: (previous, current) =>
      isSame(previous.producer, current.producer) && previous.to === current.to
        ? undefined
        : "producer or end date changed",
  }),
  lifecycle(certificates, {
    statusOf: (it) => (it.revokedBy === undefined ? "issued" : "REVOKED"),
    transitions: { issued: ["REVOKED"], REVOKED: [] },
    fieldViolation: (previous, current) =>
      previous.verdict === current.verdict && isSame(previous.digest, current.digest)
        ? undefined
        : "verdict or digest changed",
  }),
  lifecycle(lots, {
    statusOf: (it) => it.status,
    transitions: {
      OPEN: ["BLOCKED", "EXHAUSTED", "WITHDRAWN", "QUARANTINED"],
      QUARANTINED: ["OPEN", "BLOCKED", "EXHAUSTED"],
      IN_TRANSIT: ["OPEN", "BLOCKED", "QUARANTINED"],
      BLOCKED: ["OPEN", "EXHAUSTED"],
      EXHAUSTED: [],
      WITHDRAWN: [],
    },
    fieldViolation: (previous, current) => {
      const isUnchanged =
        previous.registered === current.registered &&
        previous.class === current.class &&
        isSame(previous.programme, current.programme);
      if (!isUnchanged) return "an immutable field changed";
      if (previous.transferred && !current.transferred) return "transferred flag was cleared";
      const isReversed =
        current.left > previous.left ||
        current.moved < previous.moved ||
        (current.reversed ?? 0) < (previous.reversed ?? 0) ||
        current.lost + current.moved < previous.lost + previous.moved ||
        // CO-2: a returned input counts as moved instead of consumed.
        current.consumed + current.moved < previous.consumed + previous.moved;
      return isReversed ? "remaining quantity increased or a running total decreased" : undefined;
    },
  }),
  // D-9: a kit's fee sequence number never decreases.
  lifecycle(kits, {
    statusOf: (it) => it.status,
    transitions: { LIVE: ["RETIRED"], RETIRED: [] },
    fieldViolation: (previous, current) =>
      current.feeSeq >= previous.feeSeq ? undefined : "feeSeq decreased",
  }),
  // an offer's price and quantity are fixed.
  lifecycle(offers, {
    statusOf: (it) => it.status,
    transitions: { OPEN: ["CLOSED"], CLOSED: [] },
    fieldViolation: (previous, current) =>
      current.quantity === previous.quantity && previous.unitPrice === current.unitPrice
        ? undefined
        : "price or quantity changed",
  }),
  lifecycle(orders, {
    statusOf: (it) => it.status,
    transitions: {
      PLACED: ["ACCEPTED", "CANCELLED"],
      ACCEPTED: ["MAKING", "OVERDUE", "CANCELLED"],
      MAKING: ["READY", "OVERDUE", "CANCELLED"],
      READY: ["MAKING", "SHIPPED", "OVERDUE", "SETTLED", "CANCELLED"],
      SHIPPED: ["DELIVERED", "OVERDUE", "DISPUTED", "SETTLED"],
      OVERDUE: ["DELIVERED", "DISPUTED", "SETTLED"],
      DELIVERED: ["DISPUTED", "SETTLED"],
      DISPUTED: ["RULED", "SETTLED"],
      RULED: ["SETTLED"],
      SETTLED: [],
      CANCELLED: [],
    },
    fieldViolation: (before, after) => {
      const [{ terms: previous, ruling }, { terms: current, ruling: latest }] = [before, after];
      if (after.inspectionEarned < before.inspectionEarned) return "the inspector's earnings decreased";
      const isUnchanged =
        equalBytes(previous.buyer, current.buyer) && equalBytes(previous.maker, current.maker);
      if (!isUnchanged || previous.priceSeq !== current.priceSeq || previous.fee !== current.fee)
        return "parties or pinned prices changed";
      return ruling !== undefined && latest?.at !== ruling.at ? "ruling changed" : undefined;
    },
  }),
  // a request's terms are fixed and its bids are never removed.
  lifecycle(rfqs, {
    statusOf: (it) => it.status,
    transitions: {
      OPEN: ["REVEALING", "CHOOSING", "AWARDED", "CANCELLED", "FAILED"],
      REVEALING: ["CHOOSING", "AWARDED", "CANCELLED", "FAILED"],
      CHOOSING: ["AWARDED", "CANCELLED", "FAILED"],
      AWARDED: [],
      CANCELLED: [],
      FAILED: [],
    },
    fieldViolation: (previous, current) => {
      const isUnchanged =
        equalBytes(previous.buyer, current.buyer) && previous.maxUnitPrice === current.maxUnitPrice;
      const lostBids = current.bids.length < previous.bids.length;
      return isUnchanged && previous.dueAt === current.dueAt && !lostBids
        ? undefined
        : "terms changed or a bid was removed";
    },
  }),
  lifecycle(bids, {
    statusOf: (it) => it.status,
    transitions: {
      SEALED: ["STANDING", "AWARDED", "RETURNED", "FORFEITED"],
      STANDING: ["AWARDED", "RETURNED", "FORFEITED"],
      AWARDED: [],
      RETURNED: [],
      FORFEITED: [],
    },
    fieldViolation: ({ quote: previous, commitment }, { quote: current, commitment: latest }) => {
      if (previous !== undefined && current !== undefined && current.unitPrice > previous.unitPrice)
        return "price increased";
      return isSame(commitment, latest) ? undefined : "commitment changed";
    },
  }),
  // SE-1: a TAMPERED or RETIRED seal never becomes active again.
  lifecycle(seals, {
    statusOf: (it) => it.status,
    transitions: {
      PROVISIONED: ["BOUND", "RETIRED"],
      BOUND: ["ACTIVE", "SUSPECT", "TAMPERED", "RETIRED"],
      ACTIVE: ["SUSPENDED", "SUSPECT", "TAMPERED", "RETIRED"],
      SUSPENDED: ["ACTIVE", "SUSPECT", "RETIRED"],
      // A ruling that a seal is genuine does not activate one that was never activated.
      SUSPECT: ["BOUND", "ACTIVE", "RETIRED"],
      TAMPERED: ["RETIRED"],
      RETIRED: [],
    },
    fieldViolation: (previous, current) =>
      current.counter < previous.counter ? "counter decreased" : undefined,
  }),
  lifecycle(designs, {
    statusOf: () => "exists",
    transitions: { exists: [] },
    fieldViolation: (previous, current) =>
      current.seq < previous.seq ? "version count decreased" : undefined,
  }),
  lifecycle(designVersions, {
    statusOf: (it) => it.status,
    transitions: {
      LIVE: ["CONTESTED", "RETIRED"],
      CONTESTED: ["LIVE", "RETIRED"],
      RETIRED: ["CONTESTED"],
      UNLISTED: [],
    },
    fieldViolation: (previous, current) => {
      const isUnchanged =
        isSame(previous.contentDigest, current.contentDigest) && isSame(previous.design, current.design);
      if (!isUnchanged || previous.remixFloor !== current.remixFloor || previous.depth !== current.depth)
        return "an immutable field changed";
      if (previous.wrongful && (!current.wrongful || current.status === "LIVE"))
        return "an upheld contest was reversed";
      return current.priceSeq < previous.priceSeq ? "priceSeq decreased" : undefined;
    },
  }),
  lifecycle(licences, {
    statusOf: (it) => it.status,
    transitions: { ACTIVE: ["REVOKED", "EXPIRED"], REVOKED: [], EXPIRED: [] },
    fieldViolation: (previous, current) => {
      const isUnchanged =
        isSame(previous.grantee, current.grantee) &&
        isSame(previous.version, current.version) &&
        // only the licence of an order for an unlisted part grows.
        (previous.quota === current.quota || (current.order !== undefined && previous.quota < current.quota));
      return isUnchanged && previous.used <= current.used ? undefined : "terms changed or used decreased";
    },
  }),
  lifecycle(files, {
    statusOf: (it) => it.status,
    transitions: { LIVE: ["REMOVED"], REMOVED: [] },
    fieldViolation: (previous, current) => {
      // F-11: `file.replace` swaps the stored bytes of two files, and removes one of them.
      const isReplaced =
        current.registeredAt > previous.registeredAt ||
        (previous.status === "LIVE" && current.status === "REMOVED");
      const isUnchanged =
        (isReplaced ||
          (isSame(previous.registrant, current.registrant) && isSame(previous.digest, current.digest))) &&
        isSame(previous.plainDigest, current.plainDigest) &&
        (previous.attachedTo === undefined || isSame(previous.attachedTo.id, current.attachedTo?.id));
      return isUnchanged ? undefined : "registrant, digests or subject changed";
    },
  }),
  lifecycle(fileRequests, {
    statusOf: (it) => it.status,
    transitions: {
      OPEN: ["EXPIRED"],
      WAITING: ["PENDING", "RELEASED", "REFUNDED", "EXPIRED"],
      RELEASED: [],
      PENDING: ["CHALLENGED", "CONFIRMED"],
      CHALLENGED: ["CONFIRMED", "REFUNDED"],
      EXPIRED: [],
      CONFIRMED: [],
      REFUNDED: [],
    },
    fieldViolation: (previous, current) =>
      isSame(previous.recipient, current.recipient) && previous.until === current.until
        ? undefined
        : "recipient or expiry changed",
  }),
  lifecycle(invoices, {
    statusOf: (it) => it.status,
    transitions: { OPEN: ["DEFAULTED", "PAID"], DEFAULTED: ["PAID", "WAIVED"], PAID: [], WAIVED: [] },
    fieldViolation: (previous, current) =>
      previous.amount + (previous.credited ?? 0) === current.amount + (current.credited ?? 0) &&
      isSame(previous.debtor, current.debtor)
        ? undefined
        : "the debt changed",
  }),
  lifecycle(jobs, {
    statusOf: (it) => it.status,
    transitions: {
      OPEN: ["RUNNING", "ABORTED"],
      RUNNING: ["COMPLETED", "ABORTED"],
      COMPLETED: [],
      ABORTED: [],
    },
    fieldViolation: (previous, current) => {
      const isUnchanged =
        isSame(previous.maker, current.maker) &&
        isSame(previous.version, current.version) &&
        previous.quantity === current.quantity;
      return isUnchanged && previous.made <= current.made && previous.seq <= current.seq
        ? undefined
        : "an immutable field changed or a count decreased";
    },
  }),
  lifecycle(units, {
    statusOf: (it) => it.status,
    transitions: {
      MADE: ["LIVE", "SCRAPPED"],
      LIVE: ["INSTALLED", "RETIRED", "SCRAPPED"],
      INSTALLED: ["LIVE"],
      RETIRED: [],
      SCRAPPED: [],
    },
    fieldViolation: (previous, current) => {
      const isUnchanged =
        isSame(previous.maker, current.maker) &&
        previous.serial === current.serial &&
        isSame(previous.job, current.job);
      if (!isUnchanged || previous.seq > current.seq) return "an immutable field changed or seq decreased";
      // U-5: the royalty status can only change from DUE.
      return previous.royalty === "DUE" || previous.royalty === current.royalty
        ? undefined
        : "royalty status changed";
    },
  }),
  lifecycle(proposals, {
    statusOf: (it) => it.status,
    transitions: {
      OPEN: ["PASSED", "REJECTED"],
      PASSED: ["EXECUTED", "VETOED", "FAILED", "OPEN", "REJECTED"],
      EXECUTED: [],
      REJECTED: [],
      VETOED: [],
      FAILED: [],
    },
  }),
  ...WALK_DOMAINS.flatMap((it) => it.lifecycles ?? []),
  lifecycle(validators, {
    statusOf: (it) => it.status,
    transitions: {
      WAITING: ["JOINING"],
      JOINING: ["READY"],
      READY: ["ACTIVE"],
      ACTIVE: ["LEAVING", "SUSPENDED"],
      LEAVING: [],
      SUSPENDED: ["LEAVING"],
    },
    isDeletable: true,
  }),
];

export function lifecycleViolations(changes: readonly Change[]): readonly string[] {
  return changes.flatMap(({ write: { key, value }, before }) => {
    const number = numberOfKey(key);
    const rule = before === undefined ? undefined : LIFECYCLES.find((it) => it.number === number);
    const violation = before === undefined ? undefined : rule?.violationOf(before, value);
    return violation === undefined ? [] : [`${bytesToHex(key)}: ${violation}`];
  });
}
