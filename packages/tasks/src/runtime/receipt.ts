/** The proven result of a transaction that succeeded. */

import type { ReceiptProofResponse } from "@touchmark/api";
import { type Api, ClientError } from "@touchmark/client";
import { digestOfEvent, type LightClient, proveReceiptSummary, valueOfEvent } from "@touchmark/client/light";
import {
  deriveId,
  equalBytes,
  type Height,
  idSeed,
  idToText,
  type Nanos,
  portableHasher,
  type Txid,
  toJson,
} from "@touchmark/core";
import { type EventName, type EventOf, isEvent, type Named, registry } from "@touchmark/state";

/** The events of a proven receipt that the caller may see, each checked against its digest. */
export async function provenEvents(
  api: Pick<Api, "eventsProof">,
  light: LightClient,
  { receipt, index, header: { height } }: ReceiptProofResponse,
): Promise<readonly Named[]> {
  const page =
    receipt.events.length === 0 ? undefined : await api.eventsProof({ from: height, receipt: index });
  return receipt.events.flatMap((digest, at) => {
    const item = page?.events[at];
    if (item?.kind === "withheld") return [];
    if (item === undefined || !equalBytes(digestOfEvent(light, item), digest)) {
      throw light.unproven("an event does not match the transaction's receipt");
    }
    return valueOfEvent(item) ?? [];
  });
}

export class StepReceipt {
  readonly txid: Txid;
  readonly height: Height;
  /** The consensus timestamp. */
  readonly time: Nanos;
  /** The events that the caller may see, in order. */
  readonly events: readonly Named[];

  private constructor({
    txid,
    height,
    time,
    events,
  }: Pick<StepReceipt, "txid" | "height" | "time" | "events">) {
    this.txid = txid;
    this.height = height;
    this.time = time;
    this.events = events;
  }

  /** Reads a transaction's events and checks each one against its proven receipt. */
  static async read(api: Api, light: LightClient, txid: Txid): Promise<StepReceipt> {
    const proven = await proveReceiptSummary(api, light, txid);
    if (proven === undefined) throw light.unproven("the node has no receipt for a final transaction");
    const events = await provenEvents(api, light, proven);
    return new StepReceipt({ txid, height: proven.header.height, time: proven.receipt.time, events });
  }

  eventsOf<Name extends EventName>(name: Name): readonly EventOf<Name>[] {
    return this.events.filter((it) => isEvent(it, name));
  }

  /** The first event with this name, which the transaction must have emitted. */
  event<Name extends EventName>(name: Name): EventOf<Name> {
    const [event] = this.eventsOf(name);
    if (event === undefined) throw new ClientError("EVENTS_WITHHELD", name, "the transaction succeeded");
    return event;
  }

  /** W-10: the ids that the transaction's first operation created, as text. */
  createdIds(signature: Uint8Array): readonly string[] {
    const seed = idSeed(this.txid, signature);
    const json = JSON.stringify(this.events.map((it) => toJson(registry.eventSchema, it)));
    const mentioned = new Set(json.match(/[a-z]+1[0-9a-z]{38}/g));
    const kinds = new Set([...mentioned].map((it) => it.slice(0, it.indexOf("1"))));
    const derived = [...mentioned].flatMap((_, index) =>
      [...kinds].map((kind) => idToText(kind, deriveId(portableHasher, kind, seed, 0, index))),
    );
    return derived.filter((it) => mentioned.has(it));
  }
}
