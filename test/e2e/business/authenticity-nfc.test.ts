/** NTAG 424 DNA tags as seals, with software tags and two verifiers. */
import { rmSync } from "node:fs";
import { createServer } from "node:http";
import {
  buildTransaction,
  findTappedSeal,
  newTapSalt,
  op,
  requestPeerAttestation,
  Submitter,
  systemTimer,
  type TapRequest,
  type TapResponse,
  tapDigest,
  tapResponse,
} from "@touchmark/client";
import { type Id, toJson } from "@touchmark/core";
import { type Op, publicSeals, seals as sealRecords } from "@touchmark/state";
import { checkTap, submitTap } from "@touchmark/tasks/internal";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { inProcessDevnet } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { guidePart, TagWorkshop, type Verifier } from "./support/nfc.ts";

/** Two tags on one unit. Either verifier can attest the taps of the first, and the second needs both. */
const [EITHER, BOTH] = ["either.json", "both.json"];
const devnet = await inProcessDevnet();
const { actors } = devnet;
const workshop = new TagWorkshop(devnet);
const cy = await actors.as("cy");
let verifier: Verifier;
let peer: Verifier;

function tagCommands(file: string, uid: string, threshold: number): readonly string[] {
  return [
    `unit ntag create ${file} --uid ${uid} --master-key master.key --url ${verifier.url}/ntag`,
    `unit ntag register ${uid} --verifier auditor --verifier certifier --threshold ${threshold} --maker mia --as sealer`,
    `unit ntag attach ${uid} KNOB-1 --slot slot${threshold} --as mia`,
  ];
}

beforeAll(async () => {
  await workshop.run(guidePart("# NFC tags", "Run the verifier"));
  peer = await workshop.startVerifier("certifier");
  verifier = await workshop.startVerifier("auditor", [peer.url]);
  await workshop.commands(
    "design create knob.stl --title Knob --price 1 --currency EUR --policy licensed --material PLA=5g..20g --as ada",
    "production job start Knob --stock --quantity 1 --as mia",
    "production job finish Knob --as mia",
    ...tagCommands(EITHER, "04000000000001", 1),
    ...tagCommands(BOTH, "04000000000002", 2),
    `unit ntag tap ${EITHER} > tap.txt`,
    "unit ntag activate tap.txt --as ivo",
  );
});

afterAll(async () => {
  await Promise.all([verifier?.stop(), peer?.stop()]);
  await devnet.stop();
});

function at(server: { readonly url: string }, url: string): string {
  return `${server.url}/ntag${new URL(url).search}`;
}

async function check(url: string): Promise<string | undefined> {
  return (await checkTap(cy, await findTappedSeal(url), url))?.kind;
}

async function statusOf(seal: Id<"seal">): Promise<string | undefined> {
  return (await cy.get(publicSeals, seal))?.status;
}

async function latestTransaction(): Promise<unknown> {
  return await (await fetch(`${devnet.url}/v1/transactions?limit=1`)).text();
}

function unsigned(url: string, kind: "check" | "activate" = "check"): TapRequest {
  return { url, salt: newTapSalt(), purpose: { kind }, requester: undefined };
}

async function activation(
  url: string,
  participant: string,
  signer = participant,
  seal?: Id<"seal">,
): Promise<TapRequest> {
  const request = unsigned(url, "activate");
  const digest = tapDigest(cy.chainId, seal ?? (await findTappedSeal(url)), request);
  const signature = await (await (await actors.as(signer)).signer()).sign(digest);
  return { ...request, requester: { participant: actors.account(participant), signature } };
}

async function askPeer(tap: TapRequest, by: string): Promise<TapResponse> {
  const { height } = (await cy.light.readHead()).header;
  return await requestPeerAttestation(`${peer.url}/ntag`, {
    tap,
    height,
    by: actors.account(by),
  });
}

