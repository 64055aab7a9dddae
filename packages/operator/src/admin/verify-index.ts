/** The part of `touchmark-node verify` that compares the search index with the ledger. */

import { existsSync } from "node:fs";
import { readAllBytes } from "@touchmark/client/files";
import { type ConfigSources, readConfig } from "@touchmark/node/config/config";
import { homePaths, readGenesis } from "@touchmark/node/config/home";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { NodeError } from "@touchmark/node/runtime/errors";
import { registeredContents } from "@touchmark/services/api/file-ports";
import { type Content, ContentMismatch, verified, wholeOf } from "@touchmark/services/files/content";
import { fileSettingsOf, openFileStore } from "@touchmark/services/files/file-settings";
import type { FileStore } from "@touchmark/services/files/file-store";
import type { ReadFile } from "@touchmark/services/indexer/catalogue/metadata-reader";
import { compareIndex, UNUSABLE } from "@touchmark/services/indexer/compare";
import type { Sql } from "@touchmark/services/indexer/database";
import { ForeignIndexError, type IndexedChain, IndexWriter } from "@touchmark/services/indexer/index-writer";
import {
  dialectOf,
  type IndexSettings,
  isSqliteCorruption,
  openDatabase,
  removeSqliteFiles,
} from "@touchmark/services/indexer/indexer";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { readStoppedChain } from "./databases.ts";

export interface VerifyIndexOptions {
  readonly home: string;
  readonly env: ConfigSources["env"];
  /** Rebuild the index if it differs. */
  readonly rebuild: boolean;
}

export type IndexSummary =
  | { readonly status: "absent" | "matches" | "unusable" }
  | { readonly status: "differs" | "rebuilt"; readonly detail: string };

export async function verifyIndex({ home, env, rebuild }: VerifyIndexOptions): Promise<IndexSummary> {
  const paths = homePaths(home);
  const config = readConfig({ path: paths.config, flags: {}, env });
  const genesis = readGenesis(nodeLedger, paths.genesis);
  const settings = { path: paths.index, url: config["index.url"], chainId: genesis.chainId };
  const isSqlite = dialectOf(settings) === "sqlite";
  if (!config["index.enabled"] || (isSqlite && !existsSync(paths.index))) return { status: "absent" };

  const store = openFileStore(fileSettingsOf({ paths, config, genesis }));
  await using chain = await readStoppedChain(paths.chain);
  try {
    const detail = await findDifference(settings, chain, fileReaderOf(chain, store));
    if (detail === undefined) return { status: "matches" };
    if (!rebuild) return detail === UNUSABLE ? { status: "unusable" } : { status: "differs", detail };
    await rebuildIndex(settings, chain);
    return { status: "rebuilt", detail };
  } catch (cause) {
    if (cause instanceof NodeError) throw cause;
    const detail = `${cause instanceof AggregateError ? cause.errors[0] : cause}`;
    throw new NodeError("INDEX_UNCHECKED", { at: isSqlite ? paths.index : "index.url", detail, cause });
  }
}

/** A changed value can make a statement fail, for example by violating a constraint. */
class StatementError extends Error {}

function withStatementErrors(sql: Sql): Sql {
  const fail = (cause: unknown) =>
    Promise.reject(new StatementError(cause instanceof Error ? cause.message : `${cause}`, { cause }));
  return {
    dialect: sql.dialect,
    query: (statement, parameters) => sql.query(statement, parameters).catch(fail),
  };
}

async function findDifference(settings: IndexSettings, chain: IndexedChain, readFile: ReadFile) {
  const { chainId } = settings;
  const path = `${settings.path}.expected`;
  removeSqliteFiles(path);
  const expected = await openDatabase({ path, url: "", chainId });
  try {
    const stored = await openDatabase(settings);
    const databases = { stored: withStatementErrors(stored.writer), expected: expected.writer };
    return await compareIndex({ chain, chainId, readFile, ...databases }).finally(() => stored.close());
  } catch (error) {
    if (error instanceof StatementError || isSqliteCorruption(error)) return `the database reports: ${error}`;
    // A PostgreSQL database may really belong to another node, so it is never rebuilt for this reason.
    if (error instanceof ForeignIndexError && dialectOf(settings) === "sqlite") {
      return "it names another chain";
    }
    throw error;
  } finally {
    await expected.close();
    removeSqliteFiles(path);
  }
}

/** The node reads the metadata files again after it starts. */
async function rebuildIndex(settings: IndexSettings, chain: IndexedChain): Promise<void> {
  if (dialectOf(settings) === "sqlite") removeSqliteFiles(settings.path);
  await using database = await openDatabase(settings);
  const writer = await IndexWriter.open(database.writer, chain, settings.chainId);
  await writer.rebuild();
  await writer.catchUp();
}

/** Reads only this node's copies. A damaged copy counts as missing, because the node replaces it by itself. */
function fileReaderOf(chain: ChainReader, store: FileStore): ReadFile {
  return async (digest, bytesMax) => {
    let content: Content | undefined;
    for await (const page of registeredContents(chain, digest)) {
      for (const it of page) if (it.size <= bytesMax && (await store.has(it))) content = it;
    }
    if (content === undefined) return undefined;
    return await readAllBytes(verified(content, store.read(content, wholeOf(content)))).catch(
      (error: unknown) => (error instanceof ContentMismatch ? undefined : Promise.reject(error)),
    );
  };
}

export function formatIndexSummary(summary: IndexSummary): string {
  switch (summary.status) {
    case "absent":
      return "verify: this node has no search index";
    case "matches":
      return "verify: the search index matches the ledger";
    case "unusable":
      return `verify: the search index was not compared: ${UNUSABLE}. The node rebuilds it when it starts.`;
    case "differs":
      return `verify: the search index differs from the ledger: ${summary.detail}\nThe ledger is intact. To rebuild the index, run this command again with --rebuild-index.`;
    case "rebuilt":
      return `verify: the search index differed from the ledger: ${summary.detail}\nverify: the search index has been rebuilt`;
  }
}
