/** One chain that is founded on the first release, and is upgraded through every ledger version since. */
import { join } from "node:path";
import { must } from "@touchmark/core";
import { apiUrl } from "@touchmark/devnet";
import { expect, onTestFailed, test } from "vitest";
import { scratchDirectory, scratchFile } from "../../support/devnet.ts";
import { type CommandLine, freeMoney, json, ORDER_STEPS, placeOrder } from "./support/commands.ts";
import {
  buildArchives,
  QUORUM,
  ReleaseNetwork,
  VALIDATORS,
  WAIT_FOR_COMMAND,
} from "./support/release-network.ts";

const DID = "did:web:mia.example";
/** Nothing listens here, so a command with this flag cannot use a node. */
const OFFLINE = "--node http://127.0.0.1:1";
/** The new node's ports follow those of the validators. */
const NEW_NODE = VALIDATORS;
const PORTS_PER_NODE = 10;
const LOG_TAIL_CHARACTERS = 3_000;

const PARTIES = ["cy", "mia", "ben"] as const;
type Balances = Readonly<Record<(typeof PARTIES)[number], number>>;

/** Amounts are in cents. */
const STARTING_BALANCE = 1_000_000;
const TRANSFER = 500;
/** What one settled order changes for its buyer, its maker and its designer. The community fund gets the rest. */
const SETTLEMENT: Balances = { cy: -1_000, mia: 885, ben: 100 };

interface FirstDay {
  readonly unit: string;
  readonly openOrder: string;
  /** The paths of the saved files. */
  readonly proof: string;
  readonly credential: string;
  readonly didDocument: string;
}

async function settle(touchmark: CommandLine, order: string, steps = ORDER_STEPS): Promise<void> {
  for (const step of steps) await touchmark(`${step} ${order} --as mia`);
  expect(await touchmark(`order receive ${order} --as cy`)).toContain("SETTLED");
}

async function runFirstDay(touchmark: CommandLine): Promise<FirstDay> {
  await touchmark("pay transfer ben 5 --as cy");
  const model = scratchFile("gear.step", "gear");
  await touchmark(`design create ${model} --title Cog --price 1 --currency EUR --as ben`);

  const order = await placeOrder(touchmark);
  await touchmark(`production job start ${order} --as mia`);
  const made = await touchmark(`production job finish ${order} --as mia --json`);
  const unit = must(/unit1\w+/.exec(made)?.[0], `a unit in ${made}`);
  await touchmark(`unit seal attach --order ${order} --as mia`);
  await settle(touchmark, order, ["order ship"]);

  const proof = scratchFile("unit.proof", await touchmark(`chain proof get ${unit} --as cy`));
  const directory = scratchDirectory();
  const credential = join(directory, "unit.jwt");
  const didDocument = join(directory, "did.json");
  const issuer = `--did ${DID} --url https://id.mia.example --as mia`;
  await touchmark(`unit export ${unit} --format untp ${issuer} --out ${credential}`);
  await touchmark(`integrations did-document ${DID} --as mia --out ${didDocument}`);

  return { unit, proof, credential, didDocument, openOrder: await placeOrder(touchmark) };
}

/** One transfer and one settled order, as on the first day. */
async function runLaterDay(touchmark: CommandLine): Promise<void> {
  await touchmark("pay transfer ben 5 --as cy");
  await settle(touchmark, await placeOrder(touchmark));
}

async function expectFirstDayVerifies(touchmark: CommandLine, firstDay: FirstDay): Promise<void> {
  const { unit, proof, credential, didDocument } = firstDay;
  expect(await touchmark(`chain proof verify ${proof} ${OFFLINE}`)).toContain("the entry exists");

  const verification = `unit verify-credential ${credential} --did-document ${didDocument} ${OFFLINE}`;
  expect(await json(touchmark, verification)).toMatchObject({ issuer: DID, issuerRole: "maker" });

  expect(await touchmark(`unit seal scan ${unit} --as cy`)).toMatch(/^GENUINE/m);
}

