/**
 * Planted faults: variants of the ledger with one check removed. `direct-tests.ts` names a test that detects each.
 * The walks detect only those that break an invariant.
 */

import { Amount, assert, Nanos, Quantity } from "@touchmark/core";
import {
  accountUsage,
  balances,
  currencies,
  Engine,
  type EngineOptions,
  holds,
  type Keyspace,
  keys,
  memberVotes,
  NO_USAGE,
  openProposals,
  participants,
  proposals,
  releaseHold,
} from "@touchmark/engine";
import {
  closeParticipant,
  identityModule,
  memberVote,
  mint,
  Overlay,
  openProposal,
  paymentsModule,
  post,
  proposalExecutes,
  RecentTransactions,
  rotateKey,
  suspendParticipant,
  transferOperation,
} from "@touchmark/engine/testing";
import { grant as grantAccreditation } from "../../../src/modules/certification/accreditations.ts";
import { amend, certify } from "../../../src/modules/certification/programmes.ts";
import { register as registerDesign } from "../../../src/modules/designs/versions.ts";
import { convertPiece } from "../../../src/modules/production/fabrication/conversion.ts";
import { produce } from "../../../src/modules/production/fabrication/production.ts";
import { register as registerLot, withdraw } from "../../../src/modules/production/materials/module.ts";
import { receive } from "../../../src/modules/purchasing/receipts.ts";
import {
  type PurchaseOrder,
  purchaseOrders,
  shipmentPrices,
} from "../../../src/modules/purchasing/records.ts";
import { acceptRemedy } from "../../../src/modules/recalls/remedies.ts";
import { submit as submitReading } from "../../../src/modules/service/meters/devices.ts";
import { periodEnds } from "../../../src/modules/trade/orders/deadlines.ts";
import { accept as acceptOrder } from "../../../src/modules/trade/orders/placement.ts";
import { approve } from "../../../src/modules/trade/orders/proposals.ts";
import { ship } from "../../../src/modules/trade/orders/shipping.ts";
import { bids, rfqs } from "../../../src/modules/trade/rfq-records.ts";
import { commit } from "../../../src/modules/trade/rfqs/module.ts";
import { accept as acceptUnit } from "../../../src/modules/units/module.ts";
import { bind } from "../../../src/modules/units/seals/module.ts";
import { bills } from "../../../src/records/bills.ts";
import {
  accreditationHolders,
  audits,
  failedAudits,
  programmes,
  usedCapacity,
} from "../../../src/records/certification.ts";
import { contentDigests, designVersions } from "../../../src/records/designs.ts";
import { lots, piecePlaces, usedSerials } from "../../../src/records/materials.ts";
import { type UnitUsage, unitUsage } from "../../../src/records/meters.ts";
import { orders } from "../../../src/records/orders.ts";
import { remedies } from "../../../src/records/recalls.ts";
import { type SealSlots, sealSlots } from "../../../src/records/seals.ts";
import { unitSerials, units } from "../../../src/records/units.ts";
import { WALK_DOMAINS } from "../domains.ts";
import {
  NO_PLANTED_FAULT,
  type PlantedFault,
  withAlteredReads,
  withModule,
  withOperation,
  withOverrides,
  withTimer,
} from "./planting.ts";

const MAX = Number.MAX_SAFE_INTEGER;

function withEngine(createEngine: PlantedFault["createEngine"]): PlantedFault {
  return { ...NO_PLANTED_FAULT, createEngine };
}

// The engine faults patch private members by name. The assertions fail if a member is renamed.

function recentOf(engine: Engine): RecentTransactions {
  const recent: unknown = Reflect.get(executionOf(engine), "recent");
  assert(recent instanceof RecentTransactions, "Execution has a private member named recent");
  return recent;
}

function executionOf(engine: Engine): object {
  const execution: unknown = Reflect.get(engine, "execution");
  assert(typeof execution === "object" && execution !== null, "Engine has a private member named execution");
  return execution;
}

function overlayOf(engine: Engine): Overlay {
  const overlay: unknown = Reflect.get(executionOf(engine), "overlay");
  assert(overlay instanceof Overlay, "Execution has a private member named overlay");
  return overlay;
}

/** L-9: quotas are not enforced. */
function withoutQuota(options: EngineOptions): Engine {
  const engine = new Engine(options);
  recentOf(engine).quotas.usageOf = (_payer, _sender, max) => ({ used: 0, max });
  return engine;
}

