/**
 * A minimal HTTP/1.1 client for loopback. The load generator shares its cores with the validators, so a
 * general client would slow them down. A request is encoded in advance, and costs one write on an open socket.
 */
import { connect, type Socket } from "node:net";

const HOST = "127.0.0.1";
const LINE_END = "\r\n";
const HEAD_END = "\r\n\r\n";
/** CometBFT closes a connection after 10 idle seconds, which must not coincide with a request. */
const IDLE_MS_MAX = 8_000;
const RESPONSE_TIMEOUT_MS = 120_000;

export interface HttpResponse {
  readonly status: number;
  readonly body: string;
}

/** Undefined until the last chunk has arrived. */
function joinChunks(text: string): string | undefined {
  let [body, at] = ["", 0];
  for (;;) {
    const sizeEnd = text.indexOf(LINE_END, at);
    if (sizeEnd < 0) return undefined;
    const size = Number.parseInt(text.slice(at, sizeEnd), 16);
    const start = sizeEnd + LINE_END.length;
    at = start + size + LINE_END.length;
    if (Number.isNaN(size) || at > text.length) return undefined;
    if (size === 0) return body;
    body += text.slice(start, start + size);
  }
}

/** `text` has one character per byte. Undefined until the response is complete. */
export function parseResponse(text: string): HttpResponse | undefined {
  const headEnd = text.indexOf(HEAD_END);
  if (headEnd < 0) return undefined;
  const [head, rest] = [text.slice(0, headEnd), text.slice(headEnd + HEAD_END.length)];
  const status = Number(head.split(" ", 2)[1]);
  const length = /^content-length: (\d+)/im.exec(head)?.[1];
  if (length !== undefined) return rest.length < Number(length) ? undefined : { status, body: rest };
  const body = joinChunks(rest);
  return body === undefined ? undefined : { status, body };
}

class Connection {
  private readonly socket: Socket;
  private pending: PromiseWithResolvers<HttpResponse> | undefined;
  private received = "";
  private reusableUntil = 0;

  constructor(port: number) {
    this.socket = connect({ port, host: HOST, noDelay: true, timeout: RESPONSE_TIMEOUT_MS });
    this.socket.on("data", (bytes) => this.receive(bytes.toString("latin1")));
    this.socket.on("timeout", () => this.close());
    this.socket.on("error", (error) => this.pending?.reject(error));
    this.socket.on("close", () => this.pending?.reject(new Error(`Port ${port} sent no response.`)));
  }

  get isReusable(): boolean {
    return this.socket.writable && performance.now() < this.reusableUntil;
  }

  send(request: Uint8Array): Promise<HttpResponse> {
    this.pending = Promise.withResolvers<HttpResponse>();
    this.socket.write(request);
    return this.pending.promise;
  }

  close(): void {
    this.socket.destroy();
  }

  private receive(text: string): void {
    this.received += text;
    const response = parseResponse(this.received);
    if (response === undefined) return;
    if (/^connection: close/im.test(this.received)) this.close();
    this.received = "";
    this.reusableUntil = performance.now() + IDLE_MS_MAX;
    this.pending?.resolve(response);
  }
}

/** Each request in progress has its own connection. Idle connections close when the server stops. */
export class HttpClient {
  private readonly port: number;
  private readonly idle: Connection[] = [];

  constructor(port: number) {
    this.port = port;
  }

  encodeGet(path: string): Uint8Array {
    return this.encodeHead(`GET ${path}`, []);
  }

  encodePost(path: string, type: string, body: Uint8Array): Uint8Array {
    const headers = [`content-type: ${type}`, `content-length: ${body.length}`];
    return Buffer.concat([this.encodeHead(`POST ${path}`, headers), body]);
  }

  async send(request: Uint8Array): Promise<HttpResponse> {
    while (this.idle.at(-1)?.isReusable === false) this.idle.pop()?.close();
    const connection = this.idle.pop() ?? new Connection(this.port);
    const response = await connection.send(request);
    this.idle.push(connection);
    return response;
  }

  private encodeHead(target: string, headers: readonly string[]): Uint8Array {
    const lines = [`${target} HTTP/1.1`, `host: ${HOST}:${this.port}`, ...headers];
    return Buffer.from(lines.join(LINE_END) + HEAD_END);
  }
}

/** Throws unless the status is 200. */
export function bodyOf({ status, body }: HttpResponse): string {
  if (status !== 200) throw new Error(`A request failed with status ${status}: ${body}`);
  return body;
}
