import { once } from "node:events";
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { Submitter } from "@touchmark/client";
import { recipientToText } from "@touchmark/client/files";
import { addEncryptionKey, writeKeyFile } from "@touchmark/client/native";
import { must } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { launchNetwork } from "./support/fault-network.ts";
import { HsmHost } from "./support/hsm.ts";
import { Load } from "./support/load.ts";
import { nodeCommand } from "./support/node-command.ts";

/** The tests in this file share one validator and run in order. The last test moves its key. */
const VALIDATOR = 0;
const CLI = join(import.meta.dirname, "../../../scripts/touchmark.ts");
let network: TestNetwork;
/** The node that the first test restores from a backup. */
let follower: number;

beforeAll(async () => {
  network = await launchNetwork({ validators: 1 }, "--p2p-max-followers", "4", "--log-level", "trace");
});

afterAll(() => TestNetwork.stopAll());

test("a backup taken under load verifies, and its restored home follows the chain with a new key", async () => {
  const [backup, restored] = [join(network.directory, "backup"), join(network.directory, "restored")];
  const home = network.homeOf(VALIDATOR);
  const load = new Load(network, 2);
  const identity = join(network.directory, "identity.txt");
  const recipient = recipientToText((await addEncryptionKey(identity)).publicKey);
  const backUp = () =>
    nodeCommand("backup", "--home", home, "--to", backup, "--recipient", recipient, "--json");
  const { height, sha256 } = JSON.parse(await backUp().finally(() => load.stop()));
  expect(height).toBeGreaterThan(0);
  await expect(backUp()).rejects.toThrow(
    `DESTINATION_EXISTS: The destination already exists: ${backup}. Choose a new path.`,
  );
  const decryption = ["--identity", identity, "--sha256", sha256];
  await nodeCommand(
    "restore",
    "--home",
    restored,
    "--backup",
    backup,
    ...decryption,
    "--insecure-plain-keys",
  );
  for (const it of [backup, join(restored, "config", "ledger.secret")])
    expect(statSync(it).mode & 0o777).toBe(0o600);
  const keysOf = (it: string) => readFileSync(join(it, "config", "validator_key.encryption.txt"), "utf8");
  expect(keysOf(restored)).toBe(keysOf(home));
  expect(existsSync(join(restored, "config", "validator_has_signed.json"))).toBe(false);
  expect(await nodeCommand("verify", "--home", restored)).toMatch(/match their certificates/);

  follower = network.addHome(restored);
  // The only validator has no peers in its configuration, so its backup has none.
  appendFileSync(join(restored, "config", "config.toml"), peerEntryOf(VALIDATOR));
  await startFollower();
  await network.pay(follower);
  await network.expectAtHead([follower]);
  expect(await network.api(follower).status()).toMatchObject({ isValidator: false });
});

function startFollower(): Promise<void> {
  return network.startNodes([follower], "--port-base", `${network.portOf(follower)}`);
}

function peerEntryOf(node: number): string {
  return `\n[[peer]]\nkey = "${network.keyOf(node)}"\naddresses = ["${network.p2pAddressOf(node)}"]\n`;
}

