/**
 * Runs one transaction of a block: admits it, executes its operations, charges its quota and builds its receipt.
 * Consensus has already ordered the transaction, so it cannot be dropped. If it fails, its receipt holds a refusal.
 *
 * Admission is the set of checks that precede all operations, such as the validity period and the quota. The actor is
 * the signing key together with the participant that it acts for. Work is measured in quota units. The allowance is the
 * cost at which a transaction is stopped, and comes from its sender's quota and its company's part of the block. An
 * operation that its `rights` mark as essential needs only one unit of quota to start if it is sent alone. The sender's
 * quota then never stops it.
 *
 * These must stay true:
 *
 * - The operations are atomic. After a refusal, none of their writes, events or timers remains.
 * - Work is charged even if it is rolled back. A sender could otherwise occupy every node with failing transactions.
 * - A refused transaction also leaves a replay marker, or someone could submit it again once it would succeed. The
 *   exception is a transaction for another chain, which is neither recorded nor charged.
 * - The order of the checks decides the code in the receipt, and the state root covers the receipts. Reordering the
 *   checks therefore changes the ledger's rules.
 * - The dry run that finds chip signatures for parallel verification affects no result. It has its own context and
 *   its own count of work, and its writes are rolled back. Nodes that skip it must reach the same state.
 */
import {
  addNanos,
  bytesToKey,
  type Digest,
  type Epoch,
  type Height,
  isRejection,
  must,
  type Nanos,
  type SignedItem,
  subtractNanos,
} from "@touchmark/core";
import { hasOptionalDomain } from "../records/enabled-domains.ts";
import { keys, type Participant, participants } from "../records/identity.ts";
import type { Overlay } from "../store/overlay.ts";
import { type Actor, checkPermission, payerOf, resolveActor } from "./actor.ts";
import { RunContext } from "./context.ts";
import { BlockWork, COMPANY_COST_MAX, companyOf, registrarOf } from "./limits/block-work.ts";
import { withRaise } from "./limits/budgets.ts";
import { isSingleEssential } from "./limits/essential-operations.ts";
import { admitQueuedWork } from "./limits/queued-work.ts";
import {
  type Charged,
  customerQuota,
  type Group,
  groupOf,
  tighterOf,
  type Usage,
  workAllowance,
} from "./limits/quota.ts";
import { StorageMeter } from "./limits/storage-meter.ts";
import type { Chain, Operation } from "./module.ts";
import type { Named } from "./named.ts";
import { type EncodedEvents, type Receipt, toRefusalRecord } from "./receipt.ts";
import { COST_MAX, type RecentTransactions } from "./recent-transactions.ts";
import { Refusal, refuse } from "./refusal.ts";
import type { Ledger } from "./registry.ts";
import { assertDeclaredCost, finishStaffTransaction, STAFF_CHECK } from "./staff.ts";
import type { TimerRunner } from "./timers/timer-runner.ts";
import type { Transaction } from "./transaction.ts";
import { isWithdrawn } from "./versions.ts";

interface RunnerDependencies {
  readonly overlay: Overlay;
  readonly ledger: Ledger;
  readonly chain: Chain;
  readonly context: RunContext;
  readonly recent: RecentTransactions;
  readonly timers: TimerRunner;
  /** L-50: contains the fault if a handler wrote a record or an event that cannot be encoded. */
  readonly encodeOutput: <T>(encode: () => T) => T;
}

export interface TimedTransaction {
  readonly time: Nanos;
  readonly transaction: Transaction;
}

export interface TransactionResult {
  readonly receipt: Receipt;
  readonly events: EncodedEvents;
}

interface Admission {
  readonly actor: Actor;
  readonly group: Group | undefined;
  readonly company: string;
  /** L-9: the cost at which the transaction is stopped. */
  readonly allowance: number;
  /** L-99: it is stopped earlier if this is lower. */
  readonly blockAllowance: number;
}

/** L-9: a transaction that cannot start for these reasons uses no quota, because its sender must try again. */
const FREE_REFUSALS: ReadonlySet<string> = new Set(["QUOTA", "BLOCK_FULL", "RESUMING"]);

const NO_SIGNATURES: readonly SignedItem[] = [];

/** L-24: finds the first signature that an operation would verify, by dry-running it up to that point. */
class SignatureCollector {
  readonly context: RunContext;
  private signatures: SignedItem[] = [];

  constructor({ overlay, ledger, chain }: RunnerDependencies) {
    const verify = (item: SignedItem): never => {
      this.signatures.push(item);
      return refuse("NOT_PERMITTED");
    };
    this.context = new RunContext(overlay, ledger, {
      ...chain,
      verifier: { verify, verifyBatch: (items) => Uint8Array.from(items, verify) },
    });
    // L-50: the real run reports a fault.
    this.context.containsFaults = true;
  }

