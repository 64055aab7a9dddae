import type { Message } from "@touchmark/consensus";

/** A message drawn as a line. All timeline times are in milliseconds since the start of the run. */
export interface MessageLine {
  readonly kind: Message["kind"];
  readonly from: number;
  readonly to: number;
  readonly sentAt: number;
  readonly receivedAt: number;
  readonly text: string;
}

export interface Mark {
  readonly at: number;
  readonly host: number;
  readonly css: string;
  readonly text: string;
  readonly label: string | undefined;
}

/** An interval in which a host has one view or one status. */
export interface Span {
  readonly strip: "view" | "condition";
  readonly host: number;
  readonly from: number;
  until: number | undefined;
  readonly css: string;
  readonly text: string;
}

/** An interval in which links are disconnected or slow. */
export interface NetworkSpan {
  readonly from: number;
  until: number | undefined;
  readonly css: "partition" | "slow";
  readonly text: string;
  /** Identifies the links, to match the event that ends the interval. */
  readonly links: string;
}

/** The time range that one cut orders, from the parent cut's horizon to this cut's horizon. */
export interface CutSpan {
  readonly height: number;
  readonly from: number;
  readonly until: number;
  readonly transactions: number;
}

export interface NotableEvent {
  readonly at: number;
  readonly text: string;
}

/**
 * The message kinds that are drawn and their colours, rarest first. Other kinds would clutter the picture.
 */
export const MESSAGE_COLORS: ReadonlyMap<Message["kind"], string> = new Map<Message["kind"], string>([
  ["evidence", "#d50000"],
  ["complaint", "#d81b60"],
  ["newView", "#8e24aa"],
  ["viewChange", "#ef6c00"],
  ["preprepare", "#1565c0"],
  ["prepare", "#26a69a"],
  ["commit", "#2e7d32"],
  ["final", "#9e9d24"],
  ["batch", "#9e9e9e"],
]);

/** The symbol and legend text for each kind of mark. */
export const SYMBOLS: ReadonlyMap<string, readonly [symbol: string, meaning: string]> = new Map([
  ["arrived", ["·", "transaction body arrived"]],
  ["sighted", ["•", "sighted a transaction"]],
  ["proposed", ["◆", "proposed a cut"]],
  ["delivered", ["●", "delivered a height"]],
  ["final", ["○", "received the finality certificate"]],
  ["rejectedCut", ["⊘", "rejected a cut (V-2)"]],
  ["complained", ["!", "complained about the leader (P-12)"]],
  ["attack", ["✗", "attacked"]],
]);
