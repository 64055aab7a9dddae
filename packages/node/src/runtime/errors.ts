/** Every operational error of a node: its category, what went wrong, and what the operator can do about it. */

/** N-13: The category determines the exit code of `touchmark-node`. */
export type ErrorCategory = "setup" | "disk" | "network" | "halted" | "internal";

const RESTART = "Restart the node, and report a bug if this happens again.";
const CHECK_DISK = "Check free space, permissions and the health of the disk.";
const CHECK_ADDRESS = "Check that the port is free and that the address belongs to this host.";
const TRY_ANOTHER_PEER = "Retry later or use another peer.";

const ERRORS = {
  CONFIG_MISSING: [
    "setup",
    "Cannot read the configuration file",
    "Run `touchmark-node init`, or pass another --home.",
  ],
  CONFIG_INVALID: ["setup", "Invalid configuration", "Correct it and try again."],
  HOME_EXISTS: [
    "setup",
    "The home directory already exists",
    "Choose another directory, or start the existing node.",
  ],
  HOME_MISSING: ["setup", "Home directory not found", "Create it with `touchmark-node init`."],
  HOME_IO: [
    "setup",
    "Cannot read or write a file",
    "Check that the path exists and that this user can access it.",
  ],
  GENESIS_REFUSED: ["setup", "Invalid genesis file", "Use the same genesis file as the other validators."],
  GENESIS_MISMATCH: [
    "setup",
    "The data belongs to a different genesis",
    "Use the matching genesis file, or another home directory.",
  ],
  CHAIN_NOT_ARCHIVED: [
    "setup",
    "The requested heights are not archived",
    "Request fewer heights, or audit a node that has always run with storage.archive.",
  ],
  WAL_LOST: [
    "setup",
    "This validator has signed messages that are missing from its WAL",
    "Its key must not sign again. Run `touchmark-node recover` to create a new key.",
  ],
  WAL_CHAIN_MISMATCH: [
    "setup",
    "The WAL belongs to a different chain",
    "Check the home directory and its genesis file.",
  ],
  WAL_CORRUPT: [
    "disk",
    "The WAL is corrupt",
    "Signed messages may be lost. Run `touchmark-node recover` to create a new key.",
  ],
  STORE_LOCKED: ["disk", "The database is already open", "Stop the process that is using it."],
  STORE_FORMAT_UNKNOWN: [
    "disk",
    "The directory is not a database that this version can read",
    "Check the path and the binary version.",
  ],
  STORE_CORRUPT: [
    "disk",
    "The database is corrupt",
    "Run `touchmark-node rollback`, or restore from a backup or snapshot.",
  ],
  STORE_IMPORT_INCOMPLETE: [
    "disk",
    "The database holds an incomplete snapshot import",
    "Resume the import, or start again in an empty directory.",
  ],
  STORE_EMPTY: ["disk", "The database has no state", "Start the node once, or import a snapshot."],
  STORE_IO: ["disk", "Cannot read or write the database", CHECK_DISK],
  BLOCKS_PRUNED: ["internal", "The requested blocks have been pruned", "Use a node with longer retention."],
  STATE_DIVERGED: [
    "halted",
    "Local execution differs from the agreed result",
    "Keep the data directory and investigate before restarting.",
  ],
  UPGRADE_REQUIRED: [
    "halted",
    "The chain has activated a ledger version that this binary does not support",
    "Upgrade the binary and restart the node.",
  ],
  REPLAY_BASE_MISSING: [
    "setup",
    "No state is available to replay blocks from",
    "Pass a snapshot within the stored block range with --snapshot.",
  ],
  ROLLBACK_TOO_FAR: [
    "setup",
    "Cannot roll back to that height",
    "Choose a height in the available range, or restore from a backup or snapshot.",
  ],
  SNAPSHOT_INVALID: ["setup", "Snapshot rejected", "Export a new snapshot from a node of this chain."],
  DESTINATION_EXISTS: ["setup", "The destination already exists", "Choose a new path."],
  DESTINATION_NOT_VISIBLE: [
    "setup",
    "The node wrote the destination, but this process cannot see it",
    "The service probably has a private /tmp. Choose a directory listed in its ReadWritePaths.",
  ],
  BACKUP_NO_SPACE: [
    "setup",
    "Not enough disk space for the backup",
    "Free some space, or choose a directory on another disk.",
  ],
  BACKUP_INVALID: [
    "setup",
    "The directory is not a backup",
    "Use a directory created by `touchmark-node backup`. A node's home cannot be restored.",
  ],
  DUMP_INVALID: [
    "setup",
    "Not a home directory or a dump file",
    "Create a dump with `touchmark-node debug dump`.",
  ],
  DIFF_NO_OVERLAP: [
    "setup",
    "The two nodes have no height in common",
    "Take new dumps of both, or use a home that still has the older blocks.",
  ],
  NODE_STOPPED: ["setup", "This command needs a running node", "Start the node and try again."],
  ADMIN_SOCKET: [
    "internal",
    "The admin socket failed",
    "Check that the node is running and that the path is at most 107 bytes.",
  ],
  ADMIN_REQUEST_INVALID: [
    "internal",
    "Invalid admin request",
    "Run `touchmark admin --help` for the accepted values.",
  ],
  SIGNER_UNAVAILABLE: [
    "network",
    "The signer is not responding",
    "Start `touchmark-node signer` and check signer.socket. A running node resumes when the signer is back.",
  ],
  SIGNER_REFUSED: [
    "setup",
    "The signer rejected a request",
    "This node's WAL may be out of date, or another node may be using the same key.",
  ],
  SIGNER_RUNNING: [
    "setup",
    "Another signer is already listening",
    "Stop it first, or choose another socket.",
  ],
  SIGNER_LISTEN: [
    "network",
    "The signer cannot listen on its socket",
    "Check the directory's permissions and that the path is at most 107 bytes.",
  ],
  SIGNING_STATE_MISSING: [
    "setup",
    "The signing state file is missing",
    "Restore it. Use --new only if this key has never been used with a signer.",
  ],
  SIGNING_STATE_EXISTS: ["setup", "The signing state file already exists", "Run the signer without --new."],
  SIGNING_STATE_CORRUPT: [
    "setup",
    "The signing state file is corrupt",
    "This key cannot sign safely any more. Replace the validator key.",
  ],
  SIGNING_STATE_IO: ["disk", "Cannot write the signing state file", CHECK_DISK],
  EXECUTOR_FAILED: ["internal", "The executor thread crashed", RESTART],
  VERIFIER_FAILED: ["internal", "A verifier thread crashed", RESTART],
  API_FAILED: ["internal", "The API thread crashed", RESTART],
  API_LISTEN: ["network", "Cannot listen for HTTP requests", CHECK_ADDRESS],
  NETWORK_LISTEN: ["network", "Cannot listen for peers", CHECK_ADDRESS],
  PEER_UNAVAILABLE: ["internal", "The peer is not connected", "The node keeps redialling it."],
  REQUEST_TIMED_OUT: ["internal", "The peer did not respond in time", TRY_ANOTHER_PEER],
  REQUEST_BUSY: ["internal", "Too many requests to the peer are in flight", TRY_ANOTHER_PEER],
  REQUEST_FAILED: ["internal", "The peer could not serve the request", TRY_ANOTHER_PEER],
} as const satisfies Readonly<Record<string, readonly [ErrorCategory, summary: string, hint: string]>>;

