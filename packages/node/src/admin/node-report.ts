/** N-531: what a running node tells `touchmark doctor` in addition to its overview. */
import { validatorKey } from "@touchmark/consensus";
import { boolean, integer, list, Nanos, optional, text, tuple, type ValueOf } from "@touchmark/core";
import { TRADE_GAP_CODES, tradeGap } from "@touchmark/state";
import { dialBackResult } from "../p2p/dial-back.ts";

const [SETTINGS_MAX, PEERS_MAX, ADDRESSES_MAX, BANS_MAX] = [256, 512, 16, 4_096];
const shortText = text(0, 1_024);
const longText = text(0, 131_072);
const anyInteger = integer(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);

export const REPORT_VERSION = 1;
/** N-532: the node's port allows only 32 unauthenticated connections at a time (N-53). */
export const DIAL_BACK_PEERS_MAX = 16;

export const nodeReport = tuple({
  version: integer(REPORT_VERSION, REPORT_VERSION),
  /** The user that runs the node. */
  user: optional(tuple({ uid: anyInteger, gid: anyInteger })),
  /** The settings in effect, which include the flags and variables of the node's process. */
  settings: list(tuple({ name: shortText, value: longText }), 0, SETTINGS_MAX),
  /** The certificate chain that the node loaded when it started. */
  certificate: optional(text(0, 1_048_576)),
  genesisTime: Nanos.schema,
  tradeGaps: list(tradeGap, 0, TRADE_GAP_CODES.length),
  quorum: anyInteger,
  isConsensusRunning: boolean,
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
});
export type NodeReport = ValueOf<typeof nodeReport>;
