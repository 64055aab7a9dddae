import { existsSync, rmSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { SetChange } from "@touchmark/consensus";
import { Epoch, type Height } from "@touchmark/core";
import { toStateRoot } from "@touchmark/state";
import { homePaths, readGenesis } from "../config/home.ts";
import { readChainGenesis } from "../execution/chain-genesis.ts";
import { ChainReader } from "../execution/chain-reader.ts";
import { NodeError } from "../runtime/errors.ts";
import type { StateAnswer, StateAsk } from "../sync/state-wire.ts";
import { FixedDatabase } from "./copy-database.ts";
import { newestCheckpoint } from "./public-log.ts";
import { writeSnapshotFile } from "./snapshot-file.ts";
import { refused } from "./state-pieces.ts";

export interface MadeSnapshot {
  readonly snapshot: string;
  readonly chainId: string;
  readonly height: Height;
}

const AGAIN_AFTER_MS = 200;
const CHANGES_PAGE = 128;

/** N-113: the state at the log's newest checkpoint, as a node that runs serves it to its peers (N-46). */
export async function exportSnapshot(
  home: string,
  to: string,
  serve: (ask: StateAsk) => Promise<StateAnswer>,
): Promise<MadeSnapshot> {
  if (existsSync(to)) throw new NodeError("BACKUP_EXISTS", { at: to });
  const paths = homePaths(home);
  const start = readChainGenesis(readGenesis(paths.genesis).bytes);
  const { chain } = start;
  const reader = await ChainReader.open(paths.chain);
  const log = `${to}.log`;
  try {
    rmSync(log, { recursive: true, force: true });
    await (await FixedDatabase.open(paths.wal)).copyTo(log);
    const checkpoint = await newestCheckpoint(log, chain, reader.height);
    if (checkpoint === undefined) throw refused(to, "the chain has no checkpoint yet");
    const { height, stateRoot } = checkpoint.finality;
    const chunkOf = async (ask: StateAsk): Promise<Uint8Array> => {
      for (;;) {
        const answer = await serve(ask);
        if (answer.kind === "chunk") return answer.bytes;
        if (answer.kind !== "making")
          throw refused(
            to,
            `the state of height ${height} isn't at hand any more: ask again behind the next checkpoint`,
          );
        await setTimeout(AGAIN_AFTER_MS);
      }
    };
    const state = {
      head: { height, root: toStateRoot(stateRoot) },
      chunk: (at: Uint8Array) => chunkOf({ kind: "chunk", height, at }),
      list: (of: Height) => chunkOf({ kind: "list", height, of }),
    };
    const changes = (await changesIn(reader, to)).filter(({ finality }) => finality.height < height);
    await writeSnapshotFile(start, to, { checkpoint, changes, state });
    return { snapshot: to, chainId: chain.chainId, height };
  } finally {
    await reader.close();
    rmSync(log, { recursive: true, force: true });
  }
}

/** N-86: from the genesis on, which is all that the other operator trusts. */
async function changesIn(reader: ChainReader, at: string): Promise<readonly SetChange[]> {
  const changes = await reader.setChanges(Epoch.of(0), CHANGES_PAGE + 1);
  if (changes === undefined)
    throw refused(at, "this node doesn't know how the set has changed since the genesis");
  if (changes.length > CHANGES_PAGE) throw refused(at, `the set has changed more than ${CHANGES_PAGE} times`);
  return changes;
}
