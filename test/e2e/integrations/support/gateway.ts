/** A devnet in members mode, and gateways that run against it as child processes. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Api, readEvents, registry, signerOf, toJson } from "@touchmark/client";
import { readKeyFile } from "@touchmark/client/native";
import { expect, vi } from "vitest";
import { EXIT, type RunResult, TestUser } from "../../../../packages/cli/test/support/test-io.ts";
import { type RunningDevnet, startMembersDevnet } from "../../devnet-process.ts";
import { TcpProxy } from "./tcp-proxy.ts";

const TOUCHMARK = join(import.meta.dirname, "../../../../scripts/touchmark.ts");
/** Generous, so that the speed of the host never decides a test. */
const WAIT = { timeout: 240_000, interval: 200 };

/** Repeats `check` until it no longer throws. */
export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, WAIT);
}

export class GatewayProcess {
  /** Standard output and standard error. */
  output = "";
  /** The exit code, which is null after a signal. */
  readonly exited: Promise<number | null>;
  private readonly child: ChildProcess;

  constructor(args: readonly string[]) {
    this.child = spawn(process.execPath, [TOUCHMARK, "gateway", ...args], { stdio: "pipe" });
    for (const stream of [this.child.stdout, this.child.stderr])
      stream?.setEncoding("utf8").on("data", (text: string) => {
        this.output += text;
      });
    this.exited = once(this.child, "close").then(() => this.child.exitCode);
  }

  /** Waits for a line of the log. It fails at once if the process has exited. */
  async logged(text: string): Promise<void> {
    await vi
      .waitUntil(() => this.output.includes(text) || this.child.exitCode !== null, { ...WAIT, interval: 20 })
      .catch(() => undefined);
    expect(this.output).toContain(text);
  }

  kill(signal: NodeJS.Signals = "SIGKILL"): Promise<number | null> {
    this.child.kill(signal);
    return this.exited;
  }
}

export class Factory {
  readonly directory: string;
  /** The devnet's home, with the keys of all its participants and machines. */
  readonly home: string;
  /** Gateways reach the node through this proxy. */
  readonly network: TcpProxy;
  private readonly user: TestUser;
  private readonly devnet: RunningDevnet;
  private readonly gateways: GatewayProcess[] = [];

  private constructor(user: TestUser, devnet: RunningDevnet, network: TcpProxy) {
    this.user = user;
    this.devnet = devnet;
    this.network = network;
    this.directory = user.directory;
    this.home = join(user.directory, "net");
  }

  static async start(): Promise<Factory> {
    const user = await new TestUser().start();
    const devnet = await startMembersDevnet(join(user.directory, "net"));
    return new Factory(user, devnet, await TcpProxy.start(Number(new URL(devnet.url).port)));
  }

  async stop(): Promise<void> {
    await Promise.all(this.gateways.map((it) => it.kill()));
    await this.network.stop();
    await this.devnet.stop();
    await this.user.stop();
  }

  /** Writes a file in the test's directory, and returns its path. */
  write(name: string, contents: string | Uint8Array): string {
    const path = join(this.directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, contents);
    return path;
  }

  /** Runs a command, whose words are separated by spaces, and accepts its confirmations. */
  attempt(line: string): Promise<RunResult> {
    const env = { TOUCHMARK_HOME: this.home, TOUCHMARK_NODE: this.devnet.url };
    return this.user.runIn({ env, typed: ["y", "y"] }, ...line.split(" "));
  }

  /** Like `attempt`, for a command that must succeed. Returns its output. */
  async run(line: string): Promise<string> {
    const { code, out, err } = await this.attempt(line);
    expect(code, `${line}\n${out}${err}`).toBe(EXIT.ok);
    return out;
  }

  async json(line: string) {
    return JSON.parse(await this.run(`${line} --json`));
  }

  /** Publishes a free design as `ada`. */
  async publish(title: string, flags = "--policy open"): Promise<void> {
    const model = this.write(`${title}.step`, `the model of ${title}`);
    await this.run(`design publish ${model} --title ${title} --price 0 --currency EUR ${flags} --as ada`);
  }

  /** Opens a job for stock, and returns its id. */
  async openJob(title: string, flags = "--machine mia-printer --as mia"): Promise<string> {
    return (await this.json(`job open ${title} --stock ${flags}`)).job;
  }

  /** Starts a gateway in a home that has no keys but `keys`. The first one is the machine's. */
  startGateway(config: string, flags: readonly string[] = [], keys: readonly string[] = ["mia-printer"]) {
    const home = join(this.directory, `host-${keys.join("-")}`);
    mkdirSync(join(home, "keys"), { recursive: true });
    for (const file of keys.map((it) => `keys/${it}.json`))
      if (!existsSync(join(home, file))) copyFileSync(join(this.home, file), join(home, file));
    const network = [
      "--node",
      `http://127.0.0.1:${this.network.port}`,
      "--trust",
      join(this.home, "genesis.json"),
    ];
    const gateway = new GatewayProcess([
      "--config",
      config,
      "--as",
      `${keys[0]}`,
      "--home",
      home,
      ...network,
      ...flags,
    ]);
    this.gateways.push(gateway);
    return gateway;
  }

  async apiOf(key: string): Promise<Api> {
    const secret = await readKeyFile(join(this.home, `keys/${key}.json`), () => Promise.resolve(""));
    return new Api({ url: this.devnet.url, credentials: { signer: signerOf(secret) } });
  }

  /** All final events of one kind that a participant may see, in order and in their JSON form. */
  async events(kind: string, reader = "mia") {
    const api = await this.apiOf(reader);
    // The feed never ends, so a new event marks where to stop.
    const { file } = await this.json(
      `file put ${this.write("marker.txt", crypto.randomUUID())} --public --as ${reader}`,
    );
    const found: string[] = [];
    for await (const { event } of readEvents({ apis: [api], from: "0.0" })) {
      const json = JSON.stringify(toJson(registry.eventSchema, event));
      if (json.includes(file)) break;
      if (event.kind === kind) found.push(json);
    }
    return found.map((it) => JSON.parse(it));
  }

  /** Downloads telemetry by its digest on the ledger, as its owner. The first line is the header. */
  async telemetry(digest: string, owner = "mia"): Promise<readonly Record<string, unknown>[]> {
    const path = join(this.directory, "telemetry.jsonl");
    await this.run(`file get ${digest} --out ${path} --as ${owner}`);
    return readFileSync(path, "utf8")
      .trimEnd()
      .split("\n")
      .map((it) => JSON.parse(it));
  }
}
