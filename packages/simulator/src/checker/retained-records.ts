/** P-7: finds the WAL records that a checkpoint loses. Such a loss does harm only after a rare sequence of crashes. */
import type { WalEntry } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { RunEventOf } from "./property.ts";

type Written = RunEventOf<"checkpoint">;

function heightOf(record: WalEntry): number | undefined {
  const content = record.kind === "sent" ? record.message : record;
  if ("cut" in content) return content.cut.height;
  if ("certificate" in content) return content.certificate.height;
  if (content.kind === "finality") return content.finality.height;
  return "height" in content ? content.height : undefined;
}

/** Describes the records of which only the newest is needed: view messages, and the host's own batches. */
function newestOf(records: readonly WalEntry[], key: string, epoch: number): readonly string[] {
  const positions = records.flatMap((it) => {
    if (it.kind === "batch" && bytesToKey(it.batch.lane) === key) {
      return { name: "own batch", epoch, number: Number(it.batch.seq) };
    }
    const message = it.kind === "sent" ? it.message : it.kind === "acceptedView" ? it.newView : undefined;
    if (message?.kind !== "viewChange" && message?.kind !== "newView") return [];
    return { name: `${it.kind} ${message.kind}`, epoch: Number(message.epoch), number: Number(message.view) };
  });
  const sorted = positions
    .filter((it) => it.epoch >= epoch)
    .sort((a, b) => a.epoch - b.epoch || a.number - b.number);
  return [...new Map(sorted.map((it) => [it.name, `${it.name} ${it.number} in epoch ${it.epoch}`])).values()];
}

/** `key` is the host's own. `isPending` says whether a later block may still order a transaction. */
export function* lostRecords(
  { state, past, wal, retained }: Written,
  key: string,
  isPending: (txid: string) => boolean,
): Generator<string> {
  const earlier = wal.flatMap((it) => (it.kind === "checkpoint" ? it.checkpoint.retained : it));
  const lanes = new Map([...state.lanes, ...past].map((it) => [bytesToKey(it.key), it]));
  const kept = new Set(retained);
  for (const record of earlier.filter((it) => !kept.has(it))) {
    const height = heightOf(record) ?? 0;
    if (height > state.height && !hasFinality(retained, record)) {
      yield `a ${record.kind} record of height ${height}`;
    }
    if (
      record.kind === "batch" &&
      record.batch.seq > (lanes.get(bytesToKey(record.batch.lane))?.tip.seq ?? 0)
    ) {
      yield `the uncovered batch ${record.batch.seq}`;
    }
    if (record.kind === "evidence" && lanes.get(bytesToKey(record.evidence.first.lane))?.dead !== true) {
      yield "evidence against a validator that is not suspended";
    }
  }
  const newest = newestOf(retained, key, state.epoch);
  yield* newestOf(earlier, key, state.epoch).filter((it) => !newest.includes(it));

  // S-3: the host may be the only correct one that can supply a body that it has sighted.
  const sighted = [
    ...(state.lanes.find((it) => bytesToKey(it.key) === key)?.live ?? []),
    ...retained.flatMap((it) =>
      it.kind === "batch" && bytesToKey(it.batch.lane) === key ? it.batch.sightings : [],
    ),
  ];
  const bodies = new Set(
    retained.flatMap((it) => (it.kind === "body" ? bytesToKey(it.transaction.txid) : [])),
  );
  if (sighted.map((it) => bytesToKey(it.txid)).some((it) => isPending(it) && !bodies.has(it))) {
    yield "the body of a pending transaction in its own lane";
  }
}

/** Recovery copies the certificate of a checkpoint that it skips, so equal records need not be identical. */
function hasFinality(records: readonly WalEntry[], wanted: WalEntry): boolean {
  return (
    wanted.kind === "finality" &&
    records.some((it) => it.kind === "finality" && it.finality === wanted.finality)
  );
}