  collect(
    operation: Operation,
    op: Named,
    opIndex: number,
    isPermitted: () => boolean,
  ): readonly SignedItem[] {
    const { context } = this;
    this.signatures = [];
    context.beginOperation(opIndex, operation.events);
    context.runHandler(operation, () => {
      if (isPermitted()) context.attempt(() => operation.run(context, op), "dryRun");
    });
    return this.signatures;
  }
}

export class Runner {
  private readonly deps: RunnerDependencies;
  private readonly collector: SignatureCollector;
  private work = new BlockWork();
  /** L-24: dry runs must not affect results, so they are counted separately. */
  private dryRunWork = new BlockWork();

  constructor(deps: RunnerDependencies) {
    this.deps = deps;
    this.collector = new SignatureCollector(deps);
  }

  beginBlock(height: Height, epoch: Epoch, blockHash: Digest): void {
    const { context } = this.deps;
    this.work = new BlockWork();
    this.dryRunWork = new BlockWork();
    for (const target of [context, this.collector.context]) {
      target.height = height;
      target.epoch = epoch;
      target.blockHash = blockHash;
      target.faults = [];
    }
  }

  /** `sendersLeft` returns the senders of this transaction and of all later ones in the block. */
  runTransaction(
    transaction: Transaction,
    time: Nanos,
    sendersLeft: () => readonly Uint8Array[],
  ): TransactionResult {
    const { context, overlay, recent } = this.deps;
    if (this.work.needsShares) {
      this.work.divideAmong(new Map(sendersLeft().map((it) => this.companyAndRegistrarOf(it))));
    }

    const { txid, sender, at, validUntil } = transaction;
    // L-3: a transaction signed for another chain is not charged to its sender.
    if (transaction.chainId !== context.chain.chainId) {
      return refusedResult(transaction, time, new Refusal("WRONG_CHAIN", {}));
    }

    recent.quotas.advance(time);
    const charged = payerOf(overlay, sender);
    const meter = new StorageMeter(this.deps, transaction, charged, time);
    const admitted = this.admit(transaction, time, charged, this.work);
    const admission = admitted instanceof Refusal ? admitted : (meter.checkBudget() ?? admitted);

    const isRefused = admission instanceof Refusal;
    const result = isRefused
      ? refusedResult(transaction, time, admission)
      : this.runOperations(transaction, time, admission, meter);

    // L-9: work is charged even if it was rolled back.
    const minCost = this.minCostOf(transaction);
    const workCost = isRefused ? 0 : Math.min(COST_MAX, context.work.cost);
    const cost = Math.max(minCost, workCost);
    if (!isRefused) this.work.add(admission.company, charged, cost);

    // No quota limits expired transactions, so one account could otherwise use up its group's total with them.
    const group = isRefused ? undefined : admission.group;
    // A revoked key runs nothing. Charging it would let its thief use up the quota of unregistered keys.
    const isInactive = isRefused && charged === undefined && overlay.get(keys, sender) !== undefined;
    const isFree = isInactive || (isRefused && FREE_REFUSALS.has(admission.code));
    if (!isInactive) meter.finish();

    // L-4: refused transactions also leave a replay marker.
    recent.add({ txid, sender, at, validUntil, charged, group, cost: isFree ? 0 : cost, time });
    return result;
  }

  private companyAndRegistrarOf(sender: Uint8Array): readonly [string, string] {
    const charged = payerOf(this.deps.overlay, sender);
    const participant = this.participantOf(charged);
    return [companyOf(charged, participant), registrarOf(participant)];
  }

  /** L-24: the chip signatures that the transactions would verify if they ran now. Does not change the state. */
  signaturesOf(batch: readonly TimedTransaction[]): readonly SignedItem[] {
    const pending = new Map<string, number>();
    const { registry } = this.deps.ledger;
    const verifiesChip = (op: Named) => registry.operation(op.kind).verifiesChip === true;
    return batch
      .filter((it) => it.transaction.ops.some(verifiesChip))
      .flatMap((it) => this.collectSignatures(it, pending));
  }