/** L-4: replays are accepted. */
function withoutReplayCheck(options: EngineOptions): Engine {
  const engine = new Engine(options);
  recentOf(engine).isReplay = () => false;
  return engine;
}

/** L-5: a refused transaction keeps the writes of its earlier operations. */
function withoutRevert(options: EngineOptions): Engine {
  const engine = new Engine(options);
  const overlay = overlayOf(engine);
  const revert = overlay.revert.bind(overlay);
  overlay.revert = (mark) => (mark === 0 ? overlay.commit() : revert(mark));
  return engine;
}

/** L-10: a timer runs before the transactions of the same nanosecond. */
function withTimersEarly(options: EngineOptions): Engine {
  const engine = new Engine(options);
  const run: unknown = Reflect.get(executionOf(engine), "runTimers");
  assert(typeof run === "function", "Execution has a private method named runTimers");
  const early = (isDue: (due: Nanos) => boolean) =>
    Reflect.apply(run, executionOf(engine), [(due: Nanos) => isDue(due) || isDue(Nanos.of(due - 1n))]);
  Reflect.set(executionOf(engine), "runTimers", early);
  return engine;
}

const TIME_ZERO = Nanos.of(0n);

/** Keyed by the name that `--planted-fault` takes. */
export const PLANTED_FAULTS: ReadonlyMap<string, PlantedFault> = new Map([
  // I-12: a participant can close with open entities.
  [
    "identity-close",
    withOperation(closeParticipant, (ctx, fields) => {
      closeParticipant.run(
        withAlteredReads(ctx, accountUsage, () => NO_USAGE),
        fields,
      );
    }),
  ],
  // BM-2: an assembly ships without its parts.
  [
    "bills-ship",
    withOperation(ship, (ctx, fields) => {
      ship.run(
        withAlteredReads(ctx, bills, () => undefined),
        fields,
      );
    }),
  ],
  // I-8: sessions survive a key rotation.
  [
    "identity-rotate",
    withOperation(rotateKey, (ctx, fields) => {
      const { sessionGeneration } = ctx.require(participants, ctx.acting);
      rotateKey.run(ctx, fields);
      ctx.put(participants, ctx.acting, { ...ctx.require(participants, ctx.acting), sessionGeneration });
    }),
  ],
  [
    "identity-suspend",
    withOperation(suspendParticipant, (ctx, fields) => {
      const { sessionGeneration } = ctx.require(participants, fields.participant);
      suspendParticipant.run(ctx, fields);
      const after = ctx.require(participants, fields.participant);
      ctx.put(participants, fields.participant, { ...after, sessionGeneration });
    }),
  ],
  // L-7: a key can be registered twice.
  ["identity-keys", withModule(identityModule, (ctx) => withAlteredReads(ctx, keys, () => undefined))],
  // one holder can have duplicate accreditations.
  [
    "certification-accreditation",
    withOperation(grantAccreditation, (ctx, fields) =>
      grantAccreditation.run(
        withAlteredReads(ctx, accreditationHolders, () => undefined),
        fields,
      ),
    ),
  ],
  // a failed audit counts as passed.
  [
    "certification-audit",
    withOperation(certify, (ctx, fields) => {
      const withoutFailure = withAlteredReads(ctx, failedAudits, () => undefined);
      certify.run(
        withAlteredReads(withoutFailure, audits, (it) => ({ ...it, verdict: "PASS" as const })),
        fields,
      );
    }),
  ],
  // capacity can be set below the amount used.
  [
    "certification-capacity",
    withOperation(amend, (ctx, fields) => {
      amend.run(
        withAlteredReads(ctx, usedCapacity, () => undefined),
        fields,
      );
    }),
  ],
  // lots can exceed the programme's capacity.
  [
    "materials-capacity",
    withOperation(registerLot, (ctx, fields) => {
      const { programme } = fields;
      const before = programme && ctx.get(programmes, programme);
      registerLot.run(
        withAlteredReads(ctx, programmes, (it) => ({ ...it, capacity: Quantity.of(MAX) })),
        fields,
      );
      if (programme === undefined || before === undefined) return;
      ctx.put(programmes, programme, { ...ctx.require(programmes, programme), capacity: before.capacity });
    }),
  ],
  // B-3: the receiver of a shipment does not pay its price.
  [
    "shipments-unpaid",
    withOperation(receive, (ctx, fields) =>
      receive.run(
        withAlteredReads(ctx, shipmentPrices, (it) => ({
          ...it,
          amounts: it.amounts.map(() => Amount.of(0)),
        })),
        { ...fields, price: fields.price && { ...fields.price, amount: Amount.of(0) } },
      ),
    ),
  ],
  // B-2: a lot that was sold or split can be withdrawn.
  [
    "materials-withdraw",
    withOperation(withdraw, (ctx, fields) =>
      withdraw.run(
        withAlteredReads(ctx, lots, (it) => ({
          ...it,
          transferred: false,
          isBlocked: false,
          parents: [],
          registered: it.left,
        })),
        fields,
      ),
    ),
  ],
  // D-1: the same content can be registered twice.
  [
    "designs-content",
    withOperation(registerDesign, (ctx, fields) =>
      registerDesign.run(
        withAlteredReads(ctx, contentDigests, () => undefined),
        fields,
      ),
    ),
  ],
  // D-3: a parent version's minimum royalty is ignored.
  [
    "designs-terms",
    withOperation(registerDesign, (ctx, fields) =>
      registerDesign.run(
        withAlteredReads(ctx, designVersions, (it) => ({ ...it, minIn: Amount.of(0) })),
        fields,
      ),
    ),
  ],
  [
    "payments-mint",
    withOperation(mint, (ctx, fields) => {
      const { attested } = ctx.require(currencies, fields.currency);
      mint.run(
        withAlteredReads(ctx, currencies, (it) => ({ ...it, attested: Amount.of(MAX) })),
        fields,
      );
      ctx.put(currencies, fields.currency, { ...ctx.require(currencies, fields.currency), attested });
    }),
  ],
  // A hold can be posted after it expires.
  [
    "payments-post",
    withOperation(post, (ctx, fields) => post.run(withOverrides(ctx, { now: TIME_ZERO }), fields)),
  ],
  // L-22: a frozen account can pay.
  [
    "payments-freeze",
    withOperation(transferOperation, (ctx, fields) => {
      const at = { account: ctx.acting, currency: fields.currency };
      const frozen = ctx.get(balances, at)?.frozen;
      transferOperation.run(
        withAlteredReads(ctx, balances, (it) => ({ ...it, frozen: undefined })),
        fields,
      );
      const left = ctx.get(balances, at);
      if (left !== undefined) ctx.put(balances, at, { ...left, frozen });
    }),
  ],
  // L-8: spending limits are not enforced.
  ["payments-limit", withModule(paymentsModule, (ctx) => withOverrides(ctx, { spend: () => undefined }))],
  // J-4: material consumption is not checked.
  [
    "fabrication-mass",
    withOperation(produce, (ctx, fields) =>
      produce.run(
        withAlteredReads(ctx, bills, () => undefined),
        fields,
      ),
    ),
  ],
  // J-4: two units can share a serial.
  [
    "fabrication-serial",
    withOperation(produce, (ctx, fields) =>
      produce.run(
        withAlteredReads(
          withAlteredReads(ctx, usedSerials, () => undefined),
          unitSerials,
          () => undefined,
        ),
        fields,
      ),
    ),
  ],
  // U-2: any participant can accept a unit offer.
  [
    "units-accept",
    withOperation(acceptUnit, (ctx, fields) =>
      acceptUnit.run(
        withAlteredReads(ctx, units, (it) => ({ ...it, offer: it.offer && { ...it.offer, to: ctx.acting } })),
        fields,
      ),
    ),
  ],
  // a maker can accept an order without posting the bond.
  [
    "orders-bond",
    withOperation(acceptOrder, (ctx, fields) => {
      const { terms } = ctx.require(orders, fields.order);
      acceptOrder.run(
        withAlteredReads(ctx, orders, (it) => ({ ...it, terms: { ...it.terms, bond: Amount.of(0) } })),
        fields,
      );
      ctx.put(orders, fields.order, { ...ctx.require(orders, fields.order), terms });
    }),
  ],
  // an amendment changes the price but not the escrow.
  [
    "orders-amend",
    withOperation(approve, (ctx, fields) => {
      const { escrow, terms } = ctx.require(orders, fields.order);
      const at = { account: terms.buyer, currency: terms.currency };
      const [hold, balance] = [escrow && ctx.get(holds, escrow), ctx.get(balances, at)];
      approve.run(ctx, fields);
      if (fields.proposal.kind !== "amend" || escrow === undefined || hold === undefined) return;
      ctx.put(holds, escrow, hold);
      if (balance !== undefined) ctx.put(balances, at, balance);
    }),
  ],
  // a maker that fails to deliver gets its bond back.
  [
    "orders-fail",
    withTimer(periodEnds, (ctx, fields) => {
      const order = ctx.require(orders, fields.order);
      if (order.bond !== undefined) releaseHold(ctx, order.bond);
      ctx.put(orders, fields.order, { ...order, bond: undefined });
      periodEnds.run(ctx, fields);
    }),
  ],
  // G-1: a new proposal removes its rivals from the index.
  [
    "governance-open",
    withOperation(openProposal, (ctx, fields) =>
      openProposal.run(
        withAlteredReads(ctx, openProposals, () => undefined),
        fields,
      ),
    ),
  ],
  // G-3: a legal entity can vote once per participant.
  [
    "governance-member",
    withOperation(memberVote, (ctx, fields) =>
      memberVote.run(
        withAlteredReads(ctx, memberVotes, () => undefined),
        fields,
      ),
    ),
  ],
  // G-3: a vetoed proposal executes.
  [
    "governance-veto",
    withTimer(proposalExecutes, (ctx, fields) => {
      const { membersAgainst } = ctx.require(proposals, fields.proposal);
      proposalExecutes.run(
        withAlteredReads(ctx, proposals, (it) => ({ ...it, membersAgainst: 0 })),
        fields,
      );
      ctx.put(proposals, fields.proposal, { ...ctx.require(proposals, fields.proposal), membersAgainst });
    }),
  ],
  ["engine-quota", withEngine(withoutQuota)],
  ["engine-replay", withEngine(withoutReplayCheck)],
  ["engine-revert", withEngine(withoutRevert)],
  ["engine-timers", withEngine(withTimersEarly)],
  // a bid holds less than the required deposit.
  [
    "rfqs-deposit",
    withOperation(commit, (ctx, fields) => {
      commit.run(ctx, fields);
      const last = ctx.require(rfqs, fields.rfq).bids.at(-1);
      const deposit = last && ctx.require(bids, last).deposit;
      if (deposit !== undefined) releaseHold(ctx, deposit, Amount.of(1));
    }),
  ],
  // MT-3: a reading may be lower than the previous one.
  [
    "meters-rollback",
    withOperation(submitReading, (ctx, fields) => {
      const forget = ({ device, ...rest }: UnitUsage) => ({
        ...rest,
        device: device && { ...device, meters: device.meters.map((it) => ({ ...it, value: 0 })) },
      });
      submitReading.run(withAlteredReads(ctx, unitUsage, forget), fields);
    }),
  ],
  // PC-3: a piece becomes a unit, but its page still places it in the lot.
  [
    "pieces-place",
    withOperation(convertPiece, (ctx, fields) => {
      const put = <K, V>(space: Keyspace<K, V>, key: K, value: V) => {
        if (space.number !== piecePlaces.number) ctx.put(space, key, value);
      };
      convertPiece.run(withOverrides(ctx, { put }), fields);
    }),
  ],
  // PO-5: the buyer receives goods without paying.
  [
    "purchasing-payment",
    withOperation(receive, (ctx, fields) => {
      const unpaid = (order: PurchaseOrder): PurchaseOrder => ({ ...order, payment: { kind: "outside" } });
      receive.run(withAlteredReads(ctx, purchaseOrders, unpaid), fields);
    }),
  ],
  ...WALK_DOMAINS.flatMap((it) => it.plantedFaults ?? []),
  // RC-9: a unit can be refunded twice.
  [
    "recalls-once",
    withOperation(acceptRemedy, (ctx, fields) =>
      acceptRemedy.run(
        withAlteredReads(ctx, remedies, () => undefined),
        fields,
      ),
    ),
  ],
  // SE-3: two seals can be bound to the same slot.
  [
    "seals-slot",
    withOperation(bind, (ctx, fields) => {
      const free = (slots: SealSlots) => slots.map((it) => ({ ...it, slot: `${it.slot}*` }));
      bind.run(withAlteredReads(ctx, sealSlots, free), fields);
    }),
  ],
]);
