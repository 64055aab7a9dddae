import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { UPLOAD_CHUNK_BYTES, uploadChunkDigest } from "@touchmark/api";
import { Api } from "@touchmark/client";
import {
  bytesSource,
  downloadFile,
  readAllBytes,
  type StoredFile,
  uploadFile,
  waitForCopies,
} from "@touchmark/client/files";
import { ProofBuilder } from "@touchmark/client/light";
import { bytesToHex, idToText, must, toId } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import { files, type Op } from "@touchmark/state";
import { expect, test } from "vitest";
import { digestOf, keyOf, signerOf } from "../../../node/test/execution/test-chain.ts";
import { parseRange } from "../../src/api/http/byte-range.ts";
import { DownloadSlots } from "../../src/api/http/download-slots.ts";
import { API_LIMITS } from "../../src/api/limits.ts";
import { entryPage } from "../../src/api/state-queries.ts";
import { nameOf } from "../../src/files/content.ts";
import { contentOf, randomFile, storedPath } from "../files/fixtures.ts";
import { testFileSettings } from "../files/settings.ts";
import { call, problem, startNode, type TestNodeOptions } from "./node.ts";

async function start(options: TestNodeOptions = {}) {
  const settings = testFileSettings();
  const node = await startNode({ files: settings, ...options });
  const { loop, chain } = node;
  const { builder } = loop;
  const { chainId } = builder.start.chain;
  const api = new Api({ url: node.url });
  const known = new Set<string>();
  const transaction = (by: string, op: Op) => builder.transaction(by, [op], builder.nextTime);
  const registration = (by: string, bytes: Uint8Array, size = bytes.length) => {
    const { digest } = contentOf(bytes);
    return transaction(by, {
      kind: "file.register",
      digest,
      size,
      mediaType: "text/html",
      encryption: undefined,
    });
  };
  async function newest(): Promise<StoredFile> {
    const { items } = await entryPage(chain, files, { after: undefined, limit: 100 });
    const { id, record } = must(
      items.find((it) => !known.has(bytesToHex(it.id))),
      "a new file record",
    );
    known.add(bytesToHex(id));
    return { id, digest: record.digest, size: record.size };
  }
  async function register(by: string, bytes: Uint8Array, size = bytes.length): Promise<StoredFile> {
    await loop.commit([registration(by, bytes, size)]);
    return await newest();
  }
  function signed(by: string, { id }: StoredFile, offset: number, bytes: Uint8Array) {
    const [signer, chunk] = [signerOf(by), { file: id, offset, bytes }];
    return {
      ...chunk,
      key: signer.publicKey,
      signature: signer.sign(uploadChunkDigest({ hasher, chainId }, chunk)),
    };
  }
  return {
    ...node,
    settings,
    api,
    transaction,
    registration,
    newest,
    register,
    signed,
    service: node.server.service.files,
    send: (...args: Parameters<typeof signed>) => api.uploadChunk(signed(...args)),
    upload: (by: string, file: StoredFile, bytes: Uint8Array, onProgress?: (bytes: number) => void) =>
      uploadFile(api, file, bytesSource(bytes), { chainId, signer: signerOf(by), onProgress }),
  };
}

const pathOf = ({ id }: StoredFile) => `/v1/files/${idToText("file", id)}/content`;
const EMPTY = new Uint8Array(0);

test("F-2 N-181 N-182 another participant can neither poison, block nor start an upload, and the owner resumes it", async () => {
  const { api, register, send, signed, upload, service, settings, failures } = await start();
  const bytes = randomFile(UPLOAD_CHUNK_BYTES + 100);
  const file = await register("Ada", bytes);
  const garbage = new Uint8Array(10);
  const denied = { code: "UPLOAD_DENIED" };
  await expect(send("Ben", file, 0, garbage)).rejects.toMatchObject(denied);
  await expect(send("Nobody", file, 0, garbage)).rejects.toMatchObject(denied);
  const unknown = { ...file, id: toId("file", new Uint8Array(20)) };
  await expect(send("Ada", unknown, 0, garbage)).rejects.toMatchObject(denied);
  expect(readdirSync(settings.directory)).not.toContain("partial");

  const first = signed("Ada", file, 0, bytes.subarray(0, 10));
  expect(await api.uploadChunk(first)).toEqual({ received: 10, isStored: false });
  // A replay changes nothing, and its signature fits no other bytes or offset.
  expect(await api.uploadChunk(first)).toEqual({ received: 10, isStored: false });
  await expect(api.uploadChunk({ ...first, offset: 10 })).rejects.toMatchObject(denied);
  await expect(api.uploadChunk({ ...first, bytes: garbage })).rejects.toMatchObject(denied);
  // Ben's own records of the same digest have their own partial files.
  await send("Ben", await register("Ben", bytes), 0, garbage);
  const falseSize = await register("Ben", bytes, 10);
  await expect(send("Ben", falseSize, 0, garbage)).rejects.toMatchObject({ code: "UPLOAD_MISMATCH" });
  await expect(send("Ben", falseSize, 1, garbage)).rejects.toMatchObject({ code: "BODY_TOO_LARGE" });

  const progress: number[] = [];
  await upload("Ada", file, bytes, (it) => progress.push(it));
  expect(progress).toEqual([10, 10 + UPLOAD_CHUNK_BYTES, bytes.length]);
  expect(contentOf(await readAllBytes(downloadFile(api, file)))).toEqual(contentOf(bytes));
  expect(await api.fileCopies(file.id)).toEqual({ copies: 1, required: 2 });
  await expect(waitForCopies(api, file, { timeoutMs: 0 })).rejects.toThrow("1 of the required 2");
  expect(contentOf(must(await service.downloads.withWholeFile((read) => read(file)), "bytes"))).toEqual(
    contentOf(bytes),
  );
  expect(await service.readByDigest(file.digest, file.size - 1)).toBeUndefined();
  expect(failures).toEqual([]);
});