/** Each day has one transfer and one order. The first day has a second order. */
async function expectBalances(touchmark: CommandLine, days: number): Promise<void> {
  const transfers: Balances = { cy: -TRANSFER, mia: 0, ben: TRANSFER };
  for (const name of PARTIES) {
    const expected = STARTING_BALANCE + days * transfers[name] + (days + 1) * SETTLEMENT[name];
    expect(await freeMoney(touchmark, `--as ${name}`), name).toBe(expected);
  }
}

/** Follows "Add a follower" in the guide. */
async function joinNewNode(network: ReleaseNetwork): Promise<void> {
  const { touchmark } = network;
  const { portBase, keys } = network.devnet.actors.devnet;
  const home = network.homeOf(NEW_NODE);
  const config = join(network.homeOf(0), "config");
  const output = await network.nodeCommand(
    "init",
    ...["--home", home, "--port-base", `${portBase + PORTS_PER_NODE * NEW_NODE}`],
    ...["--genesis", join(config, "genesis.json"), "--ledger-secret", join(config, "ledger.secret")],
    ...["--peer", `${keys[0]}@/ip4/127.0.0.1/tcp/${portBase + 1}`, "--insecure-plain-keys"],
  );
  const key = must(/"key":"(\w+)"/.exec(output)?.[1], `a key in ${output}`);

  const { proposal } = await json(
    touchmark,
    `governance proposal create add-follower mia ${key} --as operator-0`,
  );
  await network.approve(proposal, QUORUM);

  // The node is at least two versions behind, so it needs a snapshot. Its peer has not restarted since the
  // checkpoint of the last activation, and therefore serves one.
  network.startNode(home);
  await network.waitForProbe(NEW_NODE, "/ready");
}

async function expectNewNodeAgrees(network: ReleaseNetwork, { unit }: FirstDay): Promise<void> {
  const { touchmark } = network;
  const onNewNode = `--node ${apiUrl(network.devnet.actors.devnet, NEW_NODE)}`;

  // The block of this transfer is newer than the snapshot, so the new node executes it.
  await touchmark("pay transfer ben 1 --as ada");
  const { finalHeight } = await json(touchmark, "chain status --as operator-0");
  const block = `chain block ${finalHeight} --as operator-0`;
  const { stateRoot } = await json(touchmark, block);
  expect(stateRoot).toMatch(/^[0-9a-f]{64}$/);
  await expect
    .poll(() => json(touchmark, `${block} ${onNewNode}`), WAIT_FOR_COMMAND)
    .toMatchObject({ stateRoot });

  const proof = scratchFile("unit.proof", await touchmark(`chain proof get ${unit} --as cy ${onNewNode}`));
  expect(await touchmark(`chain proof verify ${proof} ${OFFLINE}`)).toContain("the entry exists");
}

test("a chain of the first release keeps its records and proofs through every upgrade, and a new node joins it", async () => {
  const [first, ...later] = await buildArchives();
  const network = await ReleaseNetwork.found(must(first, "the first release"));
  const { touchmark } = network;
  onTestFailed(() => {
    for (const node of network.processes) console.error(node.log().slice(-LOG_TAIL_CHARACTERS));
  });

  const firstDay = await runFirstDay(touchmark);
  for (const archive of later) {
    await network.upgradeTo(archive);
    await runLaterDay(touchmark);
  }

  await expectFirstDayVerifies(touchmark, firstDay);
  await settle(touchmark, firstDay.openOrder);
  await expectBalances(touchmark, 1 + later.length);

  await joinNewNode(network);
  await expectNewNodeAgrees(network, firstDay);

  const last = VALIDATORS - 1;
  await network.stopValidator(last);
  const report = await network.nodeCommand("verify", "--home", network.homeOf(last));
  expect(report).toMatch(/heights 1 to \d+ match their certificates/);
  expect(report).toMatch(/heights \d+ to \d+ were executed/);

  for (const node of network.processes) expect(node.log()).not.toContain('"level":"error"');
});
