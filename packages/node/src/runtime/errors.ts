/**
 * The operational errors of a node. In each message, the first sentence says what went wrong and the rest says what
 * to do. The location and details are inserted after the first sentence.
 */

const SETUP_ERRORS = {
  CONFIG_MISSING: "Cannot read the configuration file. Run `touchmark-node init`, or pass another --home.",
  CONFIG_INVALID: "Invalid configuration. Correct it and try again.",
  API_INSECURE:
    "The API would serve other hosts without encryption. Set api.tls-cert and api.tls-key, or list a TLS proxy in api.trusted-proxies. On a trusted network, set api.allow-insecure instead.",
  TLS_INVALID:
    "Cannot use the TLS certificate. api.tls-cert must be a PEM certificate chain, and api.tls-key its unencrypted private key.",
  HOME_EXISTS: "The home directory already exists. Choose another directory, or start the existing node.",
  HOME_MISSING: "Home directory not found. Create it with `touchmark-node init`.",
  HOME_IO: "Cannot read or write a file. Check that the path exists and that this user can access it.",
  API_KEYS_INVALID:
    "Cannot read the API key file. Delete it, then issue new keys with `touchmark node admin api-key issue`.",
  FORMAT_UNSUPPORTED:
    "Unsupported format. Use the version of Touchmark that created it, or start a new chain in a new directory.",
  OTHER_RELEASE_REQUIRED:
    "This home needs another release. Run a release archive that contains the home's ledger version, until the node has passed the activation. See docs/guide/upgrading.md.",
  GENESIS_STATE_MISSING:
    "A program of a later ledger version has created this database, without the genesis state. It has no blocks. Delete it and the search index, and start the node again.",
  STORE_TOO_NEW:
    "A later release has written this data. Run that release or a newer one. Migrations cannot be undone; see docs/guide/upgrading.md.",
  MIGRATION_REQUIRED:
    "The data needs a migration. Start the node, or run `touchmark-node migrate`. To back up or repair the data before its migration starts, use the earlier release. If the data is damaged and its migration has already started or completed, move the home aside and run `touchmark-node restore` with a backup.",
  MIGRATION_FAILED:
    "A disk migration failed. Fix the cause, or report it as a bug. The next start continues from the failed step.",
  GENESIS_REFUSED:
    "Invalid genesis file. Use an unedited copy of the genesis file that the validators signed. `touchmark node genesis show FILE` explains the error.",
  GENESIS_MISMATCH:
    "The data belongs to a different genesis. Use the matching genesis file, or another home directory.",
  SECRET_REQUIRED:
    "This chain has a ledger secret. Get the secret file from another node's operator in an encrypted message, and pass it with --ledger-secret.",
  SECRET_MISSING:
    "Ledger secret not found. Get the secret file from a backup or from another node's operator, and save it at that path with mode 0600.",
  SECRET_WRONG:
    "Wrong ledger secret. Replace the file with config/ledger.secret from a backup or from another node of this chain.",
  SECRET_OUTDATED:
    "The ledger secret was rotated, and this node lacks the new one. Get config/ledger.secret from another node's operator in an encrypted message, add it with `touchmark node secret install`, and restart the node.",
  SECRET_PERMISSIONS: "Other users can access the ledger secret. Run `chmod 600` on the file.",
  SECRET_UNEXPECTED:
    "A ledger secret was given, but the genesis is for a public chain. Check that the genesis file is the right one. If it is, leave out the secret.",
  MEMBERS_NEEDS_SECRET:
    "Members mode needs a chain with a ledger secret, and this genesis has none. Proofs would reveal private records. Pass --api-access public, or create a genesis without --public.",
  PRIVATE_NEEDS_MEMBERS:
    "This genesis belongs to a private chain, so api.access cannot be public. Set api.access to members.",
  CHAIN_NOT_ARCHIVED:
    "The requested heights are not archived. Request fewer heights, or audit a node that has always run with storage.archive.",
  WAL_LOST:
    "This validator has signed messages that are missing from its WAL. Its key must not sign again. Run `touchmark-node recover key` to create a new key.",
  RECOVERY_REFUSED: "The recovery cannot continue. See docs/guide/quorum-recovery.md.",
  WAL_CHAIN_MISMATCH: "The WAL belongs to a different chain. Check the home directory and its genesis file.",
  REPLAY_BASE_MISSING:
    "No state is available to replay blocks from. Pass a snapshot within the stored block range with --snapshot.",
  ACTIVATION_SNAPSHOT_MISSING:
    "This node has no snapshot of its ledger version to execute blocks from. After a split, run `rollback` without --to, which needs none. Otherwise start the node, which exports one. Or pass the file in another node's data/snapshots with --snapshot. If this node stopped before that file's height, or no node has one, run `repair` with the previous release: previous/bin/touchmark-node in the release archive.",
  EARLIER_STATE:
    "The data has an earlier ledger version. Nothing was changed. Run the command with a release of that version, or install the release archive, which also contains the previous version.",
  INDEX_UNCHECKED:
    "Cannot check the search index. Fix the cause, or set TOUCHMARK_INDEX_ENABLED=false to verify only the ledger.",
  ROLLBACK_TOO_FAR:
    "Cannot roll back to that height. Choose a height in the available range, or restore from a backup or snapshot.",
  NO_CHECKPOINT:
    "The chain has no checkpoint to export yet. Wait until the node has written one, or use `touchmark-node backup`.",
  SNAPSHOT_INVALID: "Snapshot rejected. Export a new snapshot from a node of this chain.",
  DESTINATION_EXISTS: "The destination already exists. Choose a new path.",
  DESTINATION_UNWRITABLE:
    "Cannot create the destination. Choose a directory that the node's user can write to.",
  DESTINATION_NOT_VISIBLE:
    "The node wrote the destination, but this process cannot see it. The service probably has a private /tmp. Choose a directory listed under ReadWritePaths in the node's systemd unit.",
  BACKUP_NO_SPACE:
    "Not enough disk space for the backup. Free some space, or choose a directory on another disk.",
  DESTINATION_NO_SPACE:
    "Stopped writing, because the destination's disk is nearly full. Free some space, or choose a directory on another disk.",
  BACKUP_INVALID:
    "Cannot use the backup. Nothing was changed. Use an intact file from `touchmark node backup`.",
  BACKUP_KEY_WRONG:
    "Cannot decrypt the backup. Pass the passphrase that it was written with, or its recipient's key file with --identity.",
  BACKUP_FAILED:
    "Cannot write the backup. Check the destination's free space, permissions and disk, and try again.",
  RESTORE_HOME_USED:
    "The home directory is not empty. Stop its node and move the directory aside, or pass another --home.",
  DUMP_INVALID: "Not a home directory or a dump file. Create a dump with `touchmark-node debug dump`.",
  DIFF_NO_OVERLAP:
    "The two nodes have no height in common. Take new dumps of both, or use a home that still has the older blocks.",
  NODE_STOPPED: "This command needs a running node. Start the node and try again.",
  SIGNER_REFUSED:
    "The signer rejected a request. This node's WAL may be out of date, or another node may be using the same key.",
  SIGNER_RUNNING: "Another signer is already listening. Stop it first.",
  CONNECTION_KEY_MISSING:
    "This node has no key for connecting to its signer. Create it with `touchmark node signer key`, and pass the output to the signer's --allow.",
  SIGNING_STATE_MISSING:
    "The signing state file is missing. Restore it. Use --new only if this key has never been used with a signer.",
  SIGNING_STATE_EXISTS: "The signing state file already exists. Run the signer without --new.",
  SIGNING_STATE_CORRUPT:
    "The signing state file is corrupt. This key cannot sign safely any more. Replace the validator key.",
};