test("F-2 N-183 N-187 N-188 bytes are served only while they are final, verified, registered and not blocked", async () => {
  const node = await start({ limits: { linkMs: 20, downloadsPerClient: 1 } });
  const { url, loop, send, upload, service, settings } = node;
  const bytes = new TextEncoder().encode("<script>alert(1)</script>");
  const block = loop.builder.block([node.registration("Ada", bytes)]);
  await loop.execute(block);
  const file = await node.newest();
  await expect(send("Ada", file, 0, bytes)).rejects.toMatchObject({ code: "FILE_NOT_FINAL" });
  await loop.final(block.block.height, block);
  await expect(upload("Ada", file, bytes.toReversed())).rejects.toMatchObject({ code: "UPLOAD_MISMATCH" });
  expect(await problem(call(url, pathOf(file)))).toBe("503 FILE_UNAVAILABLE");
  await upload("Ada", file, bytes);

  const part = await fetch(`${url}${pathOf(file)}`, { headers: { range: "bytes=1-6" } });
  expect([part.status, await part.text()]).toEqual([206, "script"]);
  expect(Object.fromEntries(part.headers)).toMatchObject({
    "content-range": "bytes 1-6/25",
    "content-type": "application/octet-stream",
    "content-disposition": expect.stringMatching(/^attachment/),
    "content-security-policy": expect.stringContaining("sandbox"),
    "x-content-type-options": "nosniff",
  });
  expect(await problem(call(url, pathOf(file), { headers: { range: "bytes=25-" } }))).toBe(
    "416 RANGE_INVALID",
  );

  service.blocked.set(file.digest, true);
  expect(await problem(call(url, pathOf(file)))).toBe("451 FILE_BLOCKED");
  await expect(send("Ada", file, 0, EMPTY)).rejects.toMatchObject({ code: "FILE_BLOCKED" });
  service.blocked.set(file.digest, false);

  await loop.commit([node.transaction("Ada", { kind: "file.remove", file: file.id })]);
  expect(await problem(call(url, pathOf(file)))).toBe("404 RECORD_NOT_FOUND");
  await expect(send("Ada", file, 0, bytes)).rejects.toMatchObject({ code: "UPLOAD_DENIED" });

  const large = randomFile(2 * UPLOAD_CHUNK_BYTES);
  const damaged = await node.register("Ada", large);
  await upload("Ada", damaged, large);
  await service.maintenance.sweep();
  const stored = readdirSync(join(settings.directory, "store"), { recursive: true, encoding: "utf8" });
  expect(stored.filter((it) => it.includes("-"))).toEqual([expect.stringContaining(nameOf(damaged))]);
  writeFileSync(storedPath(settings, damaged), large.toReversed());
  const response = await fetch(`${url}${pathOf(damaged)}`);
  await expect(response.arrayBuffer()).rejects.toThrow();
  expect(await problem(call(url, pathOf(damaged)))).toBe("503 FILE_UNAVAILABLE");
  expect(node.failures).toEqual([]);
});

test.each([
  ["bytes=2-", { start: 2, end: 10 }],
  ["bytes=2-99", { start: 2, end: 10 }],
  ["bytes=-3", { start: 7, end: 10 }],
  ["bytes=-99", { start: 0, end: 10 }],
  ["bytes=5-2", undefined],
  ["bytes=0-1,3-4", undefined],
  ["bytes=-", undefined],
])("N-183 the range %s of a file of 10 bytes is %o", (header, expected) => {
  expect(parseRange(header, 10)).toEqual(expected);
});

test("N-167 a suspended participant downloads its own unencrypted file, but not another party's", async () => {
  const { url, api, loop, transaction, register, upload } = await start({ access: "members" });
  const { builder } = loop;
  const profile = { legalDigest: digestOf("Nia"), name: "Nia", country: "DE" };
  const proofs = new ProofBuilder(builder.start.chain.chainId);
  const proof = proofs.firstKey(signerOf("Nia"), profile, builder.idOf("Reg"));
  await loop.commit([
    transaction("Reg", { kind: "participant.register", key: keyOf("Nia"), proof, ...profile }),
  ]);
  const bytes = randomFile(10);
  const [own, other] = [await register("Nia", bytes), await register("Ada", bytes)];
  await upload("Ada", other, bytes);
  async function statuses() {
    const { token } = await api.signIn(signerOf("Nia"));
    const headers = { authorization: `Bearer ${bytesToHex(token)}` };
    return await Promise.all(
      [own, other].map(async (it) => (await fetch(`${url}${pathOf(it)}`, { headers })).status),
    );
  }
  expect(await statuses()).toEqual([200, 200]);
  const { participant } = await api.signIn(signerOf("Nia"));
  await loop.commit([transaction("Reg", { kind: "participant.suspend", participant })]);
  expect(await statuses()).toEqual([200, 404]);
});

test("N-183 one address cannot use all download slots", () => {
  const slots = new DownloadSlots({ ...API_LIMITS, downloads: 2, downloadsPerClient: 1 });
  const release = slots.acquire("a", "anonymous");
  expect(() => slots.acquire("a", "anonymous")).toThrow(
    expect.objectContaining({ code: "TOO_MANY_REQUESTS" }),
  );
  slots.acquire("b", "anonymous");
  expect(() => slots.acquire("c", "anonymous")).toThrow(expect.objectContaining({ code: "NODE_BUSY" }));
  release();
  slots.acquire("c", "anonymous");
});
