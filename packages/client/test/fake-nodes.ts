import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import {
  bytesToHex,
  isRejection,
  must,
  type Nanos,
  type Prng,
  portableHasher,
  type Txid,
  toJson,
  toTxid,
} from "@touchmark/core";
import { readTransaction, type SubmitAnswer, submitAnswer } from "../src/index.ts";

/** How one request is treated. */
const MISDEEDS = [
  "cut",
  "takeAndCut",
  "takeAndHalf",
  "busy",
  "takeAndBusy",
  "page",
  "otherTxid",
  "takeAndSilence",
  "extraField",
] as const;
type Misdeed = (typeof MISDEEDS)[number];

const TICK = 1_000_000_000n;

/** What really happens to transactions, whoever is told what of it. Its time moves with each request and each pause. */
export class FakeLedger {
  horizon = 1_800_000_000_000_000_000n;
  readonly executed = new Map<string, number>();
  private readonly executedAt = new Map<string, bigint>();
  private readonly planned = new Map<string, { readonly due: bigint; readonly validUntil: Nanos }>();
  private readonly prng: Prng;

  constructor(prng: Prng) {
    this.prng = prng;
  }

  tick(ticks = 1): void {
    this.horizon += TICK * BigInt(ticks);
    for (const [name, { due, validUntil }] of this.planned) {
      if (due > this.horizon) continue;
      this.planned.delete(name);
      if (due > validUntil) continue;
      this.executed.set(name, (this.executed.get(name) ?? 0) + 1);
      this.executedAt.set(name, due);
    }
  }

  take(txid: Txid, validUntil: Nanos): void {
    const name = bytesToHex(txid);
    if (this.planned.has(name) || this.executed.has(name) || this.horizon > validUntil) return;
    this.planned.set(name, { due: this.horizon + TICK * BigInt(this.prng.between(10, 50)), validUntil });
  }

  /** Whether a node that has executed so far has it in a block. */
  hasExecuted(name: string, horizon: bigint): boolean {
    return (this.executedAt.get(name) ?? horizon + 1n) <= horizon;
  }

  knows(txid: Txid): boolean {
    return this.executed.has(bytesToHex(txid)) || this.planned.has(bytesToHex(txid));
  }
}

/** One node of the ledger, over real HTTP, which misbehaves as often as it is told to. */
export class FakeNode {
  url = "";
  private readonly ledger: FakeLedger;
  private readonly prng: Prng;
  private readonly evil: number;
  /** How far it is behind the chain, and how far its clock is ahead of it. */
  private readonly lag: bigint;
  private readonly ahead: bigint;
  private readonly held = new Map<string, Nanos>();
  private readonly silent = new Set<ServerResponse>();
  private readonly server = createServer((request, response) => void this.handle(request, response));

