/** CN-1: finds losses without consent. It reads records, and calls no code of the ledger's modules. */

import { bytesToHex as hex, type Id, must, type Nanos } from "@touchmark/core";
import type { Keyspace } from "@touchmark/engine";
import type { DecodedStore } from "@touchmark/engine/testing";
import * as records from "../../../src/index.ts";
import { registry } from "../../../src/ledger/ledger.ts";
import { creditNotes } from "../../../src/modules/purchasing/credit-records.ts";
import { shipments } from "../../../src/modules/purchasing/records.ts";
import { WALK_DOMAINS } from "../domains.ts";
import { type Violation, violationsNamed } from "../invariants.ts";
import { isSame } from "../world.ts";
import type { Attempt } from "./attackers.ts";
import { disputeCheck } from "./disputes.ts";
import { changesOf, createdIn, idsIn, names, recordsOf, type Step } from "./step.ts";

type Acct = Id<"acct">;

const DISPUTE_CHECKS = [
  disputeCheck(records.warrantyClaims, (it) => it.arbiter),
  disputeCheck(records.orders, (it) => it.dispute?.backup),
  ...WALK_DOMAINS.flatMap((it) => it.disputes ?? []),
];

function keyHolder(store: DecodedStore, { sender, op }: Attempt, now: Nanos): Acct | undefined {
  const entry = store.find(records.keys, sender);
  if (entry === undefined || entry.kind === "seal") return undefined;
  if (entry.kind === "machine") return store.find(records.machines, entry.id)?.owner;
  if (entry.kind !== "session") return entry.id;
  const { grantor, revoked, until, ops } = must(store.find(records.sessions, entry.id), "a session");
  return !revoked && now <= until && ops.includes(registry.operation(op.kind).number) ? grantor : undefined;
}

/** CN-1: the participant whose signature the transaction has. */
export function signerOf(store: DecodedStore, attempt: Attempt, now: Nanos): Acct | undefined {
  const [from, to] = [attempt.for, keyHolder(store, attempt, now)];
  const grant = from && to && store.find(records.delegations, { from, to });
  if (grant === undefined || now > grant.until) return to;
  return grant.staff !== undefined || grant.ops.includes(registry.operation(attempt.op.kind).number)
    ? from
    : to;
}

function designOwner(store: DecodedStore, version: Id<"vers">): Acct | undefined {
  const design = store.find(records.designVersions, version)?.design;
  return design && store.find(records.designs, design)?.owner;
}

function unitOwner(store: DecodedStore, id: Id<"unit">): Acct | undefined {
  const unit = store.find(records.units, id);
  return unit?.parent === undefined ? unit?.owner : unitOwner(store, unit.parent);
}

/** Reports each record of another owner than the signer that changed in a way that `isAllowed` rejects. */
function* losses<K extends Uint8Array, V>(
  step: Step,
  space: Keyspace<K, V>,
  ownerOf: (value: V, key: K) => Acct | undefined,
  isAllowed: (old: V, next: V, key: K) => boolean,
): Iterable<string> {
  for (const { key, old, next } of changesOf(step, space)) {
    if (old === undefined || isSame(ownerOf(old, key), step.signer)) continue;
    if (next === undefined || !isAllowed(old, next, key))
      yield `${space.name} ${hex(key)} changed without its owner's consent`;
  }
}

/** Anyone may end an offer or a lien without harm to the owner, but not make one. */
function addsNobody(old: unknown, next: unknown): boolean {
  return idsIn(next).every((it) => names(old, it));
}

