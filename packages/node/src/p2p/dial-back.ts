/** N-532: a node asks its peers whether they can open a new connection to it. */
import { setTimeout } from "node:timers/promises";
import type { PeerKey } from "@touchmark/consensus";
import {
  boolean,
  bytesToKey,
  decode,
  encode,
  isRejection,
  list,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { DEFAULT_LIMITS, type Transport } from "./transport.ts";

export const DIAL_BACK_REQUEST = "dial-back";

/** A peer's announced addresses and its configured ones. */
const ADDRESSES_MAX = 16;
const ADDRESS_BYTES_MAX = 1_024;
/** Allows for the peer's own wait, and for a busy peer. */
const REQUEST_TIMEOUT_MS = 2 * DEFAULT_LIMITS.dialMs;

export const dialBackResult = tuple({
  /** Empty if the peer would never dial the requester. */
  addresses: list(text(1, ADDRESS_BYTES_MAX), 0, ADDRESSES_MAX),
  isReached: boolean,
});
export type DialBackResult = ValueOf<typeof dialBackResult>;

interface Prober {
  addressesOf(key: PeerKey): readonly string[];
  /** Rejects unless the peer itself answers at the address. */
  probe(key: PeerKey, address: string): Promise<void>;
}

export class DialBackServer {
  private readonly prober: Prober;
  private readonly sleep: (ms: number) => Promise<void>;
  /** Kept by key and not by connection, so that reconnecting does not allow more dials. */
  private readonly recent = new Map<string, Promise<Uint8Array>>();

  constructor(prober: Prober, sleep = (ms: number) => setTimeout(ms, undefined, { ref: false })) {
    this.prober = prober;
    this.sleep = sleep;
  }

  /** The request has no content: the requester chooses neither an address nor a port. */
  serve(from: PeerKey): Promise<Uint8Array> {
    const name = bytesToKey(from);
    const known = this.recent.get(name);
    if (known !== undefined) return known;

    const addresses = this.prober.addressesOf(from).slice(0, ADDRESSES_MAX);
    if (addresses.length === 0) {
      return Promise.resolve(encode(dialBackResult, { addresses, isReached: false }));
    }

    // Every failure takes the same time, so a closed, a filtered and another server's port look alike.
    const deadline = this.sleep(DEFAULT_LIMITS.dialMs).then(() => false);
    const dials = Promise.any(addresses.map((it) => this.prober.probe(from, it))).then(
      () => true,
      () => deadline,
    );
    const response = Promise.race([dials, deadline]).then((isReached) =>
      encode(dialBackResult, { addresses, isReached }),
    );

    this.recent.set(name, response);
    // A member that is disconnected is dialled at least this often anyway (N-55).
    void this.sleep(DEFAULT_LIMITS.redialMsMax).then(() => this.recent.delete(name));
    return response;
  }
}

/** Asks the peer to dial this node, and returns its result. Undefined if no valid response arrives in time. */
export async function requestDialBack(
  transport: Pick<Transport, "request">,
  peer: PeerKey,
): Promise<DialBackResult | undefined> {
  const request = transport.request(peer, DIAL_BACK_REQUEST, new Uint8Array(0), REQUEST_TIMEOUT_MS);
  const result = await request.then((it) => decode(dialBackResult, it)).catch(() => undefined);
  return isRejection(result) ? undefined : result;
}
