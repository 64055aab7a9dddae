/** A ledger with its history. It has no signatures and no state root, and a fork copies no records. */
import {
  DAY,
  Epoch,
  encode,
  Height,
  isRejection,
  MINUTE,
  Nanos,
  SECOND,
  SIGNATURE_BYTES,
  toId,
  toTxid,
  validate,
} from "@touchmark/core";
import { type BlockInput, type Chain, Engine, type Named, type Receipt } from "@touchmark/engine";
import { manufacturingLedger } from "@touchmark/state";
import { type EventName, type EventOf, registry } from "../../src/index.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { View } from "./observe.ts";
import type { State } from "./state.ts";
import { bytesOf, fromPlain, type Plain, sum, toPlain } from "./values.ts";

export type LedgerEvent = { [Name in EventName]: Plain<EventOf<Name>> & { readonly kind: Name } }[EventName];

export interface Request {
  /** The name of the signing key. */
  readonly by: string;
  readonly for?: string | undefined;
  readonly ops: readonly Named[];
  /** Decides the ids of new records, so that they stay the same when a trace shrinks. */
  readonly label: string;
  /** Set if the search chose it, and absent for the steps of the deal. */
  readonly isMove?: boolean;
}

/** One block. It has the transactions of one sender, or only timers. */
export interface Step {
  readonly request: Request | undefined;
  readonly accepted: readonly Named[];
  readonly events: readonly LedgerEvent[];
  readonly before: View;
  readonly after: View;
  readonly bytesWritten: number;
}

export const OK = "ok";
/** The time in blocks that a victim waits for queued work. */
const SETTLING_BLOCKS_MAX = 40;
const ENVELOPE_BYTES = 200;
const ROOT = digestOf("no state root");
const NO_COMMITMENT = { root: ROOT, update: () => ROOT, undo: () => undefined, resalt: () => undefined };

export function eventsOf<Name extends EventName>(steps: readonly Step[], kind: Name) {
  return steps
    .flatMap((it) => it.events)
    .filter((it): it is Extract<LedgerEvent, { kind: Name }> => it.kind === kind);
}

const decodedOps = new WeakMap<Named, Named>();

function decoded(op: Named): Named | undefined {
  const result = decodedOps.get(op) ?? validate(registry.operationSchema, fromPlain(op));
  if (isRejection(result)) return undefined;
  decodedOps.set(op, result);
  return result;
}

export function isWellFormed(op: Named): boolean {
  return decoded(op) !== undefined;
}

export class World {
  readonly chain: Chain;
  view: View;
  steps: Step[] = [];
  height = 0;
  nextTimerDue: bigint | undefined;
  /** The handlers that have thrown an exception. */
  faults: readonly string[] = [];
  /** Lets the honest parties act during a wait that lasts until `end`. Nobody acts in a fork. */
  attend: ((end: bigint) => void) | undefined;
  private readonly lists = new Map<number, Uint8Array>();
  private engine: Engine | undefined;

  constructor(chain: Chain, state: State, now: bigint) {
    this.chain = chain;
    this.view = new View(state, now);
  }

  get now(): bigint {
    return this.view.now;
  }

  inDays(days: number): bigint {
    return this.now + BigInt(days) * DAY;
  }

  fork(): World {
    const own = { steps: [...this.steps], lists: new Map(this.lists), engine: undefined, attend: undefined };
    const fork = new World(this.chain, this.view.state, this.now);
    Object.assign(fork, this, own);
    return fork;
  }

  /** Returns the refusal code or OK. */
  send(by: string, ...ops: readonly Named[]): string {
    return this.submit({ by, ops, label: `block ${this.height}` });
  }

  /** If the ledger asks the sender to acknowledge warnings, the sender does so. */
  submit(request: Request): string {
    const refusal = this.block([request])[0]?.refusal;
    const retry = withAcknowledgement(request, refusal);
    return (retry === undefined ? refusal : this.block([retry])[0]?.refusal)?.code ?? OK;
  }

  /** The latest event of this kind in the last block. */
  last<Name extends EventName>(kind: Name) {
    return eventsOf(this.steps.slice(-1), kind).at(-1);
  }

  /** Lets the queued work run. */
  settle(): void {
    for (let blocks = 0; blocks < SETTLING_BLOCKS_MAX && this.isBusy; blocks++) this.block([], SECOND);
  }

  get isBusy(): boolean {
    return this.nextTimerDue !== undefined && this.nextTimerDue <= this.now + SECOND;
  }

  wait(duration: bigint): void {
    this.settle();
    const end = this.now + duration;
    this.attend?.(end);
    this.advanceTo(end);
  }

  advanceTo(time: bigint): void {
    this.block([], time > this.now ? time - this.now : 0n);
    this.settle();
  }

  /** The transactions are one nanosecond apart, so they can overtake queued work. */
  block(requests: readonly Request[], duration = BigInt(requests.length)): readonly Receipt[] {
    this.engine ??= new Engine({
      ledger: manufacturingLedger,
      chain: this.chain,
      reader: { get: (key) => this.view.state.get(key) },
      commitment: NO_COMMITMENT,
      recentList: (height) => this.lists.get(height),
      containsFaults: true,
    });
    const before = this.view;
    const applied = this.engine.applyBlock({
      height: Height.of(++this.height),
      epoch: Epoch.of(0),
      blockHash: ROOT,
      timersUntil: Nanos.of(this.now + duration),
      transactions: requests.map((it, index) => this.transaction(it, Nanos.of(this.now + BigInt(index + 1)))),
    });
    if (applied.recentList !== undefined) this.lists.set(this.height, applied.recentList);
    for (const height of applied.expiredRecent) this.lists.delete(height);
    this.view = new View(before.state.with(applied.writes), this.now + duration);
    this.nextTimerDue = applied.nextTimerDue;
    this.faults = [...this.faults, ...applied.faults.map((it) => String(it.error))];
    const receipts = applied.receipts.filter((it) => it.kind === "transaction");
    const events: unknown = toPlain(applied.receipts.flatMap((it) => it.events));
    this.steps.push({
      request: requests[0],
      accepted: requests.flatMap((it, index) => (receipts[index]?.refusal === undefined ? it.ops : [])),
      events: events as readonly LedgerEvent[],
      before,
      after: this.view,
      bytesWritten: sum(applied.writes, (it) => it.key.length + (it.value?.length ?? 0)),
    });
    return receipts;
  }

  private transaction(request: Request, time: Nanos): BlockInput["transactions"][number] {
    const txid = toTxid(digestOf(request.label));
    const ops = request.ops.map((op) => {
      const result = decoded(op);
      if (result === undefined)
        throw new Error(`The fields of ${op.kind} do not match its schema`, { cause: op });
      return result;
    });
    const body = {
      txid,
      ops,
      chainId: this.chain.chainId,
      sender: keyOf(request.by),
      for: request.for === undefined ? undefined : toId("acct", bytesOf(request.for)),
      at: time,
      validUntil: Nanos.of(time + MINUTE),
      signature: new Uint8Array(SIGNATURE_BYTES),
      bytes: ENVELOPE_BYTES + sum(ops, (it) => encode(registry.operationSchema, it).length),
    };
    return { txid, time, body };
  }
}

function withAcknowledgement(request: Request, refusal: Receipt["refusal"]): Request | undefined {
  const acknowledged = refusal?.data.find((it) => it.name === "marks")?.value.value;
  if (acknowledged === undefined) return undefined;
  const ops = request.ops.map((op, index) => (index === refusal?.opIndex ? { ...op, acknowledged } : op));
  return ops.every(isWellFormed) ? { ...request, ops } : undefined;
}
