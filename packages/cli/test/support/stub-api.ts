import { createHash } from "node:crypto";
import { appendFileSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { join } from "node:path";
import { readTransaction } from "@touchmark/client";
import { keyFromSeed, signerOf } from "@touchmark/client/keys";
import { bytesToHex, idToText, isRejection, toId, toJson, unpackList } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { decodeTransaction, envelopeSchema, LEDGER_VERSION, registry } from "@touchmark/state";

const ZERO = "00".repeat(32);
const HORIZON = "1800000000000000000";

/** The seed of a key that has no account. */
export const UNREGISTERED_SEED = "01".repeat(32);
const UNREGISTERED_KEY = bytesToHex(
  signerOf(keyFromSeed(Uint8Array.from(Buffer.from(UNREGISTERED_SEED, "hex")))).publicKey,
);

interface Entry {
  readonly txid: string;
  readonly sender: string;
  readonly ops: readonly Readonly<Record<string, unknown>>[];
}

export interface StubOptions {
  /** The ledger is one file in this directory, shared by all stub nodes. */
  readonly directory: string;
  readonly chainId: string;
  readonly peers: number;
  readonly halted?: string | undefined;
}

/** A fake node API for command tests. Each transaction is one block and is final immediately. */
export function stubApi(options: StubOptions): Server {
  return createServer((request, response) => void handle(options, request, response));
}

function ledgerFile({ directory }: StubOptions): string {
  return join(directory, "stub-ledger.txt");
}

function linesOf(options: StubOptions): readonly string[] {
  const file = ledgerFile(options);
  return existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
}

const envelope = envelopeSchema(registry);
const entries = new Map<string, Entry>();

function entryOf(hex: string): Entry {
  const known = entries.get(hex) ?? readEntry(hex);
  entries.set(hex, known);
  return known;
}

function readEntry(hex: string): Entry {
  const bytes = Uint8Array.from(Buffer.from(hex, "hex"));
  const read = decodeTransaction(envelope, nativeHasher, bytes);
  if (isRejection(read)) throw new Error("invalid transaction in the stub ledger");
  const { sender, ops } = toJson(envelope, read) as object as Entry;
  return { txid: bytesToHex(read.txid), sender, ops };
}

function accountsByKey({ directory }: StubOptions): ReadonlyMap<string, string> {
  const devnet = join(directory, "devnet.json");
  if (!existsSync(devnet)) return new Map();
  const { accounts } = JSON.parse(readFileSync(devnet, "utf8")) as { accounts: Record<string, string> };
  const files = readdirSync(join(directory, "keys"));
  return new Map(
    files.map((file) => {
      const { publicKey } = JSON.parse(readFileSync(join(directory, "keys", file), "utf8")) as {
        publicKey: string;
      };
      return [publicKey, accounts[file.replace(".json", "")] ?? ""];
    }),
  );
}

function balanceOf(options: StubOptions, account: string): number {
  const accounts = accountsByKey(options);
  let free = 0;
  for (const { sender, ops } of linesOf(options).map(entryOf)) {
    for (const { kind, to, amount } of ops) {
      if ((kind === "pay.transfer" || kind === "currency.mint") && to === account) free += Number(amount);
      if (kind === "pay.transfer" && accounts.get(sender) === account) free -= Number(amount);
    }
  }
  return free;
}

function blockOf(options: StubOptions, height: number) {
  const lines = linesOf(options).slice(0, height);
  const root = createHash("sha256").update(lines.join()).digest("hex");
  const digests = { blockHash: root, parentBlockHash: ZERO, stateRoot: root, receiptsRoot: ZERO };
  return {
    height,
    epoch: 0,
    ...digests,
    horizon: HORIZON,
    transactionCount: 1,
    eventCount: 1,
    isFinal: true,
  };
}

function findTransaction(options: StubOptions, txid: string) {
  const at = linesOf(options).findIndex((it) => entryOf(it).txid === txid);
  return at < 0 ? undefined : { txid, status: "ok", height: at + 1 };
}

function sendError(response: ServerResponse, status: number, code: string): void {
  response.writeHead(status, { "content-type": "application/problem+json" });
  response.end(JSON.stringify({ code, title: `stub error ${code}` }));
}

async function handle(
  options: StubOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of request) chunks.push(chunk);
  const json = route(options, request.url ?? "", Buffer.concat(chunks));
  if (typeof json === "number")
    return sendError(response, json, json === 404 ? "RECORD_NOT_FOUND" : "BAD_SIGNATURE");
  if (typeof json === "string") response.writeHead(200, { "content-type": "text/event-stream" }).end(json);
  else response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(json));
}

