/** Encrypted files with four custodians in members mode. The tests share one design, and run in order. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sharesResponse } from "@touchmark/api";
import { Api, type Fetch, op } from "@touchmark/client";
import {
  bytesSource,
  combineShares,
  decryptBytes,
  decryptShare,
  newEncryptionKeyPair,
  readAllBytes,
  receiveShare,
  respondWith,
  splitKey,
} from "@touchmark/client/files";
import { signerOf } from "@touchmark/client/keys";
import { trustGenesis } from "@touchmark/client/light";
import {
  currentEncryptionKey,
  directorySpool,
  readEncryptionKeys,
  readKeyFile,
} from "@touchmark/client/native";
import { equalBytes, type Id, idToText, must, toId, toJson } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { balances, fileCustody, fileRequests, files, keys, licences, standards } from "@touchmark/state";
import { acceptAnyTerms, memoryStore, resolve, TaskClient, type TaskClientOptions } from "@touchmark/tasks";
import {
  fetchFile,
  fileAccessLog,
  releaseFileKey,
  resolveFile,
  storeFile,
} from "@touchmark/tasks/internal/files";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { storyHome, TestDevnet } from "../../support/devnet.ts";

const VALIDATORS = [0, 1, 2, 3];
const TITLE = "Impeller";
const FEE = 500;
const SECRET_MARK = randomBytes(16).toString("hex");
const facet = (corners: readonly string[]) =>
  `facet normal 0 0 0\nouter loop\n${corners.map((it) => `vertex ${it}\n`).join("")}endloop\nendfacet\n`;
const [O, X, Y, Z] = ["0 0 0", "9 0 0", "0 9 0", "0 0 9"] as const;
const FACETS = [
  [O, Y, X],
  [O, X, Z],
  [O, Z, Y],
  [X, Y, Z],
]
  .map(facet)
  .join("");
const DESIGN = `solid ${SECRET_MARK}\n${FACETS}endsolid ${SECRET_MARK}\n`;

const user = new TestUser();
const home = await storyHome(VALIDATORS.length);
const devnet = new TestDevnet(home);
const pathOf = (name: string) => join(user.directory, name);
let file: Id<"file">;

function tryCli(name: string, ...words: readonly string[]) {
  const env = { TOUCHMARK_HOME: home, TOUCHMARK_NODE: devnet.url };
  return user.runIn({ env, typed: ["y"] }, ...words, "--as", name, "--timeout", "3m");
}

async function cli(name: string, ...words: readonly string[]) {
  const result = await tryCli(name, ...words);
  expect(result.code, result.err).toBe(0);
  return result;
}

async function expectToRead(name: string, ...flags: readonly string[]) {
  const out = pathOf(`${randomBytes(4).toString("hex")}.stl`);
  const result = await cli(name, "file", "download", TITLE, "--out", out, ...flags);
  expect(readFileSync(out, "utf8")).toBe(DESIGN);
  return result;
}

async function clientOf(name: string, options: Partial<TaskClientOptions> & { readonly fetch?: Fetch } = {}) {
  const signer = signerOf(await readKeyFile(join(home, "keys", `${name}.json`), async () => ""));
  const api = new Api({ url: devnet.url, credentials: { signer }, fetch: options.fetch ?? fetch });
  const trusted = trustGenesis(JSON.parse(readFileSync(join(home, "genesis.json"), "utf8")));
  return new TaskClient({ apis: [api], trusted, key: signer, confirm: acceptAnyTerms, ...options });
}

function send(client: TaskClient, operation: Op) {
  return client.submit("test", randomBytes(8), () => operation);
}

/** The design file's records, and everything that each custodian knows about it. */
async function custodyOfDesign() {
  const client = await clientOf("cy");
  const record = await client.require(files, file);
  const custody = must(await client.get(fileCustody, file), "custody");
  const binding = { chainId: client.chainId, registrant: record.registrant, digest: record.digest };
  const custodians = await Promise.all(
    VALIDATORS.map(async (at) => {
      const key = await currentEncryptionKey(
        join(home, `node-${at}`, "config", "validator_key.encryption.txt"),
      );
      const share = must(
        custody.shares.find((it) => equalBytes(it.key, key.publicKey)),
        "a share per node",
      );
      return { key, share, plain: must(await decryptShare(key, binding, share), "a valid share") };
    }),
  );
  const version = toId("vers", must(record.attachedTo, "a version").id);
  return { record, custody, binding, custodians, version };
}

beforeAll(async () => {
  await devnet.startInProcess();
  writeFileSync(pathOf("impeller.stl"), DESIGN);
  const terms = ["--title", TITLE, "--price", "2.50", "--policy", "licensed"];
  await cli("ada", "design", "create", pathOf("impeller.stl"), ...terms);
  await cli("ada", "file", "fee", TITLE, "5.00");
  file = await resolveFile(await clientOf("ada"), { text: TITLE });
});

