/** `touchmark-node debug wal`: one line for each record of the WAL, oldest first. */
import type {
  Cut,
  FinalityCertificate,
  LaneBatch,
  MessageOf,
  SignedOnce,
  WalRecord,
} from "@touchmark/consensus";
import { assertNever, bytesToHex, MILLISECOND, type Nanos } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { shortKey } from "@touchmark/node/membership/liveness";
import { readWalRecords } from "@touchmark/node/storage/wal/offline-wal";
import { readHomeGenesis } from "./databases.ts";

type Fields = Readonly<Record<string, string | number | Uint8Array | undefined>>;
type Summary = Fields & { readonly kind: string };

interface WalLine {
  readonly json: object;
  /** Shows only the first digits of keys and digests. */
  readonly text: string;
}

/** Changes nothing, so the node may be running. Transaction bodies are never shown. */
export async function walLines(home: string): Promise<readonly WalLine[]> {
  const paths = homePaths(home);
  const records = await readWalRecords(paths.wal, readHomeGenesis(paths).chain);

  // A checkpoint carries the earlier records that a restart still needs.
  const all = records.flatMap((it) => (it.kind === "checkpoint" ? [it, ...it.checkpoint.retained] : [it]));
  return all.map((it) => lineOf(summaryOf(it)));
}

function lineOf({ kind, ...fields }: Summary): WalLine {
  const entries = (formatBytes: (bytes: Uint8Array) => string) =>
    Object.entries(fields)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name, value instanceof Uint8Array ? formatBytes(value) : value] as const);

  return {
    json: { kind, ...Object.fromEntries(entries(bytesToHex)) },
    text: [kind, ...entries(shortKey).map(([name, value]) => `${name}=${value}`)].join(" "),
  };
}

function summaryOf(record: WalRecord): Summary {
  const { kind } = record;
  switch (kind) {
    case "checkpoint":
      return {
        kind,
        ...resultFields(record.checkpoint.finality),
        retained: record.checkpoint.retained.length,
      };
    case "body":
      return {
        kind,
        txid: record.transaction.txid,
        bytes: record.transaction.bytes,
        arrived: iso(record.arrived),
      };
    case "batch":
      return { kind, ...batchFields(record.batch) };
    case "evidence":
      return { kind, ...batchFields(record.evidence.first) };
    case "cut":
      return { kind, epoch: record.epoch, ...cutFields(record.cut) };
    case "certificate":
    case "committed": {
      const { epoch, view, height, digest, signers } = record.certificate;
      const name = kind === "certificate" ? "prepared" : kind;
      return { kind: name, epoch, view, height, digest, signers: signers.length };
    }
    case "finality":
      return { kind, ...resultFields(record.finality), signers: record.finality.signers.length };
    case "sent":
      return { kind, message: record.message.kind, ...messageFields(record.message) };
    case "acceptedView":
      return { kind, ...messageFields(record.newView) };
    case "custom": {
      const { name, epoch, view, height } = record.message;
      return { kind, name, epoch, view, height };
    }
    default:
      return assertNever(record);
  }
}

function messageFields(message: SignedOnce): Fields {
  const { epoch, view } = message;
  switch (message.kind) {
    case "preprepare":
      return { epoch, view, ...cutFields(message.cut) };
    case "prepare":
    case "commit":
      return { epoch, view, height: message.height, digest: message.digest };
    case "final":
      return resultFields(message);
    case "viewChange":
      return { epoch, view, finalHeight: message.finality?.height, preparedCuts: message.prepared.length };
    case "newView":
      return { epoch, view, chosenCuts: message.chosen.length };
    default:
      return assertNever(message);
  }
}

function resultFields(result: FinalityCertificate | MessageOf<"final">): Fields {
  const { epoch, view, height, digest, stateRoot } = result;
  return { epoch, view, height, digest, stateRoot };
}

function cutFields({ height, parent, horizon, tips }: Cut): Fields {
  return { height, parent, horizon: iso(horizon), tips: tips.map((it) => it.seq).join(",") };
}

function batchFields({ lane, seq, head, sightings }: LaneBatch): Fields {
  return { lane, seq, head: iso(head), sightings: sightings.length };
}

function iso(time: Nanos): string {
  return new Date(Number(time / MILLISECOND)).toISOString();
}
