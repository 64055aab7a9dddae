import { bytesToHex, equalBytes } from "@touchmark/core";
import { validators } from "../../src/engine/validators.ts";
import { accreditations, certificates, programmes, standards } from "../../src/records/certification.ts";
import { designs, designVersions } from "../../src/records/designs.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { proposals } from "../../src/records/governance.ts";
import { credentials, keys, machines, participants, sessions } from "../../src/records/identity.ts";
import { kits } from "../../src/records/kits.ts";
import { licences } from "../../src/records/licences.ts";
import { lots } from "../../src/records/materials.ts";
import { offers, orders } from "../../src/records/orders.ts";
import { bids, rfqs } from "../../src/records/rfqs.ts";
import { seals } from "../../src/records/seals.ts";
import { units } from "../../src/records/units.ts";
import { decodeStored, type Keyspace, numberOfKey } from "../../src/store/keyspace.ts";
import type { Write } from "../../src/store/store.ts";

/** A leaf's value before and after a block, as bytes; none where it wasn't or isn't there. */
export interface Change {
  readonly write: Write;
  readonly before: Uint8Array | undefined;
}

/** What may become of one kind of thing. */
interface Lifecycle {
  readonly number: number;
  /** What is wrong with a change from one to the other; `after` is undefined where the leaf is gone. */
  faultOf(before: Uint8Array, after: Uint8Array | undefined): string | undefined;
}

type Moves<Status extends string> = Readonly<Record<Status, readonly Status[]>>;

/** Within one block a thing may go several steps of its way. */
function isReachable<Status extends string>(moves: Moves<Status>, from: Status, to: Status): boolean {
  const seen = new Set<Status>([from]);
  for (const status of seen) for (const next of moves[status]) seen.add(next);
  return seen.has(to);
}

interface Rule<V, Status extends string> {
  readonly statusOf: (value: V) => Status;
  readonly moves: Moves<Status>;
  readonly mayGo?: boolean;
  /** What never changes, or only rises, and didn't keep to that. */
  readonly changed?: (before: V, after: V) => string | undefined;
}

function lifecycle<K, V, Status extends string>(space: Keyspace<K, V>, rule: Rule<V, Status>): Lifecycle {
  const read = (bytes: Uint8Array) => decodeStored(space.value, bytes, space.name);
  return {
    number: space.number,
    faultOf(before, after) {
      if (after === undefined) return rule.mayGo === true ? undefined : `${space.name}: a leaf is gone`;
      const [was, is] = [read(before), read(after)];
      const [from, to] = [rule.statusOf(was), rule.statusOf(is)];
      if (!isReachable(rule.moves, from, to)) return `${space.name}: ${from} became ${to}`;
      const changed = rule.changed?.(was, is);
      return changed === undefined ? undefined : `${space.name}: ${changed} changed`;
    },
  };
}

function isSame(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a === undefined || b === undefined ? a === b : equalBytes(a, b);
}

