/**
 * A malicious node, built as a proxy in front of an honest one. Run a scenario through it once, so that it
 * records the responses that the scenario uses. Then run the scenario under each of `attacks()`.
 */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { nodeFetch } from "@touchmark/client/native";
import { type Json, must } from "@touchmark/core";

export interface ProxyReply {
  readonly status: number;
  readonly json: Json;
}

interface ProxyRequest {
  /** The method and the path without its ids, such as `GET /v1/blocks/*`. */
  readonly route: string;
  /** The path and the query. */
  readonly url: string;
  /** Passes the request to the honest node. */
  forward(): Promise<ProxyReply>;
}

export interface Attack {
  readonly name: string;
  readonly route: string;
  respond(request: ProxyRequest): Promise<ProxyReply>;
}

interface Exchange extends ProxyReply {
  readonly route: string;
  readonly url: string;
}

type Path = readonly (string | number)[];

/** A string from one of these groups is replaced with each other member. */
const WORD_GROUPS: readonly (readonly string[])[] = [["received", "ok", "failed", "expired"]];

export function problem(status: number, code: string, extra: Record<string, Json> = {}): ProxyReply {
  return { status, json: { code, title: code, ...extra } };
}

/** State proofs keep their keyspace number, so that each kind of entry is attacked separately. */
function routeOf(method: string, url: string): string {
  const path = (url.split("?")[0] ?? "")
    .replace(/^(\/v1\/proofs\/[0-9a-f]{4})[0-9a-f]+$/, "$1*")
    .replace(/\/(?:\d+|[0-9a-f]{64}|[a-z]{3,4}1[a-z0-9]{20,})(?=\/|$)/g, "/*");
  return `${method} ${path}`;
}

function childrenOf(json: Json): readonly (readonly [string | number, Json])[] {
  if (typeof json !== "object" || json === null) return [];
  return Array.isArray(json) ? [...json.entries()] : Object.entries(json);
}

/** Every field, and the first and last item of every list. The last item has the index −1. */
function* fieldsOf(json: Json, path: Path = []): Iterable<readonly [Path, Json]> {
  const children = childrenOf(json);
  for (const [name, child] of children) {
    if (typeof name === "number" && name !== 0 && name !== children.length - 1) continue;
    const at = [...path, typeof name === "number" && name > 0 ? -1 : name];
    yield [at, child];
    yield* fieldsOf(child, at);
  }
}

/** Replaces the value at a path, or removes it if `change` returns undefined. */
function edit(json: Json, [step, ...rest]: Path, change: (json: Json) => Json | undefined): Json | undefined {
  if (step === undefined) return change(json);
  const children = childrenOf(json);
  if (children.length === 0) return json;
  const target = step === -1 ? children.length - 1 : step;
  const edited = children.flatMap(([name, child]) => {
    const value = name === target ? edit(child, rest, change) : child;
    return value === undefined ? [] : [[name, value] as const];
  });
  return Array.isArray(json) ? edited.map(([, value]) => value) : Object.fromEntries(edited);
}

/** A different value that usually still matches the schema. A list gets its first item twice. */
function altered(json: Json): Json {
  if (typeof json === "boolean") return !json;
  if (typeof json === "number") return json + 1;
  if (typeof json === "string") return `${json.slice(0, -1)}${json.endsWith("0") ? "1" : "0"}`;
  return Array.isArray(json) ? [...json.slice(0, 1), ...json] : json;
}

function* fieldAttacks({ route, json }: Exchange): Iterable<Attack> {
  for (const [path, value] of fieldsOf(json)) {
    const attack = (verb: string, change: (json: Json) => Json | undefined): Attack => ({
      name: `${route}: ${verb} ${path.join(".")}`,
      route,
      async respond({ forward }) {
        const honest = await forward();
        return { ...honest, json: edit(honest.json, path, change) ?? null };
      },
    });
    yield attack("omit", () => undefined);
    const words = WORD_GROUPS.find((group) => group.some((it) => it === value));
    if (words !== undefined)
      yield* words.filter((it) => it !== value).map((it) => attack(`say ${it} in`, () => it));
    else if (Array.isArray(value) || typeof value !== "object") yield attack("alter", altered);
  }
}

