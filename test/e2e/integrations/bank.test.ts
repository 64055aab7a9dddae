import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { HOUR, must, Nanos, toJson } from "@touchmark/core";
import { withCheckDigits } from "@touchmark/standards/bank";
import { balances } from "@touchmark/state";
import { callServer } from "@touchmark/tasks/internal";
import { proveSession } from "@touchmark/tasks/internal/identity";
import {
  BANK_PATHS,
  bankActivity,
  bankRequestDigest,
  bankServerOf,
  payInDigest,
  payInReference,
  payInRequest,
  signedBankRequest,
  signedPayInDetails,
  verifyPayInDetails,
} from "@touchmark/tasks/internal/payments";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import {
  ISSUER_IBAN,
  notificationXml,
  PAYER_IBAN,
  PAYER_NAME,
  statementXml,
} from "../../support/bank-files.ts";
import { schemaErrors } from "../../support/bank-schemas.ts";
import { inProcessDevnet, scratchFile, type TestDevnet } from "../../support/devnet.ts";
import { hasOutsideData, outsideData } from "../../support/outside-data.ts";
import { eventually } from "./support/command.ts";
import { TestServer } from "./support/server.ts";

const hasSamples = hasOutsideData(outsideData("bank"), "third-party bank files");
let devnet: TestDevnet;

beforeAll(async () => {
  devnet = await inProcessDevnet();
  await devnet.servers.start();
});

afterAll(() => devnet?.stop());

async function free(name: string): Promise<number> {
  const client = await devnet.actors.as(name);
  return (await client.get(balances, { account: await client.me(), currency: "EUR" }))?.free ?? 0;
}

test("money goes in and out through the test bank, and the balance then equals the supply", async () => {
  const before = await free("cy");
  const { reference, testBank } = await devnet.json("pay add-money --amount 50 --as cy");
  const body = JSON.stringify({ name: PAYER_NAME, iban: PAYER_IBAN, amount: "50.00", reference });
  expect((await fetch(`${testBank}/api/transfers`, { method: "POST", body })).status).toBe(201);
  await eventually(async () => expect(await free("cy")).toBe(before + 5_000));

  const closed = withCheckDigits("DE", "000000000000000003");
  for (const iban of [PAYER_IBAN, closed])
    await devnet.run(`pay withdraw 20 EUR --iban ${iban} --holder "${PAYER_NAME}" --as cy`);
  await eventually(async () =>
    expect(await devnet.run("pay withdrawals --as cy")).toMatch(/back in your balance.*\n.* Paid /),
  );
  expect(await free("cy")).toBe(before + 3_000);
  await eventually(async () =>
    expect(await devnet.json("integrations bank report --as bank")).toMatchObject({
      surplus: 0,
      entriesToReview: 0,
    }),
  );

  const received = join(devnet.home, "test-bank", "received");
  const files = readdirSync(received).map((it) => readFileSync(join(received, it), "utf8"));
  expect(files).toHaveLength(2);
  if (hasSamples) expect(await schemaErrors(files[0] ?? "", "pain.001.001.09")).toEqual([]);
});

test("BK-10 a transfer above the daily limit is minted after the attestor runs the command in the review queue", async () => {
  const before = await free("cy");
  const { reference, testBank } = await devnet.json("pay add-money --as cy");
  const body = JSON.stringify({ name: PAYER_NAME, iban: PAYER_IBAN, amount: "10000.01", reference });
  expect((await fetch(`${testBank}/api/transfers`, { method: "POST", body })).status).toBe(201);
  const review = () => devnet.run("integrations bank review --as bank");
  await eventually(async () => expect(await review()).toContain("daily-limit"));
  const command = /pay currency approve .*/.exec(await review())?.[0];
  await expect(devnet.run(`${command} --as bank`)).rejects.toThrow("attestor");
  expect(await free("cy")).toBe(before);
  await devnet.run(`${command} --as attestor`);
  await eventually(async () => expect(await free("cy")).toBe(before + 1_000_001));
});

