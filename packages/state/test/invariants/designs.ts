/** State invariants of designs, kits and licences. */
import { bytesToHex, bytesToKey, compareBytes, equalBytes, type Id } from "@touchmark/core";
import { BPS, holds, type StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { isAvailable } from "../../src/modules/designs/versions.ts";
import {
  contentDigests,
  contests,
  designs,
  designVersions,
  type Version,
  withheldRoyalties,
} from "../../src/records/designs.ts";
import { kitSettings, kits, settingsAuthors } from "../../src/records/kits.ts";
import { licences } from "../../src/records/licences.ts";

/** Checks D-1 to D-10. */
export function designViolations(reader: Reader): readonly string[] {
  return [
    ...checkDesigns(reader),
    ...checkVersions(reader),
    ...checkContentIndex(reader),
    ...checkContests(reader),
    ...checkKits(reader),
    ...checkLicences(reader),
  ];
}

function* checkDesigns(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  const current = new Map<string, number>();
  const seqs = new Map<string, number>();
  for (const [id, version] of readAll(reader, designVersions)) {
    const name = bytesToKey(version.design);
    seqs.set(name, (seqs.get(name) ?? 0) + 1);
    if (version.part === undefined && isAvailable(view, id, version))
      current.set(name, (current.get(name) ?? 0) + 1);
  }
  for (const [id, design] of readAll(reader, designs)) {
    const name = `design ${bytesToHex(id)}`;
    const key = bytesToKey(id);
    const head = view.get(designVersions, design.head);
    if (head?.seq !== design.seq || !equalBytes(head.design, id))
      yield `${name}: head is not the newest version`;
    if (seqs.get(key) !== design.seq) yield `${name}: has ${seqs.get(key)} versions but seq is ${design.seq}`;
    const count = current.get(key) ?? 0;
    if (count !== design.current)
      yield `${name}: has ${count} available versions but current is ${design.current}`;
  }
}

function* checkVersions(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [id, version] of readAll(reader, designVersions)) {
    const faults = [
      ...tableFaults(view, id, version),
      ...ancestorFaults(view, version),
      ...authorFaults(version),
      ...statusFaults(view, id, version),
    ];
    yield* faults.map((it) => `version ${bytesToHex(id)}: ${it}`);
  }
}

/** D-4: the payout table adds up to the price, and every parent receives at least its minimum. */
function* tableFaults(
  view: StateView,
  id: Id<"vers">,
  { table, price, parents, minIn }: Version,
): Iterable<string> {
  const sum = table.reduce((total, it) => total + BigInt(it.amount), 0n);
  if (sum !== BigInt(price)) yield `payout table adds up to ${sum} but the price is ${price}`;
  if (!table.some((it) => equalBytes(it.version, id))) yield "missing from its own payout table";
  if (new Set(table.map((it) => bytesToKey(it.version))).size !== table.length)
    yield "payout table lists a version twice";
  const parentsMinIn = parents.reduce((total, it) => total + BigInt(it.minIn), 0n);
  if (parentsMinIn > BigInt(minIn)) yield "minIn is below the sum of the parents' minimums";
  for (const parent of parents) {
    const parentRecord = view.get(designVersions, parent.version);
    if (parentRecord === undefined || parent.bps < parentRecord.remixBps)
      yield "a parent is missing or its share is below remixBps";
    if (!table.some((it) => equalBytes(it.version, parent.version)))
      yield "a parent is missing from the payout table";
  }
}

/** D-3: each ancestor and its own ancestors together receive at least its `remixBps` of the price. */
function* ancestorFaults(view: StateView, { table, price }: Version): Iterable<string> {
  for (const { version } of table.slice(1)) {
    const ancestor = view.get(designVersions, version);
    const lineage = new Set(ancestor?.table.map((it) => bytesToKey(it.version)));
    const received = table
      .filter((it) => lineage.has(bytesToKey(it.version)))
      .reduce((sum, it) => sum + BigInt(it.amount), 0n);
    if (received < (BigInt(price) * BigInt(ancestor?.remixBps ?? 0)) / BigInt(BPS))
      yield "an ancestor receives less than its remixBps of the price";
  }
}

