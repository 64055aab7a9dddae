import { existsSync } from "node:fs";
import { equalBytes } from "@touchmark/core";
import { chainSpace, ONLY_KEY, viewOf } from "@touchmark/state";
import { type HomePaths, homePaths, readGenesis } from "../config/home.ts";
import { type ChainGenesis, readChainGenesis } from "../execution/chain-genesis.ts";
import { putInPlace } from "../execution/state-import.ts";
import { NodeError } from "../runtime/errors.ts";
import { LevelStore } from "../storage/level-store.ts";

export interface StoppedChain {
  readonly paths: HomePaths;
  readonly start: ChainGenesis;
  /** The chain database. */
  readonly source: LevelStore;
  close(): Promise<void>;
}

/** The chain database of a home whose node is stopped: LevelDB refuses the one of a node that runs. */
export async function stoppedChain(home: string): Promise<StoppedChain> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  const start = readChainGenesis(readGenesis(paths.genesis).bytes);
  putInPlace(paths.chain);
  if (!existsSync(paths.chain)) throw new NodeError("STORE_EMPTY", { at: paths.chain });
  const source = await LevelStore.open({ path: paths.chain });
  const origin = viewOf(source).get(chainSpace, ONLY_KEY);
  if (origin !== undefined && equalBytes(origin.genesis, start.genesis.digest))
    return { paths, start, source, close: () => source.close() };
  await source.close();
  throw new NodeError(origin === undefined ? "STORE_EMPTY" : "CHAIN_FOREIGN", { at: paths.chain });
}
