import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Prng, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { withInitialState } from "../../bench/block/produced-chain.ts";
import { replayIn, WORKING_TREE } from "../../bench/block/replay.ts";
import { produceTransfers } from "../../bench/block/transfer-chain.ts";
import { compareBlocks } from "../../bench/commits/blocks.ts";
import { scratchDirectory } from "../support/devnet.ts";

test.each([
  { root: "stateRoot", height: 1, phase: "the warm-up" },
  { root: "receiptsRoot", height: 3, phase: "the measurement" },
])("a replay fails if a block of $phase has another $root", async ({ root, height }) => {
  const replay = withInitialState({ entries: 600, senders: 200 }, async (initial) => {
    const chain = await produceTransfers(initial, 4, new Prng(1));
    const blocks = chain.blocks.map((it) =>
      it.block.height === height ? { ...it, outcome: { ...it.outcome, [root]: ZERO_DIGEST } } : it,
    );
    return await replayIn([WORKING_TREE], { ...chain, blocks });
  });
  await expect(replay).rejects.toThrow(`Block ${height} has another ${root} in the working tree`);
});

test("a commit of another ledger version is not replayed, and the report says why", async () => {
  const root = scratchDirectory();
  const directory = join(root, "packages/engine/src/execution");
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "ledger-version.ts"), "export const LEDGER_VERSION = 1;");

  const comparison = { runs: 1, entries: 600, treeCacheMib: undefined, isTiny: true };
  expect(await compareBlocks(comparison, { name: "0123abcd", root })).toMatch(
    /^Block validation is not compared: 0123abcd has ledger version 1, and the working tree has version \d/,
  );
});
