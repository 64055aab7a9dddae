import { join } from "node:path";
import { CHUNK_BYTES } from "../../src/files/content.ts";
import { DirectoryStore } from "../../src/files/directory-store.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { testFileStore } from "./store-suite.ts";

testFileStore(
  "directory",
  () => new DirectoryStore(join(temporaryDirectory(), "store")),
  2 * CHUNK_BYTES + 1,
);
