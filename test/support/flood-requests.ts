/** The expensive requests of each endpoint, and the data that makes them expensive, for `pnpm bench flood`. */
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  BATCH_MAX,
  batchRequest,
  COMBINED_MAX,
  createToken,
  type Endpoint,
  EXCERPT_ENTRIES_MAX,
  envelope,
  excerptKeys,
  getChallenge,
  getEntryProofs,
  MAILBOX_PAGE_MAX,
  mailboxQueryDigest,
  queryMailbox,
  signedQuery,
  storeMessage,
  submitBatch,
  submitCombined,
  submitRequest,
  submitTransaction,
  tokenRequest,
  UPLOAD_CHUNK_BYTES,
  uploadChunk,
  uploadChunkDigest,
  urlOf,
} from "@touchmark/api";
import { op, Submitter, TransactionBuilder } from "@touchmark/client";
import { bytesSource, encryptSerials } from "@touchmark/client/files";
import {
  Amount,
  bytesToHex,
  idToText,
  must,
  Quantity,
  type Schema,
  toDigest,
  toJson,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { Route } from "@touchmark/services/api/router";
import {
  OPS_MAX,
  PIECES_MAX,
  PieceTree,
  participants,
  pieceSecret,
  SERIAL_BYTES_MAX,
  storeKey,
  tokenToText,
} from "@touchmark/state";
import { storeFile } from "@touchmark/tasks/files";
import { resolveVersion } from "@touchmark/tasks/internal";
import { findKeyring, postMessage, sealMessage } from "@touchmark/tasks/internal/messages";
import { casesOf } from "./access-cases.ts";
import { OPERATOR, type World, type WorldDevnet } from "./access-world.ts";
import { idOf } from "./ids.ts";

export interface FloodRequest {
  /** The default is POST for a request with a body, and otherwise GET. */
  readonly method?: string;
  readonly path: string;
  /** Paths that the flood uses in turn, so that no cache can hold all their results. */
  readonly rotation?: readonly string[];
  readonly headers: Readonly<Record<string, string>>;
  /** JSON, which costs more to parse than raw bytes. */
  readonly body?: Buffer;
  /** The status that shows that the request reached the expensive work. */
  readonly status?: number;
}

const ATTACKER = "cy";
/** Together they fill the largest page of a digital thread. */
const NOTE_TRANSACTIONS = 16;
const FILE_BYTES = 4 * UPLOAD_CHUNK_BYTES;
/** A page of these fits the quota of one conversation. */
const MESSAGE_BYTES = 1_024;
/** `BATCH_MAX` transactions of this length nearly fill a batch. */
const BATCH_OPS = 56;
const VARIANTS_MAX = 4;
/** One more than a node caches. */
const LISTED_BATCHES = 5;
const MAKER = "mia";
const UNSET_IMPORT_FIELDS = {
  bestBefore: undefined,
  licence: undefined,
  maxPerUnit: undefined,
  reference: undefined,
  supplier: undefined,
  producedAt: undefined,
};

/** A batch of the maker with the longest list of serial numbers that the ledger allows. */
export interface ListedBatch {
  readonly part: string;
  readonly number: string;
  readonly lot: string;
  readonly token: string;
  serialAt(position: number): string;
}

export async function addListedBatches(devnet: WorldDevnet): Promise<readonly ListedBatch[]> {
  const [maker, part] = [await devnet.actors.as(MAKER), "FLOOD-PIN"];
  await devnet.attempt(`part create ${part} --as ${MAKER} --yes`);
  const { id: version } = await resolveVersion(maker, part);
  const batches: ListedBatch[] = [];
  for (let at = 0; at < LISTED_BATCHES; at++) {
    const [number, seed] = [`FLOOD-${at}`, toDigest(new Uint8Array(randomBytes(32)))];
    const serialAt = (position: number) =>
      `${number}-${PIECES_MAX * 2 + position}`.padStart(SERIAL_BYTES_MAX, "S");
    const serials = Array.from({ length: PIECES_MAX }, (_, position) => serialAt(position));
    const source = bytesSource(await encryptSerials(nativeHasher, seed, serials));
    const { id: file } = await storeFile(maker, { source, name: "serials.bin", isPublic: true });
    const { root } = new PieceTree(nativeHasher, seed, serials);
    const pieces = { seed, root, serials: { kind: "list", file } } as const;
    const row = {
      version,
      quantity: Quantity.of(PIECES_MAX),
      number,
      isQuarantined: false,
      pieces,
      ...UNSET_IMPORT_FIELDS,
    };
    const receipt = await maker.submit("flood", at, () => op("lot.import", { rows: [row] }));
    const { lot } = receipt.event("batch.made");
    const token = tokenToText({ batch: lot, position: 0, secret: pieceSecret(nativeHasher, seed, 0) });
    batches.push({ part, number, lot: idToText("lot", lot), token, serialAt });
  }
  return batches;
}

/** The maker's requests that read lists of serial numbers, by endpoint. */
function listReads(world: World, batches: readonly ListedBatch[]): Record<string, readonly string[]> {
  const owner = world.account(MAKER);
  return {
    "GET /v1/pieces/{token}": batches.map((it) => `/v1/pieces/${it.token}`),
    "GET /v1/lots/{id}/pieces": batches.map((it) => `/v1/lots/${it.lot}/pieces`),
    "GET /v1/serials": [`/v1/serials?owner=${owner}`],
    "GET /v1/search/serials": [`/v1/search/serials?owner=${owner}&serial=absent`],
  };
}

export function nameOf({ method, path }: Pick<Endpoint, "method" | "path">): string {
  return `${method} ${path}`;
}

function draftOf({ actors }: WorldDevnet) {
  const body = { kind: "text", text: "x".repeat(MESSAGE_BYTES) } as const;
  return { topic: { kind: "enquiry" }, to: actors.account("mia"), body } as const;
}

/** Returns the paths that read the new data, by endpoint. */
async function addLargeData(devnet: WorldDevnet, world: World): Promise<Record<string, string>> {
  const client = await devnet.actors.as(ATTACKER);
  const builder = new TransactionBuilder({
    chainId: world.chainId,
    signer: await devnet.actors.signer("mia"),
  });
  const unit = must((await world.list("units", ATTACKER))[0], "a unit");
  const note = op("unit.note", { unit: idOf("unit", unit), digest: ZERO_DIGEST, corrects: undefined });
  const notes = Array.from({ length: NOTE_TRANSACTIONS }, () =>
    builder.build(...Array.from({ length: OPS_MAX }, () => note)),
  );
  for (const transaction of notes) {
    const outcome = await new Submitter({ apis: [client.api] }).submit(transaction);
    if (outcome.kind !== "ok") throw new Error(`cannot add notes: ${JSON.stringify(outcome)}`);
  }
  for (let sent = 0; sent < MAILBOX_PAGE_MAX; sent++) await postMessage(client, draftOf(devnet));
  const path = join(devnet.home, "large.bin");
  writeFileSync(path, randomBytes(FILE_BYTES));
  const { file } = JSON.parse((await devnet.attempt(`file create ${path} --as ${ATTACKER} --json`)).out);
  const txid = bytesToHex(must(notes[0], "a transaction").txid);
  return {
    "GET /v1/files/{id}/content": `/v1/files/${file}/content`,
    "GET /v1/transactions": "/v1/transactions",
    "GET /v1/transactions/{txid}": `/v1/transactions/${txid}`,
    "GET /v1/proofs/receipts/{txid}": `/v1/proofs/receipts/${txid}`,
    "GET /v1/proofs/events": `/v1/proofs/events?from=${world.height}`,
  };
}

/** Each body is built just before its flood, because transactions and challenges expire. */
async function postRequests(devnet: WorldDevnet, world: World) {
  const [client, signer] = [await devnet.actors.as(ATTACKER), await devnet.actors.signer(ATTACKER)];
  const [me, key] = [await client.me(), signer.publicKey];
  const headers = { ...world.credentials(ATTACKER), "content-type": "application/json" };
  const post = <T>(endpoint: Endpoint, schema: Schema<T>, make: () => T | Promise<T>, status = 200) => {
    const body = async () => Buffer.from(JSON.stringify(toJson(schema, await make())));
    return [
      nameOf(endpoint),
      async () => ({ path: endpoint.path, headers, status, body: await body() }),
    ] as const;
  };
  // This signature is well formed, so only a full verification rejects it.
  const signature = signer.sign(ZERO_DIGEST);
  const forger = new TransactionBuilder({
    chainId: world.chainId,
    signer: { ...signer, sign: () => signature },
  });
  const transfer = op("pay.transfer", { to: me, currency: "EUR", amount: Amount.of(1) });
  const forged = (length: number) => forger.build(...Array.from({ length }, () => transfer)).bytes;
  const accounts = must(world.ids.get("participants"), "participants");
  const keyAt = (at: number) =>
    storeKey(participants, idOf("acct", must(accounts[at % accounts.length], "an id")));
  const upload = () => {
    const chunk = {
      file: idOf("file", world.encrypted.file),
      offset: 0,
      bytes: new Uint8Array(UPLOAD_CHUNK_BYTES),
    };
    const path = urlOf(uploadChunk, {
      id: chunk.file,
      key,
      signature: signer.sign(uploadChunkDigest(client, chunk)),
    });
    // The node hashes and verifies the chunk before it finds that the file is smaller.
    return {
      path,
      headers,
      status: 413,
      body: Buffer.from(JSON.stringify({ bytes: bytesToHex(chunk.bytes) })),
    };
  };
  return new Map<string, () => FloodRequest | Promise<FloodRequest>>([
    post(
      createToken,
      tokenRequest,
      async () => ({ challenge: (await client.api.call(getChallenge)).challenge, key, signature }),
      403,
    ),
    post(submitTransaction, submitRequest, () => ({ transaction: forged(OPS_MAX) }), 422),
    post(submitBatch, batchRequest, () => ({
      transactions: Array.from({ length: BATCH_MAX }, () => forged(BATCH_OPS)),
    })),
    post(submitCombined, batchRequest, () => ({
      transactions: Array.from({ length: COMBINED_MAX }, () => forged(1)),
    })),
    post(getEntryProofs, excerptKeys, () =>
      Array.from({ length: EXCERPT_ENTRIES_MAX }, (_, at) => keyAt(at)),
    ),
    post(storeMessage, envelope, () => sealMessage(client, draftOf(devnet))),
    post(queryMailbox, signedQuery, async () => {
      const filter = { kinds: ["enquiry"], id: undefined, peer: undefined, before: undefined } as const;
      const query = { ...filter, mailbox: me, reader: me, signedAt: client.now(), withBoxes: true };
      const { current } = must(await findKeyring(client), "a message key");
      return { query, signature: current.signer.sign(mailboxQueryDigest(client, query)) };
    }),
    [nameOf(uploadChunk), upload],
  ]);
}

function withLargestPage({ query }: Route, path: string): string {
  const limit = query["limit"]?.schema["maximum"];
  return limit === undefined ? path : `${path}${path.includes("?") ? "&" : "?"}limit=${limit}`;
}

/** For each route, a function that builds its candidates. Throws if a route has none. */
export async function candidatesOf(
  routes: readonly Route[],
  devnet: WorldDevnet,
  world: World,
  batches: readonly ListedBatch[],
): Promise<ReadonlyMap<string, () => Promise<readonly FloodRequest[]>>> {
  const [cases, large, posts] = [
    await casesOf(world),
    await addLargeData(devnet, world),
    await postRequests(devnet, world),
  ];
  const builderOf = (route: Route): (() => Promise<readonly FloodRequest[]>) => {
    const name = nameOf(route);
    if (route.method === "POST") {
      const build = must(posts.get(name), `a request for ${name} in flood-requests.ts`);
      return async () => [await build()];
    }
    const rotation = listReads(world, batches)[name]?.map((it) => withLargestPage(route, it));
    if (rotation !== undefined) {
      const request = {
        path: must(rotation[0], "a batch"),
        rotation,
        headers: world.credentials(MAKER),
        status: 200,
      };
      return () => Promise.resolve([request]);
    }
    const { path, more, party, expected } = must(cases.get(name), `a request for ${name} in access-cases.ts`);
    // A party costs more than the operator, whose access needs no checks.
    const credentials = world.credentials(route.visibility === "operator" ? OPERATOR : party);
    const types = route.hasCsv ? ["*/*", "text/csv"] : ["*/*"];
    const requests = [large[name] ?? path, ...more].slice(0, VARIANTS_MAX).flatMap((it) =>
      types.map((accept) => ({
        path: withLargestPage(route, it),
        headers: { ...credentials, accept },
        status: Number(expected[3]),
      })),
    );
    return () => Promise.resolve(requests);
  };
  return new Map(routes.map((it) => [nameOf(it), builderOf(it)]));
}
