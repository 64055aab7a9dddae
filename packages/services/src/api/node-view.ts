/** N-661: the consensus thread publishes its status, so that no request makes it do any work. */
import type { ClocksResponse, Overview, ValidatorHealth, ValidatorVersion } from "@touchmark/api";
import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, Duration, MILLISECOND, Nanos } from "@touchmark/core";
import type { NodeStatus, TouchmarkNode } from "@touchmark/node/app/node";
import type { ClockReport, LaneClock } from "@touchmark/node/clock/clock-monitor";
import type { ObservedViewChange } from "@touchmark/node/consensus/loop";
import type { PeerReport } from "@touchmark/node/p2p/peer-manager";

/** N-23: the other validators' clocks, and how far each validator is behind this node. */
interface ValidatorClocks extends ClockReport {
  readonly lanes: readonly (LaneClock & { readonly blocksBehind: number | undefined })[];
}

/** N-535: the part of the overview that only the consensus thread knows. */
interface NetworkView extends Pick<Overview, "time" | "consensus" | "mempool"> {
  readonly members: readonly { readonly key: Uint8Array; readonly health: ValidatorHealth }[];
  readonly voting: TouchmarkNode["voting"]["validators"];
  readonly viewChanges: readonly ObservedViewChange[];
}

export interface NodeView {
  readonly status: NodeStatus;
  readonly peers: PeerReport;
  readonly clocks: ValidatorClocks;
  /** N-373: one item for each current validator. */
  readonly versions: readonly Pick<ValidatorVersion, "key" | "supported" | "digest">[];
  readonly network: NetworkView;
}

export function nodeViewOf(node: TouchmarkNode): NodeView {
  const { membership, transport, params } = node;
  const { loop, mempool, follower } = node.protocol;

  const time = node.clock.now();
  const { uncertainty, lanes: measured } = node.clocks.report;
  const lanes = measured.map((it) => ({ ...it, blocksBehind: loop.peerHeights.blocksBehind(it.key) }));
  const fresh = lanes.filter((it) => time - it.measuredAt <= params.clockSampleTtl);
  const samples = new Map(fresh.map((it) => [bytesToKey(it.key), it]));

  const connected = new Set([node, ...transport.connections].map((it) => bytesToKey(it.key)));
  const status = node.status();
  const absences = new Map(status.liveness.validators.map((it) => [bytesToKey(it.key), it.absence]));
  const versionOf = (key: PeerKey) =>
    connected.has(bytesToKey(key)) ? membership.versionOf(key) : undefined;

  const healthOf = (key: PeerKey): ValidatorHealth => {
    const isConnected = connected.has(bytesToKey(key));
    const version = versionOf(key);
    const sample = isConnected ? samples.get(bytesToKey(key)) : undefined;
    const ping = sample && {
      clockOffset: sample.offset,
      roundTrip: sample.roundTrip,
      blocksBehind: sample.blocksBehind,
    };
    return {
      isConnected,
      release: version?.release,
      supported: version?.supported,
      ping,
      absence: absences.get(bytesToKey(key)),
      hasOtherRules: version?.hasOtherRules,
      rulesDigest: version?.runningDigest,
    };
  };

  return {
    status,
    peers: node.peerManager.report,
    clocks: { uncertainty, lanes },
    versions: loop.committees.current.keys.map((key) => {
      const version = versionOf(key);
      return { key, supported: version?.supported, digest: version?.supportedDigest };
    }),
    network: {
      members: membership.currentMembers.map((key) => ({ key, health: healthOf(key) })),
      voting: node.voting.validators,
      time,
      consensus: loop.leadership,
      viewChanges: loop.viewChanges,
      mempool: mempool.core.size + follower.outbox.size,
    },
  };
}

function nanosOf(ms: number): Nanos {
  return Nanos.of(BigInt(Math.trunc(ms)) * MILLISECOND);
}

/** The response of `/v1/peers`, which the admin socket serves too. */
export function peersOf({ peers: { peers, bans } }: NodeView) {
  return {
    items: peers.map((peer) => ({ ...peer, since: nanosOf(peer.since) })),
    bans: bans.map((ban) => ({ target: ban.target, reason: ban.reason, until: nanosOf(ban.until) })),
  };
}

/** The response of `/v1/clocks`, which the admin socket serves too. */
export function clocksOf({ clocks: { uncertainty, lanes } }: NodeView): ClocksResponse {
  const duration = uncertainty === undefined ? undefined : Duration.of(BigInt(uncertainty));
  return { uncertainty: duration, time: nanosOf(Date.now()), items: lanes };
}
