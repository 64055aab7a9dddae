import type { FinalityCertificate, Message } from "@touchmark/consensus";
import type { Epoch } from "@touchmark/core";

/** Messages with more signatures are verified on another thread. One signature takes about 50 µs. */
const SIGNATURES_MAX = 4;

/** N-2: whether verifying the message inline would block the consensus loop for too long. */
export function isCostlyToVerify(message: Message): boolean {
  switch (message.kind) {
    case "preprepare":
      return (message.parentCertificate?.signers.length ?? 0) >= SIGNATURES_MAX;
    case "committed":
      return message.signers.length > SIGNATURES_MAX;
    case "finality":
      return message.finality.signers.length > SIGNATURES_MAX;
    case "viewChange":
      return message.finality !== undefined || message.prepared.length > 0;
    case "newView":
    case "block":
    case "snapshot":
      return true;
    default:
      return false;
  }
}

/**
 * N-56: whether the sender is to blame for a message with an invalid signature or certificate. Honest nodes
 * verify what they relay. But the next epoch's committee is only a prediction until the current epoch ends,
 * so a peer that is ahead may send valid messages that fail here.
 */
export function isSendersFault(message: Message, code: string, currentEpoch: Epoch): boolean {
  return code !== "UNKNOWN_EPOCH" && epochsOf(message).every((epoch) => epoch <= currentEpoch);
}

/** The epochs whose committees verify the message. Batches carry their own keys. */
function epochsOf(message: Message): readonly Epoch[] {
  switch (message.kind) {
    case "batch":
    case "evidence":
      return [];
    case "block":
    case "finality":
      return [message.finality.epoch];
    case "snapshot":
      return [message.knownEpoch];
    case "viewChange":
      return [message.epoch, ...epochOf(message.finality)];
    case "newView":
      return [message.epoch, ...message.viewChanges.flatMap(({ finality }) => epochOf(finality))];
    default:
      return "epoch" in message ? [message.epoch] : [];
  }
}

function epochOf(finality: FinalityCertificate | undefined): readonly Epoch[] {
  return finality === undefined ? [] : [finality.epoch];
}