const LIFECYCLES: readonly Lifecycle[] = [
  lifecycle(participants, {
    statusOf: (it) => it.status,
    moves: {
      UNVERIFIED: ["VERIFIED", "SUSPENDED", "CLOSED"],
      VERIFIED: ["SUSPENDED", "CLOSED"],
      SUSPENDED: ["UNVERIFIED", "VERIFIED"],
      CLOSED: [],
      FUND: [],
    },
    changed: (was, is) => {
      if (!equalBytes(was.legalDigest, is.legalDigest)) return "a legal person";
      if (is.sessionGeneration < was.sessionGeneration) return "a generation, to an older one,";
      // L-8: with a new key, and with a suspension, all sessions are over.
      const endsAll =
        !equalBytes(was.key, is.key) || (was.status !== "SUSPENDED" && is.status === "SUSPENDED");
      return endsAll && is.sessionGeneration === was.sessionGeneration
        ? "a key, and no session's end,"
        : undefined;
    },
  }),
  // L-7: a key is one holder's, for ever.
  lifecycle(keys, {
    statusOf: (it) => it.kind,
    moves: { participant: [], machine: [], session: [], seal: [], validator: [] },
    changed: (was, is) => (equalBytes(was.id, is.id) ? undefined : "a key's holder"),
  }),
  lifecycle(machines, {
    statusOf: (it) => it.status,
    moves: { ACTIVE: ["SUSPENDED", "RETIRED"], SUSPENDED: ["ACTIVE", "RETIRED"], RETIRED: [] },
    changed: (was, is) => (was.model === is.model && was.serial === is.serial ? undefined : "a serial"),
  }),
  lifecycle(sessions, {
    statusOf: (it) => (it.revoked ? "over" : "open"),
    moves: { open: ["over"], over: [] },
    changed: (was, is) =>
      equalBytes(was.key, is.key) && was.until === is.until ? undefined : "a key or end",
  }),
  lifecycle(credentials, { statusOf: (it) => it.status, moves: { VALID: ["REVOKED"], REVOKED: [] } }),
  lifecycle(standards, {
    statusOf: (it) => it.status,
    moves: { CURRENT: ["SUPERSEDED", "WITHDRAWN"], SUPERSEDED: ["WITHDRAWN"], WITHDRAWN: [] },
    changed: (was, is) =>
      isSame(was.body, is.body) && was.version === is.version ? undefined : "a body or version",
  }),
  lifecycle(accreditations, {
    statusOf: (it) => it.status,
    moves: {
      ACTIVE: ["SUSPENDED", "EXPIRED", "REVOKED"],
      SUSPENDED: ["ACTIVE", "EXPIRED", "REVOKED"],
      EXPIRED: ["REVOKED"],
      REVOKED: [],
    },
    changed: (was, is) =>
      isSame(was.holder, is.holder) && was.until === is.until ? undefined : "a holder or end",
  }),
  lifecycle(programmes, {
    statusOf: (it) => it.status,
    moves: {
      APPLIED: ["ACTIVE", "LAPSED"],
      ACTIVE: ["SUSPENDED", "ENDED", "REVOKED"],
      SUSPENDED: ["ACTIVE", "ENDED", "REVOKED"],
      ENDED: [],
      LAPSED: [],
      REVOKED: [],
    },
    changed: (was, is) =>
      isSame(was.producer, is.producer) && was.to === is.to ? undefined : "a producer or end",
  }),
  lifecycle(certificates, {
    statusOf: (it) => (it.revokedBy === undefined ? "issued" : "REVOKED"),
    moves: { issued: ["REVOKED"], REVOKED: [] },
    changed: (was, is) =>
      was.verdict === is.verdict && isSame(was.digest, is.digest) ? undefined : "a verdict",
  }),
  lifecycle(lots, {
    statusOf: (it) => it.status,
    moves: {
      OPEN: ["OFFERED", "BLOCKED", "EXHAUSTED", "WITHDRAWN"],
      OFFERED: ["OPEN", "BLOCKED"],
      BLOCKED: ["OPEN", "EXHAUSTED"],
      EXHAUSTED: [],
      WITHDRAWN: [],
    },
    changed: (was, is) => {
      const isIts =
        was.registered === is.registered && was.class === is.class && isSame(was.programme, is.programme);
      if (!isIts) return "what it is";
      if (was.transferred && !is.transferred) return "that it had another owner";
      const isBack =
        is.left > was.left || is.moved < was.moved || is.lost < was.lost || is.consumed < was.consumed;
      return isBack ? "what is left of it, upwards," : undefined;
    },
  }),
  // D-9: settings are a kit's for ever, and its fee's number rises.
  lifecycle(kits, {
    statusOf: (it) => it.status,
    moves: { LIVE: ["RETIRED"], RETIRED: [] },
    changed: (was, is) =>
      is.feeSeq >= was.feeSeq && is.used >= was.used ? undefined : "a count, downwards,",
  }),
  // nothing of an offer changes but how much is left.
  lifecycle(offers, {
    statusOf: (it) => it.status,
    moves: { OPEN: ["CLOSED"], CLOSED: [] },
    changed: (was, is) =>
      is.qtyLeft <= was.qtyLeft && was.unitPrice === is.unitPrice ? undefined : "an offer",
  }),
  lifecycle(orders, {
    statusOf: (it) => it.status,
    moves: {
      PLACED: ["ACCEPTED", "CANCELLED"],
      ACCEPTED: ["MAKING", "CANCELLED"],
      MAKING: ["READY", "CANCELLED"],
      READY: ["MAKING", "SHIPPED", "DISPUTED", "SETTLED", "CANCELLED"],
      SHIPPED: ["DELIVERED", "DISPUTED", "SETTLED"],
      DELIVERED: ["DISPUTED", "SETTLED"],
      DISPUTED: ["RULED", "SETTLED"],
      RULED: ["SETTLED"],
      SETTLED: [],
      CANCELLED: [],
    },
    changed: ({ terms: was, ruling }, { terms: is, ruling: now }) => {
      const isTheirs = equalBytes(was.buyer, is.buyer) && equalBytes(was.maker, is.maker);
      if (!isTheirs || was.priceSeq !== is.priceSeq || was.fee !== is.fee) return "what both had agreed on";
      return ruling !== undefined && now?.at !== ruling.at ? "a ruling" : undefined;
    },
  }),
  // nobody changes a word of a request, nor of what a bidder has said.
  lifecycle(rfqs, {
    statusOf: (it) => it.status,
    moves: {
      OPEN: ["REVEALING", "CHOOSING", "AWARDED", "CANCELLED", "FAILED"],
      REVEALING: ["CHOOSING", "AWARDED", "CANCELLED", "FAILED"],
      CHOOSING: ["AWARDED", "CANCELLED", "FAILED"],
      AWARDED: [],
      CANCELLED: [],
      FAILED: [],
    },
    changed: (was, is) => {
      const isTheirs = equalBytes(was.buyer, is.buyer) && was.maxUnitPrice === is.maxUnitPrice;
      const isLess = is.bids.length < was.bids.length;
      return isTheirs && was.dueAt === is.dueAt && !isLess ? undefined : "a request";
    },
  }),
  lifecycle(bids, {
    statusOf: (it) => it.status,
    moves: {
      SEALED: ["STANDING", "AWARDED", "RETURNED", "FORFEITED"],
      STANDING: ["AWARDED", "RETURNED", "FORFEITED"],
      AWARDED: [],
      RETURNED: [],
      FORFEITED: [],
    },
    changed: ({ quote: was, commitment }, { quote: is, commitment: now }) => {
      if (was !== undefined && is !== undefined && is.unitPrice > was.unitPrice) return "a price, upwards,";
      return isSame(commitment, now) ? undefined : "a commitment";
    },
  }),
  // SE-1: TAMPERED and RETIRED are for good.
  lifecycle(seals, {
    statusOf: (it) => it.status,
    moves: {
      PROVISIONED: ["BOUND", "RETIRED"],
      BOUND: ["ACTIVE", "SUSPECT", "TAMPERED", "RETIRED"],
      ACTIVE: ["SUSPENDED", "SUSPECT", "TAMPERED", "RETIRED"],
      SUSPENDED: ["ACTIVE", "SUSPECT", "RETIRED"],
      SUSPECT: ["ACTIVE", "RETIRED"],
      TAMPERED: ["RETIRED"],
      RETIRED: [],
    },
    changed: (was, is) => (is.counter < was.counter ? "a counter, downwards," : undefined),
  }),
  lifecycle(designs, {
    statusOf: () => "there",
    moves: { there: [] },
    changed: (was, is) => (is.seq < was.seq ? "a number of versions, downwards," : undefined),
  }),
  lifecycle(designVersions, {
    statusOf: (it) => it.status,
    moves: { LIVE: ["CONTESTED", "RETIRED"], CONTESTED: ["LIVE", "RETIRED"], RETIRED: ["CONTESTED"] },
    changed: (was, is) => {
      const isIts = isSame(was.contentDigest, is.contentDigest) && isSame(was.design, is.design);
      if (!isIts || was.minIn !== is.minIn || was.depth !== is.depth) return "what it is";
      if (was.wrongful && (!is.wrongful || is.status === "LIVE")) return "what an upheld contest ended";
      return is.priceSeq < was.priceSeq ? "a price's number, downwards," : undefined;
    },
  }),
  lifecycle(licences, {
    statusOf: (it) => it.status,
    moves: { ACTIVE: ["REVOKED", "EXPIRED"], REVOKED: [], EXPIRED: [] },
    changed: (was, is) => {
      const isIts =
        isSame(was.grantee, is.grantee) && isSame(was.version, is.version) && was.quota === is.quota;
      return isIts && was.used <= is.used ? undefined : "what it allows";
    },
  }),
  lifecycle(jobs, {
    statusOf: (it) => it.status,
    moves: {
      OPEN: ["RUNNING", "ABORTED"],
      RUNNING: ["COMPLETED", "ABORTED"],
      COMPLETED: [],
      ABORTED: [],
    },
    changed: (was, is) => {
      const isIts = isSame(was.maker, is.maker) && isSame(was.version, is.version) && was.qty === is.qty;
      return isIts && was.made <= is.made && was.seq <= is.seq ? undefined : "what it is, or has made,";
    },
  }),
  lifecycle(units, {
    statusOf: (it) => it.status,
    moves: {
      MADE: ["LIVE", "SCRAPPED"],
      LIVE: ["INSTALLED", "RETIRED", "SCRAPPED"],
      INSTALLED: ["LIVE"],
      RETIRED: [],
      SCRAPPED: [],
    },
    changed: (was, is) => {
      const isIts = isSame(was.maker, is.maker) && was.serial === is.serial && isSame(was.job, is.job);
      if (!isIts || was.seq > is.seq) return "what it is, or what happened to it,";
      // U-5: a unit pays once, or never.
      return was.royalty === "DUE" || was.royalty === is.royalty ? undefined : "what it has paid";
    },
  }),
  lifecycle(proposals, {
    statusOf: (it) => it.status,
    moves: {
      OPEN: ["PASSED", "REJECTED"],
      PASSED: ["EXECUTED", "VETOED", "FAILED"],
      EXECUTED: [],
      REJECTED: [],
      VETOED: [],
      FAILED: [],
    },
  }),
  lifecycle(validators, {
    statusOf: (it) => it.status,
    moves: {
      WAITING: ["JOINING"],
      JOINING: ["READY", "WAITING"],
      READY: ["ACTIVE", "WAITING"],
      ACTIVE: ["LEAVING", "SUSPENDED"],
      LEAVING: [],
      SUSPENDED: ["LEAVING"],
    },
    mayGo: true,
  }),
];

/** Design 2, section 4: no transition outside the drawn lifecycle. */
export function lifecycleViolations(changes: readonly Change[]): readonly string[] {
  return changes.flatMap(({ write: { key, value }, before }) => {
    const number = numberOfKey(key);
    const rule = before === undefined ? undefined : LIFECYCLES.find((it) => it.number === number);
    const fault = before === undefined ? undefined : rule?.faultOf(before, value);
    return fault === undefined ? [] : [`${bytesToHex(key)}: ${fault}`];
  });
}
