/** Runs the parts of the NFC tag guide and its verifiers in this process, and taps its software tags. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fromJson, isRejection, toJson } from "@touchmark/core";
import { softwareTagSchema, tapSoftwareTag } from "@touchmark/standards";
import { scratchDirectory, type TestDevnet } from "../../../support/devnet.ts";
import { readGuide, runMarkdown } from "../../../support/guides/run-page.ts";
import { claimPorts } from "../../../support/ports.ts";

const GUIDE = readGuide("integrations/ntag-424.md");

/** The guide's text from one phrase up to another, or to its end. */
export function guidePart(from: string, to?: string): string {
  const [start, end] = [GUIDE.indexOf(from), to === undefined ? GUIDE.length : GUIDE.indexOf(to)];
  if (start < 0 || end < start) throw new Error(`the guide has no part from "${from}" to "${to}"`);
  return GUIDE.slice(start, end);
}

export interface Verifier {
  readonly url: string;
  readonly dataDirectory: string;
  start(): Promise<void>;
  stop(): Promise<void>;
}

export class TagWorkshop {
  private readonly devnet: TestDevnet;
  private readonly directory = scratchDirectory();

  constructor(devnet: TestDevnet) {
    this.devnet = devnet;
  }

  /** Runs the `sh` blocks of some Markdown, and checks their output. */
  async run(markdown: string): Promise<void> {
    await runMarkdown({ home: this.devnet.home, directory: this.directory }, markdown);
  }

  commands(...lines: readonly string[]): Promise<void> {
    return this.run(["```sh", ...lines.map((it) => `touchmark ${it}`), "```", ""].join("\n"));
  }

  /** Starts a verifier with the configuration that the guide has written. */
  async startVerifier(as: string, peers: readonly string[] = []): Promise<Verifier> {
    const port = (await claimPorts()) + 1;
    const [config, dataDirectory] = [join(this.directory, `${as}.yaml`), join(this.directory, as)];
    const fromGuide = readFileSync(join(this.directory, "integrations.yaml"), "utf8");
    writeFileSync(config, `port: ${port}\ndata: ${as}\n${fromGuide}  peers: ${JSON.stringify(peers)}\n`);
    await this.devnet.run(
      `participant session create ${as}-server --allow seal.attest --read --expires 90d --as ${as}`,
    );
    let interrupt = new AbortController();
    let ended: Promise<unknown> | undefined;
    const start = () =>
      new Promise<void>((resolve, reject) => {
        interrupt = new AbortController();
        const onOut = (text: string) => void (text.includes("Press Ctrl-C") && resolve());
        const options = { onOut, interrupted: interrupt.signal };
        ended = this.devnet
          .run(`integrations serve --config ${config} --as ${as}-server`, options)
          .catch(reject);
      });
    const stop = async () => {
      interrupt.abort("SIGINT");
      await ended;
    };
    await start();
    return { url: `http://127.0.0.1:${port}`, dataDirectory, start, stop };
  }

  tap(file: string): string {
    const path = join(this.directory, file);
    const before = fromJson(softwareTagSchema, JSON.parse(readFileSync(path, "utf8")));
    if (isRejection(before)) throw new Error(`${before}`);
    const { url, tag } = tapSoftwareTag(before);
    writeFileSync(path, JSON.stringify(toJson(softwareTagSchema, tag)));
    return url;
  }
}
