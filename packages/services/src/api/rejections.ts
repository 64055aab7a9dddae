/** What the API adds to the code with which the mempool has rejected a transaction. */
import { signedEnvelope } from "@touchmark/api";
import { decode, Height, isRejection, type Nanos } from "@touchmark/core";
import {
  firstUnsupportedVersion,
  openProposalKey,
  openProposals,
  PARAMETERS,
  type StateView,
  SUPPORTED_VERSION,
  TRANSACTION_BYTES_MAX,
} from "@touchmark/state";

/** All proposals of a version share this key. */
const VERSION_PROPOSAL = openProposalKey({
  kind: "version.activate",
  version: SUPPORTED_VERSION + 1,
  height: Height.min,
});

/** N-155: whether a ledger version that this node lacks could be active at `time`. `state` is not older than `horizon`. */
export function mayUpgradeBy(state: StateView, horizon: Nanos | undefined, time: Nanos): boolean {
  if (horizon === undefined || time >= horizon + PARAMETERS.versionDelay.min) return true;
  return (
    state.get(openProposals, VERSION_PROPOSAL) !== undefined || firstUnsupportedVersion(state) !== undefined
  );
}

/** The verifier threads return only a code, so this decodes the bytes again. */
export function rejectionDetail(code: string, bytes: Uint8Array, chainId: string): string {
  if (code === "TRANSACTION_TOO_LONG") return `The limit is ${TRANSACTION_BYTES_MAX} bytes.`;
  if (code !== "NO_TRANSACTION" && !code.startsWith("CODEC_")) return "";
  const decoded = decode(signedEnvelope, bytes);
  if (!isRejection(decoded)) return `This node's chain is ${chainId}.`;
  const { offset, path = "" } = decoded.data;
  return `Decoding stopped at byte ${offset} of ${bytes.length}, in transaction${path}.`;
}
