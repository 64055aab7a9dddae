/**
 * The record of one run, as plain JSON. Accounts and nodes are names, txids and hashes are hex, and times are
 * milliseconds since 1970.
 */
export type ChainName = "main" | "channel";

/** What a client means to do with money. The checker computes every balance from these. */
export type Effect =
  | { readonly kind: "none" }
  | { readonly kind: "mint"; readonly accounts: readonly string[]; readonly amount: number }
  /** `settle` pays an order from the buyer's escrow. */
  | { readonly kind: "pay" | "settle"; readonly from: string; readonly to: string; readonly amount: number }
  /** `escrow` places an order and `refund` cancels it. `send` is a deposit or a withdrawal. */
  | { readonly kind: "escrow" | "refund" | "send"; readonly from: string; readonly amount: number };

/** One request of a user, which must execute at most once. */
export interface Intent {
  readonly id: string;
  readonly chain: ChainName;
  readonly effect: Effect;
  /** Every transaction that the client signed for it. */
  readonly txids: string[];
}

/** The outcome of a transaction that a client received. Every outcome but `received` came with a proof. */
export interface Acknowledgement {
  readonly chain: ChainName;
  readonly txid: string;
  readonly outcome: "ok" | "failed" | "expired" | "rejected" | "received";
  readonly height?: number | undefined;
  /** For `received`: the only node that was sent the transaction. */
  readonly node?: string;
  readonly sentAt: number;
}

export interface Balance {
  readonly free: number;
  readonly held: number;
}

/** A verified read of a balance. The reads of a session do not overlap, and are listed in order. */
interface Read extends Balance {
  readonly chain: ChainName;
  readonly session: string;
  readonly account: string;
  readonly startedAt: number;
  readonly minHeight: number;
  readonly height: number;
}

/** The proof file of a main-chain balance that a client saved, as it verified at the end of the run. */
export interface SavedProof {
  readonly account: string;
  readonly height: number;
  /** The proven balance, or the error. */
  readonly result: Balance | string;
}

export interface FaultRecord {
  readonly kind: string;
  readonly description: string;
  readonly startedAt: number;
  endedAt?: number;
  /** From the end of the fault until a new payment was proven final. Absent if that never happened. */
  recoveryMs?: number;
  /** Whether no quorum existed without a node that had to start again during the recovery. */
  needsRestart?: boolean;
}

export interface Block {
  readonly height: number;
  readonly hash: string;
  readonly parent: string;
  readonly stateRoot: string;
  readonly time: number;
}

/** A step of a deposit or withdrawal. `seq` numbers the transfers of the sending chain. */
export interface TransferEvent {
  readonly kind: "sent" | "received" | "refunded";
  readonly seq: number;
  readonly account: string;
  readonly amount: number;
}

export interface LedgerTransaction {
  readonly txid: string;
  readonly height: number;
  readonly status: string;
  readonly transfers: readonly TransferEvent[];
}

export interface NodeState {
  readonly height: number;
  readonly balances: Readonly<Record<string, Balance>>;
  /** The money that the main chain holds for the channel. It is 0 in the channel. */
  readonly pool: number;
  readonly supply: number;
}

/** What one node served at the end of the run, or just before it was retired or lost its disk. */
interface NodeView {
  readonly node: string;
  readonly chain: ChainName;
  readonly blocks: readonly Block[];
  /** Present at the end of the run. */
  readonly state?: NodeState;
}

/** A failure that the runner saw directly. */
export interface Incident {
  readonly kind: "liveness" | "crash" | "equivocation" | "error";
  readonly message: string;
}

export interface History {
  readonly version: 1;
  readonly intents: Intent[];
  readonly acknowledgements: Acknowledgement[];
  readonly reads: Read[];
  readonly proofs: SavedProof[];
  readonly faults: FaultRecord[];
  /** When a node was retired or lost its disk, and with it any transaction that it had only received. */
  readonly erasures: { readonly node: string; readonly at: number }[];
  readonly views: NodeView[];
  /** The transactions of each chain, in order. Absent if the run ended before they could be read. */
  ledgers?: Readonly<Record<ChainName, readonly LedgerTransaction[]>>;
  readonly incidents: Incident[];
}

export function emptyHistory(): History {
  const lists = { intents: [], acknowledgements: [], reads: [], faults: [], erasures: [], views: [] };
  return { version: 1, ...lists, proofs: [], incidents: [] };
}
