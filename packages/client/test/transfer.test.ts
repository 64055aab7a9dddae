import { portableHasher, toId } from "@touchmark/core";
import { newKey, signerOf } from "@touchmark/light";
import { expect, test } from "vitest";
import { ApiError, ClientError } from "../src/errors.ts";
import { waitForCopies } from "../src/files/copies.ts";
import { downloadFile } from "../src/files/download.ts";
import { bytesSource, readAllBytes } from "../src/files/file-source.ts";
import { uploadFile } from "../src/files/upload.ts";
import type { Api } from "../src/http/api.ts";
import type { RetryTimer } from "../src/http/backoff.ts";

const BYTES = Uint8Array.from({ length: 10 }, (_, i) => i + 1);
const FILE = { id: toId("file", new Uint8Array(20)), digest: portableHasher.sha256(BYTES), size: 10 };
const url = "http://node";
const timer: RetryTimer = { sleep: () => Promise.resolve(), random: () => 0 };
const upload = { chainId: "test", signer: signerOf(newKey()), timer };

/** A node whose every response breaks off after four bytes. */
function flakyNode(bytes: Uint8Array) {
  const offsets: number[] = [];
  const fileContent: Api["fileContent"] = (_, offset) => {
    offsets.push(offset);
    const body = new ReadableStream({
      start: (controller) => controller.enqueue(bytes.slice(offset, offset + 4)),
      pull: (controller) => controller.error(new Error("connection reset")),
    });
    return Promise.resolve(body);
  };
  return { url, offsets, fileContent };
}

test("N-183 a download resumes after each broken response", async () => {
  const node = flakyNode(BYTES);
  expect(await readAllBytes(downloadFile(node, FILE, { timer }))).toEqual(BYTES);
  expect(node.offsets).toEqual([0, 4, 8]);
});

test.each([
  ["wrong", BYTES.toReversed()],
  ["too long", Uint8Array.of(...BYTES, 0)],
])("N-183 a download that is %s fails before its last chunk", async (_, bytes) => {
  let received = 0;
  const read = async () => {
    for await (const chunk of downloadFile(flakyNode(bytes), FILE, { timer })) received += chunk.length;
  };
  await expect(read()).rejects.toMatchObject({ code: "FILE_CORRUPT" });
  expect(received).toBe(8);
});

test("N-183 a download gives up on a node that makes no progress", async () => {
  const stream = downloadFile(flakyNode(BYTES.slice(0, 4)), FILE, { timer });
  await expect(readAllBytes(stream)).rejects.toMatchObject({ code: "NODE_UNREACHABLE" });
});

test("N-183 a download continues after saved bytes, and verifies them too", async () => {
  const node = flakyNode(BYTES);
  const resume = (saved: Uint8Array) => readAllBytes(downloadFile(node, FILE, { saved: bytesSource(saved) }));
  expect([await resume(BYTES.slice(0, 7)), node.offsets]).toEqual([BYTES.slice(7), [7]]);
  expect(await resume(BYTES)).toHaveLength(0);
  for (const saved of [new Uint8Array(7), new Uint8Array(10), Uint8Array.of(...BYTES, 0)])
    await expect(resume(saved)).rejects.toMatchObject({ code: "FILE_CORRUPT" });
});

test("N-181 an upload survives a restart of the node, and starts again once if its earlier bytes were damaged", async () => {
  const mismatch = new ApiError({ code: "UPLOAD_MISMATCH", status: 400, title: "", detail: undefined });
  const at = (received: number) => ({ received, isStored: received === 10 });
  const script = [new ClientError("NODE_UNREACHABLE", url), at(6), mismatch, at(0), at(10)];
  const sent: string[] = [];
  const uploadChunk: Api["uploadChunk"] = ({ offset, bytes }) => {
    const next = script[sent.push(`${offset}+${bytes.length}`) - 1] ?? mismatch;
    return next instanceof Error ? Promise.reject(next) : Promise.resolve(next);
  };
  await uploadFile({ url, uploadChunk }, FILE, bytesSource(BYTES), upload);
  expect(sent).toEqual(["0+0", "0+0", "6+4", "0+0", "0+10"]);
});

test("N-181 an upload gives up on a node that keeps losing it, and rejects a source of another size", async () => {
  const api = { url, uploadChunk: async () => ({ received: 0, isStored: false }) };
  await expect(uploadFile(api, FILE, bytesSource(BYTES), upload)).rejects.toThrow("did not finish storing");
  await expect(uploadFile(api, FILE, bytesSource(BYTES.slice(1)), upload)).rejects.toThrow("got 9");
});

test("F-3 waiting for copies ends at f + 1, or fails after the timeout", async () => {
  let copies = 0;
  const growing = { fileCopies: async () => ({ copies: ++copies, required: 3 }) };
  expect(await waitForCopies(growing, FILE, { timer })).toEqual({ copies: 3, required: 3 });
  const stuck = { fileCopies: async () => ({ copies: 1, required: 2 }) };
  await expect(waitForCopies(stuck, FILE, { timer })).rejects.toMatchObject({
    code: "FILE_UNDER_REPLICATED",
  });
});
