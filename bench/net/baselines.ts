import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { median } from "@touchmark/report";
import type { Context, Measured } from "../figure.ts";
import type { BaselineRequest, BaselineResponse } from "./baseline-process.ts";
import { driverOf } from "./driver.ts";
import { Load, type LoadOptions, NODES } from "./load.ts";
import { FULL_SIZES, Method, type Sizes, TINY_SIZES } from "./method.ts";
import { RECORD, SyncedFile } from "./synced-file.ts";
import { metricsOf, withViewChanges } from "./view-changes.ts";

/** Without speculation (P-11), finality takes six messages, each written to disk before it is sent. */
const ROUND_TRIPS = 3;
const FINALITIES = 15;
const [VERIFY_MS, VERIFY_MS_TINY] = [1_000, 50] as const;

/** The description of the `verified` baseline. */
export const VERIFIED_BY_TWO = "signature verification alone, two processes";

/** The description of the `finality` baseline. */
export const SIX_MESSAGES = "six consecutive durable messages between two processes";

/** A network under load and its baselines. */
export interface Setup {
  readonly load: Load;
  readonly baselines: Baselines;
}

export interface MethodSetup extends Setup {
  readonly method: Method;
  readonly sizes: Sizes;
}

/**
 * More validators share the same cores, so the throughput measurement sends fewer transfers. Transfers that were
 * signed in advance would otherwise expire.
 */
export function sizesOf({ isTiny, validators }: Pick<Context, "isTiny" | "validators">): Sizes {
  if (isTiny) return TINY_SIZES;
  return { ...FULL_SIZES, transfers: Math.round((FULL_SIZES.transfers * NODES) / validators) };
}

/** Starts validators with default settings, measures them and stops them. The last result is their view changes. */
export async function withNetwork(
  context: Context,
  measure: (setup: MethodSetup) => Promise<readonly Measured[]>,
  options: LoadOptions = {},
): Promise<readonly Measured[]> {
  context.progress.step("Starting the validators");
  await using load = await Load.start({ nodes: context.validators, ...options });
  using baselines = new Baselines(load.network.directory, context);
  const sizes = sizesOf(context);
  await load.addSenders(sizes.senders);
  return await withViewChanges(
    () => metricsOf(load),
    () => measure({ load, baselines, method: new Method(driverOf(load), sizes), sizes }),
  );
}

/** Measures baselines with two helper processes. */
export class Baselines {
  private readonly children: readonly ChildProcess[];
  private readonly file: SyncedFile;
  private readonly path: string;
  private readonly isTiny: boolean;
  private socket: Promise<Socket> | undefined;

  constructor(directory: string, { isTiny }: Pick<Context, "isTiny">) {
    this.isTiny = isTiny;
    this.path = join(directory, "baseline");
    this.file = new SyncedFile(this.path);
    const program = join(import.meta.dirname, "baseline-process.ts");
    this.children = [0, 1].map((at) => fork(program, [`${this.path}-${at}`]));
  }

  private get verifyMs(): number {
    return this.isTiny ? VERIFY_MS_TINY : VERIFY_MS;
  }

  private async request(at: number, message: BaselineRequest): Promise<number> {
    const child = this.children[at];
    if (child === undefined) throw new Error(`no helper process ${at}`);
    const responded = once(child, "message");
    child.send(message);
    const [response]: BaselineResponse[] = await responded;
    return response ?? 0;
  }

  private async connect(): Promise<Socket> {
    const socket = connect({
      port: await this.request(0, { kind: "port" }),
      host: "127.0.0.1",
      noDelay: true,
    });
    await once(socket, "connect");
    return socket;
  }

  /** Milliseconds for the six durable messages of finality, over plain TCP. */
  async finality(): Promise<number> {
    this.socket ??= this.connect();
    const socket = await this.socket;
    const startedAt = performance.now();
    for (let i = 0; i < ROUND_TRIPS; i++) {
      this.file.append();
      const responded = once(socket, "data");
      socket.write(RECORD);
      await responded;
    }
    return performance.now() - startedAt;
  }

  /** The median of several measurements, because disk write times vary tenfold. */
  async medianFinality(): Promise<number> {
    const times: number[] = [];
    for (let i = 0; i < FINALITIES; i++) times.push(await this.finality());
    return median(times);
  }

  /** Signatures per second verified by one process. */
  verifiedByOne(): Promise<number> {
    return this.request(0, { kind: "verify", ms: this.verifyMs });
  }

  /** Signatures per second verified by both processes together. */
  async verified(): Promise<number> {
    const ms = this.verifyMs;
    const rates = await Promise.all([0, 1].map((at) => this.request(at, { kind: "verify", ms })));
    return rates.reduce((sum, it) => sum + it, 0);
  }

  /** The event loop delay of an idle process since the previous call, in milliseconds. */
  delay(): Promise<number> {
    return this.request(1, { kind: "delay" });
  }

  /** The CPU time of one verification. */
  signatureNanos(): Promise<number> {
    return this.request(0, { kind: "signature" });
  }

  /** The CPU time of the idle process since its start. */
  cpuSeconds(): Promise<number> {
    return this.request(1, { kind: "cpu" });
  }

  /** The memory of the idle process, in megabytes. */
  memory(): Promise<number> {
    return this.request(1, { kind: "memory" });
  }

  close(): void {
    void this.socket?.then((it) => it.destroy());
    for (const child of this.children) child.kill();
    this.file.close();
    rmSync(this.path);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
