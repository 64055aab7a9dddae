/** The flags of the commands that sign or submit a raw transaction. */
import { Option } from "commander";
import type { Flag } from "../terminal/flags.ts";
import { DRY_RUN_FLAG } from "./dry-run.ts";

export const DEFAULT_VALID_FOR = "30s";
export const ONCE_FLAG: Flag = [
  "--once <key>",
  "Idempotency key: a rerun with the same key does not execute twice",
];

export const SIGNING_FLAGS: readonly Flag[] = [
  ["--as <name>", "Signing key (required if you have several)"],
  ["--for <account>", "Act for this participant under a delegation"],
  ["--chain <id>", "Chain id (default: from the genesis, or else from the node)"],
  ["--valid-for <duration>", "How long until the transaction expires", DEFAULT_VALID_FOR],
];

export const SUBMIT_FLAGS: readonly Flag[] = [
  new Option("--wait <until>", "Return when a node has received the transaction, or when it is final")
    .choices(["received", "final"])
    .default("final"),
];

/** The flags of a command that signs and submits an operation. */
export const TRANSACTION_FLAGS: readonly Flag[] = [
  ...SIGNING_FLAGS,
  ...SUBMIT_FLAGS,
  ONCE_FLAG,
  DRY_RUN_FLAG,
  new Option("--sign-only", "Print the signed transaction instead of sending it").conflicts("dryRun"),
];