function* goodsLost(step: Step): Iterable<string> {
  const { before, after, signer, now } = step;
  const isOffered = (offer?: { readonly to: Acct; readonly until: Nanos }) =>
    offer !== undefined && isSame(offer.to, signer) && now <= offer.until;
  const isShipped = (id: Uint8Array) =>
    changesOf(step, shipments).some(
      ({ old }) => old?.endedAt === undefined && isSame(old?.receiver, signer) && names(old?.items, id),
    );
  yield* losses(
    step,
    records.lots,
    (it) => it.owner,
    (old, next, id) => {
      const isKept = isSame(old.owner, next.owner) && next.left >= old.left && next.reserved <= old.reserved;
      return isKept || isShipped(id);
    },
  );
  yield* losses(
    step,
    records.units,
    (_, id) => unitOwner(before, id),
    (old, next, id) => {
      const saleOf = ({ offer }: records.Unit) => (offer?.what === "custody" ? undefined : offer);
      if (!addsNobody([saleOf(old), old.lien], [saleOf(next), next.lien])) return false;
      const isDestroyed = old.status !== next.status && ["SCRAPPED", "RETIRED"].includes(next.status);
      if (isSame(unitOwner(before, id), unitOwner(after, id)) && !isDestroyed) return true;
      const isOrdered = changesOf(step, records.orders).some(({ key }) => isSame(key, old.order));
      const isRemedy = changesOf(step, records.remedyOffers).some((it) => names(it.old?.remedy, id));
      // The check of its assembly covers a part.
      const isPart = old.parent !== undefined;
      return (
        isOffered(saleOf(old)) || isShipped(id) || isOrdered || isRemedy || isPart || (old.isTest && !step.op)
      );
    },
  );
  yield* losses(
    step,
    records.machines,
    (it) => it.owner,
    (old, next) =>
      isSame(old.offer, signer) ||
      (addsNobody([old.owner, old.offer], [next.owner, next.offer]) && isSame(old.key, next.key)),
  );
  yield* losses(
    step,
    records.designs,
    (it) => it.owner,
    (old, next, id) => isSame(old.owner, next.owner) || isOffered(before.find(records.designOffers, id)),
  );
  yield* losses(
    step,
    records.receivables,
    (it) => it.holder,
    (old, next) =>
      next.amount === old.amount &&
      addsNobody(old.offer, next.offer) &&
      (isSame(old.holder, next.holder) || isOffered(old.offer)),
  );
  for (const { key, old, next } of changesOf(step, records.receivables))
    if (old?.pledge !== undefined && next?.amount !== old.amount)
      yield `pledged receivable ${hex(key)} was reduced`;
}

/** The other checks rely on these records as proof of consent. */
function* forgedGrants(step: Step): Iterable<string> {
  const { before, signer } = step;
  const grantors = {
    share: changesOf(step, records.partShares).map(({ key }) => designOwner(before, key.version)),
    licence: createdIn(step, records.licences).flatMap(([, it]) =>
      it.taken || it.order ? [] : [it.grantor],
    ),
    "approval of a deviation": changesOf(step, records.deviationApprovals)
      .filter(({ old, next }) => next && (!old || next.quantity > old.quantity || next.until > old.until))
      .map(({ key }) => designOwner(before, key.version)),
    appointment: changesOf(step, records.assessors).map(({ key }) => key.company),
    "credit note": createdIn(step, creditNotes).map(([, it]) => it.supplier),
    session: createdIn(step, records.sessions).map(([, it]) => it.grantor),
    delegation: createdIn(step, records.delegations).map(([key]) => key.from),
    "offer of a design": createdIn(step, records.designOffers).map(
      ([id]) => before.find(records.designs, id)?.owner,
    ),
    "offer of a remedy": createdIn(step, records.remedyOffers).map(
      ([key]) => before.find(records.recalls, key.recall)?.issuer,
    ),
    shipment: createdIn(step, shipments).flatMap(([, it]) =>
      it.items.map(({ goods }) =>
        goods.kind === "unit" ? unitOwner(before, goods.id) : step.after.find(records.lots, goods.id)?.owner,
      ),
    ),
  };
  for (const [noun, all] of Object.entries(grantors))
    if (!all.every((it) => isSame(it, signer))) yield `the grantor did not sign this ${noun}`;
  yield* losses(
    step,
    records.participants,
    (_, id) => id,
    (old, next) => isSame(old.key, next.key) || isSame(old.recovery?.key, next.key),
  );
}

/** CO-18, CO-19 */
function* partsCorrected(step: Step): Iterable<string> {
  yield* losses(
    step,
    records.designVersions,
    (_, id) => designOwner(step.before, id),
    (old, next) => old.part?.name === next.part?.name && old.part?.unit === next.part?.unit,
  );
}

