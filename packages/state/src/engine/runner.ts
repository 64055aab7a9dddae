/** Runs one transaction: checks it, executes it, charges its quota and builds its receipt. */
import {
  addNanos,
  type Digest,
  type Epoch,
  type Height,
  isRejection,
  must,
  type Nanos,
  type SignedItem,
  subtractNanos,
} from "@touchmark/core";
import type { RefusalCode } from "../records/all.ts";
import { keys } from "../records/identity.ts";
import type { Overlay } from "../store/overlay.ts";
import { type Actor, checkPermission, payerOf, resolveActor } from "./actor.ts";
import { RunContext } from "./context.ts";
import type { Charged } from "./limits/quota.ts";
import { StorageMeter } from "./limits/storage-meter.ts";
import type { Chain, Operation } from "./module.ts";
import { type Receipt, toRefusalRecord } from "./receipt.ts";
import { COST_MAX, type RecentTransactions } from "./recent-transactions.ts";
import { Refusal, refuse } from "./refusal.ts";
import type { Named, Registry } from "./registry.ts";
import { finishStaffTransaction, STAFF_CHECK } from "./staff.ts";
import type { TimerRunner } from "./timers/timer-runner.ts";
import type { Transaction } from "./transaction.ts";
import { isWithdrawn, requiredVersion, versionAt } from "./versions.ts";

interface RunnerDependencies {
  readonly overlay: Overlay;
  readonly registry: Registry;
  readonly context: RunContext;
  readonly recent: RecentTransactions;
  readonly timers: TimerRunner;
  /** L-50: contains the fault if a handler wrote a record or an event that cannot be encoded. */
  readonly encodeOutput: <T>(encode: () => T) => T;
}

/** L-9: verifying a chip signature takes about as long as ten transfers. */
const CHIP_VERIFICATION_COST = 10;

/** L-9: verifying one signature of a finality certificate takes about as long as four transfers. */
const CERTIFICATE_SIGNATURE_COST = 4;

function baseCost(operation: Operation, op: Named): number {
  if (operation.verifiesChip === true) return CHIP_VERIFICATION_COST;
  return 1 + CERTIFICATE_SIGNATURE_COST * (operation.signatures?.(op) ?? 0);
}

/** L-9: emitting this many events takes about as long as one transfer, which costs 1. */
const EVENTS_PER_COST_UNIT = 8;

export function costOfEvents({ length }: readonly unknown[]): number {
  return Math.floor(length / EVENTS_PER_COST_UNIT);
}

/** L-9: this many state reads take at least as long as one transfer, which costs 1. */
const READS_PER_COST_UNIT = 16;

const NO_SIGNATURES: readonly SignedItem[] = [];

/** L-24: finds the first signature that an operation would verify, by dry-running it up to that point. */
class SignatureCollector {
  readonly context: RunContext;
  private signatures: SignedItem[] = [];

