import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Io, run } from "../../src/index.ts";
import { stubApi } from "./stub-api.ts";

export interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface Circumstances {
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly input?: string;
  /** What a person types where there is one. */
  readonly typed?: readonly string[];
  readonly interrupted?: AbortSignal;
}

/** A folder of one test, with a node's API beside it, and commands that are run in this process. */
export class TestUser {
  readonly directory = mkdtempSync(join(tmpdir(), "touchmark-cli-"));
  readonly questions: string[] = [];
  private readonly server = stubApi({
    directory: this.directory,
    chainId: "story-0011223344556677",
    peers: 3,
  });
  private url = "";
  /** What a test leaves running ends with it. */
  private readonly over = new AbortController();
  private readonly runs = new Set<Promise<number>>();

  async start(): Promise<this> {
    await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
    const address = this.server.address();
    this.url = `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
    return this;
  }

  async stop(): Promise<void> {
    this.over.abort();
    await Promise.allSettled(this.runs);
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
    rmSync(this.directory, { recursive: true, force: true });
  }

  run(...argv: readonly string[]): Promise<Ran> {
    return this.runIn({}, ...argv);
  }

  async runIn(
    { env = {}, input = "", typed = [], interrupted }: Circumstances,
    ...argv: readonly string[]
  ): Promise<Ran> {
    let [out, err] = ["", ""];
    const answers = [...typed];
    const io: Io = {
      out: (text) => {
        out += text;
      },
      err: (text) => {
        err += text;
      },
      env: { TOUCHMARK_NODE: this.url, ...env },
      homeDirectory: this.directory,
      isTerminal: false,
      readInput: () => Promise.resolve(Buffer.from(input)),
      askHidden: (question) => {
        this.questions.push(question);
        return Promise.resolve(answers.shift());
      },
      nodeProgram: fileURLToPath(new URL("./stub-node.ts", import.meta.url)),
      interrupted: AbortSignal.any([this.over.signal, ...(interrupted === undefined ? [] : [interrupted])]),
    };
    const running = run(argv, io);
    this.runs.add(running);
    const code = await running;
    return { code, out, err };
  }
}
