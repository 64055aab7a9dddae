import type { Cut, Message, MessageOf, ViewChange } from "@touchmark/consensus";
import { bytesToKey, concatBytes, type Digest, type Epoch, u64ToBytes } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { digestOfCut } from "./batches.ts";
import { nameOfKey, nameOfLane } from "./helpers.ts";
import type { Property, PropertyName, RunEventOf } from "./property.ts";
import type { HostIncarnation, RunLog } from "./run-log.ts";

/** What a message signs. A correct validator signs at most one `value` per `slot`. */
interface Signed {
  /** The message kind together with its epoch, view and height. */
  readonly slot: string;
  readonly value: string;
  readonly epoch: number;
  /** The signer, as a validator index or as the leader of a view. */
  readonly signer: { readonly index: number } | { readonly leaderOf: number };
}

interface FirstSignature {
  readonly value: string;
  readonly order: number;
}

interface Suspect {
  readonly key: string;
  readonly signed: Signed;
  readonly reason: string;
}

/**
 * P-7: a correct key never equivocates, even across crashes. It signs at most one PRE-PREPARE, PREPARE and
 * COMMIT per epoch, view and height, one VIEW-CHANGE and NEW-VIEW per epoch and view, and one FINAL per
 * height.
 *
 * A host that restarts without its WAL (S-3) signs no new message, complaint or batch. Replies to clock pings
 * are exempt because they cannot conflict. Only messages sent by their signer are checked, since forwarded
 * messages may be forged.
 */
export class NoDoubleSign implements Property {
  readonly name: PropertyName = "no-double-sign";
  readonly kinds: readonly RunEventKind[] = ["sent"];
  private readonly log: RunLog;
  private last: RunEventOf<"sent"> | undefined;
  private readonly slots = new Map<string, Map<string, FirstSignature>>();
  private readonly suspects: Suspect[] = [];
  private readonly cuts = new WeakMap<Cut, Digest>();

  constructor(log: RunLog) {
    this.log = log;
  }

  observe(event: RunEvent): void {
    if (event.kind !== "sent") return;
    const { message } = event;
    // A broadcast produces consecutive events with the same message object.
    if (message === this.last?.message && event.host === this.last.host) return;
    this.last = event;
    const host = this.log.hosts.correct(event.host);
    if (host === undefined) return;
    const signed = this.signedOf(message);
    if (signed !== undefined) this.record(host, signed);
  }

  private record(host: HostIncarnation, signed: Signed): void {
    const { key } = host;
    const slots = this.slots.get(key) ?? new Map<string, FirstSignature>();
    this.slots.set(key, slots);
    const first = slots.get(signed.slot);
    if (first === undefined) {
      slots.set(signed.slot, { value: signed.value, order: this.log.order });
      const wipedAt = this.log.hosts.wipedAt(key);
      if (wipedAt !== undefined) this.suspects.push({ key, signed, reason: "signed after its WAL was lost" });
    } else if (first.value !== signed.value) {
      this.suspects.push({ key, signed, reason: "signed in two different versions" });
    }
  }

  private signedOf(message: Message): Signed | undefined {
    switch (message.kind) {
      case "prepare":
      case "commit":
        return voteOf(message, message.validator, bytesToKey(message.digest));
      case "preprepare": {
        const { epoch, view, cut } = message;
        const slot = `preprepare of view ${view}, height ${cut.height}, epoch ${epoch}`;
        return { slot, value: bytesToKey(this.digestOf(epoch, cut)), epoch, signer: { leaderOf: view } };
      }
      case "final":
        return finalOf(message);
      case "viewChange": {
        const { epoch, view, validator } = message;
        const slot = `viewChange to view ${view}, epoch ${epoch}, as ${validator}`;
        return { slot, value: bytesToKey(viewChangeValue(message)), epoch, signer: { index: validator } };
      }
      case "newView": {
        const { epoch, view } = message;
        const slot = `newView of view ${view}, epoch ${epoch}`;
        return { slot, value: newViewValue(message), epoch, signer: { leaderOf: view } };
      }
      case "complaint": {
        const { epoch, view, validator } = message;
        const slot = `complaint of view ${view}, epoch ${epoch}, as ${validator}`;
        return { slot, value: "", epoch, signer: { index: validator } };
      }
      default:
        return undefined;
    }
  }

  private digestOf(epoch: Epoch, cut: Cut): Digest {
    const known = this.cuts.get(cut) ?? digestOfCut(this.log.setup.chain, epoch, cut);
    this.cuts.set(cut, known);
    return known;
  }

  finish(): readonly string[] {
    const messages = this.suspects
      .filter((it) => this.isBySigner(it))
      .map(({ key, signed, reason }) => `validator ${nameOfKey(key)}: ${signed.slot} ${reason}`);
    return [...messages, ...this.batchesAfterWipe()];
  }

  /** Whether the sender is the signer. Checked at the end, when every epoch's validator indexes are known. */
  private isBySigner({ key, signed }: Suspect): boolean {
    const set = this.log.sets.of(signed.epoch);
    if (set === undefined) return true;
    const { signer } = signed;
    return set.keys["index" in signer ? signer.index : signer.leaderOf % set.n] === key;
  }

  private batchesAfterWipe(): readonly string[] {
    return this.log.batches.ownLanes.flatMap((lane) => {
      const wipedAt = this.log.hosts.wipedAt(lane);
      if (wipedAt === undefined) return [];
      const late = this.log.batches.ownOf(lane).filter((it) => it.own.order > wipedAt);
      return late.map((it) => `${nameOfLane(lane)}: batch ${it.batch.seq} signed after its WAL was lost`);
    });
  }
}

function voteOf(vote: MessageOf<"prepare" | "commit">, validator: number, value: string): Signed {
  const { kind, epoch, view, height } = vote;
  const slot = `${kind} of view ${view}, height ${height}, epoch ${epoch}, as ${validator}`;
  return { slot, value, epoch, signer: { index: validator } };
}

/** A validator signs one FINAL per height, regardless of epoch. */
function finalOf(message: MessageOf<"final">): Signed {
  const { epoch, height, digest, blockHash, stateRoot, nextValidatorsHash, liveHash, validator } = message;
  const live = liveHash === undefined ? Uint8Array.of(0) : concatBytes(Uint8Array.of(1), liveHash);
  const fields = concatBytes(number(epoch), digest, blockHash, stateRoot, nextValidatorsHash, live);
  return {
    slot: `final of height ${height}`,
    value: bytesToKey(fields),
    epoch,
    signer: { index: validator },
  };
}

function number(value: number): Uint8Array {
  return u64ToBytes(BigInt(value));
}

/** A VIEW-CHANGE's signature covers the contents of its certificates, but not who signed them. */
function viewChangeValue({ finality, prepared }: Pick<ViewChange, "finality" | "prepared">): Uint8Array {
  const base = finality === undefined ? [] : [number(finality.height), finality.digest];
  const certificates = prepared.map(({ certificate: { height, digest, view } }) =>
    concatBytes(number(height), digest, number(view)),
  );
  return concatBytes(Uint8Array.of(base.length), ...base, ...certificates);
}

function newViewValue({ viewChanges, chosen }: MessageOf<"newView">): string {
  const changes = viewChanges.map((it) => concatBytes(number(it.validator), viewChangeValue(it)));
  const reproposed = chosen.map((it) => concatBytes(number(it.height), it.digest));
  return [...changes, ...reproposed].map(bytesToKey).join("|");
}