const DISK_ERRORS = {
  WAL_CORRUPT:
    "The WAL is corrupt. Signed messages may be lost. Run `touchmark-node recover key` to create a new key.",
  STORE_LOCKED: "The database is already open. Stop the process that is using it.",
  STORE_FORMAT_UNKNOWN:
    "The directory is not a database that this version can read. Check the path and the binary version.",
  STORE_CORRUPT:
    "The database is corrupt. Stop the node and run `touchmark-node repair`, or restore from a backup or snapshot.",
  TREE_DAMAGED:
    "A page of the state tree is damaged. No data is lost. Check the disk and restart the node, which then builds the tree again.",
  IMPORT_DAMAGED:
    "A file of the state that was being imported is damaged, so the import was deleted. No data is lost. Check the disk, and start again.",
  REPAIR_INCOMPLETE:
    "A block is damaged or pruned, and no connected peer has it. Nothing was changed. Add a peer that keeps all blocks with --peer, or restore from a backup. To give up the blocks up to that height, pass a --snapshot of at least that height, and the next height with --keep-from.",
  STORE_IMPORT_INCOMPLETE:
    "The database holds an incomplete snapshot import. Resume the import, or start again in an empty directory.",
  STORE_EMPTY: "The database has no state. Start the node once, or import a snapshot.",
  STORE_IO: "Cannot read or write the database. Check free space, permissions and the health of the disk.",
  NODE_PAUSED:
    "The node is paused for lack of disk space. Free some space or enlarge the disk, and the node resumes by itself.",
  SIGNING_STATE_IO:
    "Cannot write the signing state file. Check free space, permissions and the health of the disk.",
};

const NETWORK_ERRORS = {
  SIGNER_UNAVAILABLE:
    "The signer is unavailable. Check that `touchmark node signer` is running at signer.socket or signer.address, and read its log. A running node resumes when the signer is back.",
  HSM_FAILED: "The validator key cannot sign. A running node resumes when the HSM is back.",
  SIGNER_LISTEN:
    "The signer cannot listen. For a socket, check the directory's permissions and that the path is at most 107 bytes. For --listen, check that the port is free and that the address belongs to this host.",
  API_LISTEN:
    "Cannot listen for HTTP requests. Check that the port is free and that the address belongs to this host.",
  NETWORK_LISTEN:
    "Cannot listen for peers. Check that the port is free and that the address belongs to this host.",
};

