import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { type SubmitResponse, submitResponse } from "@touchmark/api";
import {
  bytesToHex,
  isRejection,
  type Nanos,
  type Prng,
  portableHasher,
  type Txid,
  toJson,
} from "@touchmark/core";
import { readTransaction } from "../src/submission/transaction.ts";

/** Faults that a fake node can inject into a request. */
const FAULTS = [
  "disconnect",
  "acceptAndDisconnect",
  "acceptAndTruncate",
  "busy",
  "acceptAndBusy",
  "htmlPage",
  "otherTxid",
  "acceptAndHang",
  "extraField",
] as const;
type Fault = (typeof FAULTS)[number];

const TICK = 1_000_000_000n;

/**
 * The true state of transactions, whatever the nodes report. Its clock advances with each request and each
 * sleep.
 */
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

  accept(txid: Txid, validUntil: Nanos): void {
    const name = bytesToHex(txid);
    if (this.planned.has(name) || this.executed.has(name) || this.horizon > validUntil) return;
    this.planned.set(name, { due: this.horizon + TICK * BigInt(this.prng.between(10, 50)), validUntil });
  }

  /** Whether a node at this horizon has executed the transaction. */
  hasExecuted(name: string, horizon: bigint): boolean {
    return (this.executedAt.get(name) ?? horizon + 1n) <= horizon;
  }

  knows(txid: Txid): boolean {
    return this.executed.has(bytesToHex(txid)) || this.planned.has(bytesToHex(txid));
  }
}

/** An HTTP node for a `FakeLedger` that injects faults at a given rate. */
export class FakeNode {
  url = "";
  private readonly ledger: FakeLedger;
  private readonly prng: Prng;
  private readonly faultRate: number;
  /** How far the node lags the chain, and how far its clock runs ahead. */
  private readonly lag: bigint;
  private readonly ahead: bigint;
  private readonly accepted = new Map<string, Nanos>();
  private readonly silent = new Set<ServerResponse>();
  private readonly server = createServer((request, response) => void this.handle(request, response));

  constructor(ledger: FakeLedger, prng: Prng, faultRate: number) {
    this.ledger = ledger;
    this.prng = prng;
    this.faultRate = faultRate;
    this.lag = faultRate === 0 ? 0n : TICK * BigInt(prng.between(0, 30));
    this.ahead = faultRate === 0 ? 0n : TICK * BigInt(prng.between(0, 60));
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
    const chunks: Uint8Array[] = [];
    for await (const chunk of request) chunks.push(chunk);
    this.ledger.tick();
    const fault = this.prng.chance(this.faultRate) ? this.prng.pick(FAULTS) : undefined;
    const body = Buffer.concat(chunks);
    this.submit(body, response, fault);
  }

  private get horizon(): bigint {
    return this.ledger.horizon - this.lag;
  }

  private submit(body: Uint8Array, response: ServerResponse, fault: Fault | undefined): void {
    const transaction = readTransaction(Uint8Array.from(body));
    if (isRejection(transaction)) return this.respondError(response, 422, "NO_TRANSACTION");
    const { txid, validUntil } = transaction;
    const isAccepted =
      fault === undefined || fault.startsWith("acceptAnd") || fault === "extraField" || fault === "otherTxid";
    const name = bytesToHex(txid);
    // Only this node's clock has passed `validUntil`, so another node may still accept the transaction.
    const isLate = this.ledger.horizon + this.ahead > validUntil && this.horizon <= validUntil;
    if (isLate && !this.ledger.hasExecuted(name, this.horizon) && !this.accepted.has(name)) {
      this.respond(response, 422, { code: "OUTSIDE_WINDOW", title: "not valid now" }, fault);
      return;
    }
    if (isAccepted) {
      this.accepted.set(bytesToHex(txid), validUntil);
      this.ledger.accept(txid, validUntil);
    }
    this.respond(response, 200, this.submitResult(txid), fault);
  }

  private submitResult(txid: Txid) {
    const result: SubmitResponse = {
      txid,
      status: this.statusOf(txid),
      height: undefined,
      failure: undefined,
    };
    return toJson(submitResponse, result);
  }

  private statusOf(txid: Txid): SubmitResponse["status"] {
    const name = bytesToHex(txid);
    if (this.ledger.hasExecuted(name, this.horizon)) return "ok";
    const validUntil = this.accepted.get(name);
    return validUntil !== undefined && this.horizon > validUntil && !this.ledger.knows(txid)
      ? "expired"
      : "received";
  }

  private respondError(response: ServerResponse, status: number, code: string): void {
    this.respond(response, status, { code, title: code }, undefined);
  }

  private respond(response: ServerResponse, status: number, json: unknown, fault: Fault | undefined): void {
    const type = status < 400 ? "application/json" : "application/problem+json";
    const text = JSON.stringify(json);
    switch (fault) {
      case "disconnect":
      case "acceptAndDisconnect":
        response.destroy();
        return;
      case "acceptAndTruncate":
        response.writeHead(status, { "content-type": type, "content-length": text.length });
        response.write(text.slice(0, text.length / 2), () => response.destroy());
        return;
      case "busy":
      case "acceptAndBusy":
        response.writeHead(503, { "content-type": "application/problem+json", "retry-after": "0" });
        response.end(JSON.stringify({ code: "NODE_BUSY", title: "busy" }));
        return;
      case "htmlPage":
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
      case "acceptAndHang":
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

export function statusJson(horizon: bigint) {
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
