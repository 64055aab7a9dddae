/** The business that is open when a chain of the previous release upgrades to this one. */
import { join } from "node:path";
import { channelsDirectory } from "@touchmark/client/native";
import { PREVIOUS_DIRECTORY } from "@touchmark/core/internal/launcher";
import { CHANNEL_NAME, existingDevnet, nodeHome } from "@touchmark/devnet";
import { LEDGER_VERSION } from "@touchmark/state";
import { expect, vi } from "vitest";
import { scratchFile, type TestDevnet } from "../../../support/devnet.ts";
import { idOf } from "../../../support/ids.ts";
import { programsIn, WAIT } from "../../faults/support/upgrade-devnet.ts";
import {
  acceptingTerms,
  type CommandLine,
  freeMoney,
  JOB_STEPS,
  json,
  ORDER_STEPS,
  placeOrder,
} from "./commands.ts";
import {
  activationHeight,
  failLotAndActivate,
  heightsOfWarnings,
  PROPOSE_UPGRADE,
  RULES_DIGEST,
  splitIntoMany,
  writeReleasedChain,
} from "./released-chain.ts";

const EXIT_UPGRADE_REQUIRED = 6;
const IN_CHANNEL = `--channel ${CHANNEL_NAME}`;

/** Leaves one order that is shipped and disputed, and one that its buyer has proposed to cancel. */
async function openOrders(touchmark: CommandLine) {
  const disputed = await placeOrder(touchmark);
  for (const step of ORDER_STEPS) await touchmark(`${step} ${disputed} --as mia`);
  await touchmark(`dispute create ${disputed} --reason Scratched --as cy`);

  const unwanted = await placeOrder(touchmark);
  await touchmark(`order propose ${unwanted} --cancel --as cy`);
  return { disputed, unwanted };
}

/** Leaves an order whose unit has both a scratch-off code and a seal, and saves the unit's proof. */
async function codeAndSeal(touchmark: CommandLine) {
  const order = await placeOrder(touchmark);
  for (const step of JOB_STEPS) await touchmark(`${step} ${order} --as mia`);

  const { unit, code } = await json(touchmark, `unit code create --order ${order} --as mia`);
  await touchmark(`unit seal attach --order ${order} --as mia`);

  const proof = scratchFile("unit.proof", await touchmark(`chain proof get ${unit} --as mia`));
  return { order, unit, code, proof };
}

/** Leaves an RFQ with one bid. Returns its id. */
async function openRfq(touchmark: CommandLine): Promise<string> {
  const { rfq } = await json(touchmark, "trade rfq create Cog --max-price 9 --closes 1h --as cy");
  await touchmark(`trade bid create ${rfq} --price 8.20 --as mia`);
  return rfq;
}

/** The order ends normally, and afterwards only the seal proves that the item is present. */
async function expectOnlySealProves(devnet: TestDevnet, sealed: Awaited<ReturnType<typeof codeAndSeal>>) {
  const { order, unit, code, proof } = sealed;
  await devnet.run(`chain proof verify ${proof} --as mia`);

  await devnet.run(`order ship ${order} --as mia`);
  expect(await devnet.run(`order receive ${order} --as cy`)).toContain("SETTLED");

  expect(await devnet.run(`unit seal scan ${unit} --as cy`)).toMatch(/^GENUINE/m);
  const check = await devnet.attempt(`unit code check ${unit} ${code} --as cy`);
  expect(check.out + check.err).toMatch(/scan.*seal/i);
  expect(check.out).not.toMatch(/^GENUINE/m);
}

/** The old bid still counts, a new bid beats it, and the end of the RFQ returns the old bid's deposit. */
async function expectRfqContinues(devnet: TestDevnet, rfq: string): Promise<void> {
  expect(await devnet.run(`trade rfq best-price ${rfq} --as max`)).toContain("8.20");
  await devnet.run(`trade bid create ${rfq} --price 7.95 --as max`);
  expect(await devnet.run(`trade rfq best-price ${rfq} --as mia`)).toContain("7.95");

  await devnet.run(`trade rfq cancel ${rfq} --as cy`);
  await expect.poll(() => devnet.run(`trade rfq show ${rfq} --as cy`), WAIT).toMatch(/Mia .*8\.20.*RETURNED/);
}

/** Bob asks to pay Dave 60 EUR for Max, which is above his limit. Returns the request's id. */
async function requestApproval(touchmark: CommandLine): Promise<string> {
  await touchmark("participant staff invite bob --role finance --limit 1 --as max");
  await touchmark("participant staff accept max --as bob");

  await expect(touchmark("pay transfer dave 60 --as bob --for max")).rejects.toThrow(/approv/i);
  const requests = await touchmark("participant approval list --as max --json");
  return /aprq1\w+/.exec(requests)?.[0] ?? requests;
}

