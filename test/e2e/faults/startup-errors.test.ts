import { spawn } from "node:child_process";
import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { Api, op, TransactionBuilder } from "@touchmark/client";
import { Amount, Duration, Nanos, SECOND, toDigest } from "@touchmark/core";
import { ledgerSecretToText } from "@touchmark/state";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { submitAfterStart } from "../../support/submit.ts";

const TOUCHMARK = join(import.meta.dirname, "../../../scripts/touchmark.ts");

let network: TestNetwork;

beforeEach(async () => {
  network = await TestNetwork.create({ validators: 1, parties: 1 });
});

afterEach(async () => {
  await network.stop();
});

test("a P2P or API port that is in use is reported", async () => {
  for (const portOffset of [1, 2]) {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(network.portOf(0) + portOffset, "127.0.0.1", resolve));
    expect(await network.runUntilExit(0)).toBe(5);
    expect(network.outputOf(0)).toMatch(/LISTEN: .*Check that the port is free/);
    await new Promise((resolve) => other.close(resolve));
  }
});

test("W-29 a node does not start if its native crypto library gives a wrong result", async () => {
  const fault = `import crypto from "node:crypto";
    import { syncBuiltinESMExports } from "node:module";
    crypto.verify = () => true;
    syncBuiltinESMExports();`;
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(fault)}` };
  network.startWith(0, { env });
  await expect(network.healthy(0)).rejects.toThrow("did not become healthy");
  expect(await network.exitCodeOf(0)).not.toBe(0);
  expect(network.outputOf(0)).toContain("native self-test: wrong verification result");
});

test("a mismatched genesis and foreign data are rejected and left unchanged", async () => {
  network.start(0);
  await network.healthy(0);
  expect(await network.kill(0, "SIGTERM")).toBe(0);
  const genesis = join(network.homeOf(0), "config", "genesis.json");
  const savedGenesis = join(network.directory, "kept.json");
  cpSync(genesis, savedGenesis);
  const other = await TestNetwork.create({ validators: 1, parties: 2 });
  cpSync(join(other.directory, "genesis.json"), genesis);
  const secret = join(network.homeOf(0), "config", "ledger.secret");
  writeFileSync(secret, ledgerSecretToText(other.secret));
  expect(await network.runUntilExit(0)).toBe(3);
  expect(network.outputOf(0)).toContain("GENESIS_MISMATCH");
  await other.stop();
  cpSync(savedGenesis, genesis);
  writeFileSync(secret, ledgerSecretToText(network.secret));
  const chain = join(network.homeOf(0), "data", "chain");
  const savedChain = join(network.directory, "chain");
  cpSync(chain, savedChain, { recursive: true });
  rmSync(chain, { recursive: true });
  writeFileSync(chain, "a file");
  expect(await network.runUntilExit(0)).toBe(4);
  expect(network.outputOf(0)).toContain("STORE_FORMAT_UNKNOWN");
  rmSync(chain);
  cpSync(savedChain, chain, { recursive: true });
  network.start(0);
  await network.healthy(0);
});

test("S-3 a validator that has signed and lost its WAL refuses to start", async () => {
  writeFileSync(join(network.homeOf(0), "config", "validator_has_signed.json"), "{}");
  expect(await network.runUntilExit(0)).toBe(3);
  expect(network.outputOf(0)).toContain("WAL_LOST");
});

test("an invalid flag and an unreadable configuration give an error message and an exit code", async () => {
  expect(await network.runUntilExit(0, "--log-level", "loud")).toBe(3);
  expect(network.outputOf(0)).toContain("--log-level: expected one of");
  const config = join(network.homeOf(0), "config", "config.toml");
  rmSync(config);
  mkdirSync(config);
  expect(await network.runUntilExit(0)).toBe(3);
  expect(network.outputOf(0)).toContain("CONFIG_MISSING");
});

test("P-7 a node restarts after a transaction expired without being included in a block", async () => {
  network.start(0);
  await network.healthy(0);
  const api = new Api({ url: network.urlOf(0) });
  const { chainId } = network.genesis;
  const attest = (validFor: bigint) => {
    const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + 3_600n * SECOND);
    const digest = toDigest(new Uint8Array(32));
    const builder = new TransactionBuilder({
      chainId,
      signer: network.attestor,
      validFor: Duration.of(validFor),
    });
    return builder.build(op("currency.attest", { currency: "EUR", amount: Amount.of(1), until, digest }));
  };
  // S-2: the node stores the transaction, but it expires too soon to be shared.
  await expect(submitAfterStart(api, attest(SECOND), { wait: "received" })).rejects.toMatchObject({
    code: "OUTSIDE_WINDOW",
  });
  await new Promise((resolve) => setTimeout(resolve, Number(SECOND / 1_000_000n)));
  // Later blocks release the transaction, but its body stays in the WAL.
  for (let i = 0; i < 3; i++)
    expect((await submitAfterStart(api, attest(60n * SECOND), { wait: "final" })).status).toBe("ok");
  await network.kill(0);
  network.start(0);
  await network.healthy(0);
  expect((await submitAfterStart(api, attest(60n * SECOND), { wait: "final" })).status).toBe("ok");
});

test("a node stops when the command that started it is killed", async () => {
  const command = spawn(process.execPath, [TOUCHMARK, "node", "start", "--home", network.homeOf(0)], {
    stdio: "ignore",
  });
  onTestFinished(() => void command.kill());
  const status = () => fetch(`${network.urlOf(0)}/v1/status`);
  await vi.waitFor(status, { timeout: 240_000 });
  command.kill("SIGKILL");
  await vi.waitFor(() => expect(status()).rejects.toThrow(), { timeout: 240_000 });
});
