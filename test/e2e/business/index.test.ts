import { searchNames } from "@touchmark/api";
import { Api, op, TransactionBuilder } from "@touchmark/client";
import { sendAdminRequest } from "@touchmark/client/native";
import { Amount, Duration, idToText, Nanos, SECOND, ZERO_DIGEST } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { claimPorts } from "../../support/ports.ts";
import { PostgresServer } from "../../support/postgres.ts";
import { submitAfterStart } from "../../support/submit.ts";

const EVENTUALLY = { timeout: 240_000, interval: 100 };
const PASSWORD = "correct-horse";

test("a node finalises transactions while its PostgreSQL server is down, and rebuilds its index on request", async () => {
  const server = new PostgresServer((await claimPorts()) + 1);
  onTestFinished(() => server.remove());
  const network = await TestNetwork.create({ validators: 1, parties: 1 });
  onTestFinished(async () => void (await network.stop()));
  const url = server.createDatabase().replace("@", `:${PASSWORD}@`);
  network.startWith(0, { env: { TOUCHMARK_INDEX_URL: url } });
  await network.healthy(0);
  const api = new Api({ url: network.urlOf(0) });
  const { id } = await api.participant(network.attestor.publicKey);
  const found = () =>
    api.call(searchNames, { kind: "acct", q: idToText("acct", id).slice(0, 12) }).then(
      (it) => it.items.length,
      (it) => it.code,
    );
  await expect.poll(found, EVENTUALLY).toBe(1);

  server.crash();
  const validFor = Duration.of(200n * SECOND);
  const builder = new TransactionBuilder({
    chainId: network.genesis.chainId,
    signer: network.attestor,
    validFor,
  });
  const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + 3_600n * SECOND);
  const attest = op("currency.attest", { currency: "EUR", amount: Amount.of(1), until, digest: ZERO_DIGEST });
  const { status } = await submitAfterStart(api, builder.build(attest), { wait: "final" });
  const [whileDown, metrics] = [await found(), await network.metricsOf(0)];
  server.start();
  expect([status, whileDown]).toEqual(["ok", "INDEX_UNAVAILABLE"]);
  expect(metrics).toMatch(/^touchmark_index_lag_blocks [1-9]/m);
  await expect.poll(found, EVENTUALLY).toBe(1);

  expect(await sendAdminRequest(network.homeOf(0), { kind: "reindex" })).toMatchObject({
    result: { ok: true },
  });
  await expect.poll(found, EVENTUALLY).toBe(1);
  expect(network.historyOf(0)).toContain("the index failed");
  expect(network.historyOf(0)).not.toContain(PASSWORD);
});
