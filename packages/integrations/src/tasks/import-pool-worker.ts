/** Runs whole imports outside the server's process, because the caller's file decides what they cost. */
import { Api, type RunStore, type TokenSource } from "@touchmark/client";
import { memorySpool } from "@touchmark/client/files";
import type { AsyncSigner } from "@touchmark/client/keys";
import { memoryTrustStore, type TrustPoint } from "@touchmark/client/light";
import { NATIVE_CRYPTO, nodeFetch } from "@touchmark/client/native";
import { bytesToHex, must } from "@touchmark/core";
import { readSheets } from "@touchmark/importer/internal";
import { findTask } from "@touchmark/importer/internal/catalog";
import { TaskClient } from "@touchmark/tasks/internal";
import { sharedSpool } from "../journal/shared-spool.ts";
import { tooComplex } from "../workers/protocol.ts";
import { type CallServer, serveJobs, serverOfJob } from "../workers/serve-jobs.ts";
import type { ImportJob, ImportServices } from "./import-job.ts";
import { perform } from "./perform.ts";

/** A larger table would use up the worker's memory or CPU time, so it is refused at once. */
const TABLE_ROWS_MAX = 60_000;
const TABLE_CELLS_MAX = 1_000_000;

type Server = CallServer<ImportServices>;

const readLimitedSheets: typeof readSheets = async (file) => {
  const sheets = await readSheets(file);
  const rows = sheets.flatMap((it) => it.rows);
  const cellCount = rows.reduce((sum, it) => sum + it.cells.length, 0);
  if (rows.length > TABLE_ROWS_MAX || cellCount > TABLE_CELLS_MAX) {
    throw tooComplex(`has more than ${TABLE_ROWS_MAX} rows or ${TABLE_CELLS_MAX} cells`);
  }
  return sheets;
};

function storeOf(server: Server): RunStore {
  return {
    open: (name) => ({
      get: (key) => server("getEntry", name, key),
      entries: () => server("listEntries", name),
      replace: (...change) => server("replaceEntry", name, ...change),
    }),
    remove: (name, expected) => server("removeEntries", name, expected),
  };
}

/** The worker renews only its copy of the server's trust, because the server may have got further meanwhile. */
function trustOf(server: Server, { trusted, trustState }: ImportJob): TrustPoint {
  return { ...trusted, store: memoryTrustStore(trustState), readCheckpoint: () => server("readCheckpoint") };
}

/** By the URL of the node. Later imports reuse them, because a node limits how often the server's key signs in. */
const lastTokens = new Map<string, string>();

function apiOf(node: ImportJob["nodes"][number], key: AsyncSigner): Api {
  const tokens: TokenSource = async ({ rejected }) => {
    const last = lastTokens.get(node.url);
    if (last !== undefined && last !== rejected) return last;

    const token = bytesToHex((await api.signIn(key)).token);
    lastTokens.set(node.url, token);
    return token;
  };
  const api = new Api({ ...node, credentials: { tokens }, fetch: nodeFetch });
  return api;
}

function clientOf(server: Server, job: ImportJob): TaskClient {
  const { algorithm, publicKey, decryptionKey } = job;
  const key = {
    algorithm,
    publicKey,
    sign: (message: Uint8Array) => server("sign", message),
    ...(decryptionKey && { decryptionKey: () => decryptionKey }),
  };
  const store = storeOf(server);
  return new TaskClient({
    ...job.options,
    apis: job.nodes.map((node) => apiOf(node, key)),
    trusted: trustOf(server, job),
    crypto: NATIVE_CRYPTO,
    key,
    store,
    // A dry run never removes its encrypted files, so they must not reach the shared database.
    spool: job.options.dryRun ? undefined : sharedSpool(memorySpool(), store),
    onOutcome: (outcome) => server("recordOutcome", outcome),
  });
}

const jobs = {
  async runImport(job: ImportJob) {
    const server = serverOfJob<ImportServices>();
    const task = must(await findTask(job.task), "the import's task");
    const files = {
      uploads: {
        get: (_: string, id: string, field?: string) => server("getUpload", id, field),
        add: (_: string, name: string, content: Uint8Array) => server("addUpload", name, content),
      },
      parsersOf: () => ({ parsers: { readSheets: readLimitedSheets } }),
    };
    return await perform(clientOf(server, job), files, { task, caller: job.caller, body: job.body });
  },
};

export type ImportJobs = typeof jobs;

serveJobs(jobs);
