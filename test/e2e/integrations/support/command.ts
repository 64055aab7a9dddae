/** Commands that run until they are stopped, such as the gateway and the integration server. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, vi } from "vitest";
import type { TestDevnet } from "../../../support/devnet.ts";

const TOUCHMARK = join(import.meta.dirname, "../../../../scripts/touchmark.ts");
/** Generous, so that the speed of the host never decides a test. */
const WAIT = { timeout: 120_000, interval: 150 };

/** Repeats `check` until it no longer throws. */
export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, WAIT);
}

/** How a command is stopped. `kill` is SIGKILL, and needs a process. `interrupt` runs in the test's process. */
export type Ending = "interrupt" | "kill";

export class RunningCommand {
  /** Standard output and standard error. */
  output = "";
  /** The exit code, which is null after SIGKILL. */
  readonly exited: Promise<number | null>;
  private readonly stopping = new AbortController();
  private hasExited = false;

  /** The words of `line` are separated by spaces. */
  constructor(devnet: TestDevnet, line: string, ending: Ending) {
    const { signal } = this.stopping;
    const print = (text: string) => {
      this.output += text;
    };
    let exited: Promise<number | null>;
    if (ending === "kill") {
      const child = spawn(process.execPath, [TOUCHMARK, ...line.split(" ")]);
      for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", print);
      signal.addEventListener("abort", () => child.kill("SIGKILL"));
      exited = once(child, "close").then(() => child.exitCode);
    } else {
      exited = devnet
        .attempt(line, { onOut: print, onErr: print, interrupted: signal })
        .then((it) => it.code);
    }
    this.exited = exited.finally(() => {
      this.hasExited = true;
    });
  }

  /** Waits for a line of the log. It fails at once if the command has exited. */
  async logged(text: string): Promise<void> {
    await vi
      .waitUntil(() => this.output.includes(text) || this.hasExited, { ...WAIT, interval: 20 })
      .catch(() => undefined);
    expect(this.output).toContain(text);
  }

  stop(): Promise<number | null> {
    this.stopping.abort("SIGINT");
    return this.exited;
  }
}
