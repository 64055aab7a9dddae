import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { NodeHost } from "@touchmark/client/native";
import { type Io, run } from "../../src/index.ts";
import { stubApi } from "./stub-api.ts";

export { EXIT } from "../../src/index.ts";
export { commandOf } from "../../src/session/suggestions.ts";

/** `run-directory.ts` sets the variable. The bundle starts faster, because the script checks every source file. */
const REAL_NODE =
  process.env["TEST_NODE_BUNDLE"] ?? join(import.meta.dirname, "../../../../scripts/touchmark-node.ts");

/** Starts real nodes. They share the compile cache of the tests, which saves about a second for each start. */
export function realNodeHost(): NodeHost {
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  return {
    env: { PATH, NODE_COMPILE_CACHE },
    nodeBinary: REAL_NODE,
    interrupted: new AbortController().signal,
  };
}

export interface RunResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface RunOptions {
  /** Receives the standard output while the command runs. */
  readonly onOut?: (text: string) => void;
  /** Receives the standard error output while the command runs. */
  readonly onErr?: (text: string) => void;
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly input?: string;
  /** Responses to passphrase prompts, in order. */
  readonly typed?: readonly string[];
  /** Responses to questions with choices, in order. Without one, the command has no terminal. */
  readonly answers?: readonly string[];
  /** Runs while a confirmation waits for its answer. */
  readonly whileAsked?: () => Promise<unknown>;
  readonly interrupted?: AbortSignal;
  /** Starts real nodes instead of the stub. */
  readonly hasRealNodes?: boolean;
  /** Makes the output fail with this error. */
  readonly outputError?: Error;
}

/** Runs commands in-process, with a temporary directory and a stub node API. */
export class TestUser {
  readonly directory: string;
  readonly questions: string[] = [];
  private readonly server: ReturnType<typeof stubApi>;
  url = "";
  /** Aborts commands that are still running when the test ends. */
  private readonly stopped = new AbortController();
  private readonly runs = new Set<Promise<number>>();

  /** The user's directory is created in `parent`. */
  constructor(parent = tmpdir()) {
    this.directory = mkdtempSync(join(parent, "touchmark-cli-"));
    this.server = stubApi({ directory: this.directory, chainId: "story-0011223344556677", peers: 3 });
  }

  async start(): Promise<this> {
    await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
    const address = this.server.address();
    this.url = `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
    return this;
  }

  async stop(): Promise<void> {
    this.stopped.abort();
    await Promise.allSettled(this.runs);
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
    rmSync(this.directory, { recursive: true, force: true });
  }

  run(...argv: readonly string[]): Promise<RunResult> {
    return this.runIn({}, ...argv);
  }

  async runIn(
    {
      env = {},
      input = "",
      typed = [],
      answers = [],
      whileAsked,
      interrupted,
      outputError,
      hasRealNodes,
      onOut,
      onErr,
    }: RunOptions,
    ...argv: readonly string[]
  ): Promise<RunResult> {
    let [out, err] = ["", ""];
    const replies = [...typed];
    const choices = [...answers];
    const io: Io = {
      out: (text) => {
        out += text;
        onOut?.(text);
      },
      flush: () => Promise.resolve(outputError),
      err: (text) => {
        err += text;
        onErr?.(text);
      },
      env: { TOUCHMARK_NODE: this.url, ...(hasRealNodes === true && realNodeHost().env), ...env },
      homeDirectory: this.directory,
      isTerminal: false,
      readInput: () => Promise.resolve(Buffer.from(input)),
      promptHidden: (question) => {
        this.questions.push(question);
        return Promise.resolve(replies.shift());
      },
      prompt: (question) => {
        if (choices.length > 0) this.questions.push(question);
        return Promise.resolve(choices.shift());
      },
      confirm: async (question) => {
        await whileAsked?.();
        this.questions.push(question);
        const reply = replies.shift();
        return reply === undefined ? undefined : reply === "y";
      },
      nodeBinary:
        hasRealNodes === true ? REAL_NODE : fileURLToPath(new URL("./stub-node.ts", import.meta.url)),
      interrupted: AbortSignal.any([
        this.stopped.signal,
        ...(interrupted === undefined ? [] : [interrupted]),
      ]),
    };
    const running = run(argv, io);
    this.runs.add(running);
    const code = await running;
    return { code, out, err };
  }
}
