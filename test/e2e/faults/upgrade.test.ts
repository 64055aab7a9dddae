/** One upgrade of a network to a ledger version that exists only in tests. The tests are its steps, in order. */

import { join } from "node:path";
import { getLedgerVersions } from "@touchmark/api";
import { op } from "@touchmark/client";
import { Amount, Height, HOUR, MILLISECOND, Nanos } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { prepareNetwork } from "./support/fault-network.ts";
import { buildNextRelease } from "./support/next-release.ts";

const UPGRADED = [0, 1, 2];
const OUTDATED = 3;
const EXIT_HALTED = 6;
/** The proposal, its votes and its timer need at most five blocks. An idle network makes one block a minute. */
const NOTICE_BLOCKS = 12;

let network: TestNetwork;
let nextRelease = "";
let activation = Height.of(0);

/** An operation of version 2. */
function newOperation() {
  const [payer, payee] = [network.party(1), network.genesis.idOf(network.party(2))];
  const until = Nanos.of(BigInt(Date.now()) * MILLISECOND + HOUR);
  const fields = { currency: "EUR", amount: Amount.of(5), releaser: payee, payee, until };
  return network.sign(payer, op("pay.hold", fields));
}

const finalHeightOf = async (node: number) => (await network.api(node).status()).finalHeight;

beforeAll(async () => {
  network = await prepareNetwork({ validators: 4, parameters: { versionDelay: "1s" } });
  nextRelease = buildNextRelease(network.main, join(network.directory, "next-release"));
  for (const node of UPGRADED) network.startWith(node, { main: nextRelease });
  network.startWith(OUTDATED, { main: network.main });
  for (const node of network.validators) await network.healthy(node);
  await network.mint();
});

afterAll(() => TestNetwork.stopAll());

test("N-373 a node reports the version that each validator supports", async () => {
  const supported = async () =>
    (await network.api(0).call(getLedgerVersions)).validators.map((it) => it.supported);
  await network.until("every validator's version", async () => !(await supported()).includes(undefined));
  expect((await supported()).toSorted()).toEqual([1, 2, 2, 2]);
});

test("N-370 L-18 a vote schedules version 2, and nodes reject its operation until it is active", async () => {
  activation = Height.of((await finalHeightOf(0)) + NOTICE_BLOCKS);
  await network.enact({ kind: "version.activate", version: 2, height: activation }, [1, 2]);
  await network.until(
    "the schedule",
    async () => (await network.api(0).call(getLedgerVersions)).scheduled.length > 0,
  );
  expect(await network.api(0).call(getLedgerVersions)).toMatchObject({
    active: 1,
    scheduled: [{ version: 2, from: activation }],
  });
  await expect(network.api(0).submit(newOperation(), { wait: "final" })).rejects.toMatchObject({
    code: "VERSION_NOT_ACTIVE",
  });
});

test("N-371 at the activation height, the outdated node stops and the others execute the new operation", async () => {
  while ((await finalHeightOf(0)) < activation)
    expect(await network.submit(network.payment(0, 1, 1), 0)).toBe("ok");
  expect(await network.submit(newOperation(), 0)).toBe("ok");
  const message = `height ${activation} requires version 2, but this binary supports up to version 1`;
  await network.until("the outdated node to stop or to pass the height", async () => {
    return network.outputOf(OUTDATED).includes(message) || (await finalHeightOf(OUTDATED)) >= activation;
  });
  expect(network.outputOf(OUTDATED)).toContain(message);
  expect(await network.exitCodeOf(OUTDATED)).toBe(EXIT_HALTED);
});

test("N-371 the upgraded node continues from its data, and no node has penalised another", async () => {
  const height = await finalHeightOf(0);
  network.startWith(OUTDATED, { main: nextRelease });
  await network.until("the node to catch up", async () => (await finalHeightOf(OUTDATED)) >= height);
  const [first, upgraded] = await Promise.all([0, OUTDATED].map((it) => network.api(it).block(height)));
  expect(upgraded?.stateRoot).toEqual(first?.stateRoot);
  expect(await network.submit(newOperation(), OUTDATED)).toBe("ok");
  // A slow handshake counts as FLOOD, and depends only on the host's load.
  const penalties = /^touchmark_(?:peer_faults|bans)_total\{(?!fault="FLOOD").*/gm;
  for (const node of network.validators) expect((await network.metricsOf(node)).match(penalties)).toBeNull();
});
