/** What the API adds to the code with which the mempool has rejected a transaction. */
import { signedEnvelope, VERSION_REJECTIONS } from "@touchmark/api";
import { decode, isRejection, type Nanos } from "@touchmark/core";
import {
  LEDGER_VERSION,
  openProposals,
  type StateView,
  TRANSACTION_BYTES_MAX,
  UPGRADE_PROPOSAL_KEYS,
  versionsOf,
  WAIVED_NOTICE_MIN,
} from "@touchmark/state";
import { haveModulesChanged } from "../ledger/chain-modules.ts";

/** N-155: whether rules that this node lacks could be active at `time`. `state` is not older than `horizon`. */
export function mayUpgradeBy(state: StateView, horizon: Nanos | undefined, time: Nanos): boolean {
  if (horizon === undefined || time >= horizon + WAIVED_NOTICE_MIN) return true;
  const { scheduled } = versionsOf(state);
  const isProposed = UPGRADE_PROPOSAL_KEYS.some((key) => state.get(openProposals, key) !== undefined);
  return isProposed || scheduled !== undefined || haveModulesChanged(state);
}

/** The verifier threads return only a code, so this decodes the bytes again. */
export function rejectionDetail(code: string, bytes: Uint8Array, chainId: string): string {
  if (code === "TRANSACTION_TOO_LONG") return `The limit is ${TRANSACTION_BYTES_MAX} bytes.`;
  if (code !== "NO_TRANSACTION" && !code.startsWith("CODEC_")) return "";
  const decoded = decode(signedEnvelope, bytes);
  if (!isRejection(decoded)) return `This node's chain is ${chainId}.`;
  const { offset, path = "" } = decoded.data;
  const position = `Decoding stopped at byte ${offset} of ${bytes.length}, in transaction${path}.`;
  if (!VERSION_REJECTIONS.includes(code)) return position;
  return `${position} The chain runs ledger version ${LEDGER_VERSION}. The operations, fields and values of a later version work only after its activation.`;
}
