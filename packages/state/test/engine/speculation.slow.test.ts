import { MINUTE, must, Nanos, Prng } from "@touchmark/core";
import { afterEach, expect, test, vi } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { recordWalk } from "../replay/record-walk.ts";
import { ROOT_PREFIX_BYTES, replayOf } from "../replay/recording.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

test.each(sampleSize({ quick: [1], full: [1, 2] }))(
  "N-397 discarded blocks do not change the roots of a walk through all modules (seed %i)",
  (seed) => {
    const prng = new Prng(seed);
    const { ledger, blocks: inputs } = replayOf(recordWalk(seed, 300));
    const { engine, state } = ledger;
    for (const [index, block] of inputs.entries()) {
      const ahead = inputs.slice(index, index + prng.between(1, 4));
      const delay = prng.pick([1n, 10n * MINUTE, 100_000n * MINUTE]);
      const timersUntil = Nanos.of(must(ahead.at(-1), "a block").timersUntil + delay);
      const transactions = ahead.flatMap((it) => it.transactions).filter(() => prng.chance(0.8));
      expect(engine.speculate({ ...block, timersUntil, transactions })).toBeDefined();
      if (prng.chance(0.5)) engine.speculate(block);
      if (prng.chance(0.3)) engine.hideSpeculation();
      const applied = engine.applyBlock(block);
      expect(applied.stateRoot.subarray(0, ROOT_PREFIX_BYTES)).toEqual(block.root);
      state.write(applied);
    }
  },
);