/** Moe receives material, and splits some off before he appoints the certifier and some afterwards. */
async function receiveAndSplit(devnet: TestDevnet, touchmark: CommandLine) {
  await touchmark("participant grant-role otto supplier --as registrar");
  await touchmark("production lot create PVDF 1kg --as otto");
  await touchmark("shipment despatch DN-311 --lot PVDF --to moe --as otto");
  await touchmark("shipment receive DN-311 --as moe");
  const { id } = await json(touchmark, "production lot show PVDF --as moe");
  const lot = idOf("lot", id);

  const earlier = await splitIntoMany(devnet, lot);
  await touchmark("certification assessor appoint certifier --as moe");
  const later = await splitIntoMany(devnet, lot);
  return { lot, earlier, later };
}

async function expectChannelMovesMoney(touchmark: CommandLine): Promise<void> {
  const balances = async () => [
    await freeMoney(touchmark, "--as mia"),
    await freeMoney(touchmark, `--as mia ${IN_CHANNEL}`),
  ];
  const [main = 0, inside = 0] = await vi.waitFor(balances, WAIT);

  for (const command of [`deposit ${CHANNEL_NAME} 5 EUR`, `withdraw ${CHANNEL_NAME} 2 EUR`]) {
    await touchmark(`channel ${command} --as mia`);
    await touchmark(`channel relay ${CHANNEL_NAME} --once --as mia`);
  }
  expect(await balances()).toEqual([main - 300, inside + 300]);
}

/** `archive` is the unpacked archive of this release. */
export async function expectReleasedChainContinues(archive: string): Promise<void> {
  const devnet = await writeReleasedChain(archive);
  const home = nodeHome(devnet.actors.devnet, 0);
  const previous = programsIn(join(archive, PREVIOUS_DIRECTORY));
  const current = programsIn(archive);

  // Without its archive, the previous release does not declare that it is ready. The test does that.
  const oldNode = previous.startNode(home);
  const before = acceptingTerms(previous.commandLine(devnet));
  await vi.waitFor(() => before("pay transfer ben 1 --as cy --once first"), WAIT);

  const model = scratchFile("gear.step", "gear");
  await before(`design create ${model} --title Cog --price 1 --currency EUR --as ben`);

  const orders = await openOrders(before);
  const sealed = await codeAndSeal(before);
  const rfq = await openRfq(before);
  const request = await requestApproval(before);
  const { lot, earlier, later } = await receiveAndSplit(devnet, before);
  const standard = await json(before, "certification standard show DEV-1 --as certifier");

  await before(`${PROPOSE_UPGRADE} --digest ${RULES_DIGEST} --allow-unsupported --as operator-0`);
  await failLotAndActivate(devnet, lot, idOf("stnd", standard.id));
  expect(await oldNode.closed, oldNode.log()).toEqual([EXIT_UPGRADE_REQUIRED, null]);

  const node = current.startNode(home);
  const touchmark = acceptingTerms(current.commandLine(devnet));
  const versions = async (flags = "") => (await json(touchmark, `chain status --as mia ${flags}`)).versions;
  await expect.poll(() => versions(), WAIT).toMatchObject({ active: LEDGER_VERSION });

  // The failure started under the old rules, and reaches every lot under the new ones.
  const activation = await activationHeight(devnet);
  const heights = await heightsOfWarnings(devnet, [...earlier, ...later]);
  expect(Math.max(...heights)).toBeGreaterThan(activation);

  // The node rebuilds its index, and the arbiter still finds the dispute.
  await expect.poll(() => touchmark("inbox --as arbiter --json"), WAIT).toContain(orders.disputed);
  await touchmark(`dispute rule ${orders.disputed} --winner buyer --reason Scratched --as arbiter`);

  // The archive's program is slow to start, so these commands run in this process.
  expect(await devnet.run(`order approve ${orders.unwanted} --as mia`)).toContain("CANCELLED");
  await expectOnlySealProves(devnet, sealed);
  await expectRfqContinues(devnet, rfq);

  const money = await freeMoney(touchmark, "--as max");
  await touchmark(`participant approval approve ${request} --as max`);
  expect(await freeMoney(touchmark, "--as max")).toBe(money - 6_000);

  // The channel works under the old version, and again after its nodes have switched by themselves.
  const channel = existingDevnet(join(channelsDirectory(devnet.home), CHANNEL_NAME));
  const channelNodes = channel.keys.map((_, index) => current.startNode(nodeHome(channel, index)));
  await expectChannelMovesMoney(touchmark);

  const { proposal } = await json(touchmark, `${PROPOSE_UPGRADE} --as mia ${IN_CHANNEL}`);
  for (const member of ["max", "sue"])
    await touchmark(`governance proposal vote ${proposal} yes --as ${member} ${IN_CHANNEL}`);
  await expect.poll(() => versions(IN_CHANNEL), WAIT).toMatchObject({ active: LEDGER_VERSION });
  await expectChannelMovesMoney(touchmark);

  for (const it of [node, ...channelNodes]) expect(it.log()).not.toContain('"level":"error"');
}
