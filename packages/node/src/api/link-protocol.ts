import type { Height, Txid } from "@touchmark/core";
import type { AdminAction, AdminAnswer } from "../admin/actions.ts";
import type { ClockReport } from "../clock/clock-watch.ts";
import type { SubmitAnswer } from "../mempool/ports.ts";
import type { PeerReport } from "../p2p/admission.ts";
import type { NodeErrorCode } from "../runtime/errors.ts";
import type { ApiLimits } from "./limits.ts";
import type { LeafProof, ListenAddress, NodeStatus } from "./ports.ts";

/** N-70: what the API's thread asks of the loop, by kind. */
export interface LinkCalls {
  /** Transactions as a packed list. */
  readonly submit: { readonly ask: Uint8Array; readonly answer: readonly SubmitAnswer[] };
  readonly held: { readonly ask: Txid; readonly answer: Uint8Array | undefined };
  readonly status: { readonly ask: undefined; readonly answer: NodeStatus };
  readonly peers: { readonly ask: undefined; readonly answer: PeerReport };
  readonly clocks: { readonly ask: undefined; readonly answer: ClockReport };
  readonly metrics: { readonly ask: undefined; readonly answer: string };
  /** N-101 */
  readonly perform: { readonly ask: AdminAction; readonly answer: AdminAnswer };
  readonly prove: { readonly ask: Uint8Array; readonly answer: LeafProof };
}
export type CallKind = keyof LinkCalls;

export type LinkRequest = {
  [Kind in CallKind]: { readonly kind: Kind; readonly id: number; readonly ask: LinkCalls[Kind]["ask"] };
}[CallKind];

/** From the loop. */
export type ToApi =
  | { readonly kind: "answer"; readonly id: number; readonly answer: unknown }
  | { readonly kind: "failed"; readonly id: number }
  /** The certificate's bytes. */
  | { readonly kind: "final"; readonly height: Height; readonly finality: Uint8Array }
  | { readonly kind: "halted"; readonly diagnosis: string }
  | { readonly kind: "close" };

/** From the API's thread. */
export type FromApi =
  | { readonly kind: "request"; readonly request: LinkRequest }
  | {
      readonly kind: "ready";
      readonly apiPort: number;
      readonly metricsPort: number;
      readonly adminPort: number;
    }
  /** What went wrong in a request, for the log. */
  | { readonly kind: "mistake"; readonly message: string }
  /** It couldn't begin. */
  | {
      readonly kind: "failure";
      readonly code: NodeErrorCode;
      readonly at: string;
      readonly what: string | undefined;
      readonly cause: string;
    }
  | { readonly kind: "closed" };

export interface ApiThreadData {
  /** Of the chain database. */
  readonly path: string;
  readonly finalHeight: Height;
  readonly api: ListenAddress;
  readonly metrics: ListenAddress;
  readonly limits: ApiLimits;
  readonly readsPerSecond: number;
  readonly proxies: readonly string[];
  readonly origins: readonly string[];
  readonly admin: { readonly port: number; readonly token: string } | undefined;
}
