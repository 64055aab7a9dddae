/** A devnet participant with a running integration server and an API key. */

import { randomUUID } from "node:crypto";
import { INTEGRATIONS } from "@touchmark/integrations";
import { expect } from "vitest";
import type { TestDevnet } from "../../../support/devnet.ts";
import { checkedText } from "../../../support/http-responses.ts";
import { type Ending, eventually } from "./command.ts";
import { TestServer } from "./server.ts";

interface CompanyOptions {
  /** Further lines of `integrations.yaml`. */
  readonly config?: string;
  /** The flags of `integrations init`. */
  readonly init?: string;
  readonly ending?: Ending;
}

export class Company {
  readonly server: TestServer;
  /** The secret of the API key `erp`, which has every scope. */
  readonly apiKey: string;

  private constructor(server: TestServer, apiKey: string) {
    this.server = server;
    this.apiKey = apiKey;
  }

  /** Call `server.close()` before the devnet stops. */
  static async start(devnet: TestDevnet, name: string, options: CompanyOptions = {}): Promise<Company> {
    const server = await TestServer.create(
      devnet,
      name,
      `history: none\n${options.config ?? ""}`,
      options.init,
    );
    const scopes = INTEGRATIONS.flatMap((it) => Object.keys(it.scopes)).map((it) => `--scope ${it}`);
    const apiKey = await server.run(`key create erp ${scopes.join(" ")}`);
    return new Company(await server.start(options.ending), apiKey);
  }

  get(path: string, headers: Record<string, string> = {}) {
    return this.send(path, { method: "GET" }, headers);
  }

  /** Uses a new idempotency key, unless `headers` has `idempotency-key`. */
  post(path: string, json: unknown, headers: Record<string, string> = {}) {
    const all = { "content-type": "application/json", "idempotency-key": randomUUID(), ...headers };
    return this.send(path, { method: "POST", body: JSON.stringify(json) }, all);
  }

  /** Runs a task that must succeed, such as `purchase/confirm`, and returns its result. */
  async task(path: string, json: unknown) {
    const headers = { "idempotency-key": randomUUID() };
    const { body } = await eventually(async () => {
      const response = await this.post(`/v1/tasks/${path}`, json, headers);
      expect(response.body.status).not.toBe("running");
      return response;
    });
    expect(body.status, `${path}: ${JSON.stringify(body)}`).toBe("succeeded");
    return body.result;
  }

  private async send(path: string, request: RequestInit, headers: Record<string, string>) {
    const response = await fetch(new URL(path, this.server.url), {
      ...request,
      headers: { authorization: `Bearer ${this.apiKey}`, ...headers },
    });
    const text = await checkedText(`${request.method}`, response);
    const body = JSON.parse(response.headers.get("content-type")?.includes("json") ? text : "{}");
    return { status: response.status, headers: response.headers, body, text };
  }
}
