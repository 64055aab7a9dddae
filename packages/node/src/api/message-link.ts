import { copyBytes, packList, type Txid } from "@touchmark/core";
import type { AdminAction, AdminAnswer } from "../admin/actions.ts";
import type { ClockReport } from "../clock/clock-watch.ts";
import type { SubmitAnswer } from "../mempool/ports.ts";
import type { PeerReport } from "../p2p/admission.ts";
import type { CallKind, FromApi, LinkCalls, LinkRequest } from "./link-protocol.ts";
import type { LeafProof, NodeLink, NodeStatus } from "./ports.ts";
import { Problem, RETRY_AFTER } from "./problems.ts";

interface Pending {
  readonly resolve: (answer: unknown) => void;
  readonly reject: (problem: Problem) => void;
  readonly timer: NodeJS.Timeout;
}

export interface MessageLinkOptions {
  readonly post: (message: FromApi, moved: ArrayBuffer[]) => void;
  readonly timeoutMs: number;
}

/** The loop, as the API's thread sees it. */
export class MessageLink implements NodeLink {
  private readonly options: MessageLinkOptions;
  private readonly pending = new Map<number, Pending>();
  private lastId = 0;

  constructor(options: MessageLinkOptions) {
    this.options = options;
  }

  /** N-68: each request by itself, so that no client's answer waits for what another has at the door. */
  submit(transactions: readonly Uint8Array[]): Promise<readonly SubmitAnswer[]> {
    const packed = packList(transactions);
    return this.call("submit", packed, [packed.buffer]);
  }

  held(txid: Txid): Promise<Uint8Array | undefined> {
    return this.call("held", txid);
  }

  status(): Promise<NodeStatus> {
    return this.call("status", undefined);
  }

  peers(): Promise<PeerReport> {
    return this.call("peers", undefined);
  }

  clocks(): Promise<ClockReport> {
    return this.call("clocks", undefined);
  }

  metrics(): Promise<string> {
    return this.call("metrics", undefined);
  }

  perform(action: AdminAction): Promise<AdminAnswer> {
    return this.call("perform", action);
  }

  prove(key: Uint8Array): Promise<LeafProof> {
    return this.call("prove", copyBytes(key, 0, key.length));
  }

  answered(id: number, answer: unknown): void {
    this.take(id)?.resolve(answer);
  }

  failed(id: number): void {
    this.take(id)?.reject(new Problem("INTERNAL"));
  }

  private take(id: number): Pending | undefined {
    const pending = this.pending.get(id);
    this.pending.delete(id);
    clearTimeout(pending?.timer);
    return pending;
  }

  private call<Kind extends CallKind>(
    kind: Kind,
    ask: LinkCalls[Kind]["ask"],
    moved: ArrayBuffer[] = [],
  ): Promise<LinkCalls[Kind]["answer"]> {
    const { post, timeoutMs } = this.options;
    this.lastId += 1;
    const id = this.lastId;
    return new Promise<LinkCalls[Kind]["answer"]>((resolve, reject) => {
      const timer = setTimeout(() => {
        this.pending.delete(id);
        reject(new Problem("NODE_SILENT", kind, RETRY_AFTER));
      }, timeoutMs);
      const taken = (answer: unknown): void => {
        // biome-ignore lint/nursery/noUnsafeTypeAssertion: the loop answers each kind with what LinkCalls says
        resolve(answer as LinkCalls[Kind]["answer"]);
      };
      this.pending.set(id, { resolve: taken, reject, timer });
      // biome-ignore lint/nursery/noUnsafeTypeAssertion: of this kind, and with what it asks
      post({ kind: "request", request: { kind, id, ask } as LinkRequest }, moved);
    });
  }
}
