/** Runs `touchmark integrations serve`, and the commands that manage it, against a devnet. */
import { dirname, join } from "node:path";
import { scratchFile, type TestDevnet } from "../../../support/devnet.ts";
import { claimPorts } from "../../../support/ports.ts";
import { type Ending, RunningCommand } from "./command.ts";
import { TcpProxy } from "./tcp-proxy.ts";

export class TestServer {
  /** The private port, which serves every route. */
  readonly url: string;
  readonly publicUrl: string;
  /** The file `integrations.yaml`. Relative paths in it start from its directory. */
  readonly configFile: string;
  readonly dataDirectory: string;
  /** The server reaches the node through this proxy. */
  readonly network: TcpProxy;
  private readonly devnet: TestDevnet;
  private readonly flags: string;
  private readonly runs: RunningCommand[] = [];

  private constructor(devnet: TestDevnet, network: TcpProxy, as: string, port: number, config: string) {
    this.devnet = devnet;
    this.network = network;
    this.url = `http://127.0.0.1:${port + 1}`;
    this.publicUrl = `http://127.0.0.1:${port}`;
    this.configFile = scratchFile("integrations.yaml", `port: ${port}\ndata: data\n${config}`);
    this.dataDirectory = join(dirname(this.configFile), "data");
    this.flags = `--home ${devnet.home} --as ${as} --config ${this.configFile}`;
  }

  /** `as` is the organisation's key. `config` has further lines of YAML, and `init` the flags of `integrations init`. */
  static async create(
    devnet: TestDevnet,
    as: string,
    config = "",
    init = "--limit 10000",
  ): Promise<TestServer> {
    const server = await TestServer.withoutInit(devnet, as, config);
    await server.run(`init ${init}`);
    return server;
  }

  /** The server signs with the key `as`, unless `config` has `key-file`. */
  static async withoutInit(devnet: TestDevnet, as: string, config = ""): Promise<TestServer> {
    const network = await TcpProxy.start(Number(new URL(devnet.url).port));
    return new TestServer(devnet, network, as, (await claimPorts()) + 1, config);
  }

  /** Everything that the server has printed. */
  get output(): string {
    return this.runs.map((it) => it.output).join("");
  }

  /** Resolves when the server accepts requests. It can be started again after `stop`. */
  async start(ending: Ending = "interrupt"): Promise<this> {
    const node = `--node ${this.network.url} --trust ${join(this.devnet.home, "genesis.json")}`;
    const command = new RunningCommand(this.devnet, `integrations serve ${this.flags} ${node}`, ending);
    this.runs.push(command);
    await command.logged("Press Ctrl-C");
    return this;
  }

  async stop(): Promise<void> {
    await this.runs.at(-1)?.stop();
  }

  /** Stops the server and its proxy. */
  async close(): Promise<void> {
    await this.stop();
    await this.network.stop();
  }

  /** Runs `touchmark integrations` with this server's --config, and returns its standard output. */
  async run(line: string): Promise<string> {
    const { code, out, err } = await this.devnet.attempt(`integrations ${line} ${this.flags}`);
    if (code !== 0) throw new Error(`touchmark integrations ${line}\nexited with ${code}:\n${out}${err}`);
    return out.trim();
  }

  /** Creates an API key, and returns the header that presents it. */
  async apiKey(name: string, ...scopes: readonly string[]): Promise<{ authorization: string }> {
    const key = await this.run(`key create ${name} ${scopes.map((it) => `--scope ${it}`).join(" ")}`);
    return { authorization: `Bearer ${key}` };
  }
}
