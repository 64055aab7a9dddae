import type { PeerKey } from "@touchmark/consensus";
import { equalBytes } from "@touchmark/core";

/** N-55: the period of the limit `connectionsPerPeerAndPeriod`. */
export const CONNECTION_PERIOD_MS = 10_000;
/** Dropping the oldest record can only raise an allowance, so a flood locks nobody out. */
const RECORDS_MAX = 4_096;

interface ConnectionRecord {
  readonly key: PeerKey;
  /** Set only for an unlisted follower, which can change its key at will. */
  readonly host: string | undefined;
  readonly connectedAt: number;
}

/**
 * N-55: the completed handshakes of the last `CONNECTION_PERIOD_MS`, including those of forgotten followers.
 * A hello alone must not count: a member that announces this node's address makes honest peers send hellos here.
 */
export class RecentConnections {
  private records: readonly ConnectionRecord[] = [];

  add(key: PeerKey, host: string | undefined): void {
    this.records = [...this.recent, { key, host, connectedAt: performance.now() }].slice(-RECORDS_MAX);
  }

  countByKey(key: PeerKey): number {
    return this.recent.filter((it) => equalBytes(it.key, key)).length;
  }

  countByHost(host: string): number {
    return this.recent.filter((it) => it.host === host).length;
  }

  private get recent(): readonly ConnectionRecord[] {
    const periodStart = performance.now() - CONNECTION_PERIOD_MS;
    return this.records.filter((it) => it.connectedAt > periodStart);
  }
}
