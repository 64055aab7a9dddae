/** Files, key shares and mailboxes on four validators and a follower. Validator 3 keeps its files in SeaweedFS. */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { listPeers, UPLOAD_CHUNK_BYTES, uploadChunkDigest } from "@touchmark/api";
import { Api, op } from "@touchmark/client";
import {
  bytesSource,
  downloadFile,
  readAllBytes,
  type StoredFile,
  uploadFile,
  waitForCopies,
} from "@touchmark/client/files";
import { newKey, signerOf } from "@touchmark/client/keys";
import { trustGenesis } from "@touchmark/client/light";
import { bytesToHex, equalBytes, must, ZERO_DIGEST } from "@touchmark/core";
import { fileCustody, fileDigests, files } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import { fetchFile, storeFile } from "@touchmark/tasks/files";
import { loadSecret, saveSecret, setUpMessages } from "@touchmark/tasks/internal/messages";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { contentOf, randomFile, storedPath } from "../../../packages/services/test/files/fixtures.ts";
import { testS3Store } from "../../../packages/services/test/files/s3-suite.ts";
import { NODES, TestNetwork } from "../../support/network.ts";
import { claimPorts } from "../../support/ports.ts";
import { type S3Server, startSeaweed } from "../../support/seaweed.ts";

/** Two parts of a multipart upload to S3. */
const BYTES = randomFile(5 * UPLOAD_CHUNK_BYTES + 77);
const S3_NODE = 3;
const WITH_FOLLOWER = ["--p2p-max-followers", "1"];

const user = new TestUser();
let s3: S3Server;
let network: TestNetwork;
let follower: Api;

beforeAll(async () => {
  const s3Ports = await claimPorts();
  [s3, network] = await Promise.all([
    startSeaweed(s3Ports + 1),
    TestNetwork.create({ hasFastPeriods: true, parameters: { uploadTerm: "1s" } }),
  ]);
  const index = await network.addNode([0, 1, 2, 3]);
  for (const node of [0, 1, 2]) network.start(node, ...WITH_FOLLOWER);
  network.start(index);
  const { url, accessKeyId, secretAccessKey } = s3.settings;
  const env = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
  network.startWith(S3_NODE, { env }, ...WITH_FOLLOWER, "--files-s3-url", `${url}/node`);
  for (let node = 0; node <= index; node++) await network.healthy(node);
  follower = new Api({ url: network.urlOf(index) });
});

afterAll(async () => {
  await Promise.all([TestNetwork.stopAll(), s3?.stop(), user.stop()]);
});

testS3Store(() => s3.settings);

function apiOf(node: number): Api {
  return must(network.apis[node], "an API");
}

async function register(bytes: Uint8Array, by = network.party(0)): Promise<StoredFile> {
  const content = contentOf(bytes);
  const registration = op("file.register", { ...content, mediaType: "model/stl", encryption: undefined });
  expect(await network.send(by, registration, 0)).toBe("ok");
  const { items } = await apiOf(0).list(files);
  return {
    id: must(
      items.find((it) => equalBytes(it.record.digest, content.digest)),
      "a record",
    ).id,
    ...content,
  };
}

function uploadOptions() {
  return { chainId: network.genesis.chainId, signer: network.party(0) };
}

function untilCopies(file: StoredFile, count: number): Promise<void> {
  return network.until(`${count} copies`, async () => (await apiOf(0).fileCopies(file.id)).copies === count);
}

function pathOn(node: number, file: StoredFile): string {
  return storedPath({ directory: join(network.homeOf(node), "data", "files") }, file);
}

async function admin(node: number, ...words: readonly string[]): Promise<string> {
  const result = await user.runIn({}, "node", "admin", "file", ...words, "--home", network.homeOf(node));
  expect(result.code, result.err).toBe(0);
  return result.out;
}

test("F-2 F-3 an upload resumes after kill -9, is replicated, and damaged copies are repaired", async () => {
  const file = await register(BYTES);
  const interruption = new AbortController();
  const interrupted = uploadFile(apiOf(0), file, bytesSource(BYTES), {
    ...uploadOptions(),
    signal: interruption.signal,
    onProgress: (bytes) => bytes === 2 * UPLOAD_CHUNK_BYTES && interruption.abort(),
  });
  await expect(interrupted).rejects.toMatchObject({ code: "ABORTED" });
  await network.kill(0);
  network.start(0, ...WITH_FOLLOWER);
  await network.healthy(0);
  const progress: number[] = [];
  await uploadFile(apiOf(0), file, bytesSource(BYTES), {
    ...uploadOptions(),
    onProgress: (it) => progress.push(it),
  });
  expect(progress[0]).toBe(2 * UPLOAD_CHUNK_BYTES);
  expect(await waitForCopies(apiOf(0), file)).toMatchObject({ required: 2 });
  await untilCopies(file, NODES);
  for (const api of [apiOf(S3_NODE), follower])
    expect(contentOf(await readAllBytes(downloadFile(api, file)))).toEqual(contentOf(BYTES));
  expect(await network.metricsOf(S3_NODE)).toContain(
    `file_transferred_bytes_total{kind="fetch"} ${file.size}`,
  );

  rmSync(pathOn(1, file));
  writeFileSync(pathOn(2, file), BYTES.toReversed());
  for (const node of [1, 2]) await admin(node, "scrub");
  await network.until("the repair", async () =>
    [1, 2].every((node) => readFileSync(pathOn(node, file)).equals(BYTES)),
  );
  for (let node = 0; node < NODES; node++) {
    expect(network.errorsOf(node)).toEqual([]);
    expect((await apiOf(node).call(listPeers)).items.filter((it) => it.score > 0)).toEqual([]);
  }
});

