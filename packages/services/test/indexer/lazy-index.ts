import { join } from "node:path";
import { type OnFinished, temporaryDirectory } from "../../../node/test/execution/threads.ts";
import type { IndexedChain } from "../../src/indexer/index-writer.ts";
import { Indexer } from "../../src/indexer/indexer.ts";
import type { Index } from "../../src/indexer/readiness.ts";

/** An index on the test's thread that starts with its first use, because most API tests never use it. */
export function lazyIndex(chain: IndexedChain, chainId: string, onFinished: OnFinished): Index {
  const path = join(temporaryDirectory(onFinished), "index.sqlite");
  const host = {
    readFile: () => Promise.resolve(undefined),
    log: () => undefined,
    onIndexed: () => undefined,
  };
  let indexer: Indexer | undefined;
  const started = () => {
    indexer ??= new Indexer({ path, url: "", chainId, chain, ...host });
    return indexer;
  };
  onFinished(() => indexer?.close());
  return {
    dialect: "sqlite",
    reach: (height, ms, needed) => started().reach(height, ms, needed),
    query: (statement, parameters) => started().query(statement, parameters),
  };
}