afterAll(async () => {
  await devnet.stop();
  await user.stop();
});

test("F-7 a maker who declines the fee signs nothing and gets no file", async () => {
  const env = { TOUCHMARK_HOME: home, TOUCHMARK_NODE: devnet.url };
  const words = ["file", "download", TITLE, "--out", pathOf("declined.stl"), "--as", "mia"];
  const { code, err } = await user.runIn({ env, typed: ["n"] }, ...words);
  expect(err).toMatch(/You pay ada \(access fee\) +5\.00 EUR/);
  expect(code).not.toBe(0);
  expect(existsSync(pathOf("declined.stl"))).toBe(false);
  const mia = await clientOf("mia");
  expect((await mia.api.list(licences, { of: idToText("acct", await mia.me()) })).items).toEqual([]);
});

test("F-5 a maker decrypts the licensed file without the designer's key, and so does the age tool", async () => {
  const designerKey = join(home, "keys", "ada.json");
  renameSync(designerKey, pathOf("ada.json"));
  onTestFinished(() => renameSync(pathOf("ada.json"), designerKey));
  await expectToRead("mia", "--save-ciphertext", pathOf("stored.age"), "--save-key", pathOf("key.txt"));
  const decrypted = execFileSync("age", ["--decrypt", "--identity", pathOf("key.txt"), pathOf("stored.age")]);
  expect(decrypted.toString()).toBe(DESIGN);
});

test("F-6 an unrelated participant can neither request the key nor use another's request", async () => {
  const refused = await tryCli("cy", "file", "download", TITLE, "--out", pathOf("stolen.stl"));
  expect(refused.err).toContain("cy may not read");
  const [cy, ada] = [await clientOf("cy"), await clientOf("ada")];
  const { id, record } = must(
    (await ada.api.list(fileRequests, { of: idToText("file", file) })).items[0],
    "request",
  );
  const recipient = newEncryptionKeyPair().publicKey;
  for (const reason of [{ kind: "owner" }, { kind: "grant" }, record.reason] as const)
    await expect(
      send(cy, op("file.request", { file, reason, recipient, fee: record.fee })),
    ).rejects.toMatchObject({
      outcome: { code: "NOT_ENTITLED" },
    });
  const { custodian } = must((await custodyOfDesign()).custody.shares[0], "a share");
  await expect(cy.api.shares(id, custodian)).rejects.toMatchObject({ status: 404 });
});

test("F-4 k - 1 custodians cannot decrypt the stored file, and k can", async () => {
  const { custody, custodians } = await custodyOfDesign();
  const ciphertext = readFileSync(pathOf("stored.age"));
  expect(custody.threshold).toBe(2);
  for (const { key, plain } of custodians) {
    const guess = { ...key, secret: plain.subarray(0, 32) };
    expect([await decryptBytes(ciphertext, key), await decryptBytes(ciphertext, guess)]).toEqual([
      undefined,
      undefined,
    ]);
  }
  const key = must(await combineShares(custodians.slice(2).map((it) => it.plain)), "the file key");
  expect(new TextDecoder().decode(await decryptBytes(ciphertext, key))).toBe(DESIGN);
});

test("F-4 a maker decrypts although one custodian returns a wrong share, and the warning names it", async () => {
  const { binding, custodians } = await custodyOfDesign();
  const { key, share } = must(custodians[2], "custodian");
  const lied = Promise.withResolvers<void>();
  const warnings: string[] = [];
  // Responds with that custodian's real key, before the honest ones.
  const lyingFetch: Fetch = async (url, init) => {
    if (!url.includes("/shares/")) return await fetch(url, init);
    if (!url.endsWith(idToText("acct", share.custodian)))
      return await lied.promise.then(() => fetch(url, init));
    const request = await (await fetch(url.replace(/\/shares\/.*/, ""), init)).json();
    const recipient = Buffer.from((request as { record: { recipient: string } }).record.recipient, "hex");
    const wrong = must(await respondWith(key, { binding, share, recipient }, randomBytes(33)), "response");
    lied.resolve();
    return Response.json(toJson(sharesResponse, { items: [wrong] }));
  };
  const mia = await clientOf("mia", { fetch: lyingFetch, onWarning: (it) => warnings.push(it) });
  const save = async (bytes: AsyncIterable<Uint8Array>) =>
    writeFileSync(pathOf("lie.stl"), await readAllBytes(bytes));
  await fetchFile(mia, { file, save });
  expect(readFileSync(pathOf("lie.stl"), "utf8")).toBe(DESIGN);
  expect(warnings).toEqual(["custodian operator-2 sent a wrong share"]);
});