function* unlicensedOutput(step: Step): Iterable<string> {
  const { before, after } = step;
  const outputs = [
    ...createdIn(step, records.units).flatMap(([, it]) => (it.batch === undefined ? [it] : [])),
    ...createdIn(step, records.batches).map(([id, it]) => ({
      ...it,
      job: after.find(records.batchDetails, id)?.job,
    })),
  ];
  for (const { maker, version, job: id } of outputs) {
    const job = id && after.find(records.jobs, id);
    const licence = job?.licence && after.find(records.licences, job.licence);
    const { part, policy } = must(before.find(records.designVersions, version), "a version");
    const owner = designOwner(before, version);
    const isAllowed =
      isSame(owner, maker) ||
      (part === undefined && policy === "open") ||
      (licence !== undefined && isSame(licence.grantee, maker) && licence.used <= licence.quota) ||
      (job?.order !== undefined && names(before.find(records.orders, job.order)?.terms, owner)) ||
      before.find(records.partShares, { version, with: maker })?.mayMake === true;
    if (!isAllowed) yield `version ${hex(version)} was made without its owner's consent`;
  }
}

/** DV-2 */
function* unapprovedDeviations(step: Step): Iterable<string> {
  const { before, after, now } = step;
  for (const { key } of changesOf(step, records.deviations)) {
    const origin =
      key.kind === "batch" ? after.find(records.batches, key.id) : after.find(records.jobs, key.id);
    const { version, maker } = must(origin, "an output");
    const approval = before.find(records.deviationApprovals, { version, maker });
    if (!isSame(designOwner(before, version), maker) && (approval === undefined || approval.until < now))
      yield `version ${hex(version)} deviated without its owner's approval`;
  }
}

export class ConsentOracle {
  private readonly disputedAt = new Map<string, Nanos>();

  observe(step: Step): readonly Violation[] {
    return [
      ...violationsNamed("money", [...this.moneyLost(step)]),
      ...violationsNamed("goods", [...goodsLost(step)]),
      ...violationsNamed("rights", [
        ...forgedGrants(step),
        ...partsCorrected(step),
        ...unlicensedOutput(step),
        ...unapprovedDeviations(step),
        ...DISPUTE_CHECKS.flatMap((check) => [...check(step, this.disputedAt)]),
      ]),
    ];
  }

  private *moneyLost(step: Step): Iterable<string> {
    for (const { key, old, next } of changesOf(step, records.balances)) {
      const { account, currency } = key;
      if (old === undefined || isSame(account, step.signer)) continue;
      const due = changesOf(step, records.invoices)
        .flatMap((it) => it.old ?? [])
        .filter((it) => isSame(it.debtor, account) && it.currency === currency && it.dueAt <= step.now)
        .reduce((sum, it) => sum + it.unpaid + it.interest, 0);
      const released = changesOf(step, records.holds)
        .filter(
          ({ old: it }) => it?.currency === currency && isSame(it.payer, account) && this.mayDraw(step, it),
        )
        .reduce((sum, it) => sum + Math.max(0, (it.old?.left ?? 0) - (it.next?.left ?? 0)), 0);
      const debited = old.free - (next?.free ?? 0);
      const lost = debited + old.held - (next?.held ?? 0);
      if (debited > due || lost > due + released)
        yield `${hex(account)} lost ${Math.max(debited, lost)} ${currency} without consent`;
    }
  }

  private mayDraw(step: Step, { owner }: records.Hold): boolean {
    const { before, signer, op } = step;
    if (owner.kind === "parties") return isSame(owner.releaser, signer);
    if (owner.kind === "redemption") return isSame(owner.issuer, signer);
    if (before.all(records.recalls).some(([id]) => isSame(id, owner.id)))
      return (
        op === undefined ||
        createdIn(step, records.remedies).some(
          ([key]) => isSame(key.recall, owner.id) && this.isRefundDue(step, key.recall, key.unit),
        )
      );
    // D-8: a contest's holds name the version, but only the contest names the arbiter.
    const contest = changesOf(step, records.contests).find(({ key }) => isSame(key, owner.id))?.old;
    return op === undefined || names([recordsOf(before, owner.id), contest?.arbiter], signer);
  }

  private isRefundDue({ before, signer }: Step, recall: Id<"rcll">, id: Id<"unit">): boolean {
    const offer = before.find(records.remedyOffers, { recall, unit: id });
    return isSame(unitOwner(before, id), signer) && offer?.remedy.kind === "refund";
  }
}