  constructor({ overlay, registry, context }: RunnerDependencies) {
    const verify = (item: SignedItem): never => {
      this.signatures.push(item);
      return refuse("PROOF_INVALID");
    };
    const chain: Chain = {
      ...context.chain,
      verifier: { verify, verifyBatch: (items) => Uint8Array.from(items, verify) },
    };
    this.context = new RunContext(overlay, registry, chain);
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

  constructor(deps: RunnerDependencies) {
    this.deps = deps;
    this.collector = new SignatureCollector(deps);
  }

  beginBlock(height: Height, epoch: Epoch, blockHash: Digest): void {
    const { context, overlay } = this.deps;
    for (const it of [context, this.collector.context]) {
      it.height = height;
      it.epoch = epoch;
      it.blockHash = blockHash;
      it.faults = [];
      // L-18: the version is fixed for the whole block.
      it.version = versionAt(overlay, height);
    }
  }

  /** The number of state reads made by the last transaction or timer. */
  get reads(): number {
    return this.deps.context.reads;
  }

  runTransaction(transaction: Transaction, time: Nanos): Receipt {
    const { context, overlay, recent } = this.deps;
    const { txid, sender, at, validUntil, ops } = transaction;
    // L-3: a transaction signed for another chain is not charged to its sender.
    if (transaction.chainId !== context.chain.chainId)
      return refusedReceipt(transaction, time, new Refusal("WRONG_CHAIN", {}));
    recent.quotas.advance(time);
    const charged = payerOf(overlay, sender);
    const meter = new StorageMeter(this.deps, transaction, charged, time);
    const admitted = this.admit(transaction, time, charged);
    const actor = admitted instanceof Refusal ? admitted : (meter.checkBudget() ?? admitted);
    const isRefused = actor instanceof Refusal;
    const receipt = isRefused
      ? refusedReceipt(transaction, time, actor)
      : this.runOperations(transaction, time, actor, meter);
    // L-9: work is charged even if it was rolled back.
    const readCost = Math.floor(this.reads / READS_PER_COST_UNIT);
    const workCost = isRefused ? 0 : Math.max(context.cost, costOfEvents(context.events), readCost);
    const minCost = receipt.refusal === undefined ? 0 : this.baseCostOf(ops);
    const cost = Math.min(COST_MAX, Math.max(workCost, minCost));
    // A revoked key runs nothing. Charging it would let its thief use up the quota of unregistered keys.
    const isInactive = isRefused && charged === undefined && overlay.get(keys, sender) !== undefined;
    const spent =
      isInactive || (isRefused && (actor.code === "QUOTA" || actor.code === "RESUMING")) ? 0 : cost;
    if (!isInactive) meter.finish();
    // L-4: refused transactions also leave a replay marker.
    recent.add({ txid, sender, at, validUntil, charged, cost: spent, time });
    return receipt;
  }

  /** L-24: the chip signatures that the transaction would verify if it ran now. Does not change the state. */
  signaturesOf(transaction: Transaction, time: Nanos): readonly SignedItem[] {
    const { context, overlay, registry } = this.deps;
    const { ops, sender, txid, chainId } = transaction;
    const verifiesChip = ops.some((op) => registry.operation(op.kind).verifiesChip === true);
    if (!verifiesChip || chainId !== context.chain.chainId) return NO_SIGNATURES;
    // A sender that is over its quota must not be able to cause signature verifications.
    const actor = this.admit(transaction, time, payerOf(overlay, sender));
    if (actor instanceof Refusal) return NO_SIGNATURES;
    this.collector.context.begin(txid, time, actor);
    return ops.flatMap((op, opIndex) => {
      const operation = registry.operation(op.kind);
      const isPermitted = () => checkOperation(this.deps, operation, op, actor) === undefined;
      return operation.verifiesChip === true
        ? this.collector.collect(operation, op, opIndex, isPermitted)
        : NO_SIGNATURES;
    });
  }

  /** L-3: the checks that precede all operations. Their order decides which code the receipt gets. */
  private admit(transaction: Transaction, now: Nanos, charged: Charged): Actor | Refusal {
    const { context, overlay, recent } = this.deps;
    const { sender, at, validUntil, ops } = transaction;
    if (recent.isReplay(sender, at)) return new Refusal("REPLAYED", { at });
    if (now < subtractNanos(at, context.parameter("skew"))) return new Refusal("NOT_YET_VALID", { at });
    if (validUntil > addNanos(at, context.parameter("window")))
      return new Refusal("VALID_TOO_LONG", { validUntil });
    if (now > validUntil) return new Refusal("EXPIRED", { validUntil });
    // L-54: otherwise a party could act on a deadline that is about to move.
    if (this.deps.timers.isPostponing) return new Refusal("RESUMING", {});
    const actor = resolveActor(overlay, now, sender, transaction.for);
    if (isRejection(actor)) return new Refusal(actor.code, {});
    const max = context.parameter(charged === undefined ? "unregisteredOps" : "quotaOps");
    const exceeded = recent.quotas.findExceeded(charged, sender, this.baseCostOf(ops), max);
    return exceeded === undefined ? actor : new Refusal("QUOTA", exceeded);
  }

  /** L-9: the cost that is known before the operations run. */
  private baseCostOf(ops: readonly Named[]): number {
    return ops.reduce((sum, op) => sum + baseCost(this.deps.registry.operation(op.kind), op), 0);
  }

  /** L-5: runs all operations atomically. */
  private runOperations(transaction: Transaction, time: Nanos, actor: Actor, meter: StorageMeter): Receipt {
    const { context, overlay } = this.deps;
    const { txid, ops } = transaction;
    const mark = overlay.mark();
    context.begin(txid, time, actor);
    const failed = runAll(this.deps, ops);
    if (failed !== undefined) {
      overlay.revert(mark);
      return refusedReceipt(transaction, time, failed.refusal, failed.opIndex);
    }
    const newTimers = context.takeTimerChanges().set.length;
    const overQuota = this.deps.encodeOutput(() => meter.addResults(mark, context.events, newTimers));
    if (overQuota !== undefined) {
      overlay.revert(mark);
      return refusedReceipt(transaction, time, overQuota);
    }
    overlay.commit();
    this.deps.timers.applyChanges();
    return { kind: "transaction", txid, time, refusal: undefined, events: context.events };
  }
}

type OperationDependencies = Pick<RunnerDependencies, "overlay" | "registry" | "context">;

interface Failure {
  readonly refusal: Refusal;
  /** Undefined if the refusal concerns the operations together. */
  readonly opIndex: number | undefined;
}

/** Checks and runs a transaction's operations. After a refusal, the caller must roll back their writes. */
export function runAll(deps: OperationDependencies, ops: readonly Named[]): Failure | undefined {
  const { context, registry } = deps;
  for (const [opIndex, op] of ops.entries()) {
    const refusal = runOperation(deps, op, opIndex, must(context.actor, "the actor of a transaction"));
    if (refusal !== undefined) return { refusal, opIndex };
  }
  const { actor, staffEffects } = context;
  if (actor?.staffRole === undefined) return undefined;
  const refusal = context.runHandler(STAFF_CHECK, () =>
    finishStaffTransaction(context, registry, actor, ops, staffEffects),
  );
  return refusal && { refusal, opIndex: undefined };
}

function runOperation(
  deps: OperationDependencies,
  op: Named,
  opIndex: number,
  actor: Actor,
): Refusal | undefined {
  const { context, registry } = deps;
  const operation = registry.operation(op.kind);
  let code: RefusalCode | undefined;
  context.beginOperation(opIndex, operation.events);
  // L-50: the permission check calls the operation's `objects`, which can fault too.
  const refusal = context.runHandler(operation, () => {
    code = checkOperation(deps, operation, op, actor);
    if (code === undefined) operation.run(context, op);
  });
  if (code !== undefined) return new Refusal(code, {});
  context.endOperation(baseCost(operation, op));
  return refusal;
}

function checkOperation(
  { overlay, registry, context }: OperationDependencies,
  operation: Operation,
  op: Named,
  actor: Actor,
): RefusalCode | undefined {
  if (requiredVersion(registry, op) > context.version) return "KIND_NOT_ACTIVE";
  // L-18: a vote cannot disable the always-allowed operations, which let participants recover their money.
  if (operation.alwaysAllowed !== true && isWithdrawn(overlay, operation.number)) return "KIND_WITHDRAWN";
  return checkPermission(overlay, actor, operation, op);
}

function refusedReceipt(transaction: Transaction, time: Nanos, refusal: Refusal, opIndex?: number): Receipt {
  const { txid } = transaction;
  return { kind: "transaction", txid, time, refusal: toRefusalRecord(refusal, opIndex), events: [] };
}
