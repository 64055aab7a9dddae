import { pipeline } from "node:stream/promises";
import { setTimeout } from "node:timers/promises";
import {
  BYTES_TYPE,
  getCustodyOutlook,
  getFileContent,
  getFileCopies,
  listShares,
  Problem,
  RETRY_AFTER,
  type UploadChunk,
  type UploadResponse,
  uploadChunk,
  uploadChunkDigest,
} from "@touchmark/api";
import type { StoredFile } from "@touchmark/client/files";
import { inTurn } from "@touchmark/client/native/scheduler";
import { bytesToHex, equalBytes, type Id, idToText, isRejection, Nanos } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import {
  disclosedFiles,
  evidenceFiles,
  fileCustody,
  fileOwner,
  fileRequests,
  files,
  isCatalogueFile,
  resolveActor,
  reviewFiles,
  uploadStage,
} from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { parseRange } from "../../api/http/byte-range.ts";
import { currentIndex } from "../../api/index-access.ts";
import { type Reply, type Route, rawRoute, route } from "../../api/router.ts";
import type { Service } from "../../api/service.ts";
import { ContentMismatch, wholeOf } from "../../files/content.ts";
import { DiskFull } from "../../files/partial-files.ts";
import { countCustody } from "./custody.ts";

export const FILE_ROUTES: readonly Route[] = [
  route(uploadChunk, async (service, { path: { id }, query: { offset, ...signed }, body: bytes }) => {
    const file = await authorizeUpload(service, { file: id, offset, bytes }, signed);
    rejectBlocked(service, file);
    if (offset + bytes.length > file.size) {
      throw new Problem("BODY_TOO_LARGE", `The file's record has a size of ${file.size} bytes.`);
    }
    return await receive(service, file, offset, bytes);
  }),
  rawRoute(getFileContent, async (service, { path: { id }, viewer, client }) => {
    const file = readableFile(service, viewer, id);
    rejectBlocked(service, file);
    const release = service.downloadSlots.acquire(client.address, client.payer.group);
    try {
      return await download(service, file, client.range, release);
    } catch (error) {
      release();
      throw error;
    }
  }),
  route(
    getFileCopies,
    async (service, { path: { id }, viewer }) =>
      await service.files.copies(readableFile(service, viewer, id)),
  ),
  route(listShares, async ({ chain: { view }, shares }, { path: { id, custodian }, viewer }) => {
    const request = view.get(fileRequests, id);
    if (request === undefined || !viewer.canSeeEntry(fileRequests, id, request)) {
      throw new Problem("RECORD_NOT_FOUND");
    }
    return { items: await shares.collect(id, custodian) };
  }),
  route(getCustodyOutlook, async (service, { query: { without } }) =>
    countCustody(await currentIndex(service), service.chain.view, without),
  ),
];

/** N-183: a hidden file gets the same response as a missing one. */
function readableFile({ chain }: Service, viewer: Viewer, id: Id<"file">): StoredFile {
  const record = chain.view.get(files, id);
  const isPublished = (chain.view.get(disclosedFiles, id) ?? chain.view.get(reviewFiles, id)) !== undefined;
  // A label does not open ciphertext, and only catalogue files are served without sign-in.
  // N-167: a suspended participant reads the other files only as a party.
  const mayRead = () =>
    record?.plainDigest === undefined
      ? (viewer.isSignedIn && !viewer.isSuspended()) || viewer.isPartyTo(files, id, record)
      : viewer.canSeeEntry(fileCustody, id, undefined);
  if (record?.status === "LIVE" && (isPublished || isCatalogueFile(record) || mayRead())) {
    return { id, digest: record.digest, size: record.size };
  }
  throw isPublished ? new Problem("RECORD_NOT_FOUND") : viewer.notFound();
}

function rejectBlocked(service: Service, { digest }: StoredFile): void {
  if (service.files.blocked.has(digest)) throw new Problem("FILE_BLOCKED");
}

