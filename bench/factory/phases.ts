/** The phases of the factory benchmark. Each prints its results when it ends. */
import { execFile } from "node:child_process";
import { randomInt } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { Api, type Fetch } from "@touchmark/client";
import { nativeSigner, nodeFetch } from "@touchmark/client/native";
import { type Id, idToText, type SecretKey } from "@touchmark/core";
import { type Actors, apiUrl, CURRENCY, PREFIXES } from "@touchmark/devnet";
import {
  type Companies,
  completeDelivery,
  connectCompanies,
  type Delivery,
  deliverySteps,
  importSampleParts,
  passportResult,
  randomPiece,
  recallAndWatch,
  setUpLine,
} from "@touchmark/devnet/series";
import { purchaseOrders, stateUsage } from "@touchmark/state";
import { atTurn } from "../figure.ts";
import { timeTransfers } from "./transfers.ts";

export const FULL_SIZE = {
  parts: 50_000,
  batches: 100,
  pieces: 10_000,
  perPallet: 1_000,
  transfers: 100_000,
};
export const SMALL_SIZE = { parts: 100, batches: 2, pieces: 1_000, perPallet: 100, transfers: 200 };
type Size = typeof FULL_SIZE;

const BATCHES_IN_FLIGHT = 8;
const BYTES_PER_PIECE_MAX = 20;
const LABEL_RATIO_MAX = 100;
const TIMEOUT_MS = 120_000;
const TOO_MANY_REQUESTS = 429;
const BUYER = "cy";
const ROOT = join(import.meta.dirname, "../..");
const LABELS_FILE = join(ROOT, "out/factory-labels.pdf");

async function timed<T>(work: () => Promise<T>): Promise<{ readonly result: T; readonly seconds: number }> {
  const startedAt = performance.now();
  const result = await work();
  return { result, seconds: (performance.now() - startedAt) / 1_000 };
}

function format(value: number): string {
  return value.toLocaleString("en", { maximumFractionDigits: 2 });
}

export class FactoryRun {
  private readonly actors: Actors;
  private readonly size: Size;
  private readonly companies: Companies;
  /** Since the last report. A refusal that a task does not wait for ends the run instead. */
  private throttled = { waits: 0, requests: 0 };
  private hasMissed = false;

  private constructor(actors: Actors, size: Size, keys: Readonly<Record<keyof Companies, SecretKey>>) {
    this.actors = actors;
    this.size = size;
    const { devnet, trusted, signal } = actors;
    const fetch: Fetch = async (url, options) => {
      const response = await nodeFetch(url, options);
      if (response.status === TOO_MANY_REQUESTS) this.throttled.requests++;
      return response;
    };
    this.companies = connectCompanies((company) => {
      const key = nativeSigner(keys[company]);
      const options = { credentials: { signer: key }, fetch, timeoutMs: TIMEOUT_MS };
      return {
        apis: devnet.keys.map((_, node) => new Api({ url: apiUrl(devnet, node), ...options })),
        key,
        trusted,
        signal,
        timeoutMs: TIMEOUT_MS,
        onProgress: ({ message }) => {
          if (message.endsWith("to refill")) this.throttled.waits++;
        },
      };
    });
  }

  static async connect(actors: Actors, size: Size): Promise<FactoryRun> {
    return new FactoryRun(actors, size, {
      supplier: await actors.secret("sue"),
      maker: await actors.secret("mia"),
      buyer: await actors.secret(BUYER),
    });
  }

  /** Returns whether every target was met. */
  async runPhases(): Promise<boolean> {
    const { supplier, buyer } = this.companies;
    await this.importParts();
    const { line, deliveries, seconds } = await this.produce();
    await this.compareWithTransfers(seconds);
    const { lot } = atTurn(deliveries, randomInt(deliveries.length));
    const { serial, token } = await randomPiece(buyer, lot);
    const outsider = await this.actors.as("bob");
    const before = await passportResult(outsider, token);
    this.report("passport", `piece ${serial} is ${before}`, before === "verified");
    await this.printLabels(lot, serial);
    const after = await timed(() => recallAndWatch(supplier, line.rawBatch, outsider, token));
    const text = `piece ${serial} is ${after.result}, ${format(after.seconds)} s after its raw material`;
    this.report("recall", text, after.result === "recalled");
    return !this.hasMissed;
  }