function route(options: StubOptions, url: string, body: Buffer): object | string | number {
  const [path = "", name = ""] = (url.split("?")[0] ?? "").replace("/v1/", "").split("/");
  const height = linesOf(options).length;
  switch (path) {
    case "status":
      return {
        ...{
          chainId: options.chainId,
          genesis: ZERO,
          version: "0.1.0",
          key: ZERO,
          isValidator: true,
          epoch: 0,
        },
        ...{
          finalHeight: height,
          horizon: HORIZON,
          executedHeight: height,
          validators: 4,
          peers: options.peers,
          ...(options.halted !== undefined && { halted: options.halted }),
        },
      };
    case "ledger-versions":
      return {
        active: LEDGER_VERSION,
        modules: [],
        supported: LEDGER_VERSION,
        validators: [],
        readyNeeded: 1,
      };
    case "transactions":
      if (name === "combined") return submitCombined(options, body);
      if (body.length > 0) return submit(options, body);
      return name === "" ? { items: [] } : getTransaction(options, name);
    case "blocks": {
      if (name !== "") return { ...blockOf(options, Number(name)), transactions: [] };
      return { items: linesOf(options).map((_, at) => blockOf(options, at + 1)) };
    }
    case "balances": {
      const balance = { free: balanceOf(options, name), held: 0 };
      return { account: name, items: balance.free === 0 ? [] : [{ currency: "EUR", balance }] };
    }
    case "currencies": {
      const reserves = {
        attested: 0,
        attestedUntil: HORIZON,
        attestor: ACCOUNT,
        minWithdrawal: 0,
        dailyLimit: 0,
      };
      return { items: [{ id: "EUR", record: { issuer: ACCOUNT, decimals: 2, paused: false, ...reserves } }] };
    }
    case "participants": {
      if (name.startsWith("acct1")) return name === ACCOUNT ? 404 : { ...participantOf(ZERO), id: name };
      return /^[0-9a-f]{64}$/.test(name) && name !== UNREGISTERED_KEY ? participantOf(name) : 404;
    }
    case "validators": {
      const record = { participant: ACCOUNT, status: "ACTIVE", since: "1" };
      return { epoch: 0, items: [{ key: ZERO, name: "Acme", isInSet: true, record }] };
    }
    case "overview":
      return {
        ...{ status: route(options, "/v1/status", body), time: HORIZON, mempool: 0 },
        ledger: { active: LEDGER_VERSION, supported: LEDGER_VERSION },
        activity: { step: "5s", items: [] },
        validators: [{ key: ZERO, status: "ACTIVE", isInSet: true, hasRecoveryKey: false }],
      };
    case "peers":
      return { items: [PEER], bans: [{ target: "192.0.2.7", reason: "HANDSHAKE", until: HORIZON }] };
    case "clocks":
      return {
        uncertainty: "900ns",
        time: HORIZON,
        items: [{ key: ZERO, offset: -42, measuredAt: HORIZON, roundTrip: "2ms" }],
      };
    case "events":
      return [1, 2, 3].map((index) => sse(`7.${index}`)).join("");
    default:
      return 404;
  }
}

/** Every key has an account, whose id is derived from the key. */
function participantOf(key: string): object {
  const id = idToText("acct", toId("acct", Uint8Array.from(Buffer.from(key.slice(0, 40), "hex"))));
  const lists = { roles: [], affiliates: [], delegates: [] };
  const counts = { sessionGeneration: 0 };
  return { id, record: { legalDigest: ZERO, country: "DE", key, status: "VERIFIED", ...lists, ...counts } };
}

function getTransaction(options: StubOptions, txid: string): object | number {
  const known = findTransaction(options, txid);
  const timestamps = [{ lane: ZERO, timestamp: "1799999999999000000" }];
  return known === undefined ? 404 : { ...known, index: 0, time: HORIZON, timestamps, events: [] };
}

function countOf(body: Buffer, currency: string): number {
  return entryOf(body.toString("hex")).ops.filter((it) => it["currency"] === currency).length;
}

function submit(options: StubOptions, body: Buffer): object | number {
  const read = readTransaction(Uint8Array.from(body));
  if (isRejection(read)) return 422;
  // Transfers in NONE always fail, and only two in FEW succeed.
  if (countOf(body, "NONE") > 0) return 422;
  const spent = linesOf(options).map((line) => countOf(Buffer.from(line, "hex"), "FEW"));
  if (countOf(body, "FEW") > 0 && spent.filter((count) => count > 0).length >= 2) return 422;
  const txid = bytesToHex(read.txid);
  if (findTransaction(options, txid) === undefined)
    appendFileSync(ledgerFile(options), `${body.toString("hex")}\n`);
  return findTransaction(options, txid) ?? 422;
}

function submitCombined(options: StubOptions, body: Buffer): string {
  const problem = {
    type: "stub",
    title: "stub error",
    status: 422,
    detail: "",
    code: "BAD_SIGNATURE",
    advice: "",
  };
  const results = (unpackList(body) ?? []).map((bytes, index) => {
    const response = submit(options, Buffer.from(bytes));
    return typeof response === "number" ? { index, problem } : { index, response };
  });
  return results.map((it) => `data: ${JSON.stringify(it)}\n\n`).join("");
}

/** An account id with no participant record. */
export const ACCOUNT = "acct1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqmy2f2x";

/** The address contains a terminal escape sequence, as a malicious node might send. */
const PEER = {
  ...{ key: ZERO, address: "\u001b[2Jgone", direction: "inbound", since: "1", bytesIn: 1, bytesOut: 2 },
  ...{ framesIn: 3, framesOut: 4, queuedBytes: 5, framesDropped: 6, wireVersion: 1, score: 60 },
};

function sse(cursor: string): string {
  const json = {
    cursor,
    height: 7,
    time: "5",
    txid: ZERO,
    event: { kind: "currency.paused", currency: "EUR" },
  };
  return `id: ${cursor}\ndata: ${JSON.stringify(json)}\n\n`;
}
