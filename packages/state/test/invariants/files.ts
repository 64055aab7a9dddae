/** State invariants of files. */
import { bytesToHex, equalBytes } from "@touchmark/core";
import { holds, storageUsage } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import {
  attachments,
  ciphertexts,
  contentDigestOf,
  disputedOrderCounts,
  FILE_CHARGE_BYTES_MIN,
  fileCustody,
  fileDigests,
  fileGrantees,
  fileGrants,
  fileRequestCounts,
  fileRequests,
  files,
  firstRequests,
  isPartFile,
  machineStorageUsage,
  storedFiles,
} from "../../src/records/files.ts";
import { orders } from "../../src/records/orders.ts";

/** Checks F-1, F-4, F-6, F-7, F-9, F-11, F-13 and F-14. */
export function fileViolations(reader: Reader): readonly string[] {
  return [...checkIndexes(reader), ...checkReferences(reader), ...checkRequests(reader)];
}

const UNSETTLED = ["WAITING", "PENDING", "CHALLENGED"];

type Count = readonly [name: readonly (Uint8Array | number)[], count: number];

function totals(counts: readonly Count[]): string {
  const sums = new Map<string, number>();
  for (const [parts, count] of counts) {
    const name = parts.map((it) => (typeof it === "number" ? it : bytesToHex(it))).join(" ");
    if (count !== 0) sums.set(name, (sums.get(name) ?? 0) + count);
  }
  return [...sums].sort().join("; ");
}

/** Every counter and index equals a recount from the records. */
function* checkIndexes(reader: Reader): Iterable<string> {
  const live = [...readAll(reader, files)].filter(([, it]) => it.status === "LIVE");
  const encrypted = live.filter(([, it]) => it.plainDigest !== undefined);
  const requests = [...readAll(reader, fileRequests)];
  const pairs: Readonly<Record<string, readonly [stored: readonly Count[], expected: readonly Count[]]>> = {
    storageUsage: [
      [...readAll(reader, storageUsage)].map(([id, bytes]) => [[id], bytes]),
      live.map(([, it]) => [[it.registrant], Math.max(it.size, FILE_CHARGE_BYTES_MIN)]),
    ],
    machineStorageUsage: [
      [...readAll(reader, machineStorageUsage)].map(([key, bytes]) => [[key.machine, key.owner], bytes]),
      live.flatMap(([, { machine, registrant, size }]): readonly Count[] =>
        machine === undefined ? [] : [[[machine, registrant], Math.max(size, FILE_CHARGE_BYTES_MIN)]],
      ),
    ],
    storedFiles: [
      [...readAll(reader, storedFiles)].map(([key, count]) => [[key.digest, key.size], count]),
      live.map(([, it]) => [[it.digest, it.size], 1]),
    ],
    ciphertexts: [
      [...readAll(reader, ciphertexts)].map(([key, id]) => [[key.registrant, key.digest, id], 1]),
      encrypted.map(([id, it]) => [[it.registrant, it.digest, id], 1]),
    ],
    fileCustody: [
      [...readAll(reader, fileCustody)].map(([id, it]) => [[id, Math.sign(it.shares.length)], 1]),
      encrypted.map(([id, it]) => [[id, it.isDirect ? 0 : 1], 1]),
    ],
    fileGrants: [
      [...readAll(reader, fileGrants)].map(([key]) => [[key.file, key.grantee], 1]),
      encrypted.flatMap(([id]) =>
        (viewOf(reader).get(fileGrantees, id) ?? []).map((it): Count => [[id, it], 1]),
      ),
    ],
    pending: [
      [...readAll(reader, fileRequestCounts)].map(([id, it]) => [[id], it.pending]),
      requests.map(([, it]) => [[it.file], Number(UNSETTLED.includes(it.status))]),
    ],
    challenged: [
      [...readAll(reader, fileRequestCounts)].map(([id, it]) => [[id], it.challenged]),
      requests.map(([, it]) => [[it.file], Number(it.status === "CHALLENGED")]),
    ],
    disputedOrderCounts: [
      [...readAll(reader, disputedOrderCounts)].map(([subject, count]) => [[subject.id], count]),
      [...readAll(reader, orders)].flatMap(([, { terms, status }]) =>
        [terms.version, terms.kit]
          .filter((id) => id !== undefined)
          .map((id): Count => [[id], Number(status === "DISPUTED")]),
      ),
    ],
    firstRequests: [
      [...readAll(reader, firstRequests)].map(([key, id]) => [
        [key.file, key.requester, id],
        Number(viewOf(reader).get(fileRequests, id)?.status !== "WAITING"),
      ]),
      requests.map(([id, it]) => [
        [it.file, it.requester, id],
        Number(["PENDING", "CHALLENGED", "CONFIRMED"].includes(it.status)),
      ]),
    ],
  };
  for (const [name, [stored, expected]] of Object.entries(pairs))
    if (totals(stored) !== totals(expected))
      yield `${name} is ${totals(stored)}, expected ${totals(expected)}`;
}

function* checkReferences(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [subject, list] of readAll(reader, attachments))
    for (const { file: id, digest } of list) {
      const file = view.get(files, id);
      const isAttached =
        file?.status === "LIVE" && file.attachedTo && equalBytes(file.attachedTo.id, subject.id);
      // D-12: the attachment of an unlisted part must not have its file's digest.
      if (!isAttached || equalBytes(contentDigestOf(file), digest) === isPartFile(view, file))
        yield `attachment ${bytesToHex(id)}: not a live file of this subject with this digest`;
    }
  for (const [{ registrant, digest }, id] of readAll(reader, fileDigests)) {
    const file = view.get(files, id);
    if (
      file?.status !== "LIVE" ||
      !equalBytes(file.registrant, registrant) ||
      !equalBytes(contentDigestOf(file), digest)
    )
      yield `fileDigests names file ${bytesToHex(id)}, which does not match`;
  }
}

/** A fee is on hold exactly while its request can still be refunded. */
function* checkRequests(reader: Reader): Iterable<string> {
  for (const [id, { fee, hold, status }] of readAll(reader, fileRequests)) {
    const expected = UNSETTLED.includes(status) ? fee?.amount : undefined;
    const held = hold && viewOf(reader).get(holds, hold)?.left;
    if (held !== expected) yield `request ${bytesToHex(id)}: holds ${held}, expected ${expected}`;
  }
}