  constructor(ledger: FakeLedger, prng: Prng, evil: number) {
    this.ledger = ledger;
    this.prng = prng;
    this.evil = evil;
    this.lag = evil === 0 ? 0n : TICK * BigInt(prng.between(0, 30));
    this.ahead = evil === 0 ? 0n : TICK * BigInt(prng.between(0, 60));
  }

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
    const address = this.server.address();
    this.url = `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of request) pieces.push(piece);
    this.ledger.tick();
    const misdeed = this.prng.chance(this.evil) ? this.prng.pick(MISDEEDS) : undefined;
    const body = Buffer.concat(pieces);
    if (request.method === "POST") this.submit(body, response, misdeed);
    else if (request.url === "/v1/status") this.say(response, 200, STATUS(this.horizon), misdeed);
    else this.look(must(request.url, "a path"), response, misdeed);
  }

  private get horizon(): bigint {
    return this.ledger.horizon - this.lag;
  }

  private submit(body: Uint8Array, response: ServerResponse, misdeed: Misdeed | undefined): void {
    const transaction = readTransaction(Uint8Array.from(body));
    if (isRejection(transaction)) return this.problem(response, 422, "NO_TRANSACTION");
    const { txid, validUntil } = transaction;
    const isTaken =
      misdeed === undefined ||
      misdeed.startsWith("takeAnd") ||
      misdeed === "extraField" ||
      misdeed === "otherTxid";
    const name = bytesToHex(txid);
    const isOver =
      this.ledger.horizon + this.ahead > validUntil && !this.ledger.hasExecuted(name, this.horizon);
    if (isOver && !this.held.has(bytesToHex(txid))) {
      this.say(response, 422, { code: "OUTSIDE_WINDOW", title: "not valid now" }, misdeed);
      return;
    }
    if (isTaken) {
      this.held.set(bytesToHex(txid), validUntil);
      this.ledger.take(txid, validUntil);
    }
    this.say(response, 200, this.answerOf(txid), misdeed);
  }

  private answerOf(txid: Txid) {
    const answer: SubmitAnswer = { txid, status: this.statusOf(txid), height: undefined, failure: undefined };
    return toJson(submitAnswer, answer);
  }

  private statusOf(txid: Txid): SubmitAnswer["status"] {
    const name = bytesToHex(txid);
    if (this.ledger.hasExecuted(name, this.horizon)) return "ok";
    const validUntil = this.held.get(name);
    return validUntil !== undefined && this.horizon > validUntil && !this.ledger.knows(txid)
      ? "expired"
      : "received";
  }

  private look(path: string, response: ServerResponse, misdeed: Misdeed | undefined): void {
    const hex = path.slice(path.lastIndexOf("/") + 1);
    const txid = toTxid(Uint8Array.from(Buffer.from(hex, "hex")));
    const isKnown = this.ledger.hasExecuted(hex, this.horizon) || this.held.has(hex);
    if (!isKnown) return this.say(response, 404, { code: "TRANSACTION_UNKNOWN", title: "unknown" }, misdeed);
    const json = { txid: hex, status: this.statusOf(txid), timestamps: [], events: [] };
    this.say(response, 200, json, misdeed);
  }

  private problem(response: ServerResponse, status: number, code: string): void {
    this.say(response, status, { code, title: code }, undefined);
  }

  private say(response: ServerResponse, status: number, json: unknown, misdeed: Misdeed | undefined): void {
    const type = status < 400 ? "application/json" : "application/problem+json";
    const text = JSON.stringify(json);
    switch (misdeed) {
      case "cut":
      case "takeAndCut":
        response.destroy();
        return;
      case "takeAndHalf":
        response.writeHead(status, { "content-type": type, "content-length": text.length });
        response.write(text.slice(0, text.length / 2), () => response.destroy());
        return;
      case "busy":
      case "takeAndBusy":
        response.writeHead(503, { "content-type": "application/problem+json", "retry-after": "0" });
        response.end(JSON.stringify({ code: "NODE_BUSY", title: "busy" }));
        return;
      case "page":
        response
          .writeHead(200, { "content-type": "text/html" })
          .end("<h1>Welcome to the hotel's network</h1>");
        return;
      case "otherTxid":
        response.writeHead(200, { "content-type": "application/json" });
        response.end(
          JSON.stringify({ txid: bytesToHex(portableHasher.sha256(new Uint8Array(1))), status: "ok" }),
        );
        return;
      case "takeAndSilence":
        this.silent.add(response);
        return;
      case "extraField":
        response.writeHead(200, { "content-type": "application/json" });
        response.end(JSON.stringify({ ...(json as object), surprise: 1 }));
        return;
      default:
        response.writeHead(status, { "content-type": type }).end(text);
    }
  }
}

const DIGEST = "00".repeat(32);

export function STATUS(horizon: bigint) {
  return {
    chainId: "story-0011223344556677",
    genesis: DIGEST,
    version: "0.1.0",
    key: DIGEST,
    isValidator: true,
    epoch: 0,
    finalHeight: 7,
    horizon: String(horizon),
    executedHeight: 7,
    validators: 4,
    peers: 3,
  };
}
