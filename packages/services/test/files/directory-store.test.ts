import { join } from "node:path";
import { describe } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { CHUNK_BYTES } from "../../src/files/content.ts";
import { DirectoryStore } from "../../src/files/directory-store.ts";
import { testFileStore } from "./store-suite.ts";

describe("N-180 the directory store", () =>
  testFileStore(
    "directory",
    () => new DirectoryStore(join(temporaryDirectory(), "store")),
    2 * CHUNK_BYTES + 1,
  ));
