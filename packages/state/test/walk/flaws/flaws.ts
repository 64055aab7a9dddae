/** Negative controls: the ledger with one guard left out. Walks that don't find it look at too little. */
import { Amount, type Fields, Nanos, Quantity } from "@touchmark/core";
import type { Context, Module, Operation, TimerDefinition } from "../../../src/engine/module.ts";
import { createRegistry } from "../../../src/engine/registry.ts";
import { MODULES } from "../../../src/modules/all.ts";
import { grant as grantAccreditation } from "../../../src/modules/certification/accreditations.ts";
import { amend, certify } from "../../../src/modules/certification/programmes.ts";
import { register as registerDesign } from "../../../src/modules/designs/versions.ts";
import { produce } from "../../../src/modules/fabrication/production.ts";
import { memberVote, openProposal, proposalExecutes } from "../../../src/modules/governance/proposals.ts";
import { identityModule } from "../../../src/modules/identity/module.ts";
import { rotateKey } from "../../../src/modules/identity/participant-keys.ts";
import { closeParticipant, suspendParticipant } from "../../../src/modules/identity/participants.ts";
import { register as registerLot, withdraw } from "../../../src/modules/materials/lots.ts";
import { accept } from "../../../src/modules/materials/offers.ts";
import { productionEnds } from "../../../src/modules/orders/disputes.ts";
import { accept as acceptOrder } from "../../../src/modules/orders/placement.ts";
import { approve } from "../../../src/modules/orders/proposals.ts";
import { mint } from "../../../src/modules/payments/currency.ts";
import { paymentsModule } from "../../../src/modules/payments/module.ts";
import { releaseHold } from "../../../src/modules/payments/money.ts";
import { post, transfer } from "../../../src/modules/payments/transfers.ts";
import { commit } from "../../../src/modules/rfqs/bids.ts";
import { bind } from "../../../src/modules/seals/lifecycle.ts";
import { accept as acceptUnit } from "../../../src/modules/units/transfers.ts";
import { accreditationHolders, audits, programmes } from "../../../src/records/certification.ts";
import { contentDigests, designVersions } from "../../../src/records/designs.ts";
import { memberVotes, openProposals, proposals } from "../../../src/records/governance.ts";
import { keys, participants } from "../../../src/records/identity.ts";
import { lots } from "../../../src/records/materials.ts";
import { orders } from "../../../src/records/orders.ts";
import { balances, currencies, holds } from "../../../src/records/payments.ts";
import { bids, rfqs } from "../../../src/records/rfqs.ts";
import { type SealSlots, sealSlots } from "../../../src/records/seals.ts";
import { unitSerials, units } from "../../../src/records/units.ts";
import type { Keyspace } from "../../../src/store/keyspace.ts";
import { withoutQuota, withoutReplays, withoutRevert, withTimersEarly } from "./engines.ts";
import { type Flaw, NO_FLAW } from "./flaw.ts";

const MOST = Number.MAX_SAFE_INTEGER;

