import { inspect } from "node:util";
import { assert } from "@touchmark/core";
import { Engine, type EngineOptions } from "@touchmark/engine";
import { genesisBytesOf } from "../support/genesis.ts";
import { NO_PLANTED_FAULT } from "../walk/planted-faults/planting.ts";
import { settingsOf, walk } from "../walk/walk.ts";
import { type RecordedBlock, type Recording, ROOT_PREFIX_BYTES } from "./recording.ts";

/** Runs a random walk of `ops` operations, and returns its blocks with their state roots. */
export function recordWalk(seed: number, ops: number): Recording {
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
    ops,
    plantedFault: { ...NO_PLANTED_FAULT, createEngine },
  });
  assert(violations.length === 0, `walk ${seed} found a violation: ${inspect(violations)}`);
  const { genesis, blockTimersMax } = settingsOf(seed, NO_PLANTED_FAULT);
  return { genesis: genesisBytesOf(genesis), blockTimersMax, blocks };
}
