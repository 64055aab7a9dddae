import type { Message } from "@touchmark/consensus";

/** More signatures than this take long enough to be judged by another thread (a signature takes about 50 µs). */
const SIGNATURES_MAX = 4;

/** N-2: whether a message's signatures would hold the loop up. */
export function isHeavy(message: Message): boolean {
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
