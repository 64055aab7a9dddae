import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { registry } from "../../src/modules/all.ts";
import { largeSamples, storySamples } from "./samples.ts";
import { Trial } from "./trial.ts";

test("L-9 the benchmark of costs has a successful sample of every operation", () => {
  const samples = new Map([...storySamples(), ...largeSamples()]);
  for (const { name } of registry.operations)
    expect.soft(new Trial(must(samples.get(name), `a story with ${name}`)).finish().code, name).toBe("ok");
});
