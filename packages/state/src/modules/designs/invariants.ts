/**
 * What must hold of designs, kits and licences in every state. For tests and random walks: they read the whole store.
 */
import { bytesToHex, bytesToKey, compareBytes, equalBytes, type Id } from "@touchmark/core";
import type { StateView } from "../../store/keyspace.ts";
import { type Reader, readAll, viewOf } from "../../store/reader.ts";
import { kitSettings, kits } from "../kits/records.ts";
import { licences } from "../licences/records.ts";
import { holds } from "../payments/records.ts";
import { BPS, contentDigests, contests, designs, designVersions, type Version } from "./records.ts";
import { isWorkable } from "./versions.ts";

/** A name for what is wrong, and where. */
type Violation = string;

/** D-1 to D-10. */
export function designViolations(reader: Reader): readonly Violation[] {
  return [
    ...ofDesigns(reader),
    ...ofVersions(reader),
    ...ofContents(reader),
    ...ofContests(reader),
    ...ofKits(reader),
    ...ofLicences(reader),
  ];
}

function* ofDesigns(reader: Reader): Iterable<Violation> {
  const view = viewOf(reader);
  const current = new Map<string, number>();
  const seqs = new Map<string, number>();
  for (const [id, version] of readAll(reader, designVersions)) {
    const name = bytesToKey(version.design);
    seqs.set(name, (seqs.get(name) ?? 0) + 1);
    if (isWorkable(view, id, version)) current.set(name, (current.get(name) ?? 0) + 1);
  }
  for (const [id, design] of readAll(reader, designs)) {
    const name = `design ${bytesToHex(id)}`;
    const key = bytesToKey(id);
    const head = view.get(designVersions, design.head);
    if (head?.seq !== design.seq || !equalBytes(head.design, id)) yield `${name}: its head isn't its newest`;
    if (seqs.get(key) !== design.seq) yield `${name}: ${seqs.get(key)} versions, and it counts ${design.seq}`;
    const count = current.get(key) ?? 0;
    if (count !== design.current) yield `${name}: ${count} current versions, and it counts ${design.current}`;
  }
}

function* ofVersions(reader: Reader): Iterable<Violation> {
  const view = viewOf(reader);
  for (const [id, version] of readAll(reader, designVersions)) {
    const faults = [
      ...tableFaults(view, id, version),
      ...authorFaults(version),
      ...statusFaults(view, id, version),
    ];
    yield* faults.map((it) => `version ${bytesToHex(id)}: ${it}`);
  }
}

/** D-4: all of the price is somebody's, and every parent gets at least what it asks. */
function* tableFaults(
  view: StateView,
  id: Id<"vers">,
  { table, price, parents, minIn }: Version,
): Iterable<string> {
  const sum = table.reduce((total, it) => total + BigInt(it.amount), 0n);
  if (sum !== BigInt(price)) yield `its table pays ${sum}, its price is ${price}`;
  if (!table.some((it) => equalBytes(it.version, id))) yield "its table leaves it out";
  if (new Set(table.map((it) => bytesToKey(it.version))).size !== table.length)
    yield "its table has one twice";
  const asked = parents.reduce((total, it) => total + BigInt(it.minIn), 0n);
  if (asked > BigInt(minIn)) yield "it would let its parents go short";
  for (const parent of parents) {
    const above = view.get(designVersions, parent.version);
    if (above === undefined || parent.bps < above.remixBps)
      yield "a parent isn't there, or has too small a share";
    if (!table.some((it) => equalBytes(it.version, parent.version))) yield "a parent isn't in its table";
  }
}

function* authorFaults({ authors }: Version): Iterable<string> {
  if (authors.reduce((sum, it) => sum + it.bps, 0) !== BPS) yield "its authors' shares aren't the whole";
  const isAscending = authors.every(({ payee }, i) => {
    const before = authors[i - 1];
    return before === undefined || compareBytes(before.payee, payee) < 0;
  });
  if (!isAscending) yield "its authors aren't in their order";
}

function* statusFaults(view: StateView, id: Id<"vers">, { status, wrongful }: Version): Iterable<string> {
  const isContested = view.get(contests, id) !== undefined;
  if (isContested !== (status === "CONTESTED")) yield `it is ${status}, and its contest says otherwise`;
  if (wrongful && status === "LIVE") yield "an upheld contest ended it, and it is LIVE";
}

/** Content leads to a version that has it. */
function* ofContents(reader: Reader): Iterable<Violation> {
  const view = viewOf(reader);
  for (const [digest, id] of readAll(reader, contentDigests)) {
    const version = view.get(designVersions, id);
    const its = version === undefined ? [] : [version.contentDigest, ...version.representations];
    if (!its.some((it) => equalBytes(it, digest)))
      yield `content ${bytesToHex(digest)}: its version doesn't have it`;
  }
  for (const [id, { contentDigest, representations, wrongful }] of readAll(reader, designVersions)) {
    const isItsOwn = [contentDigest, ...representations].every((digest) => {
      const holder = view.get(contentDigests, digest);
      return holder !== undefined && equalBytes(holder, id);
    });
    if (!isItsOwn && !wrongful) yield `version ${bytesToHex(id)}: its content is another's`;
  }
}

/** What waits belongs to the contest, in the contester's name, and in the version's currency. */
function* ofContests(reader: Reader): Iterable<Violation> {
  const view = viewOf(reader);
  for (const [id, { contester, bond, royalties }] of readAll(reader, contests)) {
    const currency = view.get(designVersions, id)?.currency;
    for (const held of royalties === undefined ? [bond] : [bond, royalties]) {
      const hold = view.get(holds, held);
      const isIts = hold?.owner.kind === "object" && equalBytes(hold.owner.id, id);
      if (!isIts || !equalBytes(hold.payer, contester) || hold.currency !== currency)
        yield `contest of ${bytesToHex(id)}: its money isn't held for it`;
    }
  }
}

function* ofKits(reader: Reader): Iterable<Violation> {
  const view = viewOf(reader);
  for (const [id, { version, settingsDigest }] of readAll(reader, kits)) {
    const named = view.get(kitSettings, { version, settingsDigest });
    if (named === undefined || !equalBytes(named, id))
      yield `kit ${bytesToHex(id)}: its settings name another`;
  }
}

function* ofLicences(reader: Reader): Iterable<Violation> {
  for (const [id, { quota, used, reserved }] of readAll(reader, licences))
    if (used + reserved > quota)
      yield `licence ${bytesToHex(id)}: ${used} used and ${reserved} reserved of ${quota}`;
}
