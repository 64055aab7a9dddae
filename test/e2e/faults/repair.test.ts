import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Api, op, TransactionBuilder } from "@touchmark/client";
import { Amount, bytesToHex, DAY, must, Nanos, toDigest } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { submitAfterStart } from "../../support/submit.ts";

/** Submits a transaction with a recognisable digest, and returns its txid once it is final. */
async function attest(network: TestNetwork, node: number, digest: Uint8Array): Promise<string> {
  const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + DAY);
  const fields = { currency: "EUR", amount: Amount.of(1), until, digest: toDigest(digest) };
  const builder = new TransactionBuilder({ chainId: network.genesis.chainId, signer: network.attestor });
  const api = new Api({ url: network.urlOf(node) });
  const { status, txid } = await submitAfterStart(api, builder.build(op("currency.attest", fields)), {
    wait: "final",
  });
  expect(status).toBe("ok");
  return bytesToHex(txid);
}

test("a validator with a damaged block keeps voting, and repair fetches the block from its peer", async () => {
  // With two validators, nothing becomes final without the damaged one.
  const network = await TestNetwork.create({ validators: 2, parties: 1 });
  onTestFinished(async () => void (await network.stop()));
  for (const i of [0, 1]) network.start(i, "--index-enabled", "false");
  for (const i of [0, 1]) await network.healthy(i);
  const digest = new Uint8Array(32).fill(0xa7);
  const txid = await attest(network, 1, digest);
  const lookUp = () => fetch(`${network.urlOf(1)}/v1/transactions/${txid}`);
  await attest(network, 1, new Uint8Array(32).fill(1));
  const { events, transaction } = (await (await lookUp()).json()) as Readonly<Record<string, unknown>>;

  const chain = join(network.homeOf(1), "data", "chain");
  const segment = join(chain, "blocks", must(readdirSync(join(chain, "blocks"))[0], "a segment"));
  const bytes = readFileSync(segment);
  const offset = bytes.indexOf(digest);
  expect(offset).toBeGreaterThan(0);
  // Only up to that byte, because the node may be appending to the file.
  writeFileSync(segment, bytes.subarray(0, offset + 1).with(offset, 0xa6), { flag: "r+" });
  expect(await (await lookUp()).json()).toMatchObject({ status: 503, code: "DATA_DAMAGED" });
  await attest(network, 0, new Uint8Array(32).fill(2));
  expect(await network.metricsOf(1)).toMatch(/touchmark_damaged_reads_total [1-9]/);
  expect(network.outputOf(1)).toContain("touchmark-node repair");

  await network.kill(1, "SIGTERM");
  // The cuts and batches must then come from the peer too.
  rmSync(join(chain, "lanes"), { recursive: true });
  const result = JSON.parse(await network.run("repair", "--home", network.homeOf(1))) as unknown;
  expect(result).toMatchObject({ fetched: { block: 0, bodies: 1 }, lostLanes: 0, rejectedPeers: [] });
  expect(result).not.toMatchObject({ fetched: { lanes: 0 } });
  await network.run("verify", "--home", network.homeOf(1));
  network.start(1, "--index-enabled", "false");
  await network.healthy(1);
  expect(await (await lookUp()).json()).toMatchObject({ status: "ok", events, transaction });
  await attest(network, 1, new Uint8Array(32).fill(3));
});
