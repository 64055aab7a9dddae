/** N-241: the proven result of a transaction that succeeded. */
import {
  encode,
  equalBytes,
  type Height,
  type Id,
  type IdKind,
  type Nanos,
  type Txid,
  toId,
} from "@touchmark/core";
import { eventDigest, type Named, registry } from "@touchmark/state";
import { ClientError } from "../errors.ts";
import type { Api } from "../http.ts";
import type { LightClient } from "../light/light-client.ts";
import { proveReceiptSummary } from "../light/outcomes.ts";

export type LedgerEvent = Named & Readonly<Record<string, unknown>>;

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
    const { receipt, index, header } = proven;
    const { height } = header;
    const page =
      receipt.events.length === 0 ? undefined : await api.eventsProof({ from: height, receipt: index });
    const events = receipt.events.flatMap((digest, at) => {
      const item = page?.events[at];
      if (item?.kind === "withheld") return [];
      const actual = item && eventDigest(light.chain, item.salt, encode(registry.eventSchema, item.event));
      if (item === undefined || actual === undefined || !equalBytes(actual, digest))
        throw light.unproven("an event does not match the transaction's receipt");
      return [{ ...item.event }];
    });
    return new StepReceipt({ txid, height, time: receipt.time, events });
  }

  /** The ids in one field of all events of one kind, for example `ids("unit", "unit.made", "unit")`. */
  ids<Kind extends IdKind>(kind: Kind, event: string, field: string): readonly Id<Kind>[] {
    return this.events.flatMap((it) => {
      const value = it.kind === event ? it[field] : undefined;
      return value instanceof Uint8Array ? [toId(kind, value)] : [];
    });
  }

  /** Like `ids`, for an event that the transaction must have emitted. */
  id<Kind extends IdKind>(kind: Kind, event: string, field: string): Id<Kind> {
    const [id] = this.ids(kind, event, field);
    if (id === undefined) throw new ClientError("EVENTS_WITHHELD", event, "the transaction succeeded");
    return id;
  }
}