/** The context, with something else in the place of some of its members. */
function changed(ctx: Context, members: Readonly<Record<string, unknown>>): Context {
  return new Proxy(ctx, {
    get(target, name) {
      if (typeof name === "string" && Object.hasOwn(members, name)) return members[name];
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

/** The context, but leaves of one kind look different. */
function seeing<K, V>(
  ctx: Context,
  space: Keyspace<K, V>,
  look: (value: V) => NoInfer<V> | undefined,
): Context {
  const get = (other: Keyspace<K, V>, key: K) => {
    const value = ctx.get(other, key);
    return other.number === space.number && value !== undefined ? look(value) : value;
  };
  const need = (other: Keyspace<K, V>, key: K) => get(other, key) ?? ctx.require(other, key);
  return changed(ctx, { get, need });
}

type Run<F extends Fields> = Operation<F>["run"];

/** All machines, and one operation does something else. */
export function machinesWith<F extends Fields>(operation: Operation<F>, run: Run<F>): readonly Module[] {
  const flawed = { ...operation, run };
  const { name } = operation;
  return MODULES.map((it) =>
    Object.hasOwn(it.operations, name) ? { ...it, operations: { ...it.operations, [name]: flawed } } : it,
  );
}

export function withOperation<F extends Fields>(operation: Operation<F>, run: Run<F>): Flaw {
  return { ...NO_FLAW, registry: createRegistry(machinesWith(operation, run)) };
}

/** All operations of a machine, in another context. */
function withMachine(machine: Module, see: (ctx: Context) => Context): Flaw {
  const operations = Object.entries(machine.operations).map(([name, it]): [string, Operation] => [
    name,
    { ...it, run: (ctx, fields) => it.run(see(ctx), fields) },
  ]);
  const flawed = { ...machine, operations: Object.fromEntries(operations) };
  const machines = MODULES.map((it) => (it.name === machine.name ? flawed : it));
  return { ...NO_FLAW, registry: createRegistry(machines) };
}

export function withTimer<F extends Fields>(timer: TimerDefinition<F>, run: Run<F>): Flaw {
  const flawed = { ...timer, run };
  const machines = MODULES.map((it) => ({
    ...it,
    timers: it.timers.map((other) => (other.name === timer.name ? flawed : other)),
  }));
  return { ...NO_FLAW, registry: createRegistry(machines) };
}

function withEngine(createEngine: Flaw["createEngine"]): Flaw {
  return { ...NO_FLAW, createEngine };
}

const NONE = Nanos.of(0n);

/** By the name that `--broken` takes. */
export const FLAWS: ReadonlyMap<string, Flaw> = new Map([
  // I-12: whoever has something open leaves.
  [
    "identity-close",
    withOperation(closeParticipant, (ctx, fields) => {
      const look = { openObjects: 0, balances: 0, dependents: 0, recovery: undefined };
      closeParticipant.run(
        seeing(ctx, participants, (it) => ({ ...it, ...look })),
        fields,
      );
    }),
  ],
  // I-8: a stolen session goes on when the key was rotated away.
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
  // L-7: a key comes twice.
  ["identity-keys", withMachine(identityModule, (ctx) => seeing(ctx, keys, () => undefined))],
  // two accreditations of one holder live.
  [
    "certification-accreditation",
    withOperation(grantAccreditation, (ctx, fields) =>
      grantAccreditation.run(
        seeing(ctx, accreditationHolders, () => undefined),
        fields,
      ),
    ),
  ],
  // an audit that failed is as good as one that passed.
  [
    "certification-audit",
    withOperation(certify, (ctx, fields) => {
      const forgetful = seeing(ctx, programmes, (it) => ({ ...it, failedAt: undefined }));
      certify.run(
        seeing(forgetful, audits, (it) => ({ ...it, verdict: "PASS" as const })),
        fields,
      );
    }),
  ],
  // less capacity than was used.
  [
    "certification-capacity",
    withOperation(amend, (ctx, fields) => {
      const { used } = ctx.require(programmes, fields.programme);
      amend.run(
        seeing(ctx, programmes, (it) => ({ ...it, used: Quantity.of(0) })),
        fields,
      );
      ctx.put(programmes, fields.programme, { ...ctx.require(programmes, fields.programme), used });
    }),
  ],
  // more lots than the capacity.
  [
    "materials-capacity",
    withOperation(registerLot, (ctx, fields) => {
      const { programme } = fields;
      const before = programme && ctx.get(programmes, programme);
      registerLot.run(
        seeing(ctx, programmes, (it) => ({ ...it, capacity: Quantity.of(MOST) })),
        fields,
      );
      if (programme === undefined || before === undefined) return;
      ctx.put(programmes, programme, { ...ctx.require(programmes, programme), capacity: before.capacity });
    }),
  ],
  // B-3: whoever comes first takes what was offered to another.
  [
    "materials-accept",
    withOperation(accept, (ctx, fields) =>
      accept.run(
        seeing(ctx, lots, (it) => ({ ...it, offer: it.offer && { ...it.offer, to: ctx.acting } })),
        fields,
      ),
    ),
  ],
  // B-2: what was sold, split or has failed is withdrawn, and its capacity used again.
  [
    "materials-withdraw",
    withOperation(withdraw, (ctx, fields) =>
      withdraw.run(
        seeing(ctx, lots, (it) => ({
          ...it,
          transferred: false,
          findings: [],
          parents: [],
          registered: it.left,
        })),
        fields,
      ),
    ),
  ],
  // L-22: more money than is attested.
  // D-1: content that another has registered is registered once more.
  [
    "designs-content",
    withOperation(registerDesign, (ctx, fields) =>
      registerDesign.run(
        seeing(ctx, contentDigests, () => undefined),
        fields,
      ),
    ),
  ],
  // D-3: what a parent asks for is forgotten.
  [
    "designs-terms",
    withOperation(registerDesign, (ctx, fields) =>
      registerDesign.run(
        seeing(ctx, designVersions, (it) => ({ ...it, minIn: Amount.of(0) })),
        fields,
      ),
    ),
  ],
  [
    "payments-mint",
    withOperation(mint, (ctx, fields) => {
      const { attested } = ctx.require(currencies, fields.currency);
      mint.run(
        seeing(ctx, currencies, (it) => ({ ...it, attested: Amount.of(MOST) })),
        fields,
      );
      ctx.put(currencies, fields.currency, { ...ctx.require(currencies, fields.currency), attested });
    }),
  ],
  // 2b §5: a hold pays after its time.
  ["payments-post", withOperation(post, (ctx, fields) => post.run(changed(ctx, { now: NONE }), fields))],
  // L-22: who is frozen pays on.
  [
    "payments-freeze",
    withOperation(transfer, (ctx, fields) => {
      const at = { account: ctx.acting, currency: fields.currency };
      const frozen = ctx.get(balances, at)?.frozen;
      transfer.run(
        seeing(ctx, balances, (it) => ({ ...it, frozen: undefined })),
        fields,
      );
      const left = ctx.get(balances, at);
      if (left !== undefined) ctx.put(balances, at, { ...left, frozen });
    }),
  ],
  // L-8: a session spends as much as there is.
  ["payments-limit", withMachine(paymentsModule, (ctx) => changed(ctx, { spend: () => undefined }))],
  // J-4: units of nothing, and of as much as anybody likes.
  [
    "fabrication-mass",
    withOperation(produce, (ctx, fields) =>
      produce.run(
        seeing(ctx, designVersions, (it) => ({ ...it, materials: [] })),
        fields,
      ),
    ),
  ],
  // J-4: two things with one serial.
  [
    "fabrication-serial",
    withOperation(produce, (ctx, fields) =>
      produce.run(
        seeing(ctx, unitSerials, () => undefined),
        fields,
      ),
    ),
  ],
  // U-2: whoever comes first takes what was offered to another.
  [
    "units-accept",
    withOperation(acceptUnit, (ctx, fields) =>
      acceptUnit.run(
        seeing(ctx, units, (it) => ({ ...it, offer: it.offer && { ...it.offer, to: ctx.acting } })),
        fields,
      ),
    ),
  ],
  // a maker is bound without its bond.
  [
    "orders-bond",
    withOperation(acceptOrder, (ctx, fields) => {
      const { terms } = ctx.require(orders, fields.order);
      acceptOrder.run(
        seeing(ctx, orders, (it) => ({ ...it, terms: { ...it.terms, bond: Amount.of(0) } })),
        fields,
      );
      ctx.put(orders, fields.order, { ...ctx.require(orders, fields.order), terms });
    }),
  ],
  // the price changes, and what is held for it doesn't.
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
  // whoever delivers nothing has its bond back.
  [
    "orders-fail",
    withTimer(productionEnds, (ctx, fields) => {
      const order = ctx.require(orders, fields.order);
      if (order.bond !== undefined) releaseHold(ctx, order.bond);
      ctx.put(orders, fields.order, { ...order, bond: undefined });
      productionEnds.run(ctx, fields);
    }),
  ],
  // G-1: two proposals about the same are open.
  [
    "governance-open",
    withOperation(openProposal, (ctx, fields) =>
      openProposal.run(
        seeing(ctx, openProposals, () => undefined),
        fields,
      ),
    ),
  ],
  // G-3: a legal person has as many votes as participants.
  [
    "governance-member",
    withOperation(memberVote, (ctx, fields) =>
      memberVote.run(
        seeing(ctx, memberVotes, () => undefined),
        fields,
      ),
    ),
  ],
  // G-3: what members have stopped takes effect.
  [
    "governance-veto",
    withTimer(proposalExecutes, (ctx, fields) => {
      const { membersAgainst } = ctx.require(proposals, fields.proposal);
      proposalExecutes.run(
        seeing(ctx, proposals, (it) => ({ ...it, membersAgainst: 0 })),
        fields,
      );
      ctx.put(proposals, fields.proposal, { ...ctx.require(proposals, fields.proposal), membersAgainst });
    }),
  ],
  ["engine-quota", withEngine(withoutQuota)],
  ["engine-replay", withEngine(withoutReplays)],
  ["engine-revert", withEngine(withoutRevert)],
  ["engine-timers", withEngine(withTimersEarly)],
  // a bid that costs less than it should.
  [
    "rfqs-deposit",
    withOperation(commit, (ctx, fields) => {
      commit.run(ctx, fields);
      const last = ctx.require(rfqs, fields.rfq).bids.at(-1);
      const deposit = last && ctx.require(bids, last).deposit;
      if (deposit !== undefined) releaseHold(ctx, deposit, Amount.of(1));
    }),
  ],
  // SE-3: two seals in one place.
  [
    "seals-slot",
    withOperation(bind, (ctx, fields) => {
      const free = (slots: SealSlots) => slots.map((it) => ({ ...it, slot: `${it.slot}*` }));
      bind.run(seeing(ctx, sealSlots, free), fields);
    }),
  ],
]);
