/** Sends transfers to the validators of `bench/cometbft`, which defines the ports and the waiting requests. */
import type { Signer } from "@touchmark/core";
import { atTurn } from "../figure.ts";
import { bodyOf, HttpClient } from "../net/http-client.ts";
import type { Driver, Send } from "../net/method.ts";
import type { Application } from "./applications.ts";
import { payeeOf } from "./balances.ts";

const [RPC_PORT_OFFSET, WAIT_PORT_OFFSET] = [2, 3];
/** The batch number of single transfers. */
const NO_BATCH = 0;
/** A JSON-RPC error, or a result with a code other than 0. */
const REJECTION = /"error"|"code": ?[1-9]/;

interface CommitResponse {
  readonly result: { readonly height: string };
}

export interface Account {
  readonly signer: Signer;
  readonly address: string;
}

async function get(client: HttpClient, path: string): Promise<string> {
  return bodyOf(await client.send(client.encodeGet(path)));
}

export class CometDriver implements Driver {
  private readonly application: Application;
  private readonly clients: readonly { readonly rpc: HttpClient; readonly waits: HttpClient }[];
  private readonly accounts: readonly Account[];
  private readonly killed = new Set<number>();
  private batches = NO_BATCH;
  private signed = 0;
  /** Includes every final transfer. */
  private finalHeight = 0;

  constructor(application: Application, ports: readonly number[], accounts: readonly Account[]) {
    this.application = application;
    this.accounts = accounts;
    this.clients = ports.map((it) => ({
      rpc: new HttpClient(it + RPC_PORT_OFFSET),
      waits: new HttpClient(it + WAIT_PORT_OFFSET),
    }));
  }

  async ready(): Promise<void> {
    await this.getFromAll("/ready");
  }

  async readBalances(): Promise<readonly number[]> {
    await this.getFromAll(`/height?min=${this.finalHeight}`);
    const [balances = "", ...others] = await this.getFromAll("/balances");
    if (others.some((it) => it !== balances))
      throw new Error(`The validators of ${this.application.name} have different balances.`);
    return JSON.parse(balances);
  }

  /** Later reads omit this validator. */
  noteKilled(node: number): void {
    this.killed.add(node);
  }

  async readProposer(): Promise<number> {
    return Number(await this.getFromFirst("/proposer"));
  }

  async readFailedRounds(): Promise<number> {
    return Math.max(...(await this.getFromAll("/failed-rounds")).map(Number));
  }

  readTimeouts(): Promise<string> {
    return this.getFromFirst("/timeouts");
  }

  prepareBatch(numbers: readonly number[], turn: number): Send {
    const { rpc, waits } = atTurn(this.clients, turn);
    const batch = ++this.batches;
    const submit = this.prepareCalls(rpc, "broadcast_tx_sync", numbers, batch);
    return async () => {
      await submit();
      this.noteFinal(await get(waits, `/committed?batch=${batch}&count=${numbers.length}`));
    };
  }

  prepareOne(number: number, wait: "final" | "proof"): Send {
    const { rpc, waits } = atTurn(this.clients, number);
    const submit = this.prepareCalls(rpc, "broadcast_tx_commit", [number], NO_BATCH);
    return async () => {
      const { result }: CommitResponse = JSON.parse(await submit());
      if (wait === "proof") await get(waits, `/proof?height=${result.height}`);
      this.noteFinal(result.height);
    };
  }

  private prepareCalls(
    rpc: HttpClient,
    method: string,
    numbers: readonly number[],
    batch: number,
  ): () => Promise<string> {
    const calls = numbers.map((it, id) => ({
      jsonrpc: "2.0",
      id,
      method,
      params: { tx: this.sign(it, batch) },
    }));
    const request = rpc.encodePost("/", "application/json", Buffer.from(JSON.stringify(calls)));
    return async () => {
      const body = bodyOf(await rpc.send(request));
      if (REJECTION.test(body)) throw new Error(`${this.application.name} rejected a transfer: ${body}`);
      return body;
    };
  }

  private sign(number: number, batch: number): string {
    const { length } = this.accounts;
    const payer = atTurn(this.accounts, number);
    const transfer = {
      signer: payer.signer,
      account: number % length,
      nonce: this.signed++,
      from: payer.address,
      to: atTurn(this.accounts, payeeOf(number, length)).address,
      batch,
    };
    return this.application.sign(transfer).toString("base64");
  }

  private noteFinal(height: string): void {
    this.finalHeight = Math.max(this.finalHeight, Number(height));
  }

  private get running(): readonly HttpClient[] {
    return this.clients.filter((_, node) => !this.killed.has(node)).map((it) => it.waits);
  }

  private getFromFirst(path: string): Promise<string> {
    return get(atTurn(this.running, 0), path);
  }

  private getFromAll(path: string): Promise<readonly string[]> {
    return Promise.all(this.running.map((it) => get(it, path)));
  }
}
