import { join } from "node:path";
import { temporaryDirectory } from "../../../packages/node/test/execution/threads.ts";
import type { NewDatabase } from "./indexing-suite.ts";

export const newSqlite: NewDatabase = () =>
  Promise.resolve({ path: join(temporaryDirectory(), "index.sqlite"), url: "", chainId: "test" });
