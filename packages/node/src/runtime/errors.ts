const MESSAGES = {
  CONFIG_MISSING: "there is no configuration: make a home with init, or name another one with --home",
  CONFIG_INVALID: "the configuration can't be used",
  HOME_EXISTS: "there is a home already: name another folder, or start the node that lives there",
  HOME_MISSING: "there is no home: make one with init",
  HOME_IO: "the home can't be made or read",
  LOG_LOST:
    "this validator has signed, and its log is gone or empty: what it signed isn't known, so it must not sign again (recover)",
  STORE_LOCKED: "the store is open already, in this process or another",
  STORE_FOREIGN: "this is not the folder of a store, or of one that this program can't read",
  STORE_CORRUPT: "the store is damaged",
  STORE_UNFINISHED:
    "the import of a snapshot isn't at its end: it must go on, or begin anew in an empty folder",
  STORE_EMPTY: "the store has no state: it begins with a genesis or a snapshot",
  STORE_IO: "the store can't be read or written",
  BLOCKS_GONE: "blocks of that height are no longer here: take a node that keeps them for longer",
  STATE_NONE_TO_START:
    "blocks are executed again from a state whose next block is here, and there is none: name the file of a snapshot with --snapshot",
  SNAPSHOT_REFUSED: "the snapshot isn't a state that this chain's validators have signed",
  ROLLBACK_TOO_FAR:
    "the log begins behind that height, and must not be lost: go back less far, or start from another node's state",
  BACKUP_EXISTS: "there is something already: name a folder that isn't there yet",
  BACKUP_NO_ROOM:
    "there isn't room enough: the node itself would stop on a full disk; name a folder on another one",
  BACKUP_ELSEWHERE:
    "the node has written it, and it isn't there for this program: its service has a /tmp of its own, where it stays until the service ends; name a folder that both see (ReadWritePaths)",
  BACKUP_INVALID: "this is no backup: one has no key, and a log in which nothing is signed",
  GENESIS_REFUSED: "the genesis can't begin a chain: take the file that all validators have",
  CHAIN_FOREIGN: "the folder holds the blocks of another genesis: take that genesis, or another home",
  CHAIN_CONTRADICTED:
    "what was executed isn't what is agreed on: keep the folders, and look into it before this node runs again",
  CHAIN_NOT_ARCHIVED:
    "the order can be computed again only where a node has archived every height (storage.archive): ask for fewer heights, or take another node's home",
  PROGRAM_OUTDATED:
    "the members have activated a version of the state machines that this program doesn't have: install one that has it, and start the node again",
  EXECUTOR_FAILED:
    "the thread that executes blocks has died: start the node again, and report it if it happens twice",
  LOG_DAMAGED: "the log is damaged, and what was signed may be lost with it: start again with recover",
  LOG_OTHER_CHAIN: "the log is of another chain: look at the home folder and its genesis",
  VERIFIER_FAILED:
    "a thread that checks signatures has died: start the node again, and report it if it happens twice",
  NETWORK_LISTEN:
    "the node can't listen there: another program may have the port, or the address isn't this machine's",
  API_LISTEN:
    "the API can't be served there: another program may have the port, or the address isn't this machine's",
  API_FAILED: "the API's thread has died: start the node again, and report it if it happens twice",
  SIGNER_AWAY:
    "the signer doesn't answer: start it with touchmark-node signer, or look at signer.socket; this node goes on when it is back",
  SIGNER_REFUSED:
    "the signer refuses: this validator has signed otherwise there, so this node's log is older, or another node has its key",
  SIGNER_BOOK_LOST:
    "there is no book of what this key has signed: bring it back; --new begins one, only for a key that has never signed by a signer",
  SIGNER_BOOK_THERE: "there is a book of what this key has signed already: leave --new out",
  SIGNER_BOOK_DAMAGED: "the book of what this key has signed is damaged: what it signed isn't known",
  SIGNER_BOOK_IO: "the book of what this key has signed can't be written",
  SIGNER_RUNNING: "a signer runs there already",
  SIGNER_LISTEN: "the signer can't listen there: a socket's path has at most 107 bytes",
  NODE_STOPPED: "only a node that runs has that at hand: start it, and ask again",
  DUMP_APART:
    "there is no height that both have: take newer dumps of both, or a home that keeps older blocks",
  DUMP_INVALID: "this is neither the home of a node nor what debug dump has written",
  OPERATOR_LINK:
    "the node and the operator's programs don't reach each other by the socket in the home: its path may be too long, or the node has just ended",
  PEER_AWAY: "the peer isn't there; it is dialled again and again",
  REQUEST_LATE: "the peer hasn't answered in time; ask another one, or later",
  REQUEST_BUSY: "too many requests are under way with this peer; ask another one, or later",
  REQUEST_FAILED: "the peer couldn't answer; ask another one",
} as const;

export type NodeErrorCode = keyof typeof MESSAGES;

export function isNodeErrorCode(value: unknown): value is NodeErrorCode {
  return typeof value === "string" && Object.hasOwn(MESSAGES, value);
}

export interface NodeErrorDetails {
  /** What it happened to: a path, say. */
  readonly at: string;
  /** What exactly is wrong, where the code doesn't say it. */
  readonly what?: string;
  readonly cause?: unknown;
}

/** A failure of the world: of a disk or a network, never of an argument or of another party. */
export class NodeError extends Error {
  override readonly name = "NodeError";
  readonly code: NodeErrorCode;
  readonly at: string;
  readonly what: string | undefined;

  constructor(code: NodeErrorCode, { at, what, cause }: NodeErrorDetails) {
    super([MESSAGES[code], at, ...(what === undefined ? [] : [what])].join(": "), { cause });
    this.code = code;
    this.at = at;
    this.what = what;
  }
}

/** N-49: what was asked for was deleted before it was read. */
export function isBlocksGone(error: unknown): boolean {
  return error instanceof NodeError && error.code === "BLOCKS_GONE";
}