test("the ledger secret is in no log, metric, status or diagnostic dump", async () => {
  const dump = join(network.directory, "dump.json");
  await nodeCommand("debug", "dump", "--home", network.homeOf(VALIDATOR), "--to", dump);
  const outputs = [
    readFileSync(dump, "utf8"),
    network.historyOf(VALIDATOR),
    await network.metricsOf(VALIDATOR),
    await (await fetch(`${network.urlOf(VALIDATOR)}/v1/status`)).text(),
  ];
  expect(JSON.parse(must(outputs[0], "the dump"))).toMatchObject({
    running: {
      status: { chainId: network.genesis.chainId, progress: { viewTimeoutMs: expect.any(Number) } },
    },
  });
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

test("N-421 a follower receives the chain only while a vote admits it, also after it lost its WAL", async () => {
  const unlisted = await network.addNode([VALIDATOR]);
  const { publicKey: key } = await network.currentSignerOf(follower);
  await network.admitFollower(key, []);
  const height = await network.heightOf(VALIDATOR);
  await network.kill(follower);
  rmSync(join(network.homeOf(follower), "data", "wal"), { recursive: true });
  await network.kill(VALIDATOR, "SIGTERM");
  await network.startNodes([VALIDATOR]);
  await Promise.all([startFollower(), network.startNodes([unlisted])]);
  await network.pay(follower);
  await network.until("the follower", async () => (await network.heightOf(follower)) > height);
  await network.untilLogged(unlisted, "UNKNOWN_KEY");
  expect(await network.api(unlisted).status()).toMatchObject({ finalHeight: 0, peers: 0 });
  await network.enact({ kind: "follower.remove", key }, []);
  await network.until("the disconnection", async () => (await network.api(VALIDATOR).status()).peers === 0);
  await network.untilLogged(follower, "UNKNOWN_KEY");
  for (const node of [follower, unlisted]) await network.kill(node);
});

/** Runs a payment that the node can finish only after `repair`, once it has halted. */
async function expectHaltUntil(node: number, repair: () => void): Promise<void> {
  const halts = () => network.outputOf(node).split("consensus halted").length;
  const restarts = () => network.outputOf(node).split("is reachable again").length;
  const before = restarts();
  const paying = network.pay(node);
  await network.until("the node to halt", () => halts() > before);
  repair();
  await paying;
  expect(restarts()).toBeGreaterThan(before);
}

async function replaceKey(hsm: HsmHost, node: number): Promise<void> {
  const cli = (...args: readonly string[]) => hsm.run([...args, "--home", "cli"], CLI);
  mkdirSync(hsm.path("cli/keys"), { recursive: true });
  await writeKeyFile(hsm.path("cli/keys/operator.json"), network.operatorKeyOf(VALIDATOR), undefined);
  const connection = ["--node", network.urlOf(VALIDATOR), "--trust", network.genesisFile];
  await cli("node", "validator", "replace", "hsm-key.json", "--as", "operator", ...connection);
  const submitter = new Submitter({ apis: [network.api(VALIDATOR)] });
  await network.until("the new key to be active", async () => {
    // Payments produce the blocks that end the epoch. The old node cannot finish the last of them.
    await submitter.submit(network.payment(0, 1, 1), { timeoutMs: 1_000 }).catch(() => undefined);
    return (await network.api(node).status()).isValidator;
  });
}

test("N-570 N-574 a validator moves to a key in an HSM and then behind a TLS signer, and survives the loss of each", async () => {
  const hsm = new HsmHost(join(network.directory, "hsm"), network.main);
  await network.kill(VALIDATOR, "SIGTERM");
  await network.startNodes([VALIDATOR], "--p2p-max-followers", "4");
  copyFileSync(join(network.homeOf(VALIDATOR), "config/validator_key.json"), hsm.path("validator_key.json"));
  expect(await hsm.run(hsm.fromGuide("hsm import"))).toContain(network.keyOf(VALIDATOR));
  await hsm.run(hsm.fromGuide("hsm generate"));

  const node = network.addHome(hsm.path("node"));
  hsm.variables["NODE_KEY"] = await hsm.run(hsm.fromGuide("signer key"));
  await hsm.run([
    ...["init", "--home", "node", "--validator-key", "hsm-key.json", "--api-access", "public"],
    ...["--genesis", network.genesisFile, "--ledger-secret", network.secretFile],
    ...["--port-base", `${network.portOf(node)}`],
    ...["--peer", `${network.keyOf(VALIDATOR)}@${network.p2pAddressOf(VALIDATOR)}`],
  ]);
  network.startWith(node, { env: hsm.env });
  await network.healthy(node);
  await replaceKey(hsm, node);
  await network.pay(node);
  await network.kill(VALIDATOR);
  hsm.unplug();
  await expectHaltUntil(node, () => hsm.plugIn());

  await network.kill(node, "SIGTERM");
  mkdirSync(hsm.path("signer"), { mode: 0o700 });
  renameSync(hsm.path("node/config/validator_key.json"), hsm.path("signer/validator_key.json"));
  const address = { SIGNER_HOST: "127.0.0.1", SIGNER_PORT: `${network.portOf(node) + 4}` };
  Object.assign(hsm.variables, { CHAIN: network.genesis.chainId, ...address });
  const command = hsm.fromGuide("signer --home");
  const signer = hsm.start(command);
  await network.until("the signer", () => hsm.output.includes('"signing"'));
  network.startWith(node, { env: hsm.env }, "--signer-address", JSON.parse(hsm.output).at);
  await network.healthy(node);
  await network.pay(node);
  hsm.unplug();
  await expectHaltUntil(node, () => hsm.plugIn());
  signer.kill("SIGKILL");
  await once(signer, "exit");
  await expectHaltUntil(node, () => hsm.start(command.filter((it) => it !== "--new")));
});
