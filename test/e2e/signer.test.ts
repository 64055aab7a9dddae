import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { Cluster } from "./cluster.ts";

const NODE_MAIN = join(import.meta.dirname, "../../packages/node/src/main.ts");
const signers: ChildProcess[] = [];

afterEach(async () => {
  await Cluster.stopAll();
  for (const signer of signers.splice(0)) signer.kill("SIGKILL");
});

function startSigner(home: string, ...flags: readonly string[]): ChildProcess {
  const signer = spawn(process.execPath, [NODE_MAIN, "signer", "--home", home, ...flags], {
    stdio: "ignore",
  });
  signers.push(signer);
  return signer;
}

test("N-102 a validator stops signing when its remote signer is killed under load, and resumes when it returns", async () => {
  const cluster = await Cluster.start();
  await cluster.mint();
  // Move the key out of the node's home, as an operator would.
  const { network } = cluster;
  const home = join(network.directory, "signer");
  mkdirSync(home, { mode: 0o700 });
  await network.kill(3, "SIGTERM");
  renameSync(join(network.homeOf(3), "config/validator_key.json"), join(home, "validator_key.json"));
  let signer = startSigner(home, "--new");
  network.start(3, "--signer-socket", join(home, "signer.sock"));
  await network.healthy(3);
  const outcomes: Promise<string>[] = [];
  for (let i = 0; i < 60; i++) {
    outcomes.push(cluster.submit(cluster.payment(i % 4, (i + 1) % 4, 1), i % 3));
    if (i === 20) signer.kill("SIGKILL");
    if (i === 40) signer = startSigner(home);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  expect(new Set(await Promise.all(outcomes))).toEqual(new Set(["ok"]));
  await cluster.until("the signer is back", () =>
    Promise.resolve(network.outputOf(3).includes("the signer is reachable again")),
  );
  await network.healthy(3);
  // With another validator down, a quorum needs this validator's votes.
  await network.kill(0);
  expect(await cluster.submit(cluster.payment(1, 2, 1), 3)).toBe("ok");
  network.start(0);
  await network.healthy(0);
  await cluster.expectOneChain();
});