test("F-4 a record that copies another file's encrypted shares gets none of them released", async () => {
  const { record, custody, binding } = await custodyOfDesign();
  const { size, mediaType, digest } = record;
  const thief = await clientOf("cy");
  const encryption = {
    plainDigest: must(record.plainDigest, "digest"),
    threshold: 2,
    shares: custody.shares,
    ownerCopies: custody.ownerCopies,
  };
  const registered = await send(thief, op("file.register", { size, mediaType, digest, encryption }));
  const copy = registered.event("file.registered").file;
  const recipient = newEncryptionKeyPair();
  const fields = {
    file: copy,
    reason: { kind: "owner" },
    recipient: recipient.publicKey,
    fee: undefined,
  } as const;
  const request = (await send(thief, op("file.request", fields))).event("file.requested").request;
  for (const share of custody.shares) {
    const release = {
      binding: { ...binding, registrant: await thief.me() },
      share,
      recipient: recipient.publicKey,
    };
    const outcome = async () =>
      receiveShare(recipient, release, (await thief.api.shares(request, share.custodian)).items);
    await expect.poll(outcome, { timeout: 60_000 }).toEqual({ kind: "declined" });
  }
});

test("F-6 a file that is restricted to machines opens only with the key in the machine's certificate", async () => {
  await cli("ada", "file", "restrict", TITLE, "--machines", "DEV-1");
  const get = () => tryCli("mia", "file", "download", TITLE, "--out", pathOf("restricted.stl"));
  expect((await get()).err).toContain("restricted to machines that are certified to DEV-1");
  const certifier = await clientOf("certifier");
  const printer = await certifier.get(keys, await (await clientOf("mia-printer")).publicKey());
  const machineKey = await currentEncryptionKey(pathOf("printer.txt"));
  await send(
    certifier,
    op("certificate.issue", {
      subject: { kind: "machine", id: toId("mach", must(printer, "the printer").id) },
      standard: must((await certifier.api.list(standards)).items[0], "DEV-1").id,
      verdict: "PASS",
      values: [],
      digest: (await custodyOfDesign()).record.digest,
      until: undefined,
      encryptionKey: machineKey.publicKey,
    }),
  );
  expect((await get()).err).toContain("Run this on the certified machine");
  renameSync(pathOf("printer.txt"), join(home, "keys", "mia-printer.encryption.txt"));
  await expectToRead("mia", "--machine", "mia-printer");
  await cli("ada", "file", "restrict", TITLE, "--none");
});

test("F-8 F-10 the buyer of a design checks its key, rekeys its file, and a licence holder still reads it", async () => {
  const before = await custodyOfDesign();
  const offer = ["design", "sale", "create", TITLE, "--to", "ben", "--price", "0"];
  await cli("ada", ...offer);
  expect((await custodyOfDesign()).custody.ownerCopies).toEqual(before.custody.ownerCopies);
  expect((await tryCli("ben", "design", "sale", "accept", TITLE)).err).toContain(
    "gives you no key that decrypts",
  );
  await cli("ada", "design", "sale", "cancel", TITLE);
  await cli("ada", ...offer, "--share-keys");
  await cli("ben", "design", "sale", "accept", TITLE);
  expect((await tryCli("ada", "file", "rekey", TITLE)).err).toContain("belongs to ben");
  expect((await custodyOfDesign()).custody.shares).not.toEqual(before.custody.shares);
  expect((await expectToRead("mia")).err).toBe("");
});

test("an interrupted upload resumes with the same record, and a grantee reads it until it is revoked", async () => {
  const source = bytesSource(Buffer.concat([randomBytes(1_200_000), Buffer.from(SECRET_MARK)]));
  const durable = { store: memoryStore(), spool: directorySpool(pathOf("spool")) };
  const stop = new AbortController();
  const interruptingFetch: Fetch = (url, init) => {
    if (/offset=[1-9]/.test(url)) stop.abort();
    return fetch(url, init);
  };
  const interrupted = await clientOf("sue", { ...durable, fetch: interruptingFetch, signal: stop.signal });
  const input = { source, name: "report.pdf", readers: [await (await clientOf("ivo")).me()] };
  await expect(storeFile(interrupted, input)).rejects.toMatchObject({ code: "ABORTED" });
  const sue = await clientOf("sue", durable);
  const id = idToText("file", (await storeFile(sue, input)).id);
  const own = await sue.api.list(files, { of: idToText("acct", await sue.me()) });
  expect(own.items.filter((it) => it.record.size > source.size).map((it) => idToText("file", it.id))).toEqual(
    [id],
  );
  expect(readdirSync(pathOf("spool"))).toEqual([]);
  await cli("ivo", "file", "download", id, "--out", pathOf("report.pdf"));
  expect(readFileSync(pathOf("report.pdf")).equals(await readAllBytes(source.stream(0)))).toBe(true);
  await cli("sue", "file", "revoke", id, "ivo");
  expect((await tryCli("ivo", "file", "download", id, "--out", pathOf("report.pdf"))).code).not.toBe(0);
  await cli("sue", "file", "remove", id);
});