  /** `pending` has the cost of the batch so far for each account or group, which no quota has counted yet. */
  private collectSignatures(
    { transaction, time }: TimedTransaction,
    pending: Map<string, number>,
  ): readonly SignedItem[] {
    const { context, overlay, ledger } = this.deps;
    const { ops, sender, chainId } = transaction;
    if (chainId !== context.chain.chainId) return NO_SIGNATURES;

    // A sender that is over its quota must not be able to cause signature verifications.
    const charged = payerOf(overlay, sender);
    const admission = this.admit(transaction, time, charged, this.dryRunWork);
    if (admission instanceof Refusal) return NO_SIGNATURES;

    const { actor, group, company, allowance } = admission;
    const payer = group === undefined ? charged : group.payer;
    const name = payer === undefined ? "" : bytesToKey(payer.account);
    const cost = (pending.get(name) ?? 0) + this.minCostOf(transaction);
    if (cost > allowance) return NO_SIGNATURES;
    pending.set(name, cost);
    this.dryRunWork.add(company, charged, this.minCostOf(transaction));

    this.collector.context.beginTransaction(transaction, time, actor);
    return ops.flatMap((op, opIndex) => {
      const operation = ledger.registry.operation(op.kind);
      const isPermitted = () => checkOperation(this.deps, operation, op, actor) === undefined;
      return operation.verifiesChip === true
        ? this.collector.collect(operation, op, opIndex, isPermitted)
        : NO_SIGNATURES;
    });
  }

  /** L-3: the checks that precede all operations. Their order decides which code the receipt gets. */
  private admit(
    transaction: Transaction,
    now: Nanos,
    charged: Charged,
    work: BlockWork,
  ): Admission | Refusal {
    const { context, overlay, recent, ledger } = this.deps;
    const { sender, at, validUntil, ops } = transaction;

    if (recent.isReplay(sender, at)) return new Refusal("REPLAYED", { at });
    if (now < subtractNanos(at, context.parameter("skew"))) return new Refusal("NOT_YET_VALID", { at });
    if (validUntil > addNanos(at, context.parameter("window"))) {
      return new Refusal("VALID_TOO_LONG", { validUntil });
    }
    if (now > validUntil) return new Refusal("EXPIRED", { validUntil });

    // L-54: otherwise a party could act on a deadline that is about to move.
    const { movesLeft } = this.deps.timers;
    if (movesLeft > 0) return new Refusal("RESUMING", { deadlinesLeft: movesLeft });

    const actor = resolveActor(overlay, now, sender, transaction.for);
    if (isRejection(actor)) return new Refusal(actor.code, {});

    const participant = this.participantOf(charged);
    const group = groupOf(participant);
    const usage = this.usageOf(charged, participant, group, sender);
    // L-9: an essential operation must complete at any size, however small the quota is.
    const isEssential = isSingleEssential(ledger.registry, ops);
    const minCost = this.minCostOf(transaction);
    if (usage.used + (isEssential ? 1 : minCost) > usage.max) return new Refusal("QUOTA", usage);

    const company = companyOf(charged, participant);
    const blockAllowance = work.allowance(company, charged, isEssential);
    if (minCost > blockAllowance) return new Refusal("BLOCK_FULL", {});

    const allowance = isEssential
      ? Number.POSITIVE_INFINITY
      : Math.min(COMPANY_COST_MAX, workAllowance(usage));
    return { actor, group, company, allowance, blockAllowance };
  }

  private participantOf(charged: Charged) {
    return charged && this.deps.overlay.get(participants, charged.account);
  }

  /** L-9: the quota that limits the sender most. */
  private usageOf(
    charged: Charged,
    participant: Participant | undefined,
    group: Group | undefined,
    sender: Uint8Array,
  ): Usage {
    const { context, overlay, recent } = this.deps;
    const usageOf = (payer: Charged, max: number) =>
      recent.quotas.usageOf(payer, sender, payer === undefined ? context.parameter("unregisteredOps") : max);
    const own = usageOf(
      charged,
      withRaise(overlay, charged?.account, participant, "quotaOps", context.parameter("quotaOps")),
    );
    if (group === undefined) return own;
    const used = recent.quotas.usedBy(charged, sender);
    return tighterOf(own, {
      used,
      max: customerQuota(usageOf(group.payer, context.parameter("customerOps"))),
    });
  }

  /** L-9: the cost that is known before the operations run. */
  private minCostOf({ ops, bytes }: Transaction): number {
    const { context, ledger } = this.deps;
    let cost = 0;
    for (const { kind } of ops) {
      cost +=
        ledger.registry.operation(kind).verifiesChip === true ? context.work.prices.chipOperationUnits : 1;
    }
    return Math.max(cost, context.work.costOfBytes(bytes));
  }

