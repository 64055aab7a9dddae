/**
 * Records random walks as replay fixtures: `pnpm record-chain DIRECTORY SEED...`. Run it once for each ledger
 * version, before work on the next version starts. Existing fixtures must never be recorded again.
 */
import { join } from "node:path";
import { assert } from "@touchmark/core";
import { Engine, type EngineOptions } from "../../src/engine/engine.ts";
import { genesisBytesOf } from "../support/genesis.ts";
import { NO_PLANTED_FAULT } from "../walk/planted-faults/faults.ts";
import { settingsOf, walk } from "../walk/walk.ts";
import { type RecordedBlock, type Recording, ROOT_PREFIX_BYTES, writeRecording } from "./recording.ts";

const OPS_PER_WALK = 2_000;

function record(seed: number): Recording {
  const blocks: RecordedBlock[] = [];
  const createEngine = (options: EngineOptions): Engine => {
    const engine = new Engine(options);
    const apply = engine.applyBlock.bind(engine);
    engine.applyBlock = (block) => {
      const applied = apply(block);
      const transactions = block.transactions.map(({ time, body }) => {
        assert(body instanceof Uint8Array, "a walk must send encoded transactions");
        return { time, body };
      });
      blocks.push({ ...block, transactions, root: applied.stateRoot.slice(0, ROOT_PREFIX_BYTES) });
      return applied;
    };
    return engine;
  };
  const { violations } = walk(seed, {
    ops: OPS_PER_WALK,
    plantedFault: { ...NO_PLANTED_FAULT, createEngine },
  });
  assert(violations.length === 0, `walk ${seed} found a violation`);
  const { genesis, blockTimersMax } = settingsOf(seed, NO_PLANTED_FAULT);
  return { genesis: genesisBytesOf(genesis), blockTimersMax, blocks };
}

const [directory, ...seeds] = process.argv.slice(2);
if (directory === undefined || seeds.length === 0) {
  console.error("Usage: pnpm record-chain DIRECTORY SEED...");
  process.exit(2);
}
for (const seed of seeds) writeRecording(join(directory, `walk-${seed}.br`), record(Number(seed)));