test("a client rejects altered or borrowed pay-in details, and the server rejects a forged or old request", async () => {
  const [cy, ben] = [await devnet.actors.as("cy"), await devnet.actors.as("ben")];
  const url = (await bankServerOf(cy, "EUR")) ?? "";
  const json = toJson(payInRequest, { account: await cy.me(), currency: "EUR" });
  const signed = await callServer(cy, url, {
    method: "POST",
    path: BANK_PATHS.payIn,
    json,
    response: signedPayInDetails,
  });
  await verifyPayInDetails(cy, "EUR", signed);
  const altered = { ...signed, details: { ...signed.details, iban: PAYER_IBAN } };
  await expect(verifyPayInDetails(cy, "EUR", altered)).rejects.toMatchObject({
    code: "BANK_DETAILS_INVALID",
  });
  await expect(verifyPayInDetails(ben, "EUR", signed)).rejects.toMatchObject({
    code: "BANK_DETAILS_INVALID",
  });

  // BK-11: neither another participant's session nor one for another purpose can redirect deposits.
  for (const [grantor, scope] of [
    ["ben", "currency"],
    ["bank", "file.register"],
  ] as const) {
    const name = `${grantor}-other`;
    await devnet.run(
      `participant session create ${name} --allow ${scope} --insecure-plain-keys --as ${grantor}`,
    );
    const key = await devnet.actors.signer(name);
    const session = must(await proveSession(await devnet.actors.as(grantor), key.publicKey), "a session");
    const forged = { ...altered, session, signature: key.sign(payInDigest(cy.chainId, altered.details)) };
    await expect(verifyPayInDetails(cy, "EUR", forged)).rejects.toMatchObject({
      code: "BANK_DETAILS_INVALID",
    });
  }

  const ask = async (signer: string, time = cy.now()) => {
    const request = { currency: "EUR", time, payout: undefined };
    const signature = (await devnet.actors.signer(signer)).sign(bankRequestDigest(cy.chainId, request));
    const body = toJson(signedBankRequest, { request, key: await cy.publicKey(), signature });
    return await callServer(cy, url, {
      method: "POST",
      path: BANK_PATHS.activity,
      json: body,
      response: bankActivity,
    });
  };
  await ask("cy");
  await expect(ask("ben")).rejects.toMatchObject({ code: "SIGNATURE_INVALID" });
  await expect(ask("cy", Nanos.of(cy.now() - HOUR))).rejects.toMatchObject({ code: "REQUEST_EXPIRED" });
});

function samples(): readonly string[] {
  const names = hasSamples ? readdirSync(outsideData("bank")) : [];
  return names
    .filter((it) => it.endsWith(".xml") && !it.includes("wrong"))
    .map((it) => outsideData("bank", it));
}

test("importing every statement twice, with kill -9 and the loss of the database in between, mints each credit once", async () => {
  await devnet.servers.stop();
  const config = `bank: { currency: EUR, iban: ${ISSUER_IBAN}, holder: Issuer, inbox: in, outbox: out, secret-file: secret, poll-interval: 50ms }`;
  const server = await TestServer.withoutInit(devnet, "bank-server", config);
  onTestFinished(() => server.close());
  const text = payInReference(devnet.actors.account("ben"));
  const credits = Array.from({ length: 12 }, (_, index) => ({ amount: "1.00", ref: `R${index}`, text }));
  const own = [
    statementXml(credits.slice(0, 8)),
    statementXml(credits.slice(4), { id: "S2" }),
    notificationXml(credits),
  ];
  const files = [...own.map((it) => scratchFile("statement.xml", it)), ...samples()];
  const [benBefore, adaBefore] = [await free("ben"), await free("ada")];
  const review = async () =>
    (await server.run("bank review --json"))
      .split("\n")
      .filter(Boolean)
      .map((it) => JSON.parse(it));
  const processed = () =>
    eventually(async () =>
      expect(JSON.parse(await server.run("bank report --json"))).toMatchObject({ entriesQueued: 0 }),
    );

  const invalid = hasSamples ? outsideData("bank", "camt053.v2.wrong.xml") : scratchFile("empty.xml", "");
  await expect(server.run(`bank import ${files.join(" ")} ${invalid}`)).rejects.toThrow(invalid);
  await expect(server.run("bank report")).rejects.toThrow("no bank account");

  await server.run(`bank import ${files.join(" ")}`);
  await server.start("kill");
  await eventually(async () => expect(await free("ben")).toBeGreaterThan(benBefore));
  await server.stop();
  await server.run(`bank import ${files.toReversed().join(" ")}`);
  await server.start();
  await processed();
  // No credit in the samples names a participant.
  const unmatched = (await review()).filter((it) => it.type === "credit");
  expect(unmatched.map((it) => it.reason).includes("unmatched")).toBe(hasSamples);
  for (const { entry } of unmatched) await server.run(`bank assign ${entry} ada`);
  await processed();

  await server.stop();
  rmSync(server.dataDirectory, { recursive: true });
  await server.run(`bank import ${files.toReversed().join(" ")}`);
  await server.start();
  await processed();
  expect((await review()).filter((it) => it.type === "credit")).toEqual([]);
  expect([await free("ben"), await free("ada")]).toEqual([
    benBefore + 1_200,
    adaBefore + 885 * unmatched.length,
  ]);
});