function* authorFaults({ authors }: Version): Iterable<string> {
  if (authors.reduce((sum, it) => sum + it.bps, 0) !== BPS) yield "author shares do not add up to 100%";
  const isAscending = authors.every(({ payee }, i) => {
    const before = authors[i - 1];
    return before === undefined || compareBytes(before.payee, payee) < 0;
  });
  if (!isAscending) yield "authors are not sorted by id";
}

function* statusFaults(view: StateView, id: Id<"vers">, { status, wrongful }: Version): Iterable<string> {
  const isContested = view.get(contests, id) !== undefined;
  if (isContested !== (status === "CONTESTED")) yield `status ${status} does not match the contest record`;
  if (wrongful && status === "LIVE") yield "LIVE after an upheld contest";
}

/** The content index and the versions must agree in both directions. */
function* checkContentIndex(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [digest, id] of readAll(reader, contentDigests)) {
    const version = view.get(designVersions, id);
    const digests = version === undefined ? [] : [version.contentDigest, ...version.representations];
    if (!digests.some((it) => equalBytes(it, digest)))
      yield `content ${bytesToHex(digest)}: not listed by the version it points to`;
  }
  for (const [id, { contentDigest, representations, wrongful, status, part }] of readAll(
    reader,
    designVersions,
  )) {
    // D-12, PT-1: a part claims no content.
    if (status === "UNLISTED" || part !== undefined) {
      if (view.get(contentDigests, contentDigest) !== undefined)
        yield `part ${bytesToHex(id)}: claims content`;
      continue;
    }
    const isIndexed = [contentDigest, ...representations].every((digest) => {
      const holder = view.get(contentDigests, digest);
      return holder !== undefined && equalBytes(holder, id);
    });
    if (!isIndexed && !wrongful) yield `version ${bytesToHex(id)}: its content points to another version`;
  }
}

/** A contest's holds are in the version's currency, and its bond is in the contester's name. */
function* checkContests(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [id] of readAll(reader, withheldRoyalties))
    if (view.get(contests, id) === undefined)
      yield `version ${bytesToHex(id)}: royalties are withheld without a contest`;
  for (const [id, { contester, bond }] of readAll(reader, contests)) {
    const [currency, royalties] = [view.get(designVersions, id)?.currency, view.get(withheldRoyalties, id)];
    for (const holdId of royalties === undefined ? [bond] : [bond, royalties]) {
      const hold = view.get(holds, holdId);
      const isOwnedByContest = hold?.owner.kind === "object" && equalBytes(hold.owner.id, id);
      if (
        !isOwnedByContest ||
        (holdId === bond && !equalBytes(hold.payer, contester)) ||
        hold.currency !== currency
      )
        yield `contest of ${bytesToHex(id)}: a hold has the wrong owner, payer or currency`;
    }
  }
}

function* checkKits(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [id, { author, version, settingsDigest }] of readAll(reader, kits)) {
    const firstUser = view.get(settingsAuthors, settingsDigest);
    if (firstUser === undefined || !equalBytes(firstUser, author))
      yield `kit ${bytesToHex(id)}: its author was not the first to use the settings`;
    const indexed = view.get(kitSettings, { version, settingsDigest });
    if (indexed === undefined || !equalBytes(indexed, id))
      yield `kit ${bytesToHex(id)}: the settings index points to another kit`;
  }
}

function* checkLicences(reader: Reader): Iterable<string> {
  for (const [id, { quota, used, reserved }] of readAll(reader, licences))
    if (used + reserved > quota)
      yield `licence ${bytesToHex(id)}: ${used} used and ${reserved} reserved of ${quota}`;
}
