import { bytesToHex, type Digest, type Epoch, equalBytes, type Height } from "@touchmark/core";
import type { FinalBody, MessageOf } from "../protocol/messages.ts";
import type { ReplicaState } from "../state/replica-state.ts";

/** Late FINAL votes are still compared for this many final heights. */
const LATE_HEIGHTS = 64;

function sameValue(a: Digest | Epoch | undefined, b: Digest | Epoch | undefined): boolean {
  return a instanceof Uint8Array && b instanceof Uint8Array ? equalBytes(a, b) : a === b;
}

const SIGNED_FIELDS = [
  "digest",
  "blockHash",
  "stateRoot",
  "validatorsSince",
  "nextValidatorsHash",
  "liveHash",
] as const;

export function isSameState(a: FinalBody, b: FinalBody): boolean {
  return SIGNED_FIELDS.every((field) => sameValue(a[field], b[field]));
}

/** P-11: a FINAL with a view may be for a cut that was never committed. It then contradicts no result. */
export function contradicts(vote: MessageOf<"final">, result: FinalBody): boolean {
  return (vote.view === undefined || equalBytes(vote.digest, result.digest)) && !isSameState(vote, result);
}

function differingFields(a: FinalBody, b: FinalBody): readonly string[] {
  return SIGNED_FIELDS.filter((field) => !sameValue(a[field], b[field]));
}

/** P-3: the halt message for a state divergence. */
export function splitDiagnosis(ours: FinalBody, theirs: FinalBody): string {
  const our = bytesToHex(ours.stateRoot);
  const their = bytesToHex(theirs.stateRoot);
  const fields = differingFields(ours, theirs).join(", ");
  return `State divergence after height ${ours.height} in ${fields}: our root ${our}, theirs ${their}`;
}

/** N-538: the height that a `splitDiagnosis` names. Undefined for a halt with another cause. */
export function divergedHeightOf(diagnosis: string): number | undefined {
  const height = /^State divergence after height (\d+) /.exec(diagnosis)?.[1];
  return height === undefined ? undefined : Number(height);
}

/**
 * P-3: compares every FINAL vote, certificate and local result for a height with the first one seen. Any
 * difference raises a `stateSplit` event, regardless of which side is wrong.
 */
export class SplitDetector {
  private readonly state: ReplicaState;
  /** P-6: the first result seen for each recent height, or undefined once a difference was reported. */
  private readonly first = new Map<Height, FinalBody | undefined>();

  constructor(state: ReplicaState) {
    this.state = state;
  }

  compareVote(vote: MessageOf<"final">): void {
    const first = this.first.get(vote.height);
    if (first === undefined ? vote.view === undefined : contradicts(vote, first)) this.compare(vote);
  }

  /**
   * Compares the result of a block that is known or claimed to be committed with the first result seen at its
   * height. A difference is reported once per height.
   */
  compare(body: FinalBody): void {
    const { finalHeight, params, out } = this.state;
    const { height } = body;
    const oldest = finalHeight - LATE_HEIGHTS;
    if (height <= oldest || height > finalHeight + 2 * params.window) return;

    if (!this.first.has(height)) {
      for (const known of this.first.keys()) if (known <= oldest) this.first.delete(known);
      this.first.set(height, body);
      return;
    }

    const first = this.first.get(height);
    if (first === undefined) return;
    if (isSameState(first, body)) return;

    const fields = differingFields(first, body);
    this.first.set(height, undefined);
    out.observe({ kind: "stateSplit", height, fields });
  }
}
