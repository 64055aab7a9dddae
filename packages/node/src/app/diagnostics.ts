/** Gathers the facts for `touchmark top` and `touchmark doctor` from the services of a running node. */
import type { ValidatorHealth } from "@touchmark/api";
import type { Params, PeerKey } from "@touchmark/consensus";
import { bytesToKey, equalBytes, MILLISECOND, must } from "@touchmark/core";
import {
  chainSpace,
  currencies,
  findTradeGaps,
  participants,
  SINGLETON_KEY,
  type TradeGap,
} from "@touchmark/state";
import { DIAL_BACK_PEERS_MAX, type NodeReport, REPORT_VERSION } from "../admin/node-report.ts";
import type { NetworkView } from "../api/node-link.ts";
import { entryPage } from "../api/state-queries.ts";
import type { Clock } from "../clock/clock.ts";
import type { ClockMonitor } from "../clock/clock-monitor.ts";
import type { OpenedHome } from "../config/home.ts";
import { SETTING_NAMES } from "../config/settings.ts";
import type { ChainReader } from "../execution/chain-reader.ts";
import type { Membership } from "../membership/membership.ts";
import { requestDialBack } from "../p2p/dial-back.ts";
import type { Libp2pTransport } from "../p2p/libp2p-transport.ts";
import type { PeerManager } from "../p2p/peer-manager.ts";
import type { NodeError } from "../runtime/errors.ts";
import type { Protocol } from "./protocol.ts";

/** The records are decoded on the consensus thread, so the search for roles must be short. */
const RECORDS_SEARCHED_MAX = 2_048;

export interface DiagnosticSources {
  readonly key: PeerKey;
  readonly home: OpenedHome;
  readonly params: Params;
  readonly reader: ChainReader;
  readonly clock: Clock;
  readonly clocks: ClockMonitor;
  readonly protocol: Protocol;
  readonly transport: Libp2pTransport;
  readonly peerManager: PeerManager;
  readonly members: Membership;
}

/** N-535. */
export async function networkViewOf(sources: DiagnosticSources): Promise<NetworkView> {
  const { members, protocol, transport, clock, clocks, params } = sources;
  const connected = new Set([sources, ...transport.connections].map((it) => bytesToKey(it.key)));
  const fresh = clocks.report.lanes.filter((it) => clock.now() - it.measuredAt <= params.clockSampleTtl);
  const samples = new Map(fresh.map((it) => [bytesToKey(it.key), it]));
  const healthOf = async (key: PeerKey): Promise<ValidatorHealth> => {
    const version = await members.versionOf(key);
    const isConnected = connected.has(bytesToKey(key));
    const sample = isConnected ? samples.get(bytesToKey(key)) : undefined;
    const blocksBehind = protocol.loop.peerHeights.blocksBehind(key);
    const ping = sample && { clockOffset: sample.offset, roundTrip: sample.roundTrip, blocksBehind };
    return { isConnected, release: version?.release, supported: version?.supported, ping };
  };
  const items = members.currentMembers.map(async (key) => ({ key, health: await healthOf(key) }));
  return {
    members: await Promise.all(items),
    time: clock.now(),
    consensus: protocol.loop.leadership,
    mempool: protocol.mempool.core.size + protocol.follower.outbox.size,
  };
}

async function tradeGapsOf({ reader, clock }: DiagnosticSources): Promise<readonly TradeGap[]> {
  const query = { after: undefined, limit: RECORDS_SEARCHED_MAX };
  const { items, next } = await entryPage(reader, participants, query);
  return findTradeGaps({
    state: reader.view,
    now: clock.now(),
    currencies: (await entryPage(reader, currencies, query)).items.map((it) => it.record),
    accounts:
      next === undefined ? items.filter((it) => it.record.roles.length > 0).map((it) => it.id) : undefined,
  });
}

/** N-531: waits for the peers' dial-backs, which take several seconds if they fail. */
export async function reportOf(sources: DiagnosticSources, signerFailure?: NodeError): Promise<NodeReport> {
  const { home, reader, clock, clocks, protocol, transport, peerManager, members } = sources;
  const { currentMembers } = members;
  const isMember = (key: PeerKey) => Number(currentMembers.some((it) => equalBytes(it, key)));
  const peers = transport.peers.map((it) => it.key).toSorted((a, b) => isMember(b) - isMember(a));
  const dialBacks = await Promise.all(
    peers
      .slice(0, DIAL_BACK_PEERS_MAX)
      .map(async (key) => ({ key, result: await requestDialBack(transport, key) })),
  );
  const [uid, gid] = [process.getuid?.(), process.getgid?.()];
  return {
    version: REPORT_VERSION,
    user: uid === undefined || gid === undefined ? undefined : { uid, gid },
    settings: SETTING_NAMES.map((name) => ({ name, value: `${home.config[name]}` })),
    certificate: home.tls?.cert,
    genesisTime: must(reader.view.get(chainSpace, SINGLETON_KEY), "the chain record").time,
    tradeGaps: await tradeGapsOf(sources),
    quorum: protocol.loop.committees.current.quorum,
    isConsensusRunning: protocol.loop.isRunning,
    signerFailure: signerFailure && {
      code: signerFailure.code,
      problem: signerFailure.problem,
      advice: signerFailure.advice,
    },
    isClockWrong: clocks.fault?.isWrong === true,
    systemClockOffsetMs: Date.now() - Number(clock.now() / MILLISECOND),
    absentPeers: transport.absentPeers,
    banned: peerManager.report.bans.map((it) => it.target),
    dialBacks,
  };
}
