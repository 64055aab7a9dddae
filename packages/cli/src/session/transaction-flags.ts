/** The flags of the commands that sign or submit a raw transaction. */
import { type Command, Option } from "commander";
import { DRY_RUN_FLAG } from "./dry-run.ts";

export const DEFAULT_VALID_FOR = "30s";

export function withSigningFlags(command: Command): Command {
  return command
    .option("--as <name>", "Signing key (required if you have several)")
    .option("--for <account>", "Act for this participant under a delegation")
    .option("--chain <id>", "Chain id (default: from the genesis, or else from the node)")
    .option("--valid-for <duration>", "How long until the transaction expires", DEFAULT_VALID_FOR);
}

export function withSubmitFlags(command: Command): Command {
  return command
    .addOption(
      new Option("--wait <until>", "Return when a node has received the transaction, or when it is final")
        .choices(["received", "final"])
        .default("final"),
    )
    .option("--spread <nodes>", "Number of nodes to send to at once", "1");
}

/** The flags of a command that signs and submits an operation. */
export function withTransactionFlags(command: Command): Command {
  const signOnly = new Option("--sign-only", "Print the signed transaction instead of sending it");
  return withSubmitFlags(withSigningFlags(command))
    .option("--once <key>", "Idempotency key: a rerun with the same key does not execute twice")
    .option(...DRY_RUN_FLAG)
    .addOption(signOnly.conflicts("dryRun"));
}
