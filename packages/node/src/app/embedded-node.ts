import { setTimeout } from "node:timers/promises";
import { type Epoch, must, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { ReceiptHeader } from "@touchmark/engine";
import {
  ClientError,
  type LightSource,
  type ProofResponse,
  SET_CHANGES_PAGE,
  type SetChangesResponse,
} from "@touchmark/light";
import type { OpenedHome } from "../config/home.ts";
import { connectToProver, type Prover } from "../execution/prover.ts";
import type { NodeLedger } from "../runtime/ledger.ts";
import { Log } from "../telemetry/log.ts";
import { type NodeServices, TouchmarkNode } from "./node.ts";

const POLL_INTERVAL_MS = 20;
/** An idle chain makes a block every 60 seconds, and a proof needs one. */
const WAIT_MS_MAX = 120_000;
/** The mempool takes turns between clients by this name. */
const CLIENT = "embedded";

const NO_SERVICES: NodeServices = {
  final: () => undefined,
  statusChanged: () => undefined,
  reconfigure: () => Promise.resolve(),
  servePeer: () => Promise.resolve(undefined),
};

function startNode(ledger: NodeLedger, home: OpenedHome, log: Log, previous?: TouchmarkNode) {
  return TouchmarkNode.start(home, log, {
    ledger,
    previous,
    startServices: () => Promise.resolve(NO_SERVICES),
  });
}

/**
 * A node that runs inside the calling program, without an HTTP API. It is a source for a `LightClient`.
 * It checks no access rights, so the program can read every entry.
 */
export class EmbeddedNode implements LightSource {
  readonly url: string;
  /** Resolves after `stop`. Rejects with the error that has stopped the node. */
  readonly ended: Promise<void>;
  private node: TouchmarkNode;
  private prover: Prover | undefined;
  private isStopping = false;

  private constructor(node: TouchmarkNode) {
    this.url = node.home.paths.home;
    this.node = node;
    this.ended = this.run();
  }

  /** The log goes to standard error. */
  static async start(ledger: NodeLedger, home: OpenedHome): Promise<EmbeddedNode> {
    const { "log.level": level, "log.format": format } = home.config;
    const log = new Log({ level, format, write: (line) => process.stderr.write(line), now: Date.now });
    return new EmbeddedNode(await startNode(ledger, home, log));
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    this.node.lifecycle.stop();
    await this.ended;
  }

  /** Resolves to the receipt of a signed transaction once its block is final. The ledger may have refused it. */
  async submit(bytes: Uint8Array): Promise<ReceiptHeader> {
    const txid = toTxid(nativeHasher.sha256(bytes));
    const result = await this.waitFor("capacity in the mempool", async ({ protocol }) => {
      const [first] = await protocol.submit([{ bytes, txid }], CLIENT);
      return first?.status === "busy" ? undefined : first;
    });
    if (result.status === "rejected") throw new ClientError("TRANSACTION_INVALID", this.url, result.code);
    return await this.waitFor("a final block with the transaction", (node) => {
      const found = node.executor.reader.receipt(txid);
      return found !== undefined && found.height <= node.status().finalHeight ? found.receipt : undefined;
    });
  }

  /** The unverified proof of an entry in the latest final state. */
  proof(key: Uint8Array): Promise<ProofResponse> {
    return this.waitFor("a final state", async ({ executor }) => {
      this.prover ??= connectToProver(executor.openProofPort());
      const entry = must((await this.prover([key])).proofs[0], "the proof of one key");
      const finality = await this.waitFor("a certificate", (it) => it.executor.reader.finality(entry.height));
      // The certificate of a later height signs a different state root.
      return finality.height === entry.height ? { ...entry, key, finality } : undefined;
    });
  }

  async setChanges(from: Epoch): Promise<SetChangesResponse> {
    return { items: (await this.node.executor.reader.setChanges(from, SET_CHANGES_PAGE)) ?? [] };
  }

  /** A node stops in order to start again, for example after state sync (N-47). */
  private async run(): Promise<void> {
    for (;;) {
      const { executor, home, log, lifecycle } = this.node;
      const error = await lifecycle.ended;
      if (error !== undefined) throw error;
      if (this.isStopping || !lifecycle.wantsRestart) return;
      this.node = await startNode(executor.ledger, home, log, this.node);
      this.prover = undefined;
      if (this.isStopping) this.node.lifecycle.stop();
    }
  }

  /** Repeats `attempt` until it has a result. It skips the time during which the node restarts. */
  private async waitFor<T>(
    what: string,
    attempt: (node: TouchmarkNode) => Promise<T | undefined> | T | undefined,
  ): Promise<T> {
    for (const deadline = performance.now() + WAIT_MS_MAX; performance.now() < deadline;) {
      const { isRunning, wantsRestart } = this.node.lifecycle;
      if (!isRunning && (this.isStopping || !wantsRestart)) {
        throw new ClientError("NODE_UNREACHABLE", this.url, "it has stopped");
      }
      const result = isRunning ? await attempt(this.node) : undefined;
      if (result !== undefined) return result;
      await setTimeout(POLL_INTERVAL_MS);
    }
    throw new ClientError("NODE_TIMEOUT", this.url, `waited for ${what}`);
  }
}
