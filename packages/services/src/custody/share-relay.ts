/** N-195: passes a client's request for a share to the custodian's nodes, and serves such requests from peers. */
import { CUSTODIAN_NODES_MAX, type ShareResponse, shareResponse } from "@touchmark/api";
import type { PeerKey } from "@touchmark/consensus";
import {
  bytesToKey,
  decode,
  encode,
  equalBytes,
  type Id,
  idSchema,
  isRejection,
  tuple,
} from "@touchmark/core";
import { toValidatorKeys } from "@touchmark/node/execution/chain-genesis";
import { SINGLETON_KEY, type StateView, validatorSet, validators } from "@touchmark/state";
import type { Custodian } from "./custodian.ts";

export const shareRequest = tuple({ request: idSchema("freq"), custodian: idSchema("acct") });

/** A quarter of the requests that a connection allows, so that transactions can still be fetched over it. */
export const RELAYS_PER_PEER_MAX = 4;

export interface ShareRelayOptions {
  readonly state: StateView;
  readonly custodian: Pick<Custodian, "respond">;
  /** Resolves to the peer's response, or to undefined if the peer is not connected, fails or is too slow. */
  request(to: PeerKey, body: Uint8Array): Promise<Uint8Array | undefined>;
}

export class ShareRelay {
  private readonly options: ShareRelayOptions;
  /** For each peer, the requests in flight by their body. */
  private readonly inFlight = new Map<string, Map<string, Promise<ShareResponse | undefined>>>();

  constructor(options: ShareRelayOptions) {
    this.options = options;
  }

  /** The responses are not checked, because only the recipient can do that. */
  async collect(request: Id<"freq">, custodian: Id<"acct">): Promise<readonly ShareResponse[]> {
    const own = await this.options.custodian.respond(request, custodian);
    if (own !== undefined) return [own];
    const body = encode(shareRequest, { request, custodian });
    const responses = await Promise.all(this.nodesOf(custodian).map((peer) => this.ask(peer, body)));
    return responses.filter((it) => it !== undefined);
  }

  /** Serves a peer. It is never relayed further. */
  async serve(body: Uint8Array): Promise<Uint8Array | undefined> {
    const asked = decode(shareRequest, body);
    if (isRejection(asked)) return undefined;
    const response = await this.options.custodian.respond(asked.request, asked.custodian);
    return response && encode(shareResponse, response);
  }

  private nodesOf(custodian: Id<"acct">): readonly PeerKey[] {
    const { state } = this.options;
    const operated = (state.get(validatorSet, SINGLETON_KEY)?.members ?? []).filter((key) => {
      const operator = state.get(validators, key)?.participant;
      return operator !== undefined && equalBytes(operator, custodian);
    });
    return toValidatorKeys(operated).slice(0, CUSTODIAN_NODES_MAX);
  }

  /** Identical requests share one call, so that repeating a request cannot use up a peer's limit. */
  private async ask(peer: PeerKey, body: Uint8Array): Promise<ShareResponse | undefined> {
    const calls =
      this.inFlight.get(bytesToKey(peer)) ?? new Map<string, Promise<ShareResponse | undefined>>();
    this.inFlight.set(bytesToKey(peer), calls);
    const running = calls.get(bytesToKey(body));
    if (running !== undefined || calls.size >= RELAYS_PER_PEER_MAX) return await running;
    const call = this.options.request(peer, body).then((bytes) => {
      const response = bytes && decode(shareResponse, bytes);
      return isRejection(response) ? undefined : response;
    });
    calls.set(bytesToKey(body), call);
    return await call.finally(() => calls.delete(bytesToKey(body)));
  }
}