test("F-13 all custodians together cannot decrypt a direct file", async () => {
  writeFileSync(pathOf("rotor.stl"), DESIGN.replaceAll(" 9", " 8"));
  const terms = ["--title", SECRET_MARK, "--code-name", "Rotor", "--policy", "private", "--price", "1"];
  await cli("ben", "design", "create", pathOf("rotor.stl"), ...terms);
  await cli("ben", "design", "licence", "grant", "Rotor", "--to", "mia", "--quantity", "1");
  await cli("ben", "file", "rekey", "Rotor");
  const download = ["file", "download", "Rotor", "--out", pathOf("rotor-copy.stl")];
  expect((await tryCli("mia", ...download)).err).toContain("ben has not released the key");
  const ben = await clientOf("ben");
  const rotor = await resolveFile(ben, { text: "Rotor" });
  const { id: request } = must((await fileAccessLog(ben, { file: rotor }))[0], "a request");
  await releaseFileKey(ben, { request });
  await cli("mia", ...download, "--save-ciphertext", pathOf("rotor.age"));

  const { shares, ownerCopies } = must(await ben.get(fileCustody, rotor), "custody");
  expect(shares).toEqual([]);
  for (const { key } of (await custodyOfDesign()).custodians)
    for (const bytes of [readFileSync(pathOf("rotor.age")), ...ownerCopies.map((it) => it.encrypted)])
      expect(await decryptBytes(bytes, key)).toBeUndefined();
});

test("F-4 F-15 no node's disk holds the plaintext, a confidential title or the file key, but each holds the ciphertext", async () => {
  const [key] = await readEncryptionKeys(pathOf("key.txt"));
  const secret = Buffer.from(must(key, "the file key").secret);
  const ciphertext = readFileSync(pathOf("stored.age"));
  const contentsOf = (directory: string) =>
    readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((it) => it.isFile())
      .map((it) => join(it.parentPath, it.name))
      .flatMap((it) => (existsSync(it) ? [readFileSync(it)] : []));
  for (const at of VALIDATORS) {
    const holds = (needle: Buffer | string) =>
      contentsOf(join(home, `node-${at}`)).some((it) => it.includes(needle));
    await expect.poll(() => holds(ciphertext), { timeout: 60_000 }).toBe(true);
    expect([SECRET_MARK, secret, secret.toString("hex")].map(holds)).toEqual([false, false, false]);
  }
});

test("F-7 a file with a wrong key leaves no output, and the arbiter's ruling refunds the fee", async () => {
  const { binding, custody } = await custodyOfDesign();
  const split = await splitKey(newEncryptionKeyPair(), binding, {
    keys: custody.shares.map((it) => it.key),
    threshold: 2,
  });
  const shares = custody.shares.map((it, at) => ({ ...it, ...split[at] }));
  await send(
    await clientOf("ben"),
    op("file.rekey", { file, threshold: 2, shares, ownerCopies: custody.ownerCopies }),
  );
  const free = async () => {
    const max = await clientOf("max");
    return must(await max.get(balances, { account: await max.me(), currency: "EUR" }), "balance").free;
  };
  const before = await free();
  const failed = await tryCli("max", "file", "download", TITLE, "--out", pathOf("broken.stl"));
  expect(failed.err).toMatch(/does not decrypt[\s\S]*touchmark dispute create --kind file/);
  expect(readdirSync(user.directory).filter((it) => it.startsWith("broken"))).toEqual([]);
  expect(await free()).toBe(before - FEE);
  const challenged = await cli(
    "max",
    "dispute",
    "create",
    "--kind",
    "file",
    TITLE,
    "--reason",
    "It does not decrypt",
    "--json",
  );
  const { request, statement } = JSON.parse(challenged.out) as Record<string, string>;
  const maker = await clientOf("max");
  const { id } = await resolve(maker, fileRequests, `${request}`);
  const arbiterOf = async () => (await maker.require(fileRequests, id)).challenge?.arbiter;
  await expect.poll(arbiterOf, { timeout: 120_000, interval: 500 }).toBeDefined();
  const isFirst = equalBytes(await (await clientOf("arbiter")).me(), must(await arbiterOf(), "an arbiter"));
  const name = isFirst ? "arbiter" : "backup";
  expect((await cli(name, "file", "log", TITLE)).out).toContain(statement?.slice(0, 13));
  const ruled = await cli(name, "dispute", "rule", `${request}`, "--uphold", "--reason", "Confirmed");
  expect(ruled.err).toContain("Fetching the file failed");
  expect(await free()).toBe(before);
});
