/** What `recover quorum` tells the operator after each run. */
import type { Committee } from "@touchmark/consensus";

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

/** K-5: a final block has the votes of a quorum, and each voter wrote the block to its WAL first. */
export function riskOf({ n, quorum, f }: Committee, survivors: number, height: number): string {
  const votersMin = survivors - (n - quorum);
  const kept = `${survivors} of ${n} operators have kept their WAL.`;
  if (votersMin > f)
    return `${kept} No block after height ${height} can be final, even if ${f} of them lied.`;
  if (votersMin > 0)
    return `${kept} No block after height ${height} can be final, provided that they are honest and have shared their data.`;
  return `${kept} The lost validators could have finalized blocks after height ${height} by themselves. Ask every follower for its data.`;
}
