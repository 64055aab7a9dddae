import { join } from "node:path";
import { expect, inject, test } from "vitest";
import { type RunOptions, TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { scratchDirectory } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";

const TENDERMINT = join(import.meta.dirname, "../../../examples/consensus-fork/src/index.ts");

async function devnet(options: RunOptions, ...flags: readonly string[]) {
  const network = ["--validators", "2", "--home", scratchDirectory(), "--port-base", `${await claimPorts()}`];
  return await new TestUser(inject("runDirectory")).runIn(options, "devnet", ...network, ...flags, "--exit");
}

test("M-3 two nodes run the Tendermint example, and a client proves its payments", async () => {
  const { out, err } = await devnet({ hasRealNodes: true }, "--protocol", TENDERMINT, "--demo", "payments");
  expect(out + err).toContain("All 2 nodes agree on the order, the balances and the state root");
  // Tendermint has no lanes, so no payment has a validator's timestamp.
  expect(out + err).toMatch(/^alice to bob +\d+ +\d+ +\d+ +0 /m);
});

test("a devnet whose nodes halt at startup reports the diagnosis, and names --protocol", async () => {
  const diagnosis = "The WAL was written by another consensus protocol.";
  const { err } = await devnet({ env: { STUB_HALTED: diagnosis } });
  expect(err).toContain(diagnosis);
  expect(err).toContain("Use the same --protocol");
});
