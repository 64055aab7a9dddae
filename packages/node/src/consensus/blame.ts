import type { FinalityCertificate, Message } from "@touchmark/consensus";
import type { Epoch } from "@touchmark/core";

/**
 * N-56: whether a message that was refused for its signatures or certificates is its sender's fault. Every node
 * judges what it passes on. But the set of the epoch behind the newest one is only guessed here until that one ends:
 * who has got there before this node says what is true by a set that isn't known here yet.
 */
export function isSendersFault(message: Message, code: string, newest: Epoch): boolean {
  return code !== "UNKNOWN_EPOCH" && epochsOf(message).every((epoch) => epoch <= newest);
}

/** By which sets it is judged; batches name their own keys. */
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