export type NodeErrorCode = keyof typeof ERRORS;

export function isNodeErrorCode(value: unknown): value is NodeErrorCode {
  return typeof value === "string" && Object.hasOwn(ERRORS, value);
}

export interface NodeErrorDetails {
  /** The path, address or peer that the error is about. */
  readonly at: string;
  /** Specifics that the code alone does not convey. */
  readonly detail?: string;
  readonly cause?: unknown;
}

/** An operational failure, such as a disk, network or configuration problem. Bugs throw assertion errors instead. */
export class NodeError extends Error {
  override readonly name = "NodeError";
  readonly code: NodeErrorCode;
  readonly category: ErrorCategory;
  readonly at: string;
  readonly detail: string | undefined;

  constructor(code: NodeErrorCode, { at, detail, cause }: NodeErrorDetails) {
    const [category, summary, hint] = ERRORS[code];
    super(`${summary}: ${at}${detail === undefined ? "" : `: ${detail}`}. ${hint}`, { cause });
    this.category = category;
    this.code = code;
    this.at = at;
    this.detail = detail;
  }
}

/** N-49: True if the requested blocks were pruned before they could be read. */
export function isBlocksPruned(error: unknown): boolean {
  return error instanceof NodeError && error.code === "BLOCKS_PRUNED";
}