/** Answers every request with the same response. */
async function fakeVerifier(response: TapResponse): Promise<{ readonly url: string }> {
  const port = await claimPorts();
  const server = createServer((_, reply) => {
    reply.setHeader("content-type", "application/json").end(JSON.stringify(toJson(tapResponse, response)));
  });
  await new Promise<void>((resolve) => server.listen(port + 1, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${port + 1}` };
}

test("the guide's commands seal, check, receive and tamper with a unit", async () => {
  await workshop.run(guidePart("Make a unit").replaceAll("http://127.0.0.1:7800", verifier.url));
});

test("forged URLs, malformed requests and link previews cost no transaction and use up no tap", async () => {
  const url = workshop.tap(EITHER);
  const forged = url.replace(/.$/, (it) => (it === "0" ? "1" : "0"));
  const before = await latestTransaction();
  await expect(submitTap(cy, await findTappedSeal(url), unsigned(forged))).rejects.toMatchObject({
    code: "TAP_INVALID",
  });
  const page = await fetch(forged);
  expect([page.status, await page.text()]).toEqual([403, expect.stringContaining("Not verified")]);
  for (const body of ["{", "{}"])
    expect((await fetch(`${verifier.url}/ntag/attestations`, { method: "POST", body })).status).toBe(400);
  for (const method of ["HEAD", "GET"]) {
    const { headers } = await fetch(url, { method, redirect: "manual" });
    expect(headers.get("location")).toMatch(`${devnet.url}/p/seal1`);
  }
  expect(await latestTransaction()).toEqual(before);
  expect(await check(url)).toBe("executed");
  expect(await latestTransaction()).not.toEqual(before);
});

test("concurrent requests to two verifiers make a URL fresh exactly once", async () => {
  const url = workshop.tap(EITHER);
  const results = await Promise.all([verifier, peer, verifier, peer].map((it) => check(at(it, url))));
  expect(results.toSorted((a = "", b = "") => a.localeCompare(b))).toEqual([
    "executed",
    ...Array(3).fill("replayed"),
  ]);
  expect(await statusOf(await findTappedSeal(url))).toBe("ACTIVE");
});

test("old URLs are replayed and leave the seal active, also after the verifier loses its database", async () => {
  const [skipped, used] = [workshop.tap(EITHER), workshop.tap(EITHER)];
  expect(await check(used)).toBe("executed");
  // SE-4: from a later block on, the ledger would take the old counter for a clone's.
  await workshop.commands("participant grant-role ivo carrier --as registrar");
  await verifier.stop();
  rmSync(verifier.dataDirectory, { recursive: true });
  await verifier.start();
  const before = await latestTransaction();
  for (const url of [skipped, used]) {
    expect(await check(url)).toBe("replayed");
    expect((await askPeer(unsigned(url), "auditor")).kind).toBe("replayed");
  }
  expect(await latestTransaction()).toEqual(before);
  expect(await statusOf(await findTappedSeal(used))).toBe("ACTIVE");
});

test("taps that overtake each other at two verifiers leave the seal active", async () => {
  const urls = [verifier, peer, verifier, peer, verifier, peer].map((it) => at(it, workshop.tap(EITHER)));
  expect((await Promise.all(urls.map(check))).at(-1)).toBe("executed");
  expect(await statusOf(await findTappedSeal(workshop.tap(EITHER)))).toBe("ACTIVE");
});

test("nobody can activate a seal without the signature of a participant who may", async () => {
  const url = workshop.tap(BOTH);
  const seal = await findTappedSeal(url);
  const signed = await activation(url, "ivo");
  const forgeries = [
    unsigned(url, "activate"),
    await activation(url, "ivo", "mia"),
    { ...signed, url: workshop.tap(BOTH) },
    // The inspector means another seal, but the item relays the URL of this one.
    await activation(url, "ivo", "ivo", await findTappedSeal(workshop.tap(EITHER))),
  ];
  const unproven = { code: "REQUESTER_UNPROVEN" };
  for (const request of forgeries) {
    await expect(submitTap(cy, seal, request)).rejects.toMatchObject(unproven);
    await expect(askPeer(request, "ivo")).rejects.toMatchObject(unproven);
  }
  await expect(askPeer(signed, "cy")).rejects.toMatchObject(unproven);
  await expect(askPeer(unsigned(url), "cy")).rejects.toMatchObject(unproven);
  await expect(submitTap(cy, seal, await activation(url, "mia"))).rejects.toMatchObject({
    code: "NOT_INDEPENDENT",
  });
  expect(await statusOf(seal)).toBe("BOUND");
});

test("a threshold of two needs both verifiers", async () => {
  const url = workshop.tap(BOTH);
  const seal = await findTappedSeal(url);
  expect(await check(url)).toBeUndefined();
  expect((await submitTap(cy, seal, await activation(url, "ivo"))).kind).toBe("attested");
  expect(await check(workshop.tap(BOTH))).toBe("executed");
  await expect(check(at(peer, workshop.tap(BOTH)))).rejects.toMatchObject({ code: "TOO_FEW_VERIFIERS" });
});

test("a fake verifier cannot pass off another request's, seal's or incomplete attestation", async () => {
  const ledger = { api: cy.api, light: cy.light, timer: { ...systemTimer, sleep: () => Promise.resolve() } };
  const [complete, incomplete] = [unsigned(workshop.tap(EITHER)), unsigned(workshop.tap(BOTH))];
  const [seal, otherSeal] = [await findTappedSeal(complete.url), await findTappedSeal(incomplete.url)];
  const fake = await fakeVerifier(await askPeer(complete, "certifier"));
  const copied = { ...complete, url: at(fake, complete.url) };
  expect((await submitTap(ledger, seal, copied)).kind).toBe("attested");
  const unproven = { code: "TAP_UNPROVEN" };
  await expect(checkTap(ledger, seal, copied.url)).rejects.toMatchObject(unproven);
  await expect(submitTap(ledger, otherSeal, copied)).rejects.toMatchObject(unproven);
  const alone = await fakeVerifier(await askPeer(incomplete, "certifier"));
  const request = { ...incomplete, url: at(alone, incomplete.url) };
  await expect(submitTap(ledger, otherSeal, request)).rejects.toMatchObject(unproven);
});

test("one of two verifiers cannot borrow the event of a second operation", async () => {
  const certifier = await actors.as("certifier");
  const request = unsigned(workshop.tap(BOTH));
  const seals = [await findTappedSeal(request.url), await findTappedSeal(workshop.tap(EITHER))] as const;
  const { height } = (await certifier.light.readHead()).header;
  const { salt, purpose } = request;
  const fields = { height, salt, purpose, by: await certifier.me(), tampered: false };
  const ops: Op[] = [];
  for (const seal of seals)
    ops.push(
      op("seal.attest", {
        ...fields,
        seal,
        counter: (await certifier.require(sealRecords, seal)).counter + 1,
      }),
    );
  const transaction = await buildTransaction({ chainId: cy.chainId, signer: await certifier.signer() }, ops);
  expect((await new Submitter({ apis: [certifier.api] }).submit(transaction)).kind).toBe("ok");
  const fake = await fakeVerifier({ kind: "attested", transaction: transaction.bytes });
  await expect(submitTap(cy, seals[0], { ...request, url: at(fake, request.url) })).rejects.toMatchObject({
    code: "TAP_UNPROVEN",
  });
});

test("a tap during a node outage is reported as not checked, and remains unused", async () => {
  const url = workshop.tap(EITHER);
  const seal = await findTappedSeal(url);
  await devnet.stop();
  const page = await fetch(url);
  expect([page.status, await page.text()]).toEqual([503, expect.stringContaining("Not checked")]);
  await expect(checkTap(cy, seal, url)).rejects.toMatchObject({ code: "LEDGER_UNAVAILABLE" });
  await devnet.startInProcess();
  expect(await check(url)).toBe("executed");
});
