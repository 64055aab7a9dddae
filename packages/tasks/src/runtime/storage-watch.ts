/** Checks the sender's storage limits before a step is signed. */

import { readSenderStorage, type SenderStorage, unsignedError } from "@touchmark/client";
import type { Id } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { explainRefusal } from "./refusals.ts";
import type { StepContext } from "./step-context.ts";

const WARNING_PERCENT = 80;
const FULL_PERCENT = 100;
/** A task waits this long for its budget instead of failing. */
const WAIT_SECONDS_MAX = 5;
/** How often a client without previews reads its usage. */
const READ_INTERVAL_MS = 60_000;
const MS_PER_SECOND = 1_000;

/** One sentence for each limit that is nearly or fully used. */
export function storageWarnings({
  budgetPercent,
  statePercent,
}: Omit<SenderStorage, "waitSeconds">): string[] {
  const limits = [
    [budgetPercent, "storage budget for this hour"],
    [statePercent, "quota of ledger state"],
  ] as const;
  return limits
    .filter(([percent]) => percent >= WARNING_PERCENT)
    .map(
      ([percent, name]) =>
        `You have used ${Math.min(percent, FULL_PERCENT)}% of your ${name}. Beyond it, only payments and essential transactions are accepted. You can ask the network's operators for a higher limit.`,
    );
}

interface Step {
  readonly sender: Uint8Array;
  readonly ops: readonly Op[];
  /** The sender's participant, if it is known. */
  readonly account: Id<"acct"> | undefined;
  /** Whether a concurrent call has signed the step. */
  isSigned(): Promise<boolean>;
}

export class StorageWatch {
  private readonly client: StepContext;
  private readAt = 0;
  private warningCount = 0;

  constructor(client: StepContext) {
    this.client = client;
  }

  /** Warns once when a limit is near. With previews, it also stops a step that validators would not accept. */
  async check(step: Step): Promise<void> {
    const { client } = this;
    const { preview = true, onWarning } = client.options;
    if (!preview && (onWarning === undefined || Date.now() - this.readAt < READ_INTERVAL_MS)) return;
    this.readAt = Date.now();

    // A machine may not read the entries that are guessed from its owner's account.
    const storage =
      (step.account && (await readSenderStorage(client, step, step.account))) ??
      (await readSenderStorage(client, step));
    if (storage === undefined) return;

    const waitSeconds = preview ? storage.waitSeconds : 0;
    if (waitSeconds > WAIT_SECONDS_MAX) {
      if (await step.isSigned()) return;
      const details = { waitSeconds: `${waitSeconds}` };
      throw await explainRefusal(client, unsignedError("DAILY_BUDGET", { operation: undefined, details }));
    }

    const warnings = storageWarnings(storage);
    if (warnings.length > this.warningCount) for (const it of warnings) client.warn(it);
    this.warningCount = warnings.length;
    if (waitSeconds === 0) return;

    client.progress({ message: "Waiting for your storage budget to refill" });
    await client.sleep(waitSeconds * MS_PER_SECOND);
  }
}
