import { test } from "vitest";
import { readAllWithDisconnects } from "./feed-scenario.ts";

test("N-73 subscribers that reconnect at random receive each of 100,000 events exactly once", async () => {
  await readAllWithDisconnects(100_000, 4, 11);
});
