/** The blocks of one story test, for benchmarks. Together, the stories use every operation. */
import { assert } from "@touchmark/core";
import type { BlockInput, Chain, Write } from "@touchmark/state";
import { load, STORIES } from "../../packages/state/test/stories/files.ts";
import { runStory } from "../../packages/state/test/stories/run.ts";
import { Ledger } from "../../packages/state/test/support/ledger.ts";

export interface LedgerHistory {
  readonly chain: Chain;
  /** The initial state entries. */
  readonly begins: readonly Write[];
  readonly blocks: readonly BlockInput[];
}

function historyOf(file: string): LedgerHistory {
  const blocks: BlockInput[] = [];
  let ledger: Ledger | undefined;
  const failure = runStory(load(file), load, undefined, (options) => {
    ledger = new Ledger(options);
    const { engine } = ledger;
    const apply = engine.applyBlock.bind(engine);
    engine.applyBlock = (block) => {
      blocks.push(block);
      return apply(block);
    };
    return ledger;
  });
  assert(failure === undefined && ledger !== undefined, `story ${file} failed: ${failure}`);
  return { chain: ledger.chain, begins: ledger.genesisWrites, blocks };
}

export function historiesOfStories(): readonly LedgerHistory[] {
  return STORIES.map(historyOf);
}
