import { existsSync, rmSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { isNodeErrorCode, NodeError } from "../runtime/errors.ts";

/**
 * N-111: how the programs of a home's owner ask the node that runs there: by a socket in the home, which nobody else
 * can open. A question is one line of JSON, and so is the answer.
 */
export type OperatorAsk =
  | { readonly kind: "backup"; readonly to: string }
  | { readonly kind: "snapshot"; readonly to: string }
  | { readonly kind: "dump" };

/** What it came to, as JSON. */
export type OperatorAnswers = (ask: OperatorAsk) => Promise<unknown>;

/** A question is a path and a few words. */
const ASK_BYTES_MAX = 8_192;
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

function askOf(line: string): OperatorAsk | undefined {
  const value: unknown = JSON.parse(line);
  if (!isRecord(value)) return undefined;
  const { kind, to } = value;
  if (kind === "dump") return { kind };
  return (kind === "backup" || kind === "snapshot") && typeof to === "string" ? { kind, to } : undefined;
}

/** The first line, or all that came before the end or the limit. */
function lineOf(socket: Socket, bytesMax: number): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = "";
    socket.setEncoding("utf8");
    const end = (): void => resolve(text.split("\n")[0] ?? "");
    socket.on("data", (chunk: string) => {
      text += chunk;
      if (chunk.includes("\n") || text.length > bytesMax) end();
    });
    socket.once("end", end);
    socket.once("error", reject);
  });
}

export class OperatorLink {
  private readonly server: Server;
  private readonly path: string;
  private readonly sockets = new Set<Socket>();

  private constructor(server: Server, path: string) {
    this.server = server;
    this.path = path;
  }

  /** The home is its owner's alone (0700), and so is what stands in it. */
  static listen(path: string, answer: OperatorAnswers): Promise<OperatorLink> {
    // A node that was killed leaves it; the databases' locks say that no other one runs.
    if (existsSync(path)) rmSync(path);
    const server = createServer({ allowHalfOpen: true });
    const link = new OperatorLink(server, path);
    server.on("connection", (socket) => {
      link.sockets.add(socket);
      socket.once("close", () => link.sockets.delete(socket));
      void serve(socket, answer);
    });
    return new Promise((resolve, reject) => {
      server.once("error", (cause) => reject(new NodeError("OPERATOR_LINK", { at: path, cause })));
      server.listen(path, () => resolve(link));
    });
  }

  async close(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await new Promise<void>((done) => this.server.close(() => done()));
    rmSync(this.path, { force: true });
  }
}

async function serve(socket: Socket, answer: OperatorAnswers): Promise<void> {
  socket.on("error", () => socket.destroy());
  try {
    const ask = askOf(await lineOf(socket, ASK_BYTES_MAX));
    const result = ask === undefined ? undefined : await answer(ask);
    socket.end(`${JSON.stringify({ result: result ?? null })}\n`);
  } catch (error) {
    const { code, at, what } =
      error instanceof NodeError ? error : { code: undefined, at: "node", what: `${error}` };
    socket.end(`${JSON.stringify({ error: { code, at, what } })}\n`);
  }
}

/** What the node that runs in this home answers; none where none runs. */
export async function askNode(path: string, ask: OperatorAsk): Promise<unknown> {
  const socket = await new Promise<Socket | undefined>((resolve) => {
    const opened = connect(path, () => resolve(opened));
    opened.once("error", () => resolve(undefined));
  });
  if (socket === undefined) return undefined;
  socket.end(`${JSON.stringify(ask)}\n`);
  const line = await lineOf(socket, ANSWER_BYTES_MAX);
  const said: unknown = line === "" ? undefined : JSON.parse(line);
  if (isRecord(said) && "result" in said) return said["result"];
  const error = isRecord(said) && isRecord(said["error"]) ? said["error"] : {};
  const code = isNodeErrorCode(error["code"]) ? error["code"] : "OPERATOR_LINK";
  throw new NodeError(code, {
    at: String(error["at"] ?? path),
    what: String(error["what"] ?? "it gave no answer"),
  });
}
