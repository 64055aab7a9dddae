import { parentPort, workerData } from "node:worker_threads";
import {
  answerFrom,
  cut,
  type FinalityCertificate,
  finalityCertificate,
  laneBatch,
  message,
} from "@touchmark/consensus";
import {
  assertNever,
  decode,
  encode,
  isRejection,
  must,
  packList,
  type Schema,
  unpackList,
} from "@touchmark/core";
import { stateProof } from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";
import { stateAnswer, stateAsk } from "../sync/state-wire.ts";
import { type BlockAnswer, BlockExecutor } from "./block-executor.ts";
import type { ExecutorReply, ExecutorRequest, ExecutorThreadData } from "./executor-protocol.ts";
import { type ImportChunk, StateImport } from "./state-import.ts";
import { blockRecord, outcomeRecord } from "./tables.ts";

/** Certificates and archived blocks go with the next block, or after so long. */
const FLUSH_AFTER_MS = 20;

const port = must(parentPort ?? undefined, "the port of a worker");

function reply(it: ExecutorReply, moved: readonly Uint8Array[] = []): void {
  port.postMessage(
    it,
    moved.flatMap(({ buffer }) => (buffer instanceof ArrayBuffer ? [buffer] : [])),
  );
}

function failureOf(error: unknown): ExecutorReply {
  const cause = error instanceof Error ? `${error.stack}` : String(error);
  if (!(error instanceof NodeError))
    return { kind: "failed", code: "EXECUTOR_FAILED", at: "executor", what: undefined, cause };
  const { code, at, what } = error;
  return { kind: "failed", code, at, what, cause };
}

/** The loop's own bytes. */
function sent<T>(schema: Schema<T>, bytes: Uint8Array): T {
  const value = decode(schema, bytes);
  return must(isRejection(value) ? undefined : value, "what the loop has encoded");
}

function executed({ outcome, admissionChanges, writeMs }: BlockAnswer): void {
  const bytes = encode(outcomeRecord, outcome);
  const changes = packList(admissionChanges);
  reply({ kind: "executed", outcome: bytes, admissionChanges: changes, writeMs }, [bytes, changes]);
}

/** What isn't done once the state is behind what was adopted. */
const IS_OF_THE_CHAIN: ReadonlySet<ExecutorRequest["kind"]> = new Set([
  "execute",
  "adopt",
  "final",
  "archive",
  "settled",
]);

/** One request at a time, in their order. Behind a failure nothing is done but to close. */
class Service {
  private readonly executor: BlockExecutor;
  private flushTimer: NodeJS.Timeout | undefined;
  private pruneTimer: NodeJS.Timeout | undefined;
  private hasFailed = false;
  /** N-47: from here on what is delivered stands behind a state that isn't here; the next start has it again. */
  private import: StateImport | undefined;
  private isBehind = false;

  constructor(executor: BlockExecutor) {
    this.executor = executor;
  }

  take(request: ExecutorRequest): void {
    if (request.kind === "close") void this.close();
    else if (request.kind === "import") void this.importChunk(request.chunk);
    else if (!this.isBehind || !IS_OF_THE_CHAIN.has(request.kind)) this.attempt(() => this.perform(request));
  }

  private attempt(run: () => void): void {
    if (this.hasFailed) return;
    try {
      run();
      this.planFlush();
      this.planPruning();
    } catch (error) {
      this.fail(error);
    }
  }

