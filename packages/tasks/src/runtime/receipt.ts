/** The proven result of a transaction that succeeded. */

import type { ReceiptProofResponse } from "@touchmark/api";
import type { Api } from "@touchmark/client";
import { ClientError } from "@touchmark/client";
import type { LightClient } from "@touchmark/client/light";
import { digestOfEvent, proveReceiptSummary, valueOfEvent } from "@touchmark/client/light";
import {
  deriveId,
  equalBytes,
  type Height,
  type Id,
  type IdKind,
  idToText,
  type Nanos,
  portableHasher,
  type Txid,
  toId,
  toJson,
} from "@touchmark/core";
import { type Named, registry } from "@touchmark/state";

export type LedgerEvent = Named & Readonly<Record<string, unknown>>;

/** The events of a proven receipt that the caller may see, each checked against its digest. */
export async function provenEvents(
  api: Pick<Api, "eventsProof">,
  light: LightClient,
  { receipt, index, header: { height } }: ReceiptProofResponse,
): Promise<readonly LedgerEvent[]> {
  const page =
    receipt.events.length === 0 ? undefined : await api.eventsProof({ from: height, receipt: index });
  return receipt.events.flatMap((digest, at) => {
    const item = page?.events[at];
    if (item?.kind === "withheld") return [];
    if (item === undefined || !equalBytes(digestOfEvent(light, item), digest))
      throw light.unproven("an event does not match the transaction's receipt");
    return valueOfEvent(item) ?? [];
  });
}

export class StepReceipt {
  readonly txid: Txid;
  readonly height: Height;
  /** The consensus timestamp. */
  readonly time: Nanos;
  /** The events that the caller may see, in order. */
  readonly events: readonly LedgerEvent[];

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

  /** The ids in one field of all events of one kind, for example `ids("unit", "unit.made", "unit")`. */
  ids<Kind extends IdKind>(kind: Kind, event: string, field: string): readonly Id<Kind>[] {
    return this.events.flatMap((it) => {
      const value = it.kind === event ? it[field] : undefined;
      return value instanceof Uint8Array ? [toId(kind, value)] : [];
    });
  }

  /** W-10: the ids that the transaction's first operation created, as text. */
  createdIds(): readonly string[] {
    const json = JSON.stringify(this.events.map((it) => toJson(registry.eventSchema, it)));
    const mentioned = new Set(json.match(/[a-z]+1[0-9a-z]{38}/g));
    const kinds = new Set([...mentioned].map((it) => it.slice(0, it.indexOf("1"))));
    const derived = [...mentioned].flatMap((_, index) =>
      [...kinds].map((kind) => idToText(kind, deriveId(portableHasher, kind, this.txid, 0, index))),
    );
    return derived.filter((it) => mentioned.has(it));
  }

  /** Like `ids`, for an event that the transaction must have emitted. */
  id<Kind extends IdKind>(kind: Kind, event: string, field: string): Id<Kind> {
    const [id] = this.ids(kind, event, field);
    if (id === undefined) throw new ClientError("EVENTS_WITHHELD", event, "the transaction succeeded");
    return id;
  }
}
