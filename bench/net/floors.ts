import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import type { Context } from "../figure.ts";
import { median } from "../harness.ts";
import type { FloorAnswer, FloorRequest } from "./floor-process.ts";
import type { Load } from "./load.ts";
import { RECORD, SyncedFile } from "./synced-file.ts";

/** Between a transaction's arrival and its finality lie six messages, one after the other, each durable before it leaves. */
const ROUND_TRIPS = 3;
const FINALITIES = 15;
const [VERIFY_MS, VERIFY_MS_TINY] = [1_000, 50] as const;

/** What `verified` gives, as figures name it. */
export const VERIFIED_BY_TWO = "signatures that two processes verify, and nothing else";

/** A network under load, and beside it what it is compared with. */
export interface Measuring {
  readonly load: Load;
  readonly floors: Floors;
}

/** Two processes that do nothing but what no network could do without. */
export class Floors {
  private readonly children: readonly ChildProcess[];
  private readonly file: SyncedFile;
  private readonly path: string;
  private readonly isTiny: boolean;
  private socket: Promise<Socket> | undefined;

  constructor(directory: string, { isTiny }: Pick<Context, "isTiny">) {
    this.isTiny = isTiny;
    this.path = join(directory, "floor");
    this.file = new SyncedFile(this.path);
    const program = join(import.meta.dirname, "floor-process.ts");
    this.children = [0, 1].map((at) => fork(program, [`${this.path}-${at}`]));
  }

  private get verifyMs(): number {
    return this.isTiny ? VERIFY_MS_TINY : VERIFY_MS;
  }

  private async ask(at: number, request: FloorRequest): Promise<number> {
    const child = this.children[at];
    if (child === undefined) throw new Error("there are two");
    const answered = once(child, "message");
    child.send(request);
    const [answer]: FloorAnswer[] = await answered;
    return answer ?? 0;
  }

  private async connect(): Promise<Socket> {
    const socket = connect({ port: await this.ask(0, { kind: "port" }), host: "127.0.0.1", noDelay: true });
    await once(socket, "connect");
    return socket;
  }

  /** Milliseconds for as many durable messages in a row as finality takes, over plain TCP. */
  async finality(): Promise<number> {
    this.socket ??= this.connect();
    const socket = await this.socket;
    const startedAt = performance.now();
    for (let i = 0; i < ROUND_TRIPS; i++) {
      this.file.append();
      const answered = once(socket, "data");
      socket.write(RECORD);
      await answered;
    }
    return performance.now() - startedAt;
  }

  /** The middle one of several: a single disk write may take ten times as long as the next. */
  async usualFinality(): Promise<number> {
    const times: number[] = [];
    for (let i = 0; i < FINALITIES; i++) times.push(await this.finality());
    return median(times);
  }

  /** Signatures a second that one of them verifies while the other does nothing. */
  verifiedByOne(): Promise<number> {
    return this.ask(0, { kind: "verify", ms: this.verifyMs });
  }

  /** Signatures a second that both verify at once, and nothing else. */
  async verified(): Promise<number> {
    const ms = this.verifyMs;
    const rates = await Promise.all([0, 1].map((at) => this.ask(at, { kind: "verify", ms })));
    return rates.reduce((sum, it) => sum + it, 0);
  }

  /** Of a process that has nothing to do: how late its loop was since it was last asked, in milliseconds. */
  delay(): Promise<number> {
    return this.ask(1, { kind: "delay" });
  }

  /** Processor time of one verification. */
  signatureNanos(): Promise<number> {
    return this.ask(0, { kind: "signature" });
  }

  /** That the idle one has had since its start. */
  cpuSeconds(): Promise<number> {
    return this.ask(1, { kind: "cpu" });
  }

  /** Megabytes of a process that does nothing. */
  memory(): Promise<number> {
    return this.ask(1, { kind: "memory" });
  }

  close(): void {
    void this.socket?.then((it) => it.destroy());
    for (const child of this.children) child.kill();
    this.file.close();
    rmSync(this.path);
  }
}