const HALTED_ERRORS = {
  STATE_DIVERGED:
    "Local execution differs from the agreed result. Keep the data directory, and follow docs/guide/split-recovery.md.",
  MODULE_REQUIRED:
    "The channel runs a custom module that this node cannot load. Get its package from another member, install it with `touchmark channel module install`, and start the node again.",
  UPGRADE_REQUIRED:
    "The chain has activated a later ledger version. Install a release of that version, and start the node again.",
  OTHER_RULES:
    "The validators voted for another build of this ledger version. Install a release with the digest that they voted for, and start the node again.",
  EARLIER_VERSION:
    "This program cannot execute blocks of an earlier ledger version. Run a release of that version first. Or let the node skip those blocks: with storage.archive = false, it continues from a peer's snapshot and deletes its stored blocks.",
  PREVIOUS_PROGRAM_REQUIRED:
    "The next block belongs to the previous ledger version. Start the node again with the release archive.",
};

const INTERNAL_ERRORS = {
  BLOCKS_PRUNED: "The requested blocks have been pruned. Use a node with longer retention.",
  ADMIN_SOCKET:
    "The admin socket failed. Check that the node is running and that the path is at most 107 bytes.",
  ADMIN_REQUEST_INVALID: "Invalid admin request. Run `touchmark node admin --help` for the accepted values.",
  EXECUTOR_FAILED: "The executor thread crashed. Restart the node, and report a bug if this happens again.",
  VERIFIER_FAILED: "A verifier thread crashed. Restart the node, and report a bug if this happens again.",
  API_FAILED:
    "A service thread crashed. A running node restarts it, so try again in a few seconds. See the log.",
  PEER_UNAVAILABLE: "The peer is not connected. The node keeps redialling it.",
  REQUEST_TIMED_OUT: "The peer did not respond in time. Retry later or use another peer.",
  REQUEST_BUSY: "Too many requests to the peer are in flight. Retry later or use another peer.",
  REQUEST_FAILED: "The peer could not serve the request. Retry later or use another peer.",
};

const ERRORS = { ...SETUP_ERRORS, ...DISK_ERRORS, ...NETWORK_ERRORS, ...HALTED_ERRORS, ...INTERNAL_ERRORS };

/** The category determines the exit code of `touchmark-node`. */
export function categoryOf(code: NodeErrorCode): "setup" | "disk" | "network" | "halted" | "internal" {
  if (code in SETUP_ERRORS) return "setup";
  if (code in DISK_ERRORS) return "disk";
  if (code in NETWORK_ERRORS) return "network";
  return code in HALTED_ERRORS ? "halted" : "internal";
}

export type NodeErrorCode = keyof typeof ERRORS;

export function isNodeErrorCode(value: unknown): value is NodeErrorCode {
  return typeof value === "string" && Object.hasOwn(ERRORS, value);
}

export interface NodeErrorDetails {
  /** The path, address or peer that the error is about. */
  readonly at: string;
  /** Specifics that the code alone does not convey. */
  readonly detail?: string | undefined;
  readonly cause?: unknown;
}

/** An operational failure, such as a disk, network or configuration problem. Bugs throw assertion errors instead. */
export class NodeError extends Error {
  override readonly name = "NodeError";
  readonly code: NodeErrorCode;
  readonly at: string;
  readonly detail: string | undefined;

  constructor(code: NodeErrorCode, { at, detail, cause }: NodeErrorDetails) {
    const context = detail === undefined ? at : `${at}: ${detail}`;
    super(
      ERRORS[code].replace(". ", () => `: ${context}. `),
      { cause },
    );
    this.code = code;
    this.at = at;
    this.detail = detail;
  }

  /** The part of the message that says what to do. */
  get advice(): string {
    const text = ERRORS[this.code];
    return text.slice(text.indexOf(". ") + 2);
  }

  /** The part of the message that says what went wrong. */
  get problem(): string {
    return this.message.slice(0, -this.advice.length - 1);
  }
}

/** The stack trace or text of the exception behind an error, for logs. */
export function causeOf({ cause }: NodeError): string | undefined {
  if (cause === undefined) return undefined;
  return cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
}

/** Describes an error and its causes in a string, which can be sent to another thread. */
export function stackWithCauses(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const errno = "errno" in error ? `\nerrno ${error.errno}` : "";
  const cause = error.cause === undefined ? "" : `\nCaused by: ${stackWithCauses(error.cause)}`;
  return `${error.stack}${errno}${cause}`;
}

/** N-49: True if the requested blocks were pruned before they could be read. */
export function isBlocksPruned(error: unknown): boolean {
  return error instanceof NodeError && error.code === "BLOCKS_PRUNED";
}
