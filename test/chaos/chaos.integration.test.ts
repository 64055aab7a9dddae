import { expect, test } from "vitest";
import { runChaos } from "./command.ts";

test("a network with a follower and a channel survives a power cut during a key rotation", async () => {
  const { code, progress, faults } = await runChaos("--seed", "179801", "--faults", "2");
  expect(code, progress).toBe(0);
  expect(faults.map((it) => it.kind)).toEqual(["rotate-key", "power-cut"]);
});
