import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { listValidators } from "@touchmark/api";
import type { SignedTransaction } from "@touchmark/client";
import { recipientToText } from "@touchmark/client/files";
import { LightClient, memoryTrustStore, trustGenesis } from "@touchmark/client/light";
import { addEncryptionKey } from "@touchmark/client/native";
import { runNode } from "@touchmark/operator";
import { afterEach, expect, test, vi } from "vitest";
import { TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { PARTIES, TestNetwork } from "../../support/network.ts";
import { prepareNetwork } from "./support/fault-network.ts";
import { TEST_PARAMS } from "./support/test-params.ts";

const [SURVIVOR, LOST] = [0, 1];
const CLIENTS = 2;
const PLAIN = "--insecure-plain-keys";
/** Statements are dated this far back, so that the test need not wait for old transactions to expire. */
const BACKDATED_MS = 6 * 60_000;

afterEach(() => TestNetwork.stopAll());

class Operators {
  readonly network: TestNetwork;

  constructor(network: TestNetwork) {
    this.network = network;
  }

  path(name: string): string {
    return join(this.network.directory, name);
  }

  /** Runs `touchmark-node` in this process, and returns its JSON result or its error. */
  async run(node: number, ...args: readonly string[]) {
    let [out, err] = ["", ""];
    const io = {
      env: {},
      out: (text: string) => {
        out += text;
      },
      err: (text: string) => {
        err += text;
      },
      onSignal: () => undefined,
    };
    const home = ["--home", this.network.homeOf(node), "--json"];
    const code = await runNode([...args, ...home], io, { params: TEST_PARAMS });
    return code === 0 ? JSON.parse(out) : { error: out + err };
  }

  quorum(node: number, ...flags: readonly string[]) {
    return this.run(
      node,
      "recover",
      "quorum",
      "--dir",
      this.path("shared"),
      "--key",
      this.path(`recovery-${node}`),
      ...flags,
    );
  }

  /** Backs up a stopped node, and restores the backup to a new home. */
  async restoreCopy(from: number, identity: string, recipient: string) {
    const node = this.network.addHome();
    const { backup, sha256 } = await this.run(
      from,
      "backup",
      "--to",
      this.path("old"),
      "--recipient",
      recipient,
    );
    const { key } = await this.run(
      node,
      "restore",
      "--backup",
      backup,
      "--sha256",
      sha256,
      "--identity",
      identity,
      PLAIN,
    );
    await this.run(node, "config", "set", "port-base", `${this.network.portOf(node)}`);
    return { node, key };
  }

  async retire(node: number) {
    const clock = vi.spyOn(Date, "now").mockReturnValue(Date.now() - BACKDATED_MS);
    return await this.quorum(node, "--retire-key", PLAIN).finally(() => clock.mockRestore());
  }
}

/** The status that the CLI shows if it is given only a node's home. */
async function statusIn(home: string): Promise<unknown> {
  const user = new TestUser();
  const command = user.runIn(
    { env: { TOUCHMARK_HOME: home, TOUCHMARK_NODE: undefined } },
    "chain",
    "status",
    "--json",
  );
  const { out, err } = await command.finally(() => user.stop());
  return JSON.parse(out + err);
}

/** Pays through the validator that will be lost, until it is killed. Returns the payments that it reported as final. */
async function payUntilLoss(network: TestNetwork): Promise<readonly SignedTransaction[]> {
  const final: SignedTransaction[] = [];
  const pay = async (client: number) => {
    for (let i = client; ; i++) {
      const payment = network.payment(i % PARTIES, (i + 1) % PARTIES, 1);
      if ((await network.api(LOST).submit(payment, { wait: "final" })).status === "ok") final.push(payment);
    }
  };
  const clients = Array.from({ length: CLIENTS }, (_, client) => pay(client).catch(() => undefined));
  // The chain then has a checkpoint, and blocks after it.
  await network.until(
    "a checkpoint",
    async () => (await network.heightOf(0)) > TEST_PARAMS.snapshotEvery + 2,
  );
  await Promise.all(network.validators.map((it) => network.kill(it)));
  await Promise.all(clients);
  return final;
}

test("K-5 K-8 one of two validators loses its disk under load, and the chain continues with every final payment", async () => {
  const network = await prepareNetwork({ validators: 2, parameters: { blockTransactionsMax: "100" } });
  const { validators } = network;
  const operators = new Operators(network);
  const follower = await network.addNode([0]);
  const allowed = ["--p2p-max-followers", "2"];
  for (const node of validators) {
    const { key } = await operators.run(
      node,
      "recover",
      "new-key",
      "--to",
      operators.path(`recovery-${node}`),
      PLAIN,
    );
    network.start(node, "--recovery-key", key, ...allowed);
  }
  await network.startNodes([follower]);
  await network.mint();
  const registered = async () =>
    (await network.api(0).call(listValidators)).items.filter((it) => it.record.recovery).length;
  await network.until("the recovery keys", async () => (await registered()) === validators.length);
  const trusted = { ...trustGenesis(network.genesis.json), store: memoryTrustStore() };
  await new LightClient(network.api(0), trusted).readHead();
  await network.expectAtHead([follower]);
  await network.kill(follower);
  const final = await payUntilLoss(network);

  const identity = operators.path("identity.txt");
  const recipient = recipientToText((await addEncryptionKey(identity)).publicKey);
  await operators.run(0, "recover", "export", "--to", operators.path("backup"), "--recipient", recipient);
  const restored = await operators.restoreCopy(SURVIVOR, identity, recipient);
  rmSync(network.homeOf(LOST), { recursive: true });
  await network.initNode(LOST, { peers: [SURVIVOR] });
  expect(await operators.quorum(LOST)).toMatchObject({ status: "import" });
  const backup = ["--backup", operators.path("backup"), "--identity", identity];
  expect(await operators.run(LOST, "recover", "import", ...backup)).toHaveProperty("height");
  const keyFile = join(network.homeOf(0), "config", "validator_key.json");
  const oldKey = readFileSync(keyFile, "utf8");
  expect(await operators.quorum(0)).toMatchObject({ status: "retire" });
  expect(readFileSync(keyFile, "utf8")).toBe(oldKey);
  writeFileSync(operators.path("shared/vote-forged.json"), "{}");
  expect(await operators.retire(LOST)).toMatchObject({ status: "statements" });
  expect(await operators.retire(SURVIVOR)).toMatchObject({ status: "expiry" });
  const reports: { readonly status: string; readonly risks: readonly string[] }[] = [];
  for (const node of [...validators, ...validators, ...validators])
    reports.push(await operators.quorum(node));
  expect(reports.slice(-validators.length).map((it) => it.status)).toEqual(validators.map(() => "complete"));
  expect(reports[0]?.risks.join()).toContain("1 of 2 operators have kept their WAL");
  expect(await operators.run(follower, "recover", "quorum", "--dir", operators.path("shared"))).toMatchObject(
    { status: "complete" },
  );

  await network.startNodes(validators, ...allowed);
  await network.startNodes([follower, restored.node]);
  // Node 0 then has a block of the new epoch, and `expectAtHead` waits for its height.
  await network.pay(0);
  // Sending a final payment again must not repeat it.
  for (const payment of final.slice(-CLIENTS)) await network.pay(LOST, payment);
  await network.expectAtHead([follower, restored.node]);
  // Node 0 may still have been at the recovery block, which belongs to the old epoch.
  await expect
    .poll(() => statusIn(network.homeOf(restored.node)), { timeout: 120_000, interval: 500 })
    .toMatchObject({ key: restored.key, epoch: 1, consensus: { blockTransactionsMax: 100 } });
  const txids = await network.expectOneChain([...validators, follower].map((it) => network.api(it)));
  expect(new Set(txids).size).toBe(txids.length);
  expect(txids).toEqual(expect.arrayContaining(final.map((it) => Buffer.from(it.txid).toString("hex"))));
  const light = new LightClient(network.api(follower), trusted);
  await light.readHead();
  expect(light.trusted.epoch).toBe(1);
  await network.until("the new keys' endorsements", async () => (await registered()) === validators.length);
  for (const node of [...validators, follower]) expect(network.errorsOf(node)).toEqual([]);
  await network.kill(LOST, "SIGTERM");
  expect(await operators.run(LOST, "verify")).toMatchObject({ from: 0 });
  await network.kill(0, "SIGTERM");
  expect(await operators.run(0, "audit", "order")).toMatchObject({ mismatches: 0 });
});
