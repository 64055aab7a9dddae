/** Sends the transfers of a `Load` with the minimal client. */
import { setTimeout as sleep } from "node:timers/promises";
import { BYTES_TYPE } from "@touchmark/api";
import { bytesToHex, packList } from "@touchmark/core";
import { atTurn } from "../figure.ts";
import { bodyOf, HttpClient } from "./http-client.ts";
import { BUSY_MS, type Load, type MakeTransaction } from "./load.ts";
import type { Driver, Send } from "./method.ts";

/** Not final yet, too many requests, and busy. */
const RETRY_STATUSES: ReadonlySet<number> = new Set([202, 429, 503]);
/** Two minutes, so that a halted node fails the benchmark. */
const RETRIES_MAX = 600;

interface Result {
  readonly status: string;
}

async function sendWithRetries(client: HttpClient, request: Uint8Array): Promise<string> {
  for (let retries = 0; ; retries++) {
    const response = await client.send(request);
    if (!RETRY_STATUSES.has(response.status) || retries === RETRIES_MAX) return bodyOf(response);
    await sleep(BUSY_MS);
  }
}

function checkSuccess(result: Result | undefined): void {
  if (result?.status !== "ok") throw new Error(`A transfer failed: ${JSON.stringify(result)}`);
}

function encodeBatch(client: HttpClient, transfers: readonly Uint8Array[]): Send {
  const request = client.encodePost("/v1/transactions/batch?wait=final", BYTES_TYPE, packList(transfers));
  return async () => {
    const results: readonly Result[] = JSON.parse(await sendWithRetries(client, request)).transactions;
    const pending: Uint8Array[] = [];
    for (const [at, transfer] of transfers.entries()) {
      const result = results[at];
      if (result?.status === "busy" || result?.status === "received") pending.push(transfer);
      else checkSuccess(result);
    }
    if (pending.length === 0) return;
    await sleep(BUSY_MS);
    await encodeBatch(client, pending)();
  };
}

export function driverOf(load: Load, make: MakeTransaction = (number) => load.transfer(number)): Driver {
  const clients = load.apis.map((it) => new HttpClient(Number(new URL(it.url).port)));
  return {
    prepareBatch: (numbers, turn) =>
      encodeBatch(
        atTurn(clients, turn),
        numbers.map((it) => make(it).bytes),
      ),
    prepareOne(number, wait) {
      const client = atTurn(clients, number);
      const { bytes, txid } = make(number);
      const submission = client.encodePost("/v1/transactions?wait=final", BYTES_TYPE, bytes);
      const proof = client.encodeGet(`/v1/proofs/receipts/${bytesToHex(txid)}`);
      return async () => {
        checkSuccess(JSON.parse(await sendWithRetries(client, submission)));
        if (wait === "proof") await sendWithRetries(client, proof);
      };
    },
  };
}
