import { connect } from "node:net";
import { expect, test } from "vitest";
import { claimPorts } from "../../support/ports.ts";

test("claimed ports are exclusive, free and below the ephemeral range", async () => {
  const bases = [await claimPorts(), await claimPorts()];
  expect(new Set(bases).size).toBe(2);
  for (const base of bases) {
    expect(base + 99).toBeLessThan(32_768);
    const refused = new Promise((resolve) => connect(base + 1, "127.0.0.1").once("error", resolve));
    expect(await refused).toMatchObject({ code: "ECONNREFUSED" });
  }
});