export class ByzantineProxy {
  url = "";
  /** While true, a request that has been recorded gets its first response again, as from a node that is behind. */
  isFrozen = false;
  private readonly target: string;
  private readonly recorded: Exchange[] = [];
  private active: { readonly attack: Attack; readonly onUse: () => void } | undefined;
  private readonly server = createServer((request, response) => {
    this.handle(request, response).catch(() => response.destroy());
  });

  private constructor(target: string) {
    this.target = target;
  }

  static async start(target: string): Promise<ByzantineProxy> {
    const proxy = new ByzantineProxy(target);
    await new Promise<void>((resolve) => proxy.server.listen(0, "127.0.0.1", resolve));
    const address = proxy.server.address();
    proxy.url = `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
    return proxy;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  /** The routes used outside an attack since the last `forget`. */
  get routes(): readonly string[] {
    return [...new Set(this.recorded.map((it) => it.route))];
  }

  forget(): void {
    this.recorded.length = 0;
  }

  /** For each recorded route: alter or omit each field, deny the response, and replay the oldest one. */
  attacks(): readonly Attack[] {
    const recorded = [...this.recorded];
    const wholeResponses = this.routes.flatMap((route): Attack[] => {
      const earlier = recorded.filter((it) => it.route === route);
      const oldest = (url: string) => earlier.find((it) => it.url === url) ?? earlier[0];
      const denial = problem(404, "RECORD_NOT_FOUND");
      return [
        {
          name: `${route}: omit the response`,
          route,
          respond: ({ forward }) => forward().then(() => denial),
        },
        {
          name: `${route}: replay`,
          route,
          respond: ({ forward, url }) => forward().then((honest) => oldest(url) ?? honest),
        },
      ];
    });
    const all = [...wholeResponses, ...recorded.flatMap((it) => [...fieldAttacks(it)])];
    return [...new Map(all.map((it) => [it.name, it])).values()];
  }

  /**
   * Runs a scenario while every response of the attack's route is attacked. The signal aborts when the client
   * asks for that route more than `patience` times, which stops a client that would retry until its timeout.
   */
  async under<T>(attack: Attack, scenario: (signal: AbortSignal) => Promise<T>, patience = 1): Promise<T> {
    const exhausted = new AbortController();
    let uses = 0;
    this.active = { attack, onUse: () => ++uses > patience && exhausted.abort() };
    try {
      return await scenario(exhausted.signal);
    } finally {
      this.active = undefined;
    }
  }

  private async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = "GET", url = "/" } = request;
    const { active } = this;
    const chunks: Uint8Array[] = [];
    for await (const chunk of request) chunks.push(chunk);
    const send = async () => {
      const { authorization, "content-type": type = "" } = request.headers;
      const headers = { "content-type": type, ...(authorization && { authorization }) };
      const { signal } = new AbortController();
      const init = { method, headers, signal, ...(method !== "GET" && { body: Buffer.concat(chunks) }) };
      const honest = await nodeFetch(`${this.target}${url}`, init);
      return { honest, body: await buffer(must(honest.chunks?.(), "a body")) };
    };
    // A file's content is not JSON, so it has no fields to attack.
    if (method === "GET" && url.endsWith("/content")) {
      const { honest, body } = await send();
      response.writeHead(honest.status, { "content-type": honest.headers.get("content-type") ?? "" });
      return void response.end(body);
    }
    const forward = async (): Promise<ProxyReply> => {
      const { honest, body } = await send();
      const earlier = this.isFrozen ? this.recorded.find((it) => it.url === url) : undefined;
      return earlier ?? { status: honest.status, json: JSON.parse(body.toString()) };
    };
    const route = routeOf(method, url);
    const isAttacked = active?.attack.route === route;
    if (isAttacked) active.onUse();
    const { status, json } = await (isAttacked ? active.attack.respond({ route, url, forward }) : forward());
    if (active === undefined) this.recorded.push({ route, url, status, json });
    response.writeHead(status, {
      "content-type": status < 400 ? "application/json" : "application/problem+json",
    });
    response.end(JSON.stringify(json));
  }
}