  private async importParts(): Promise<void> {
    const { result, seconds } = await timed(() => importSampleParts(this.companies.maker, this.size.parts));
    this.report("import", `${format(result)} parts in ${format(seconds)} s`, result === this.size.parts);
    this.reportThrottling();
  }

  private async produce() {
    const { batches, pieces, perPallet } = this.size;
    const bytesBefore = await this.stateBytes();
    const shape = { pieces, perPallet, prefix: PREFIXES.mia };
    const line = await setUpLine(this.companies, shape, { batches, currency: CURRENCY });
    const deliveries: Delivery[] = [];
    let started = 0;
    const deliver = async () => {
      while (started++ < batches)
        deliveries.push(await completeDelivery(deliverySteps(this.companies, line)));
    };
    const { seconds } = await timed(() => Promise.all(Array.from({ length: BATCHES_IN_FLIGHT }, deliver)));
    const order = await this.companies.buyer.require(purchaseOrders, line.pins.purchase);
    const received = order.lines.reduce((sum, it) => sum + it.received, 0);
    const pallets = deliveries.reduce((sum, it) => sum + it.pallets, 0);
    this.report(
      "pieces",
      `${format(received)} made in ${batches} batches, shipped on ${format(pallets)} pallets and received in ${format(seconds)} s`,
      received === batches * pieces && received === pallets * perPallet,
    );
    this.reportThrottling();
    const bytes = ((await this.stateBytes()) - bytesBefore) / received;
    const text = `${format(bytes)} bytes per piece (target: at most ${BYTES_PER_PIECE_MAX})`;
    this.report("state", text, bytes <= BYTES_PER_PIECE_MAX);
    return { line, deliveries, seconds };
  }

  /** L-56: the state that the three companies have added. */
  private async stateBytes(): Promise<number> {
    let bytes = 0;
    for (const client of Object.values(this.companies))
      bytes += (await client.get(stateUsage, { account: await client.me() })) ?? 0;
    return bytes;
  }

  private async compareWithTransfers(piecesSeconds: number): Promise<void> {
    const { transfers } = this.size;
    const seconds = await timeTransfers(this.actors, transfers);
    this.report(
      "transfers",
      `${format(transfers)} in ${format(seconds)} s; the pieces took ${format(piecesSeconds / seconds)} times as long (target at full size: under 1)`,
      this.size !== FULL_SIZE || piecesSeconds < seconds,
    );
  }

  private async printLabels(lot: Id<"lot">, serial: string): Promise<void> {
    const { devnet, signal } = this.actors;
    const command = [join(ROOT, "scripts/touchmark.ts"), "production", "label", idToText("lot", lot)];
    command.push("--out", LABELS_FILE, "--as", BUYER, "--home", devnet.directory);
    command.push("--node", apiUrl(devnet, 0));
    const print = async (...flags: readonly string[]) => {
      rmSync(LABELS_FILE, { force: true });
      const run = () => promisify(execFile)(process.execPath, [...command, ...flags], { signal });
      return (await timed(run)).seconds;
    };
    mkdirSync(dirname(LABELS_FILE), { recursive: true });
    // The first command fills the compile cache, which would make the baseline too slow.
    await print("--serial", serial);
    const [one, all] = [await print("--serial", serial), await print()];
    this.report(
      "labels",
      `1 in ${format(one)} s, ${format(this.size.pieces)} in ${format(all)} s: ${format(all / one)} times as long (target: under ${LABEL_RATIO_MAX}); saved as ${LABELS_FILE}`,
      all / one < LABEL_RATIO_MAX,
    );
  }

  private reportThrottling(): void {
    const { waits, requests } = this.throttled;
    const text = `${waits} waits for a budget or quota, ${requests} rate-limited requests`;
    this.report("throttling", text, waits + requests === 0);
    this.throttled = { waits: 0, requests: 0 };
  }

  private report(phase: string, text: string, isMet: boolean): void {
    this.hasMissed ||= !isMet;
    console.log(`${phase.padEnd(12)}${text}${isMet ? "" : "  MISSED"}`);
  }
}
