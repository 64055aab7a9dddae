import { existsSync } from "node:fs";
import { join } from "node:path";
import { listMovements, searchNames } from "@touchmark/api";
import { op } from "@touchmark/client";
import { sendAdminRequest } from "@touchmark/client/native";
import { Amount, idToText, Nanos, SECOND, ZERO_DIGEST } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { claimPorts } from "../../support/ports.ts";
import { PostgresServer } from "../../support/postgres.ts";

const EVENTUALLY = { timeout: 240_000, interval: 100 };
const PASSWORD = "correct-horse";

test("a follower on PostgreSQL serves the reads of a validator without an index, also after an outage and a rebuild", async () => {
  const server = new PostgresServer((await claimPorts()) + 1);
  onTestFinished(() => server.remove());
  const network = await TestNetwork.create({ validators: 1, parties: 1 });
  onTestFinished(async () => void (await network.stop()));
  const url = server.createDatabase().replace("@", `:${PASSWORD}@`);
  const follower = await network.addNode([0]);
  await network.startNodes([0], "--index-enabled", "false", "--p2p-max-followers", "1");
  network.startWith(follower, { env: { TOUCHMARK_INDEX_URL: url } });
  await network.healthy(follower);
  const api = network.api(follower);
  const { id } = await api.participant(network.attestor.publicKey);
  const foundOn = (node: number) =>
    network
      .api(node)
      .call(searchNames, { kind: "acct", q: idToText("acct", id).slice(0, 12) })
      .then(
        (it) => it.items.length,
        (it) => it.code,
      );
  const found = () => foundOn(follower);
  await expect.poll(found, EVENTUALLY).toBe(1);
  expect(await foundOn(0)).toBe("INDEX_DISABLED");
  expect(existsSync(join(network.homeOf(0), "data/index.sqlite"))).toBe(false);

  server.crash();
  const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + 3_600n * SECOND);
  const attest = op("currency.attest", { currency: "EUR", amount: Amount.of(1), until, digest: ZERO_DIGEST });
  const status = await network.send(network.attestor, attest, follower);
  const mint = op("currency.mint", { currency: "EUR", to: id, amount: Amount.of(1) });
  expect(await network.send(network.party(0), mint, follower)).toBe("ok");
  const [whileDown, metrics] = [await found(), await network.metricsOf(follower)];
  server.start();
  expect([status, whileDown]).toEqual(["ok", "INDEX_UNAVAILABLE"]);
  expect(metrics).toMatch(/^touchmark_index_lag_blocks [1-9]/m);
  await expect.poll(found, EVENTUALLY).toBe(1);
  expect((await api.call(listMovements, { id })).items).toMatchObject([{ reason: "mint", amount: 1 }]);

  expect(await sendAdminRequest(network.homeOf(follower), { kind: "reindex" })).toMatchObject({
    result: { ok: true },
  });
  await expect.poll(found, EVENTUALLY).toBe(1);
  expect(network.historyOf(follower)).toContain("the index failed");
  expect(network.historyOf(follower)).not.toContain(PASSWORD);
});
