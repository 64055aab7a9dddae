import { setTimeout as pause } from "node:timers/promises";
import type { Txid } from "@touchmark/core";
import { expect } from "vitest";
import { PARTIES, type TestNetwork } from "../../../support/network.ts";

/** Without a pause, a single client would keep every node busy. */
export const PAUSE_MS = 200;
/** Saves CPU time in a test that mostly waits for nodes or timers. */
export const LONG_PAUSE_MS = 1_000;

/** Clients that make payments until they are stopped, and fail over between the validators. */
export class Load {
  /** The payments that a node reported as final. */
  readonly final: Txid[] = [];
  private readonly failures: string[] = [];
  private readonly network: TestNetwork;
  private readonly clients: readonly Promise<void>[];
  private isStopped = false;

  constructor(network: TestNetwork, clients: number, pauseMs = PAUSE_MS) {
    this.network = network;
    this.clients = Array.from({ length: clients }, (_, i) => this.pay(i, pauseMs));
  }

  /** Waits for the last payments, and checks that every payment succeeded. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.clients);
    expect(this.failures).toEqual([]);
  }

  private async pay(client: number, pauseMs: number): Promise<void> {
    for (let i = client; !this.isStopped; i++) {
      const payment = this.network.payment(i % PARTIES, (i + 1) % PARTIES, 1);
      const outcome = await this.network.submitWithFailover(payment, i).catch(String);
      if (outcome === "ok") this.final.push(payment.txid);
      else this.failures.push(outcome);
      await pause(pauseMs);
    }
  }
}
