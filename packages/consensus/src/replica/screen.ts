import type { Instances } from "../agreement/instance.ts";
import type { PostponedCommits } from "../agreement/postponed-commits.ts";
import { isSameState } from "../agreement/state-split.ts";
import type { Message } from "../protocol/messages.ts";
import type { ReplicaState } from "../state/replica-state.ts";

interface ScreenContext {
  readonly state: ReplicaState;
  readonly instances: Instances;
  readonly postponedCommits: Pick<PostponedCommits, "has">;
}

/**
 * M-4: removes the votes and certificates that cannot change anything, so that the host need not verify them.
 * This is safe because screening changes no state, and the network could lose the same messages.
 */
export function screenMessage(context: ScreenContext, message: Message): Message | undefined {
  const { state, instances, postponedCommits } = context;
  if (!("epoch" in message) || message.epoch !== state.committee.epoch) return message;
  const finalityAt = (height: number) =>
    height === state.finalHeight ? state.finality : instances.find(height)?.finality;
  switch (message.kind) {
    case "prepare":
      if (message.height === state.finalHeight) return undefined;
      return instances.find(message.height)?.certificates.forView(message.view) === undefined
        ? message
        : undefined;
    case "commit":
    case "committed":
      if (message.kind === "commit" && postponedCommits.has(message.height)) return message;
      return (instances.find(message.height)?.committed ?? finalityAt(message.height)) ? undefined : message;
    case "final": {
      const finality = finalityAt(message.height);
      // P-3: a different result must be reported, even if it arrives late.
      return finality !== undefined && isSameState(finality, message) ? undefined : message;
    }
    case "preprepare": {
      const { height } = message.cut;
      const isHeld =
        height - 1 <= state.finalHeight ||
        instances.find(height - 1)?.certificates.forView(message.view) !== undefined;
      return isHeld ? { ...message, parentCertificate: undefined } : message;
    }
    default:
      return message;
  }
}