test("a file uploaded to a follower can be blocked on one node, and is deleted with its record", async () => {
  const bytes = randomFile(100);
  const file = await register(bytes);
  await network.until("the follower's record", async () => (await follower.fileCopies(file.id)).copies === 0);
  await uploadFile(follower, file, bytesSource(bytes), uploadOptions());
  await untilCopies(file, NODES);
  const digest = bytesToHex(file.digest);
  await admin(1, "block", digest);
  await expect(readAllBytes(downloadFile(apiOf(1), file))).rejects.toMatchObject({ code: "FILE_BLOCKED" });
  expect(await admin(1, "status")).toContain(digest);
  expect(() => readFileSync(pathOn(1, file))).toThrow("ENOENT");
  await admin(1, "unblock", digest);
  await untilCopies(file, NODES);

  const stored = async () => JSON.parse(await admin(S3_NODE, "status", "--json")).files as number;
  const before = await stored();
  expect(await network.send(network.party(0), op("file.remove", { file: file.id }), 0)).toBe("ok");
  await network.until("the deletion", async () => (await stored()) === before - 1);
});

test("F-12 the validators remove a customer's file that nobody has uploaded, and keep one that they hold", async () => {
  const [customer, registrar] = [signerOf(newKey()), must(network.registrars[0], "a registrar")];
  const client = new TaskClient({
    apis: [apiOf(0)],
    trusted: trustGenesis(network.genesis.json),
    key: registrar,
  });
  const profile = { legalDigest: ZERO_DIGEST, name: undefined, country: "DE" };
  const proof = client.proofs.firstKey(customer, profile, await client.me());
  const admission = op("participant.admit", {
    key: customer.publicKey,
    proof,
    digest: ZERO_DIGEST,
    country: "DE",
  });
  expect(await network.send(registrar, admission, 0)).toBe("ok");
  // A verified participant uploads the same bytes first, so that the short term cannot decide the test.
  const bytes = randomFile(100);
  const held = await register(bytes);
  await uploadFile(apiOf(0), held, bytesSource(bytes), uploadOptions());
  await register(bytes, customer);
  const absent = await register(randomFile(100), customer);
  await network.until("the expiry", async () => {
    // Consensus time advances only with a block.
    await network.send(registrar, op("notification.set", { registrar: undefined }), 0);
    await Promise.all(network.validators.map((node) => admin(node, "status")));
    return (await client.require(files, absent.id)).status === "REMOVED";
  });
  const registrant = must(await client.holderOf(customer.publicKey), "the customer");
  const file = must(await client.get(fileDigests, { registrant, digest: held.digest }), "the held file");
  const chunk = { file, offset: 0, bytes };
  const signature = customer.sign(uploadChunkDigest(client.light.chain, chunk));
  await expect(apiOf(0).uploadChunk({ ...chunk, key: customer.publicKey, signature })).rejects.toMatchObject({
    code: "UPLOAD_EXPIRED",
  });
});

function clientOn(api: Api, party = 0): TaskClient {
  const key = { ...network.party(party), decryptionKey: () => new Uint8Array(32).fill(1 + party) };
  return new TaskClient({ apis: [api], trusted: trustGenesis(network.genesis.json), key });
}

test("MS-5 a secret that is sent through a follower survives kill -9, and reaches a validator that was down", async () => {
  const [secret, viaFollower] = [randomFile(100), clientOn(follower)];
  await setUpMessages(viaFollower, {});
  await saveSecret(viaFollower, "before", secret);
  await network.kill(2);
  await saveSecret(viaFollower, "during", secret);
  await network.startNodes([2], ...WITH_FOLLOWER);
  const client = clientOn(apiOf(2));
  for (const name of ["before", "during"]) {
    await network.until("the copy", async () => (await loadSecret(client, name)) !== undefined);
    expect(await loadSecret(client, name)).toEqual(new Uint8Array(secret));
  }
});

test("F-5 a reader decrypts a file while one custodian is down", async () => {
  const [bytes, reader] = [randomFile(100), clientOn(apiOf(0), 1)];
  const input = { source: bytesSource(bytes), name: "report.pdf", readers: [await reader.me()] };
  const { id } = await storeFile(clientOn(apiOf(0)), input);
  expect(await reader.get(fileCustody, id)).toMatchObject({ threshold: 2 });
  // A frozen node is the harder case, because its connections stay open.
  network.signal(2, "SIGSTOP");
  onTestFinished(() => network.signal(2, "SIGCONT"));
  const saved: Uint8Array[] = [];
  await fetchFile(reader, { file: id, save: async (it) => void saved.push(await readAllBytes(it)) });
  expect(saved.map((it) => contentOf(it))).toEqual([contentOf(bytes)]);
});
