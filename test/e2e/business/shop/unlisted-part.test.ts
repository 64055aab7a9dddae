/** A rate-card order for a buyer's own file, on a real node in members mode. */
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { listMovements } from "@touchmark/api";
import { Api, op } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { Amount, idFromText, idToText, isRejection, must, ZERO_DIGEST } from "@touchmark/core";
import { designs, designVersions, type Op } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import { registerPart } from "@touchmark/tasks/internal/shop";
import { afterAll, expect, test } from "vitest";
import { inProcessDevnet, scratchDirectory } from "../../../support/devnet.ts";

const devnet = await inProcessDevnet();
afterAll(() => devnet.stop());

async function clientOf(name: string): Promise<TaskClient> {
  const signer = await devnet.actors.signer(name);
  const api = new Api({ url: devnet.url, credentials: { signer } });
  return new TaskClient({ apis: [api], trusted: devnet.actors.trusted, key: signer });
}

function send(client: TaskClient, operation: Op) {
  return client.run("test", operation, (run) => run.submitOnly(() => operation));
}

test("D-12 A-15 A-18 only the accepting maker gets a buyer's file, and is paid shipping and tax at settlement", async () => {
  const [cy, mia] = await Promise.all([clientOf("cy"), clientOf("mia")]);
  const prices = "--material PLA=0.10:red --setup-fee 1 --min-price 0 --shipping DE=5.00:2d --tax 19%";
  const published = await devnet.json(
    `trade card set --process "Parts test" --town Munich --country DE ${prices} --as mia`,
  );
  const parsed = idFromText("card", published["card"] ?? "");
  const card = must(isRejection(parsed) ? undefined : parsed, "the card's id");
  const content = randomBytes(2_000);
  const input = { file: { source: bytesSource(content), name: "secret.stl" }, currency: "EUR" };
  const { version, file } = await cy.run("test", content, (run) => registerPart(cy, run, input));

  const { design } = await mia.require(designVersions, version);
  const listed = await Promise.all([
    mia.api.list(designs),
    mia.api.list(designVersions, { status: "UNLISTED" }),
  ]);
  expect(listed[0].items.map((it) => it.id)).not.toContainEqual(design);
  expect(listed[1].items).toEqual([]);

  const bought = await send(
    cy,
    op("order.buy", {
      ...{ card, revision: 1, version, quantity: 1, material: "PLA", colour: "red", country: "DE" },
      ...{ unitPrice: Amount.of(1_000), shipping: Amount.of(500), tax: Amount.of(285) },
      ...{ addressDigest: ZERO_DIGEST, maxDuesPerUnit: Amount.of(0) },
    }),
  );
  const { order } = bought.event("order.placed");
  const out = join(scratchDirectory(), "part.stl");
  const download = `file download ${idToText("file", file)} --out ${out}`;
  await devnet.failure(`${download} --as mia`);
  await send(mia, op("order.accept", { order, licence: undefined }));
  await devnet.failure(`${download} --as max`);
  await devnet.run(`file download ${idToText("ordr", order)} --out ${out} --as mia`);
  expect(readFileSync(out)).toEqual(content);

  const serials = [`PART-${randomBytes(4).toString("hex")}`];
  const unit = (
    await send(mia, op("job.declare", { output: { kind: "units", order, serials }, consumed: [] }))
  ).event("unit.made").unit;
  await send(mia, op("order.ship", { order }));
  await send(cy, op("unit.accept", { unit, what: "custody", price: undefined }));
  await send(cy, op("order.confirm", { order }));
  await send(mia, op("rateCard.withdraw", { card }));

  const shown = await devnet.run(`order show ${idToText("ordr", order)} --as cy`);
  for (const line of [
    /1 × Custom part/,
    /PLA, red/,
    /Paid out +17\.85/,
    /\(shipping\) +5\.00/,
    /\(tax\) +2\.85/,
  ])
    expect(shown).toMatch(line);
  const { items } = await mia.api.call(listMovements, { id: await mia.me() });
  const paid = items.filter((it) => it.record === idToText("ordr", order));
  expect(Object.fromEntries(paid.map((it) => [it.reason, it.amount]))).toEqual({
    order: 985,
    shipping: 500,
    tax: 285,
  });
  expect(await devnet.run(`unit show ${idToText("unit", unit)}`)).toContain("Custom part");
});
