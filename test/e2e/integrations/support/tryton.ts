/** Runs `examples/erp-tryton/start`, and uses Tryton through JSON-RPC as its own clients do. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect } from "vitest";
import { scratchDirectory } from "../../../support/devnet.ts";

const START = join(import.meta.dirname, "../../../../examples/erp-tryton/start");
const CONTEXT = { company: 1 };

type Values = Record<string, unknown>;

export class Tryton {
  readonly url: string;
  output = "";
  private readonly env: Record<string, string>;
  private child: ChildProcess | undefined;
  private exited: Promise<unknown> | undefined;
  private session = "";

  constructor(port: number) {
    this.url = `http://127.0.0.1:${port}`;
    this.env = { TRYTON_PORT: `${port}`, TRYTON_DATA: scratchDirectory() };
  }

  /** Resolves when the connector has subscribed to its webhook. */
  async start(server: string, apiKey: string): Promise<void> {
    const env = { ...process.env, ...this.env, TOUCHMARK_URL: server, TOUCHMARK_API_KEY: apiKey };
    const child = spawn(START, ["--no-web"], { env });
    [this.child, this.exited] = [child, once(child, "close")];
    const offset = this.output.length;
    await new Promise<void>((resolve, reject) => {
      child.on("close", () => reject(new Error(`Tryton exited:\n${this.output}`)));
      for (const stream of [child.stdout, child.stderr])
        stream.setEncoding("utf8").on("data", (text) => {
          this.output += text;
          if (this.output.includes("Tryton is connected", offset)) resolve();
        });
    });
    if (this.session !== "") return;
    const [user, token] = await this.send("common.db.login", ["admin", { password: "touchmark-demo" }]);
    this.session = `Session ${btoa(`admin:${user}:${token}`)}`;
  }

  async kill(): Promise<void> {
    this.child?.kill("SIGKILL");
    await this.exited;
  }

  call(method: string, ...params: readonly unknown[]) {
    return this.send(`model.${method}`, [...params, CONTEXT]);
  }

  async create(model: string, values: Values): Promise<number> {
    return (await this.call(`${model}.create`, [values]))[0];
  }

  /** Presses a record's buttons in turn, and confirms their warnings. */
  async press(model: string, id: number, ...buttons: readonly string[]): Promise<void> {
    for (const button of buttons)
      await this.call(`${model}.${button}`, [id]).catch(async (error: unknown) => {
        const name = /"UserWarning",\["([^"]+)"/.exec(String(error))?.[1];
        if (name === undefined) throw error;
        const user = await this.idOf("res.user", { login: "admin" });
        await this.create("res.user.warning", { user, name, always: true });
        await this.call(`${model}.${button}`, [id]);
      });
  }

  read(model: string, where: Values, fields: readonly string[], context: Values = {}): Promise<Values[]> {
    const domain = Object.entries(where).map(([name, value]) => [name, "=", value]);
    return this.send(`model.${model}.search_read`, [
      domain,
      0,
      null,
      null,
      fields,
      { ...CONTEXT, ...context },
    ]);
  }

  /** The id of the only record with these values. */
  async idOf(model: string, where: Values): Promise<number> {
    const found = await this.read(model, where, ["id"]);
    expect(found, `${model} ${JSON.stringify(where)}`).toHaveLength(1);
    return Number(found[0]?.["id"]);
  }

  private async send(method: string, params: readonly unknown[]) {
    const response = await fetch(`${this.url}/erp/rpc/`, {
      method: "POST",
      headers: { "content-type": "application/json", ...(this.session && { authorization: this.session }) },
      body: JSON.stringify({ id: 1, method, params }),
    });
    const text = await response.text();
    const { result, error } = response.ok ? JSON.parse(text) : { result: undefined, error: text };
    if (error !== undefined) throw new Error(`${method}: ${JSON.stringify(error)}`);
    return result;
  }
}