  /** L-5: runs all operations atomically. */
  private runOperations(
    transaction: Transaction,
    time: Nanos,
    { actor, allowance, blockAllowance }: Admission,
    meter: StorageMeter,
  ): TransactionResult {
    const { context, overlay } = this.deps;
    const { txid, ops } = transaction;
    const mark = overlay.mark();
    context.beginTransaction(transaction, time, actor);
    meter.start(ops, actor.participant);
    context.work.start(Math.min(allowance, blockAllowance), transaction.bytes);

    const failed = runAll(this.deps, ops);
    if (failed !== undefined) {
      overlay.revert(mark);
      const isBlockFull = failed.refusal.code === "QUOTA" && blockAllowance < allowance;
      const refusal = isBlockFull ? new Refusal("BLOCK_FULL", {}) : failed.refusal;
      return refusedResult(transaction, time, refusal, failed.opIndex);
    }

    const events = this.deps.encodeOutput(() => context.encodeEvents(context.events));
    const overQuota = this.deps.encodeOutput(() =>
      meter.addResults(mark, events, context.timersSet, actor.staffRoles && actor.participant),
    );
    if (overQuota !== undefined) {
      overlay.revert(mark);
      return refusedResult(transaction, time, overQuota);
    }

    this.deps.timers.applyChanges();
    overlay.commit();
    return {
      receipt: { kind: "transaction", txid, time, refusal: undefined, events: context.events },
      events,
    };
  }
}

type OperationDependencies = Pick<RunnerDependencies, "overlay" | "ledger" | "context">;

interface Failure {
  readonly refusal: Refusal;
  /** Undefined if the refusal concerns the operations together. */
  readonly opIndex: number | undefined;
}

/** Checks and runs a transaction's operations. After a refusal, the caller must roll back their writes. */
export function runAll(deps: OperationDependencies, ops: readonly Named[]): Failure | undefined {
  const { context, ledger } = deps;
  context.hasCap = ops.some((it) => it.kind === "pay.cap");
  for (let opIndex = 0; opIndex < ops.length; opIndex++) {
    const op = must(ops[opIndex], "an operation");
    const refusal = runOperation(deps, op, opIndex, must(context.actor, "the actor of a transaction"));
    if (refusal !== undefined) return { refusal, opIndex: refusal.code === "QUOTA" ? undefined : opIndex };
  }
  const { actor, staffEffects } = context;
  if (actor?.staffRoles === undefined) return undefined;
  const refusal = context.runHandler(STAFF_CHECK, () =>
    finishStaffTransaction(context, ledger.registry, actor, ops, staffEffects),
  );
  return refusal && { refusal, opIndex: undefined };
}

function runOperation(
  deps: OperationDependencies,
  op: Named,
  opIndex: number,
  actor: Actor,
): Refusal | undefined {
  const { context, ledger } = deps;
  const operation = ledger.registry.operation(op.kind);
  let denial: Refusal | undefined;
  context.beginOperation(opIndex, operation.events);
  // L-50: the permission check calls the operation's `objects`, which can fault too.
  const refusal = context.runHandler(operation, () => {
    denial = checkOperation(deps, operation, op, actor);
    if (denial !== undefined) return;

    const earlierEffects = context.staffEffects.length;
    operation.run(context, op);
    // I-32: the ledger cannot assess a price, and the other party can enforce the promise.
    if (operation.isDisposal) context.reportGoods({ kind: "effect", effect: "transfer" });
    context.endOperation();
    const hasEffects = context.staffEffects.length > earlierEffects;
    if (hasEffects) assertDeclaredCost(operation, context.staffEffects.slice(earlierEffects));

    if (context.queuedBytes > 0) denial = admitQueuedWork(context, operation, context.queuedBytes);
  });
  return denial ?? refusal;
}

function checkOperation(
  { overlay, ledger }: OperationDependencies,
  operation: Operation,
  op: Named,
  actor: Actor,
): Refusal | undefined {
  if (operation.isRetired === true) return new Refusal("KIND_RETIRED", {});
  // L-60: a domain that was never enabled holds no money, so even its always-allowed operations are refused.
  const domain = ledger.registry.neededDomains.get(op.kind);
  if (domain !== undefined && !hasOptionalDomain(overlay, domain)) {
    return new Refusal("DOMAIN_DISABLED", { domain });
  }
  // L-18: a vote cannot disable the always-allowed operations, which let participants recover their money.
  if (operation.alwaysAllowed !== true && isWithdrawn(overlay, operation.number)) {
    return new Refusal("KIND_WITHDRAWN", {});
  }
  const code = checkPermission(overlay, actor, operation, op);
  return code === undefined ? undefined : new Refusal(code, {});
}

function refusedResult(
  transaction: Transaction,
  time: Nanos,
  refusal: Refusal,
  opIndex?: number,
): TransactionResult {
  const { txid } = transaction;
  const record = toRefusalRecord(refusal, opIndex);
  return { receipt: { kind: "transaction", txid, time, refusal: record, events: [] }, events: [] };
}
