/** What `recover quorum` tells the operator after each run. */
import type { Committee, OfflineReplica } from "@touchmark/consensus";
import { equalBytes } from "@touchmark/core";
import type { Statement } from "./shared-directory.ts";

/** What the recovery is waiting for. */
type RecoveryStatus = "import" | "retire" | "statements" | "data" | "expiry" | "votes" | "complete";

export class RecoveryReport {
  status: RecoveryStatus = "statements";
  /** Identifies the manifest, once there is one. */
  fingerprint: string | undefined;
  readonly known: string[] = [];
  readonly risks: string[] = [];
  readonly done: string[] = [];
  next: readonly string[] = [];

  wait(status: RecoveryStatus, ...next: readonly string[]): undefined {
    this.status = status;
    this.next = next;
  }

  toText(): string {
    const manifest =
      this.fingerprint === undefined ? [] : [`The manifest's fingerprint is ${this.fingerprint}.`];
    const sections = [
      ["What is known", [...this.known, ...manifest]],
      ["What could be lost", this.risks],
      ["What this run did", this.done],
      ["What to do next", this.next],
    ] as const;
    return sections
      .filter(([, lines]) => lines.length > 0)
      .map(([title, lines]) => [`${title}:`, ...lines.map((it) => `  ${it}`)].join("\n"))
      .join("\n\n");
  }
}

/** K-5: describes the known or claimed blocks that may be final, and that the replica has not delivered. */
export function findLosses(
  { height, next, committedHeight, certifiedHeight, highestPrepared }: OfflineReplica,
  executedHeight: number,
  claims: readonly (Statement & { readonly name: string })[],
): readonly string[] {
  const proven = Math.max(certifiedHeight, executedHeight);
  const losses = claims.flatMap(({ name, height: claimed, preparedView }) => {
    if (claimed > proven) return `${name} claims height ${claimed}, but nobody has supplied its certificate.`;
    if (claimed < committedHeight || preparedView === undefined) return [];
    if (claimed === committedHeight && preparedView <= (highestPrepared?.view ?? -1)) return [];
    return `${name} claims that height ${claimed + 1} was prepared in view ${preparedView}, but nobody has supplied its certificate.`;
  });
  if (certifiedHeight > committedHeight || executedHeight > height) {
    losses.push(`Height ${proven} is committed, but the manifest omits that block.`);
  } else if (highestPrepared !== undefined && !equalBytes(highestPrepared.digest, next.parent)) {
    losses.push(
      `Height ${highestPrepared.height} was prepared in view ${highestPrepared.view} and may be final, but the manifest omits that block.`,
    );
  }
  return losses;
}

/** K-5: a final block has the votes of a quorum, and each voter wrote the block to its WAL first. */
export function riskOf({ n, quorum, f }: Committee, survivors: number, height: number): string {
  const votersMin = survivors - (n - quorum);
  const kept = `${survivors} of ${n} operators have kept their WAL.`;
  if (votersMin > f) {
    return `${kept} No block after height ${height} can be final, even if ${f} of them lied.`;
  }
  if (votersMin > 0) {
    return `${kept} No block after height ${height} can be final, provided that they are honest and have shared their data.`;
  }
  return `${kept} The lost validators could have finalized blocks after height ${height} by themselves. Ask every follower for its data.`;
}
