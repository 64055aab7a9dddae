import type { MessagePort } from "node:worker_threads";
import type { ArchiveAsk, Genesis } from "@touchmark/consensus";
import type { Digest, Height } from "@touchmark/core";
import type { ImportCode } from "@touchmark/state";
import type { NodeErrorCode } from "../runtime/errors.ts";
import type { Retention } from "./pruner.ts";
import type { ImportChunk, ImportWants } from "./state-import.ts";

/** N-41: what goes between the loop and the executor thread. Requests are answered in their order. */
export interface ExecutorThreadData {
  readonly path: string;
  readonly genesis: Uint8Array;
  readonly sync: boolean;
  /** Y-1: heights between two states that others may fetch, where a test wants fewer than the chain's. */
  readonly copyEvery?: number;
  /** N-115 */
  readonly keepsHistory?: boolean;
  /** N-49: none keeps every block. */
  readonly retention?: Retention;
}

export type ExecutorRequest =
  /** N-62: threads that check signatures with it. */
  | { readonly kind: "helpers"; readonly ports: readonly MessagePort[] }
  /** A block's record, and its contents as a packed list. */
  | { readonly kind: "execute"; readonly block: Uint8Array; readonly contents: Uint8Array }
  | { readonly kind: "adopt"; readonly finality: Uint8Array }
  | { readonly kind: "final"; readonly finality: Uint8Array }
  | {
      readonly kind: "archive";
      readonly cut: Uint8Array;
      readonly finality: Uint8Array;
      /** As a packed list. */
      readonly batches: Uint8Array;
    }
  | { readonly kind: "answer"; readonly ask: ArchiveAsk }
  | { readonly kind: "prove"; readonly key: Uint8Array }
  /** N-46: what another node asks of a copied state, and is answered. */
  | { readonly kind: "serve"; readonly ask: Uint8Array }
  /** N-47 */
  | { readonly kind: "import"; readonly chunk: ImportChunk }
  /** N-49 */
  | { readonly kind: "settled"; readonly below: Height }
  | { readonly kind: "flush" }
  | { readonly kind: "close" };

export interface ProvenReply {
  readonly kind: "proven";
  readonly height: Height;
  readonly stateRoot: Digest;
  readonly value: Uint8Array | undefined;
  readonly proof: Uint8Array;
}

export type ExecutorReply =
  | { readonly kind: "ready"; readonly height: Height; readonly chainId: string; readonly genesis: Genesis }
  /** The outcome's record, and the keys in the store of leaves that verdicts over senders follow from. */
  | {
      readonly kind: "executed";
      readonly outcome: Uint8Array;
      readonly admissionChanges: Uint8Array;
      readonly writeMs: number;
    }
  | { readonly kind: "answered"; readonly messages: readonly Uint8Array[] }
  | ProvenReply
  | { readonly kind: "served"; readonly answer: Uint8Array }
  /** N-47: an adopted height's state isn't here. Nothing is executed any more, and pieces of that state are awaited. */
  | { readonly kind: "behind"; readonly height: Height; readonly wants: ImportWants }
  /** Of the piece that was given; the import is whole where nothing is wanted. */
  | {
      readonly kind: "imported";
      readonly refusal: ImportCode | undefined;
      readonly wants: ImportWants | undefined;
    }
  | { readonly kind: "flushed" }
  /** The last reply: nothing is done behind a failure. */
  | {
      readonly kind: "failed";
      readonly code: NodeErrorCode;
      readonly at: string;
      readonly what: string | undefined;
      readonly cause: string;
    };
