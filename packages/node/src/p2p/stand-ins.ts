import type { PeerKey } from "@touchmark/consensus";
import { equalBytes } from "@touchmark/core";
import type { Transport } from "./transport.ts";

/**
 * N-65: a node without a seat says nothing but questions, and by the set that it knows, which may be long gone: so what
 * can't reach one peer goes to another that is there, to each in turn. Answers prove themselves.
 */
export class StandIns {
  private readonly transport: Pick<Transport, "peers">;
  private turn = 0;

  constructor(transport: Pick<Transport, "peers">) {
    this.transport = transport;
  }

  /** This peer if it is there, or another one; itself where nobody is. */
  for(peer: PeerKey): PeerKey {
    const { peers } = this.transport;
    if (peers.some((it) => equalBytes(it.key, peer))) return peer;
    this.turn += 1;
    return peers[this.turn % Math.max(1, peers.length)]?.key ?? peer;
  }
}
