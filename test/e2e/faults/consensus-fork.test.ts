import { join } from "node:path";
import { expect, inject, test } from "vitest";
import { TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { scratchDirectory } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";

const TENDERMINT = join(import.meta.dirname, "../../../examples/consensus-fork/src/index.ts");

test("M-3 four nodes run the Tendermint example, and a client proves its payments", async () => {
  const network = ["--home", scratchDirectory(), "--port-base", `${await claimPorts()}`];
  const devnet = (...flags: readonly string[]) =>
    new TestUser(inject("runDirectory")).runIn(
      { hasRealNodes: true },
      ...["devnet", ...network, ...flags, "--exit"],
    );
  const { out, err } = await devnet("--protocol", TENDERMINT, "--demo", "payments");
  expect(out + err).toContain("All 4 nodes agree on the order, the balances and the state root");
  // Tendermint has no lanes, so no payment has a validator's timestamp.
  expect(out + err).toMatch(/^alice to bob +\d+ +\d+ +\d+ +0 /m);
  expect((await devnet()).err).toContain("written by another consensus protocol");
});
