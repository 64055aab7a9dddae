import { test } from "vitest";
import { expectSameRoots } from "./nodes.ts";

test("L-1 random blocks give the same roots and outcomes in two processes", () => {
  expectSameRoots([process.execPath, process.execPath], 20);
});
