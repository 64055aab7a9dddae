/** N-531: what a running node tells `touchmark node doctor` in addition to its overview. */
import { type PeerKey, validatorKey } from "@touchmark/consensus";
import {
  boolean,
  digestSchema,
  equalBytes,
  Height,
  integer,
  list,
  MILLISECOND,
  must,
  Nanos,
  optional,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import type { TouchmarkNode } from "@touchmark/node/app/node";
import { SETTING_NAMES } from "@touchmark/node/config/settings";
import { progressReport } from "@touchmark/node/consensus/progress-monitor";
import { UNDO_HEIGHTS } from "@touchmark/node/execution/undo-records";
import { dialBackResult, requestDialBack } from "@touchmark/node/p2p/dial-back";
import { chainSpace, SINGLETON_KEY, TRADE_GAP_CODES, type TradeGap, tradeGap } from "@touchmark/state";

const SETTINGS_MAX = 256;
const PEERS_MAX = 512;
const ADDRESSES_MAX = 16;
const BANS_MAX = 4_096;
const shortText = text(0, 1_024);
const longText = text(0, 131_072);
const anyInteger = integer(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);

const REPORT_VERSION = 1;
/** N-532: the node's port allows only 32 unauthenticated connections at a time (N-53). */
const DIAL_BACK_PEERS_MAX = 16;

export const nodeReport = tuple({
  version: integer(REPORT_VERSION, REPORT_VERSION),
  /** The user that runs the node. */
  user: optional(tuple({ uid: anyInteger, gid: anyInteger })),
  /** The settings in effect, which include the flags and variables of the node's process. */
  settings: list(tuple({ name: shortText, value: longText }), 0, SETTINGS_MAX),
  /** The certificate chain that the node serves. */
  certificate: optional(text(0, 1_048_576)),
  genesisTime: Nanos.schema,
  tradeGaps: list(tradeGap, 0, TRADE_GAP_CODES.length),
  quorum: anyInteger,
  isConsensusRunning: boolean,
  progress: optional(progressReport),
  /** Why the remote signer failed, if it has. */
  signerFailure: optional(tuple({ code: shortText, problem: longText, advice: shortText })),
  isClockWrong: boolean,
  /** N-20: the system clock minus the node's clock, which ignores steps. */
  systemClockOffsetMs: anyInteger,
  /** The peers that this node should be connected to, and is not. */
  absentPeers: list(
    tuple({ key: validatorKey, addresses: list(shortText, 0, ADDRESSES_MAX), failure: optional(shortText) }),
    0,
    PEERS_MAX,
  ),
  banned: list(shortText, 0, BANS_MAX),
  /** `result` is absent if the peer did not respond. */
  dialBacks: list(tuple({ key: validatorKey, result: optional(dialBackResult) }), 0, DIAL_BACK_PEERS_MAX),
  /** N-538: the results of this node and the validators for the heights that are not final here. */
  unfinalHeights: list(
    tuple({
      height: Height.schema,
      roots: list(tuple({ key: validatorKey, stateRoot: digestSchema }), 1, PEERS_MAX),
      certifiedRoot: optional(digestSchema),
    }),
    0,
    UNDO_HEIGHTS,
  ),
  /** N-538: the highest height whose result each validator has signed. Absent on release 0.11.0. */
  lastSigned: optional(list(tuple({ key: validatorKey, height: Height.schema }), 0, PEERS_MAX)),
  /** The time of the first block that this node has executed, and that is not final. */
  unfinalSince: optional(Nanos.schema),
});
export type NodeReport = ValueOf<typeof nodeReport>;

/** N-531: waits for the peers' dial-backs, which take several seconds if they fail. */
export async function reportOf(node: TouchmarkNode, tradeGaps: readonly TradeGap[]): Promise<NodeReport> {
  const { home, executor, clock, clocks, protocol, transport, peerManager, signerFailure } = node;

  const { currentMembers } = node.membership;
  const isMember = (key: PeerKey) => Number(currentMembers.some((it) => equalBytes(it, key)));
  const peers = transport.peers.map((it) => it.key).toSorted((a, b) => isMember(b) - isMember(a));
  const dialling = peers
    .slice(0, DIAL_BACK_PEERS_MAX)
    .map(async (key) => ({ key, result: await requestDialBack(transport, key) }));
  const [dialBacks, unfinal] = await Promise.all([Promise.all(dialling), compareUnfinalResults(node)]);

  const uid = process.getuid?.();
  const gid = process.getgid?.();
  return {
    version: REPORT_VERSION,
    user: uid === undefined || gid === undefined ? undefined : { uid, gid },
    settings: SETTING_NAMES.map((name) => ({ name, value: `${home.config[name]}` })),
    certificate: home.tls?.cert,
    genesisTime: must(executor.reader.view.get(chainSpace, SINGLETON_KEY), "the chain record").time,
    tradeGaps,
    quorum: protocol.loop.committees.current.quorum,
    isConsensusRunning: protocol.loop.isRunning,
    progress: node.progress.report,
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
    ...unfinal,
  };
}

async function compareUnfinalResults(
  node: TouchmarkNode,
): Promise<Pick<NodeReport, "unfinalHeights" | "lastSigned" | "unfinalSince">> {
  const firstUnfinal = () => Height.of(node.status().finalHeight + 1);
  const validators = node.protocol.loop.committees.current.keys;
  const { results } = node.membership;
  const [compared, lastSigned] = await Promise.all([
    results.compare(validators, firstUnfinal()),
    results.lastSigned(validators),
  ]);

  // A running chain has finalized more heights meanwhile.
  const first = firstUnfinal();
  return {
    unfinalHeights: compared.filter((it) => it.height >= first),
    lastSigned,
    unfinalSince: node.executor.reader.block(first)?.horizon,
  };
}
