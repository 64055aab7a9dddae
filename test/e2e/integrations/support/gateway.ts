/** A devnet in members mode, and gateways that run against it through a proxy. */

import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Api, readEvents } from "@touchmark/client";
import { signerOf } from "@touchmark/client/keys";
import { readKeyFile } from "@touchmark/client/native";
import { toJson } from "@touchmark/core";
import { registry } from "@touchmark/state";
import { expect } from "vitest";
import { EXIT } from "../../../../packages/cli/test/support/test-io.ts";
import { inProcessDevnet, scratchDirectory, type TestDevnet } from "../../../support/devnet.ts";
import { type Ending, eventually, RunningCommand } from "./command.ts";
import { TcpProxy } from "./tcp-proxy.ts";

export class Factory {
  readonly directory = scratchDirectory();
  /** The devnet's home, with the keys of all its participants and machines. */
  readonly home: string;
  /** Gateways reach the node through this proxy. */
  readonly network: TcpProxy;
  readonly devnet: TestDevnet;
  private readonly gateways: RunningCommand[] = [];

  private constructor(devnet: TestDevnet, network: TcpProxy) {
    this.devnet = devnet;
    this.network = network;
    this.home = devnet.home;
  }

  /** The devnet is private, because a gateway needs a machine without other jobs and conditions. */
  static async start(): Promise<Factory> {
    const devnet = await inProcessDevnet();
    return new Factory(devnet, await TcpProxy.start(Number(new URL(devnet.url).port)));
  }

  async stop(): Promise<void> {
    await Promise.all(this.gateways.map((it) => it.stop()));
    await this.network.stop();
    await this.devnet.stop();
  }

  /** Writes a file in the test's directory, and returns its path. */
  write(name: string, contents: string | Uint8Array): string {
    const path = join(this.directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, contents);
    return path;
  }

  /** Runs a command that must succeed, and returns its standard output. */
  async run(line: string): Promise<string> {
    const { code, out, err } = await this.devnet.attempt(line);
    expect(code, `${line}\n${out}${err}`).toBe(EXIT.ok);
    return out;
  }

  async json(line: string) {
    return JSON.parse(await this.run(`${line} --json`));
  }

  /** Publishes a free design as `ada`. */
  async publish(title: string, flags = "--policy open"): Promise<void> {
    const model = this.write(`${title}.step`, `the model of ${title}`);
    await this.run(`design create ${model} --title ${title} --price 0 --currency EUR ${flags} --as ada`);
  }

  /** Opens a job for stock, and returns its id. */
  async openJob(title: string, flags = "--machine mia-printer --as mia"): Promise<string> {
    return (await this.json(`production job create ${title} --stock ${flags}`)).job;
  }

  /** Starts a gateway in a home that has no keys but `keys`. The first one is the machine's. */
  startGateway(config: string, ending: Ending = "interrupt", keys: readonly string[] = ["mia-printer"]) {
    const home = join(this.directory, `host-${keys.join("-")}`);
    mkdirSync(join(home, "keys"), { recursive: true });
    for (const file of keys.map((it) => `keys/${it}.json`))
      if (!existsSync(join(home, file))) copyFileSync(join(this.home, file), join(home, file));
    const node = `--node ${this.network.url} --trust ${join(this.home, "genesis.json")}`;
    const line = `production gateway --config ${config} --as ${keys[0]} --home ${home} ${node}`;
    const gateway = new RunningCommand(this.devnet, line, ending);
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
      `file create ${this.write("marker.txt", crypto.randomUUID())} --public --as ${reader}`,
    );
    const found: string[] = [];
    for await (const { event } of readEvents({ apis: [api], from: "0.0" })) {
      const json = JSON.stringify(toJson(registry.eventSchema, event));
      if (json.includes(file)) break;
      if (event.kind === kind) found.push(json);
    }
    return found.map((it) => JSON.parse(it));
  }

  async stepsOf(job: string) {
    return (await this.events("job.stepRecorded")).filter((it) => it.job === job);
  }

  /** Waits until `production gateway status` has these fields. */
  async waitForStatus(config: string, expected: object): Promise<void> {
    const status = () => this.json(`production gateway status --config ${config}`);
    await eventually(async () => expect(await status()).toMatchObject(expected));
  }

  /** Downloads telemetry by its digest on the ledger, as its owner. The first line is the header. */
  async telemetry(digest: string, owner = "mia"): Promise<readonly Record<string, unknown>[]> {
    const path = join(this.directory, "telemetry.jsonl");
    await this.run(`file download ${digest} --out ${path} --as ${owner}`);
    return readFileSync(path, "utf8")
      .trimEnd()
      .split("\n")
      .map((it) => JSON.parse(it));
  }
}
