import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Api, type StatusAnswer } from "@touchmark/client";
import { CliError } from "../cli-error.ts";
import { EXIT } from "../exit-codes.ts";
import type { Io } from "../io.ts";
import { stopSignal } from "../node-program.ts";
import { apiUrl, type Devnet, devnetEnv, nodeHome } from "./devnet-home.ts";

/** A machine with much else to do takes a while for four starts; a node that fails is told at once. */
const HEALTHY_WITHIN_MS = 300_000;
const LOOKS_APART_MS = 100;
const STOPS_WITHIN_MS = 60_000;
const STATUS_WITHIN_MS = 2_000;
const LOG_SHOWN = 2_000;

interface Running {
  readonly at: number;
  readonly child: ChildProcess;
  readonly log: string;
  readonly ended: Promise<number | undefined>;
}

/** N-95: the processes of a network: started together, watched, and stopped together. */
export class NodeProcesses {
  readonly apis: readonly Api[];
  private readonly running: readonly Running[];
  private readonly devnet: Devnet;
  private readonly io: Io;
  private readonly failure = new AbortController();
  private stopping = false;
  private hasBeenHealthy = false;

  constructor(io: Io, devnet: Devnet) {
    this.devnet = devnet;
    this.io = io;
    const places = Array.from({ length: devnet.validators }, (_, at) => at);
    this.apis = places.map((at) => new Api({ url: apiUrl(devnet, at), timeoutMs: STATUS_WITHIN_MS }));
    this.running = places.map((at) => this.start(at));
  }

  /** Aborted with a CliError when a node ends that wasn't asked to. */
  get failed(): AbortSignal {
    return this.failure.signal;
  }

  private start(at: number): Running {
    const log = join(this.devnet.directory, "logs", `node-${at}.log`);
    const to = openSync(log, "a", 0o600);
    const args = [this.io.nodeProgram, "start", "--home", nodeHome(this.devnet, at)];
    const child = spawn(process.execPath, args, {
      stdio: ["ignore", to, to],
      env: devnetEnv(this.io, this.devnet.directory),
    });
    closeSync(to);
    const ended = new Promise<number | undefined>((resolve) => {
      child.once("error", () => resolve(undefined));
      child.once("exit", (code) => resolve(code ?? undefined));
    });
    void ended.then((code) => {
      if (!this.stopping) this.failure.abort(this.died(at, log, code));
    });
    return { at, child, log, ended };
  }

  private died(at: number, log: string, code: number | undefined): CliError {
    const last = readFileSync(log, "utf8").slice(-LOG_SHOWN).trimEnd();
    return new CliError(
      "NODE_ENDED",
      EXIT.network,
      `node ${at} ended by itself (${code ?? "by a signal"}):\n${last}`,
      `its log is ${log}`,
    );
  }

  /** Until every node answers, is of this chain, and sees all others. */
  async whenHealthy(signal: AbortSignal): Promise<void> {
    const late = AbortSignal.timeout(HEALTHY_WITHIN_MS);
    const end = AbortSignal.any([signal, late, this.failed]);
    while (!end.aborted) {
      const all = await this.statuses();
      const isWell = (it: StatusAnswer | undefined) =>
        it?.chainId === this.devnet.chainId && it.peers >= this.devnet.validators - 1;
      if (all.every(isWell)) {
        this.hasBeenHealthy = true;
        return;
      }
      await new Promise((resolve) => setTimeout(resolve, LOOKS_APART_MS));
    }
    this.failed.throwIfAborted();
    if (!late.aborted) return;
    const advice = `look into ${join(this.devnet.directory, "logs")}`;
    throw new CliError("DEVNET_SLOW", EXIT.network, "the network didn't come up within five minutes", advice);
  }

  /** What every node says; nothing for one that doesn't answer. */
  async statuses(): Promise<readonly (StatusAnswer | undefined)[]> {
    return await Promise.all(this.apis.map((api) => api.status().catch(() => undefined)));
  }

  /** All of them, and cleanly; who doesn't stop is ended. */
  async stop(): Promise<void> {
    this.stopping = true;
    const codes = await Promise.all(
      this.running.map(async ({ child, ended }) => {
        child.kill(stopSignal(this.io));
        const timer = setTimeout(() => child.kill("SIGKILL"), STOPS_WITHIN_MS);
        const code = await ended;
        clearTimeout(timer);
        return code;
      }),
    );
    const unclean = codes.findIndex((code) => code !== 0);
    // One that is stopped while it starts has nothing to close yet, and may end by the signal itself.
    if (unclean < 0 || this.failed.aborted || !this.hasBeenHealthy) return;
    const log = this.running[unclean]?.log ?? "";
    const message = `node ${unclean} didn't stop cleanly (${codes[unclean] ?? "by a signal"})`;
    throw new CliError("NODE_UNCLEAN", EXIT.network, message, `its log is ${log}`);
  }
}
