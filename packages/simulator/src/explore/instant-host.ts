import {
  type Admission,
  type Block,
  Committee,
  DEFAULT_SETTINGS,
  type Effect,
  type ExecutionResult,
  type Input,
  type Message,
  type MessageOf,
  ownMessage,
  type Replica,
  type SpeculativeResult,
  type ValidatorKey,
  type WalRecord,
} from "@touchmark/consensus";
import { Height, must, type Nanos } from "@touchmark/core";
import type { HostBehaviour } from "../planted-faults/planted-faults.ts";
import { simHasher } from "../world/crypto.ts";

/** An externally visible result of a step, with the number of WAL records written before it (P-7). */
export type Output = { readonly recordCount: number } & (
  | { readonly kind: "sent"; readonly message: Message; readonly to: Uint8Array | undefined }
  | { readonly kind: "delivered"; readonly block: Block }
  | { readonly kind: "halted"; readonly diagnosis: string }
);

/** S-2 (b): during model checking, transactions from every sender are accepted. */
export const ACCEPT_ALL: Admission = { accepts: () => true };

/** The part of the model checker's fixture that a host uses. */
export interface HostFixture {
  readonly committee: Committee;
  readonly hostBehaviour: HostBehaviour;
  readonly initialInputs: readonly (readonly Input[])[];
  key(index: number): ValidatorKey;
  create(index: number): Replica;
}

/** A minimal host for the model checker: a replica, its WAL and an executor that takes no time. */
export class InstantHost {
  readonly index: number;
  readonly fixture: HostFixture;
  readonly records: WalRecord[] = [];
  incarnation = 1;
  /** Batches created while `isExploring` was true. A replay sends them once it stops losing messages. */
  readonly withheld: Message[] = [];
  /**
   * The model checker delivers neither batches nor complaints. During exploration, the host therefore:
   * - withholds new batches, or a restarted leader would propose a cut that no peer could vote for;
   * - echoes a complaint from every validator, so that any replica whose timer fires leaves its view.
   */
  isExploring = false;
  wakeAt: Nanos | undefined;
  private replica: Replica;
  private halted = false;

  constructor(fixture: HostFixture, index: number) {
    this.fixture = fixture;
    this.index = index;
    this.replica = fixture.create(index);
  }

  get currentReplica(): Replica {
    return this.replica;
  }

  /** The highest view that the replica has requested or entered. */
  get view(): number {
    let view = 0;
    for (const record of this.records) {
      if (record.kind === "acceptedView") {
        view = Math.max(view, record.newView.view);
      } else if (record.kind === "sent" && record.message.kind === "viewChange") {
        view = Math.max(view, record.message.view);
      }
    }
    return view;
  }

  /** Applies the inputs that bring the replica to the model checker's starting state. */
  initialize(): readonly Output[] {
    const outputs = must(this.fixture.initialInputs[this.index], "the initial inputs").flatMap((it) =>
      this.step(it),
    );
    this.isExploring = true;
    return outputs;
  }

  /** P-7: restarts the replica with only the first `keptRecords` WAL records. */
  restart(now: Nanos, keptRecords: number): readonly Output[] {
    this.records.length = keptRecords;
    this.incarnation += 1;
    this.halted = false;
    this.replica = this.fixture.create(this.index);
    const records = this.fixture.hostBehaviour.recover([...this.records]);
    return this.step({
      now,
      kind: "start",
      recovered: { records, observeOnly: false, stateHeight: Height.of(0), admission: ACCEPT_ALL },
    });
  }

  /** Applies the input, followed by the replica's own broadcasts and execution results. */
  step(input: Input): readonly Output[] {
    const outputs: Output[] = [];
    const queue: Input[] = [input];
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      if (this.halted) break;
      try {
        for (const effect of this.replica.step(next)) this.perform(effect, next.now, queue, outputs);
      } catch (thrown) {
        this.halt(`assertion: ${String(thrown)}`, outputs);
      }
    }
    return outputs;
  }

  private halt(diagnosis: string, outputs: Output[]): void {
    this.halted = true;
    outputs.push({ kind: "halted", diagnosis, recordCount: this.records.length });
  }

  private perform(effect: Effect, now: Nanos, queue: Input[], outputs: Output[]): void {
    const recordCount = this.records.length;
    switch (effect.kind) {
      case "persist":
        this.records.push(effect.record);
        break;
      case "broadcast":
        if (effect.message.kind === "batch" && this.isExploring) {
          this.withheld.push(effect.message);
          break;
        }
        if (effect.message.kind === "complaint" && this.isExploring) {
          queue.push(...echoesOf(effect.message, this.fixture.committee.keys).map((it) => ({ ...it, now })));
        }
        outputs.push({ kind: "sent", message: effect.message, to: undefined, recordCount });
        queue.push({
          now,
          kind: "message",
          from: this.fixture.key(this.index),
          message: ownMessage(effect.message),
        });
        break;
      case "send":
        outputs.push({ kind: "sent", message: effect.message, to: effect.to, recordCount });
        break;
      case "deliver":
        outputs.push({ kind: "delivered", block: effect.block, recordCount });
        queue.push({ now, kind: "executed", executed: executedOf(effect.block) });
        break;
      case "speculate":
        queue.push({ now, kind: "speculated", ...speculatedOf(effect.block) });
        break;
      case "wake":
        this.wakeAt = effect.at;
        break;
      case "halt":
        this.halt(effect.diagnosis, outputs);
        break;
      default:
        // The other effects only report events or manage transaction bodies, which every replica already has.
        break;
    }
  }
}

/** P-11: the same state root as in `executedOf`. */
export function speculatedOf({ height, blockHash }: Block): SpeculativeResult {
  return { height, blockHash, stateRoot: executedOf({ height, blockHash }).stateRoot };
}

/** P-12: the inputs by which every validator makes the same complaint. A replica checks no signatures. */
export function echoesOf(complaint: MessageOf<"complaint">, keys: readonly ValidatorKey[]) {
  const committee = new Committee(complaint.epoch, keys);
  return committee.indexes.map((validator) => ({
    kind: "message" as const,
    from: committee.keyOf(validator),
    message: ownMessage({ ...complaint, validator }),
  }));
}

/** An execution result with only a state root: no timers and no validator changes. */
export function executedOf({ height, blockHash }: Pick<Block, "height" | "blockHash">): ExecutionResult {
  return {
    height,
    stateRoot: simHasher.sha256(blockHash),
    nextTimerDue: undefined,
    nextValidators: undefined,
    nextSettings: DEFAULT_SETTINGS,
    joiners: [],
    suspends: false,
    suspended: [],
    admission: ACCEPT_ALL,
  };
}
