/**
 * A light manufacturing load from the command line. A buyer and a maker complete one order after another, and the
 * buyer makes a payment after each. They repeat a command with the same idempotency key until it is acknowledged.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Member, termsFlagIn } from "./consortium.ts";
import { eventually } from "./shell.ts";

export const ORDER_CENTS = 1_200;
export const PAYMENT_CENTS = 1;
const REST_MS = 2_000;
const RETRY_MS = 1_000;
/** Only ends a wait that would never succeed. */
const ATTEMPTS_MAX = 300;

export interface TradePlan {
  readonly buyer: Member;
  readonly maker: Member;
  /** The ids of the design's version, of the maker, and of the account that the buyer pays. */
  readonly ids: { readonly version: string; readonly maker: string; readonly payee: string };
}

/** What the clients saw while the operators did one step. */
export interface Observation {
  commands: number;
  /** From the first attempt of a command until its acknowledgement. It includes the start of the program. */
  longestSeconds: number;
  /** The error codes of the attempts that failed. */
  readonly errors: Set<string>;
}

function newObservation(): Observation {
  return { commands: 0, longestSeconds: 0, errors: new Set() };
}

export class Trade {
  /** The orders and the payments that were acknowledged. */
  readonly orders: string[] = [];
  payments = 0;
  private readonly plan: TradePlan;
  private readonly running: Promise<void>;
  private observation = newObservation();
  private commands = 0;
  private isStopping = false;
  private failure: unknown;

  constructor(plan: TradePlan) {
    this.plan = plan;
    this.running = this.run().catch((error: unknown) => {
      this.failure = error;
    });
  }

  /** Waits until a command that starts after this call is acknowledged. Returns what happened since the last call. */
  async observe(): Promise<Observation> {
    const afterNext = this.commands + 2;
    await eventually(() => {
      if (this.commands < afterNext && this.failure === undefined) throw new Error("The trade has stalled.");
    });
    if (this.failure !== undefined) throw this.failure;

    const { observation } = this;
    this.observation = newObservation();
    return observation;
  }

  /** Completes the current order and its payment. */
  async stop(): Promise<void> {
    this.isStopping = true;
    await this.running;
    if (this.failure !== undefined) throw this.failure;
  }

  private async run(): Promise<void> {
    const { buyer, maker, ids } = this.plan;
    while (!this.isStopping) {
      const creation = `order create ${ids.version} --maker ${ids.maker} --price ${ORDER_CENTS / 100}EUR`;
      const { order }: { order: string } = JSON.parse(await this.send(buyer, creation));
      for (const step of ["order accept", "production job start", "production job finish", "order ship"]) {
        await this.send(maker, `${step} ${order}`);
      }
      await this.send(buyer, `order receive ${order}`);
      this.orders.push(order);

      await this.send(buyer, `pay transfer ${ids.payee} ${PAYMENT_CENTS / 100} EUR`);
      this.payments++;
    }
  }

  private async send(sender: Member, command: string): Promise<string> {
    const start = performance.now();
    const output = await this.repeat(
      sender,
      `touchmark ${command} --once trade-${this.commands} --yes --json`,
    );
    const seconds = (performance.now() - start) / 1_000;

    this.commands++;
    this.observation.commands++;
    this.observation.longestSeconds = Math.max(this.observation.longestSeconds, seconds);
    await sleep(REST_MS);
    return output;
  }

  private async repeat(sender: Member, command: string): Promise<string> {
    for (let attempts = 1; ; attempts++) {
      const { status, stdout, stderr } = await sender.shell.attempt(command);
      if (status === 0) return stdout;

      const termsFlag = termsFlagIn(stderr);
      if (termsFlag !== undefined) return await this.repeat(sender, `${command} ${termsFlag}`);
      if (attempts === ATTEMPTS_MAX) throw new Error(`${command}\n${stderr}`);

      this.observation.errors.add(/"error":"(\w+)"/.exec(stderr)?.[1] ?? `exit ${status}`);
      await sleep(RETRY_MS);
    }
  }
}
