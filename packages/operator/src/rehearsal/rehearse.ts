/** N-1046: `touchmark-node verify --upgrade` runs this release on a temporary copy of a home's chain. */

import { Height } from "@touchmark/core";
import type { ConfigSources } from "@touchmark/node/config/config";
import { type HomePaths, homePaths, readHome } from "@touchmark/node/config/home";
import { loadFork } from "@touchmark/node/consensus/protocol-file";
import type { ChainGenesis } from "@touchmark/node/execution/chain-genesis";
import { loadRules, requireVotedRules } from "@touchmark/node/execution/supported-version";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { LevelStore, openState } from "@touchmark/node/storage/level-store";
import { IndexWriter } from "@touchmark/services/indexer/index-writer";
import { openDatabase } from "@touchmark/services/indexer/indexer";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  LEDGER_VERSION,
  ledgerHead,
  parameters,
  readAll,
  SINGLETON_KEY,
  versionsOf,
  viewOf,
} from "@touchmark/state";
import { readHomeGenesis, readStoppedChain } from "../admin/databases.ts";
import { withDataCopy } from "../backup/create.ts";
import { EmptyBlocks } from "./empty-blocks.ts";
import { RehearsalReport } from "./report.ts";
import {
  checkApprovalRequests,
  checkParameters,
  checkProposals,
  checkRecentBlocks,
  checkRecords,
} from "./stored-data.ts";

/** Throws if the home cannot be loaded or copied. It reads no key, and opens no connection to a peer. */
export async function rehearse(
  home: string,
  env: ConfigSources["env"],
  version = LEDGER_VERSION,
): Promise<RehearsalReport> {
  const { paths, config } = readHome(nodeLedger, home, { flags: {}, env });
  await loadFork(config["consensus.protocol"]);
  const start = readHomeGenesis(paths);
  const report = new RehearsalReport();
  report.steps.push("Loaded the configuration and the genesis.");

  await withDataCopy(home, async (directory) => {
    const copy = homePaths(directory);
    if (config["index.enabled"]) {
      await report.attempt("the search index", () => indexRecords(copy, start.chain.chainId, report));
    }

    const store = await LevelStore.open({ path: copy.chain, sync: false, cacheEntries: true });
    try {
      await runLedger(start, store, version, report);
    } finally {
      await store.close();
    }
  }).catch((error: unknown) => {
    if (!(error instanceof NodeError) || error.code !== "MIGRATION_REQUIRED") throw error;
    // The copy shares its older files with the home, so a disk migration of the copy could change the home.
    const detail = "to leave this home unchanged, restore a backup with this release, and rehearse that home";
    throw new NodeError(error.code, { at: home, detail });
  });

  return report;
}

async function runLedger(
  { chain, genesis }: ChainGenesis,
  store: LevelStore,
  version: number,
  report: RehearsalReport,
): Promise<void> {
  const view = viewOf(store);
  loadRules(nodeLedger, store, store.path);
  requireVotedRules(view, store.path);
  const { active } = versionsOf(view);
  if (active < version - 1) {
    const detail = `the chain has ledger version ${active}, so rehearse a release of version ${active + 1} first`;
    throw new NodeError("OTHER_RELEASE_REQUIRED", { at: store.path, detail });
  }

  const { height, time } = view.get(ledgerHead, SINGLETON_KEY)?.header ?? {
    height: Height.min,
    time: genesis.time,
  };
  report.steps.push(`Copied height ${height}, which has ledger version ${active}.`);

  const records = checkRecords(store, report);
  await report.attempt("reading the recent blocks", () => checkRecentBlocks(store, height, report));
  await report.attempt("reading the approval requests", () => checkApprovalRequests(store, time, report));

  const blocks = new EmptyBlocks(chain, openState(nodeLedger, chain, store), time, report);
  await report.attempt("the execution of blocks", () => {
    const before = new Map(readAll(store, parameters));
    blocks.activate(version);
    checkParameters(view, before, report);
    checkProposals(store, chain, time, report);
    blocks.runTimers(records);
  });
}

/**
 * Leaves out the history of events, whose cost grows with the age of the chain. The report has the duration, because
 * a node that rebuilds its index has no inbox until it has done the same work.
 */
async function indexRecords(copy: HomePaths, chainId: string, report: RehearsalReport): Promise<void> {
  const startMs = performance.now();
  const chain = await readStoppedChain(copy.chain);
  try {
    await using database = await openDatabase({ path: copy.index, url: "", chainId });
    const writer = await IndexWriter.open(database.writer, chain, chainId);
    while (writer.committed === undefined) {
      await writer.step(chain.height);
      reportProgress("Building the search index", writer.progress);
    }
  } finally {
    await chain.close();
  }

  const seconds = Math.ceil((performance.now() - startMs) / 1_000);
  report.steps.push(`Built a search index of the records in ${seconds} s.`);
}
