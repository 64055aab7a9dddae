import { expect, test } from "vitest";
import { largeSamples } from "./samples.ts";
import { Trial } from "./trial.ts";

// The other samples come from the stories, and stories.slow.test.ts requires a story for every operation.
test("L-9 the benchmark of costs can replay its samples on the largest records", () => {
  const samples = largeSamples();
  expect([...samples.keys()]).toEqual(
    expect.arrayContaining(["job.abort", "order.confirm", "channel.rule", "design.reprice"]),
  );
  for (const [name, sample] of samples) expect.soft(new Trial(sample).finish().code, name).toBe("ok");
});