/** F-2, N-181: the error is the same for a missing record and another's, so that it reveals neither. */
async function authorizeUpload(
  { chain, finality, salts, limits }: Service,
  chunk: UploadChunk,
  { key, signature }: { readonly key: Uint8Array; readonly signature: Uint8Array },
): Promise<StoredFile> {
  const { view } = chain;
  const record = view.get(files, chunk.file);
  const { horizon = Nanos.min } = finality;
  const actsFor = (account: Id<"acct">) =>
    [undefined, account].some((principal) => {
      const actor = resolveActor(view, horizon, key, principal);
      if (isRejection(actor) || actor.participant === undefined || actor.via === "previous") return false;
      return (
        equalBytes(actor.participant, account) &&
        (!actor.isSuspended || view.get(evidenceFiles, chunk.file) === true)
      );
    });
  const message = uploadChunkDigest(salts, chunk);
  const isSigned = nativeVerifier.verify({ algorithm: "ed25519", publicKey: key, message, signature });
  if (!isSigned || record?.status !== "LIVE" || ![record.registrant, fileOwner(view, record)].some(actsFor)) {
    throw new Problem("UPLOAD_DENIED");
  }
  // An empty chunk only asks whether the file is stored.
  if (chunk.bytes.length > 0 && uploadStage(view, record, horizon) !== "open") {
    throw new Problem("UPLOAD_EXPIRED");
  }
  // A record from before the final horizon is final. A newer one is in a block up to the executed height.
  if (record.registeredAt >= horizon && !(await finality.waitForHeight(chain.height, limits.linkMs))) {
    throw new Problem("FILE_NOT_FINAL", "", RETRY_AFTER);
  }
  return { id: chunk.file, digest: record.digest, size: record.size };
}

/** Responds after `waitMs` at the latest. Storing a large file continues in the background. */
async function receive(
  { files: { uploads, telemetry, maintenance }, limits }: Service,
  file: StoredFile,
  offset: number,
  bytes: Uint8Array,
): Promise<UploadResponse> {
  const responded = new AbortController();
  const late = setTimeout(limits.waitMs, undefined, { signal: responded.signal });
  const result = uploads.receive(file, offset, bytes).catch((error: unknown) => {
    if (error instanceof ContentMismatch) return new Problem("UPLOAD_MISMATCH");
    telemetry.failed(error);
    // The partial files of removed records may be using the space.
    if (error instanceof DiskFull) maintenance.sweepSoon();
    return new Problem("FILE_STORE_FAILED", error instanceof DiskFull ? "The node's disk is full." : "");
  });
  const first = await Promise.race([result, late]).finally(() => responded.abort());
  if (first instanceof Problem) throw first;
  return first ?? { received: offset + bytes.length, isStored: false };
}

async function download(
  { files: { downloads, telemetry } }: Service,
  file: StoredFile,
  rangeHeader: string | undefined,
  release: () => void,
): Promise<Reply> {
  const range = parseRange(rangeHeader, file.size);
  const { start, end } = range ?? wholeOf(file);
  const chunks = await downloads.open(file, { start, end });
  if (chunks === undefined) throw new Problem("FILE_UNAVAILABLE", "", RETRY_AFTER);
  // The registrant chose the bytes and the media type, so a browser must never run them as this origin.
  const headers = {
    "content-type": BYTES_TYPE,
    "content-disposition": `attachment; filename="${idToText("file", file.id)}"`,
    "content-security-policy": "default-src 'none'; sandbox",
    "content-length": `${end - start}`,
    "accept-ranges": "bytes",
    etag: `"${bytesToHex(file.digest)}"`,
    ...(range && { "content-range": `bytes ${start}-${end - 1}/${file.size}` }),
  };
  async function* counted(source: NonNullable<typeof chunks>) {
    for await (const chunk of source) {
      telemetry.transferred.inc({ kind: "download" }, chunk.length);
      yield await inTurn("api", () => chunk);
    }
  }
  return {
    kind: "stream",
    head: { status: range === undefined ? 200 : 206, headers },
    start(response) {
      response.strictContentLength = true;
      // After a failure the connection closes short of Content-Length, which tells the client.
      return pipeline(counted(chunks), response).then(release, release);
    },
    abandon: release,
  };
}
