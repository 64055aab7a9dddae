import type { Message } from "@touchmark/consensus";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { nameOfKey, nameOfLane } from "./helpers.ts";
import type { Property, PropertyName, RunEventOf } from "./property.ts";
import type { RunLog } from "./run-log.ts";
import { signerOf } from "./validator-sets.ts";

interface Suspect {
  readonly key: string;
  readonly message: Message;
  readonly detail: string;
}

/**
 * P-7: a correct key never equivocates, even across crashes. It signs at most one PRE-PREPARE, PREPARE,
 * COMMIT and FINAL per epoch, view and height, one VIEW-CHANGE and NEW-VIEW per epoch and view, and one plain
 * FINAL per height.
 *
 * A host that restarts without its WAL (S-3) signs no new message, complaint or batch. Replies to clock pings
 * are exempt because they cannot conflict. Only messages sent by their signer are checked, since forwarded
 * messages may be forged.
 */
export class NoDoubleSign implements Property {
  readonly name: PropertyName = "no-double-sign";
  readonly kinds: readonly RunEventKind[] = ["signed", "sent"];
  private readonly log: RunLog;
  private last: RunEventOf<"sent"> | undefined;
  /** The first value that each key sent for each slot. */
  private readonly values = new Map<string, string>();
  /** M-3: a fork may merge signatures, so its messages count only in the form in which they were signed. */
  private readonly signedCustom = new WeakSet<Message>();
  private readonly suspects: Suspect[] = [];

  constructor(log: RunLog) {
    this.log = log;
  }

  observe(event: RunEvent): void {
    if (event.kind === "signed" && event.message.kind === "custom") this.signedCustom.add(event.message);
    if (event.kind !== "sent") return;

    const { message } = event;
    // A broadcast produces consecutive events with the same message object.
    if (message === this.last?.message && event.host === this.last.host) return;
    this.last = event;

    const key = this.log.hosts.correct(event.host)?.key;
    const statement = message.kind === "pong" ? undefined : this.log.statements.of(message);
    if (key === undefined || statement === undefined) return;
    if (message.kind === "custom" && !this.signedCustom.has(message)) return;

    const { slot, value } = statement;
    // A validator's index can change between epochs, but it signs one plain FINAL per height under any index.
    const name = `${key} ${slot} ${"validator" in message && message.kind !== "final" ? message.validator : ""}`;
    const first = this.values.get(name);
    if (first === undefined) {
      this.values.set(name, value);
      if (this.log.hosts.wipedAt(key) !== undefined) {
        this.suspects.push({ key, message, detail: `${slot} signed after its WAL was lost` });
      }
    } else if (first !== value) {
      this.suspects.push({ key, message, detail: `${slot} signed in two different versions` });
    }
  }

  finish(): readonly string[] {
    // The signer is known only at the end, when every epoch's validator indexes are.
    const messages = this.suspects
      .filter(({ key, message }) => (signerOf(this.log.sets, message) ?? key) === key)
      .map(({ key, detail }) => `validator ${nameOfKey(key)}: ${detail}`);
    return [...messages, ...this.batchesAfterWipe()];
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
