import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { Height } from "@touchmark/core";
import { nodeHome } from "@touchmark/devnet";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { onTestFinished, vi } from "vitest";
import type { TestDevnet } from "./devnet.ts";

const INDEX_LOCK_TIMEOUT_MS = 30_000;
const OUTFLOWS = "source = :lot OR source IN (SELECT target FROM flows WHERE source = :lot)";

/** Makes an in-process node answer as if it had pruned the blocks in which a lot was split and despatched. */
export function pruneDespatches(devnet: TestDevnet, lot: string): void {
  const path = join(nodeHome(devnet.actors.devnet, 0), "data", "index.sqlite");
  using index = new DatabaseSync(path, { timeout: INDEX_LOCK_TIMEOUT_MS });
  index.prepare(`DELETE FROM flows WHERE ${OUTFLOWS}`).run({ lot });

  const first = vi.spyOn(ChainReader.prototype, "first", "get").mockReturnValue(Height.of(2));
  onTestFinished(() => first.mockRestore());
}