  private perform(request: Exclude<ExecutorRequest, { readonly kind: "close" | "import" }>): void {
    const { executor } = this;
    const { store } = executor;
    switch (request.kind) {
      case "helpers":
        executor.verifier.helpedBy(request.ports);
        break;
      case "execute": {
        const contents = must(unpackList(request.contents), "packed contents");
        executed(executor.execute(sent(blockRecord, request.block), contents));
        break;
      }
      case "adopt": {
        const finality = sent(finalityCertificate, request.finality);
        const answer = executor.adopt(finality);
        if (answer === undefined) void this.beginImport(finality);
        else executed(answer);
        break;
      }
      case "final":
        store.keepFinality(sent(finalityCertificate, request.finality));
        break;
      case "archive":
        store.archive({
          cut: sent(cut, request.cut),
          finality: sent(finalityCertificate, request.finality),
          batches: must(unpackList(request.batches), "packed batches").map((it) => sent(laneBatch, it)),
        });
        break;
      case "answer": {
        store.flush();
        const messages = answerFrom(store, request.ask).map((it) => encode(message, it));
        reply({ kind: "answered", messages }, messages);
        break;
      }
      case "prove": {
        const { head, leaf, proof } = executor.prove(request.key);
        const bytes = encode(stateProof, proof);
        // A leaf shares its memory with others, all of which would be sent along.
        const value = leaf && new Uint8Array(leaf);
        reply({ kind: "proven", height: head.height, stateRoot: head.root, value, proof: bytes }, [bytes]);
        break;
      }
      case "serve": {
        const answer = encode(stateAnswer, executor.copies.answer(sent(stateAsk, request.ask)));
        reply({ kind: "served", answer }, [answer]);
        break;
      }
      case "settled":
        executor.pruner?.settled(request.below);
        executor.pruner?.giveBack().catch((error: unknown) => this.fail(error));
        break;
      case "flush":
        store.flush();
        reply({ kind: "flushed" });
        break;
      default:
        assertNever(request);
    }
  }

  private async beginImport(finality: FinalityCertificate): Promise<void> {
    this.isBehind = true;
    const { store, start } = this.executor;
    try {
      this.import = await StateImport.begin(store.path, start, finality);
      reply({ kind: "behind", height: finality.height, wants: this.import.wants });
    } catch (error) {
      this.fail(error);
    }
  }

  /** Pieces come one after the other: the next is sent when this one is answered. */
  private async importChunk(chunk: ImportChunk): Promise<void> {
    const chunks = must(this.import, "an import that has begun");
    try {
      const refusal = chunks.take(chunk);
      if (chunks.isComplete) {
        this.import = undefined;
        await chunks.end();
      }
      const wants = this.import?.wants;
      reply({ kind: "imported", refusal, wants });
    } catch (error) {
      this.fail(error);
    }
  }

  private fail(error: unknown): void {
    this.hasFailed = true;
    reply(failureOf(error));
  }

  private planFlush(): void {
    if (this.flushTimer !== undefined || !this.executor.store.isWaiting) return;
    this.flushTimer = setTimeout(() => {
      this.flushTimer = undefined;
      this.attempt(() => this.executor.store.flush());
    }, FLUSH_AFTER_MS);
  }

  /** N-49: a height at a time, and most of the time is the others'. */
  private planPruning(): void {
    const { pruner } = this.executor;
    if (this.pruneTimer !== undefined || pruner?.hasWork !== true) return;
    this.pruneTimer = setTimeout(() => {
      this.pruneTimer = undefined;
      this.attempt(() => pruner.step());
    }, pruner.restMs);
  }

  private async close(): Promise<void> {
    clearTimeout(this.flushTimer);
    clearTimeout(this.pruneTimer);
    this.executor.pruner?.stop();
    this.attempt(() => this.executor.store.flush());
    this.hasFailed = true;
    await this.import?.close().catch((error: unknown) => reply(failureOf(error)));
    await this.executor.copies.close();
    await this.executor.store.close().catch((error: unknown) => reply(failureOf(error)));
    // Nothing keeps the thread then, and its end says that all is written.
    port.close();
  }
}

// executor-thread.ts is the only one that starts it.
const given: ExecutorThreadData = workerData;
try {
  const executor = await BlockExecutor.open(given);
  const service = new Service(executor);
  port.on("message", (request: ExecutorRequest) => service.take(request));
  const { chain, genesis } = executor.start;
  reply({ kind: "ready", height: executor.store.height, chainId: chain.chainId, genesis });
} catch (error) {
  reply(failureOf(error));
}
