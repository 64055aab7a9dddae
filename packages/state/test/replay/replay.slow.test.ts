import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesToHex } from "@touchmark/core";
import { Engine, previousValue } from "@touchmark/engine";
import { expect, onTestFinished, test } from "vitest";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";
import { recordWalk } from "./record-walk.ts";
import { firstDivergence, ROOT_PREFIX_BYTES, readRecording, replayOf, writeRecording } from "./recording.ts";

const FIXTURES = globSync("fixtures/*.br", { cwd: import.meta.dirname });

test.each(FIXTURES)("L-18 the recorded chain %s replays to the recorded state roots", (file) => {
  expect(firstDivergence(readRecording(join(import.meta.dirname, file)))).toBeUndefined();
});

test.each(FIXTURES)(
  "T-17 with a node's reader, %s has the same roots, and the stored previous values",
  (file) => {
    const recording = readRecording(join(import.meta.dirname, file));
    const { ledger, blocks } = replayOf(recording);
    const { chain, state, store } = ledger;
    const { reader, commitment, recentList } = state;
    const { blockTimersMax } = recording;
    const limits = blockTimersMax === undefined ? {} : { blockTimersMax };
    const engine = new Engine({
      ledger: manufacturingLedger,
      chain,
      reader,
      commitment,
      recentList,
      ...limits,
    });

    const hex = (bytes: Uint8Array | undefined) => bytes && bytesToHex(bytes);
    for (const block of blocks) {
      const applied = engine.applyBlock(block);
      expect(hex(applied.stateRoot.subarray(0, ROOT_PREFIX_BYTES))).toBe(hex(block.root));
      expect(applied.writes.filter((it) => hex(previousValue(store, it)) !== hex(store.get(it.key)))).toEqual(
        [],
      );
      state.write(applied);
    }
  },
);

test("L-18 a recorded walk replays to the same roots, and a changed block is reported by its height", () => {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-replay-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const path = join(directory, "walk.br");
  writeRecording(path, recordWalk(1, 30));
  const recording = readRecording(path);
  expect(firstDivergence(recording)).toBeUndefined();

  const changed = recording.blocks.findLastIndex((it) => it.transactions.length > 0);
  const blocks = recording.blocks.map((it, index) => (index === changed ? { ...it, transactions: [] } : it));
  expect(firstDivergence({ ...recording, blocks })).toBe(changed + 1);
});
