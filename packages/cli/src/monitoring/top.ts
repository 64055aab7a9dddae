import { setTimeout } from "node:timers/promises";
import { type Overview, overviewResponse } from "@touchmark/api";
import { Duration, HOUR, MILLISECOND, toJson } from "@touchmark/core";
import { command } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { toCliError } from "../terminal/errors.ts";
import { parseDuration } from "../terminal/flags.ts";
import type { Io } from "../terminal/io.ts";
import { objectOf } from "../terminal/output.ts";
import { paint } from "../terminal/terminal.ts";
import { checkNode } from "./doctor.ts";
import type { Reading } from "./local-node.ts";
import { frameOf, type Style, type TopState } from "./top-frame.ts";
import { type Source, sourceOf } from "./top-source.ts";

const INTERVAL_MIN = Duration.of(100n * MILLISECOND);
const PRINTED_COLUMNS = 104;
/** The doctor starts a process and makes peers dial, so it runs again sooner only if something changed. */
const CHECK_GAP_MS = 5_000;
const CHECK_AGE_MAX_MS = 60_000;
/** A problem often ends without a change that the overview shows. */
const PROBLEM_AGE_MAX_MS = 15_000;
/** A response that is this late is shown as missing. */
const LATE_MS = 3_000;
const CONNECTING = "Connecting.";

async function readOnce(
  io: Io,
  source: Source,
): Promise<Pick<TopState, "checks"> & { readonly reading: Reading }> {
  const first = await source.read(io.interrupted);
  if (source.home === undefined) return { reading: first, checks: undefined };

  const checks = await checkNode(io, source.home, io.interrupted);

  // The doctor waits for frozen peers, so the first reading can be too old to agree with its warnings.
  const latest = await source.read(io.interrupted);
  return { reading: latest.source === first.source ? latest : first, checks };
}

async function printOnce({ io, out, isJson }: Session, source: Source): Promise<void> {
  const { reading, checks } = await readOnce(io, source);
  if (isJson) {
    return out.record({
      source: reading.source,
      ...objectOf(toJson(overviewResponse, reading.overview)),
      checks,
    });
  }
  const canvas = {
    columns: PRINTED_COLUMNS,
    rows: undefined,
    paint: (style: Style, text: string) => paint(io, style, text),
  };
  io.out(`${frameOf({ reading, failure: undefined, checks }, canvas).join("\n")}\n`);
}

/** Changes when the doctor's results are likely to change. */
function conditionOf(overview: Overview | undefined): string {
  const { peers, halted, clockFault } = overview?.status ?? {};
  return JSON.stringify([peers, halted, clockFault === undefined]);
}

function sleep(ms: number, signal: AbortSignal): Promise<void> {
  return setTimeout(ms, undefined, { signal }).catch(() => undefined);
}

/** The live display. Reading, checking and drawing are independent, so a node that hangs freezes nothing. */
class Watch {
  private readonly io: Io;
  private readonly source: Source;
  private readonly quit = new AbortController();
  private readonly signal: AbortSignal;
  private state: TopState = { reading: undefined, failure: CONNECTING, checks: undefined };
  private draw = (): void => undefined;

  constructor(io: Io, source: Source) {
    this.io = io;
    this.source = source;
    this.signal = AbortSignal.any([io.interrupted, this.quit.signal]);
  }

  async run(openScreen: NonNullable<Io["openScreen"]>, intervalMs: number): Promise<void> {
    const screen = openScreen({ resized: () => this.draw(), quit: () => this.quit.abort() });
    const painted = (style: Style, text: string) => paint(this.io, style, text);
    this.draw = () => {
      if (!this.signal.aborted) {
        screen.draw(frameOf(this.state, { columns: screen.columns, rows: screen.rows, paint: painted }));
      }
    };
    try {
      this.draw();
      await Promise.all([this.keepReading(intervalMs), this.keepChecking()]);
    } finally {
      this.quit.abort();
      screen.close();
    }
  }

  private update(change: Partial<TopState>): void {
    this.state = { ...this.state, ...change };
    this.draw();
  }

  private async keepReading(intervalMs: number): Promise<void> {
    let since = "";
    const fail = (reason: string) => this.update({ failure: `${since}${reason}` });
    while (!this.signal.aborted) {
      const late = globalThis.setTimeout(() => fail("Waiting for the node."), LATE_MS);
      try {
        this.update({ reading: await this.source.read(this.signal), failure: undefined });
        since = `No data since ${new Date().toTimeString().split(" ")[0]}. `;
      } catch (error) {
        fail(toCliError(error)?.message ?? `${error}`);
      }
      clearTimeout(late);
      await sleep(intervalMs, this.signal);
    }
  }

  private async keepChecking(): Promise<void> {
    const condition = () =>
      conditionOf(this.state.failure === undefined ? this.state.reading?.overview : undefined);
    while (!this.signal.aborted) {
      const { home } = this.source;
      if (home === undefined) return;

      const known = this.state.failure === CONNECTING ? undefined : condition();
      const checks = await checkNode(this.io, home, this.signal);
      const before = known ?? condition();
      // Another node of a devnet has responded in the meantime, and the picture is now that node's.
      if (home !== this.source.home) continue;

      this.update({ checks });
      const isHealthy = checks.every((it) => it.status === "ok" || it.status === "skipped");
      const dueAt = performance.now() + (isHealthy ? CHECK_AGE_MAX_MS : PROBLEM_AGE_MAX_MS);
      do await sleep(CHECK_GAP_MS, this.signal);
      while (!this.signal.aborted && condition() === before && performance.now() < dueAt);
    }
  }
}

interface TopFlags {
  readonly once?: true;
  readonly interval: string;
}

export const addTopCommand = command("chain top", {
  summary: "Watch the network live: height, throughput, finality and each validator",
  details:
    "Reads the local node or a node of the devnet if there is one, and then also shows its disk and the warnings of `touchmark node doctor`. Otherwise it reads the saved network, where the key of a validator's operator shows who is voting. The figures are one node's view, and are not verified. Press q to quit.",
  examples: ["chain top", "chain top --node http://127.0.0.1:7702 --once"],
  flags: [
    ["--once", "Print one picture and exit. This is implied by --json, and without a terminal"],
    ["--interval <duration>", "Time between updates", "1s"],
  ],
}).onSession(async (session, { once, interval }: TopFlags) => {
  const { io } = session;
  const intervalMs = Number(parseDuration("--interval", interval, INTERVAL_MIN, HOUR) / MILLISECOND);
  const source = await sourceOf(session);
  if (once || session.isJson || io.openScreen === undefined) return await printOnce(session, source);
  await new Watch(io, source).run(io.openScreen, intervalMs);
});
