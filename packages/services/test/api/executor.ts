import { BlockExecutor, type ExecutorOptions } from "@touchmark/node/execution/block-executor";
import { openSharedDatabase } from "@touchmark/node/storage/level-store";
import { WriteBuffer } from "@touchmark/node/storage/write-buffer";
import { onTestFinished } from "vitest";
import type { OnFinished } from "../../../node/test/execution/threads.ts";
import { nodeLedger } from "../../src/ledger/node-ledger.ts";

/**
 * Opens an executor on the test's thread, because starting a thread costs more than most API tests. Readers see
 * its unflushed writes through the shared write buffer, as they do in a node.
 */
export async function openExecutor(
  options: Omit<ExecutorOptions, "sync">,
  onFinished: OnFinished = onTestFinished,
): Promise<BlockExecutor> {
  const database = await openSharedDatabase(options.path);
  WriteBuffer.share(options.path);
  const executor = await BlockExecutor.open(nodeLedger, { ...options, sync: false });
  onFinished(async () => {
    await executor.store.close();
    await database.close();
    WriteBuffer.unshare(options.path);
  });
  return executor;
}
