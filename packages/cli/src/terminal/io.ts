import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import type { LaterVersion } from "@touchmark/client";
import type { NodeHost } from "@touchmark/client/native";
import type { OtherProgram } from "@touchmark/core/internal/launcher";
import type { Screen, ScreenListener } from "./screen.ts";

/**
 * A command's access to its environment. `process.ts` supplies the real process and tests supply fakes.
 */
export interface Io extends NodeHost {
  /** No newline is appended. */
  out(text: string): void;
  /** Waits until all text passed to `out` is written. Resolves to the error if some of it was lost. */
  flush(): Promise<Error | undefined>;
  err(text: string): void;
  /** The operating system user's home directory. */
  readonly homeDirectory: string;
  /** Whether `out` is a terminal. */
  readonly isTerminal: boolean;
  /** Reads standard input to its end. */
  readInput(): Promise<Uint8Array>;
  /** Prompts without echo. Resolves to undefined if there is no terminal. */
  promptHidden(question: string): Promise<string | undefined>;
  /** Asks a yes-or-no question. Resolves to undefined if there is no terminal. */
  confirm(question: string): Promise<boolean | undefined>;
  /** Reads one line, which is empty if the user cancels. Resolves to undefined if there is no terminal. */
  prompt?(question: string): Promise<string | undefined>;
  /** Registers a callback for SIGHUP, which then no longer ends the process. */
  onHangUp?(reload: () => void): void;
  /**
   * For a command that runs the user's code. The first uncaught error then goes to `report` and interrupts the
   * command. The process ends with the command, even if a timer or a socket is still open.
   */
  superviseUserCode?(report: (error: unknown) => void): void;
  /** Whether the process was started as root. A command may then change the user of the whole process. */
  readonly isRoot?: boolean;
  /** N-379: replaces this process with a program of another release. */
  execute?(program: OtherProgram, args: readonly string[]): never;
  /** N-378: receives each node's report of a later ledger version. All sessions of a command share it. */
  readonly onLaterVersion?: (report: LaterVersion) => void;
  /** The running command's arguments, without the binary's name. */
  readonly args?: readonly string[];
  /** Takes over the terminal. Absent unless standard input and output are one. */
  readonly openScreen?: ((listener: ScreenListener) => Screen) | undefined;
}

/**
 * Writes to a stream that may fail. A failure calls `onClosed` and does not end the process, so the command
 * still decides the exit code. A closed pipe, as with `| head`, is not an error: its reader wants no more text.
 */
export function watchOutput(stream: Writable, onClosed: () => void): Pick<Io, "out" | "flush"> {
  let failure: Error | undefined;
  let written = Promise.resolve();
  stream.on("error", onClosed);
  return {
    out(text) {
      written = new Promise((resolve) => {
        stream.write(text, (error) => {
          failure ??= error ?? undefined;
          resolve();
        });
      });
    },
    async flush() {
      await written;
      return failure !== undefined && "code" in failure && failure.code === "EPIPE" ? undefined : failure;
    },
  };
}

export interface HiddenInput extends NodeJS.ReadableStream {
  readonly isTTY?: boolean;
}

/**
 * Prompts on a terminal without echo. Resolves to undefined if there is no terminal or the prompt is
 * cancelled.
 */
export function promptHidden(
  question: string,
  input: HiddenInput,
  output: NodeJS.WritableStream,
): Promise<string | undefined> {
  if (input.isTTY !== true) return Promise.resolve(undefined);
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input, output: silent, terminal: true });
  output.write(question);
  return new Promise((resolve) => {
    let entered: string | undefined;
    lines.once("line", (line) => {
      entered = line;
      lines.close();
    });
    lines.once("SIGINT", () => lines.close());
    lines.once("close", () => {
      output.write("\n");
      resolve(entered);
    });
  });
}

export function prompt(
  question: string,
  input: HiddenInput,
  output: NodeJS.WritableStream,
): Promise<string | undefined> {
  if (input.isTTY !== true) return Promise.resolve(undefined);
  const lines = createInterface({ input, output });
  return new Promise((resolve) => {
    lines.question(question, (answer) => {
      resolve(answer.trim());
      lines.close();
    });
    lines.once("SIGINT", () => lines.close());
    lines.once("close", () => resolve(""));
  });
}

/** Asks on a terminal. Anything but "y" or "yes" means no. */
export async function confirm(
  question: string,
  input: HiddenInput,
  output: NodeJS.WritableStream,
): Promise<boolean | undefined> {
  const answer = await prompt(`${question} [y/N] `, input, output);
  return answer === undefined ? undefined : /^y(?:es)?$/i.test(answer);
}
