import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { Api, op, TransactionBuilder } from "@touchmark/client";
import { Amount, bytesToHex, Duration, Nanos, SECOND, ZERO_DIGEST } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestNetwork } from "../support/network.ts";
import { claimPorts } from "../support/ports.ts";

/** One validator in members mode and two followers, of which it lists one. Both followers have the secret. */
const [VALIDATOR, LISTED, UNLISTED] = [0, 1, 2];
const EVENTUALLY = { timeout: 240_000, interval: 50 };
let network: TestNetwork;

const statusOf = (node: number) => new Api({ url: network.urlOf(node) }).status();

beforeAll(async () => {
  network = new TestNetwork(1, 1, await claimPorts());
  await network.init();
  for (const _ of [LISTED, UNLISTED]) network.add([VALIDATOR]);
  const key = bytesToHex((await network.currentSignerOf(LISTED)).publicKey);
  network.start(VALIDATOR, "--api-access", "members", "--p2p-allowed-followers", key, "--log-level", "trace");
  for (const node of [LISTED, UNLISTED]) network.start(node);
  for (const node of [VALIDATOR, LISTED, UNLISTED]) await network.healthy(node);
  const { chainId } = network.genesis;
  const builder = new TransactionBuilder({
    chainId,
    signer: network.attestor,
    validFor: Duration.of(200n * SECOND),
  });
  const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + 3_600n * SECOND);
  const attest = op("currency.attest", { currency: "EUR", amount: Amount.of(1), until, digest: ZERO_DIGEST });
  await new Api({ url: network.urlOf(VALIDATOR) }).submit(builder.build(attest), { wait: "final" });
});

afterAll(() => network.stop());

test("N-148 in members mode a listed follower receives the chain and an unlisted one receives nothing", async () => {
  await expect.poll(async () => (await statusOf(LISTED)).finalHeight, EVENTUALLY).toBeGreaterThan(0);
  await expect.poll(() => network.outputOf(UNLISTED), EVENTUALLY).toContain("UNKNOWN_KEY");
  expect(await statusOf(UNLISTED)).toMatchObject({ finalHeight: 0, peers: 0 });
});

test("N-149 the secret is in no log, metric, status or diagnostic dump", async () => {
  const dump = join(network.directory, "dump.json");
  await network.run("debug", "dump", "--home", network.homeOf(VALIDATOR), "--to", dump);
  const outputs = [
    readFileSync(dump, "utf8"),
    network.historyOf(VALIDATOR),
    await network.metricsOf(VALIDATOR),
    await (await fetch(`${network.urlOf(VALIDATOR)}/v1/status`)).text(),
  ];
  const secret = Buffer.from(network.secret);
  // The last two forms are how JSON and template strings print a byte array.
  const forms = [
    secret.toString("hex"),
    secret.toString("base64"),
    JSON.stringify(network.secret),
    secret.join(),
  ];
  expect(forms.filter((form) => outputs.some((it) => it.includes(form)))).toEqual([]);
});

test("N-146 a backup carries the secret, so that the restored home can replay its blocks", async () => {
  const [backup, restored] = [join(network.directory, "backup"), join(network.directory, "restored")];
  await network.run("backup", "--home", network.homeOf(VALIDATOR), "--to", backup);
  await network.run("restore", "--home", restored, "--backup", backup, "--insecure-plain-keys");
  for (const home of [backup, restored])
    expect(statSync(join(home, "config", "ledger.secret")).mode & 0o777).toBe(0o600);
  expect(await network.run("verify", "--home", restored)).toMatch(/match their certificates/);
});
