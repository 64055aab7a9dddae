import type { Message, ReplicaEvent } from "@touchmark/consensus";
import { assertNever, bytesToHex } from "@touchmark/core";
import { NO_HOST, type RunEvent, type RunListener } from "../world/events.ts";
import { RUN_EPOCH } from "../world/time.ts";

/** Digest bytes shown in a trace, enough to be unique within a run. */
const NAME_BYTES = 4;

export function shortName(digest: Uint8Array): string {
  return bytesToHex(digest.subarray(0, NAME_BYTES));
}

/** Milliseconds since the start of the run, with nanosecond precision. */
function timeToText(at: bigint): string {
  const since = at - RUN_EPOCH;
  const sign = since < 0n ? "-" : "";
  const size = since < 0n ? -since : since;
  return `${sign}${size / 1_000_000n}.${String(size % 1_000_000n).padStart(6, "0")}`;
}

export function messageToText(message: Message): string {
  switch (message.kind) {
    case "batch": {
      const { lane, seq, head, sightings } = message.batch;
      const seen = sightings.map((it) => `${shortName(it.txid)}@${timeToText(it.timestamp)}`).join(" ");
      return `batch ${shortName(lane)}#${seq} head ${timeToText(head)} [${seen}]`;
    }
    case "preprepare": {
      const { height, parent, horizon, tips } = message.cut;
      const seqs = tips.map((it) => it.seq).join(",");
      const on = shortName(parent);
      return `preprepare v${message.view} h${height} on ${on} horizon ${timeToText(horizon)} tips ${seqs}`;
    }
    case "prepare":
    case "commit":
      return `${message.kind} v${message.view} h${message.height} ${shortName(message.digest)}`;
    case "final": {
      const view = message.view === undefined ? "" : ` v${message.view}`;
      return `final${view} h${message.height} ${shortName(message.blockHash)} root ${shortName(message.stateRoot)}`;
    }
    case "viewChange": {
      const prepared = message.prepared.map((it) => `h${it.cut.height}:v${it.certificate.view}`).join(" ");
      return `viewChange v${message.view} final ${message.finality?.height ?? 0} [${prepared}]`;
    }
    case "newView": {
      const chosen = message.chosen.map((it) => `h${it.height}:${shortName(it.digest)}`).join(" ");
      return `newView v${message.view} [${chosen}]`;
    }
    case "complaint":
      return `complaint v${message.view}`;
    case "evidence":
      return `evidence ${shortName(message.first.lane)}#${message.first.seq}`;
    case "offer":
    case "getBatches": {
      const references =
        message.kind === "offer" ? message.batches : message.batches.map(({ id: name }) => name);
      const names = references.map((it) => `${shortName(it.lane)}#${it.seq}`).join(" ");
      return `${message.kind} [${names}]`;
    }
    case "getCut":
      return `getCut h${message.height} ${shortName(message.digest)}`;
    case "cut":
      return `cut h${message.cut.height}`;
    case "getBlock":
      return `getBlock h${message.height}`;
    case "block":
      return `block h${message.cut.height} with ${message.batches.length} batches`;
    case "finality":
      return `finality h${message.finality.height}`;
    case "getSnapshot":
      return `getSnapshot h${message.height}`;
    case "snapshot":
      return `snapshot h${message.manifest.height} with ${message.changes.length} validator set changes`;
    case "setChanges":
      return `setChanges from epoch ${message.knownEpoch}`;
    case "getChunks":
      return `getChunks h${message.height} [${message.indexes.join(" ")}]`;
    case "chunk":
      return `chunk h${message.height} ${message.index} with ${message.entries.length} entries`;
    case "committed":
      return `committed v${message.view} h${message.height} ${shortName(message.digest)}`;
    case "custom": {
      const signers = message.signers.map((it) => it.validator).join(",");
      return `${message.name} v${message.view} h${message.height} ${shortName(message.body) || "-"} by [${signers}]`;
    }
    case "ping":
      return "ping";
    case "pong":
      return `pong ${timeToText(message.time)}`;
    default:
      return assertNever(message);
  }
}

/** Formats any replica event generically, as its kind followed by its fields. */
export function replicaEventToText(replicaEvent: ReplicaEvent): string {
  const fields = Object.entries(replicaEvent).map(([name, value]) => {
    if (name === "kind") return String(value);
    const text = value instanceof Uint8Array ? shortName(value) : String(value);
    return `${name}=${text}`;
  });
  return fields.join(" ");
}

function detailToText(event: RunEvent): string {
  switch (event.kind) {
    case "started":
      return `started (${event.how}) as ${shortName(event.key)}${event.correct ? "" : ", Byzantine"}`;
    case "crashed":
      return "crashed";
    case "halted":
      return `halted: ${event.diagnosis}`;
    case "submitted":
      return `submitted ${shortName(event.txid)} valid until ${timeToText(event.validUntil)}`;
    case "arrived":
      return `arrived ${shortName(event.txid)} at local time ${timeToText(event.clock)}`;
    case "signed":
      return `signed ${messageToText(event.message)}`;
    case "complaintRepeated":
      return "repeated its complaint";
    case "persisted":
      return `wrote a WAL record: ${event.record.kind}`;
    case "sent":
      return `> ${event.to} ${messageToText(event.message)}`;
    case "received":
      return `< ${event.from} ${messageToText(event.message)}${event.rejection === undefined ? "" : `: ${event.rejection}`}`;
    case "delivered": {
      const { height, epoch, digest, horizon, transactions } = event.block;
      const order = transactions.map((it) => `${shortName(it.txid)}@${timeToText(it.time)}`).join(" ");
      return `delivered h${height} e${epoch} ${shortName(digest)} horizon ${timeToText(horizon)} [${order}]`;
    }
    case "checkpoint":
      return `wrote a checkpoint at h${event.state.height}`;
    case "checkpointStored":
      return `checkpoint h${event.height} ${event.stage}`;
    case "adopted":
      return `adopted a snapshot at h${event.height}`;
    case "executed":
      return `executed h${event.executed.height} root ${shortName(event.executed.stateRoot)}`;
    case "final":
      return `final h${event.finality.height} ${shortName(event.finality.blockHash)}`;
    case "replicaEvent":
      return `* ${replicaEventToText(event.replicaEvent)}`;
    case "attack":
      return `! ${event.adversary}: ${event.description}`;
    case "clockSet":
      return `clock jumped from ${event.clock}`;
    case "stalled":
      return `stalled since ${timeToText(event.since)}`;
    case "network":
      return `${event.change}: ${event.description}`;
    default:
      return assertNever(event);
  }
}

export function eventToText(event: RunEvent): string {
  const source = event.host === NO_HOST ? "world" : `m${event.host}`;
  return `${timeToText(event.at).padStart(16)} ${source.padEnd(5)} ${detailToText(event)}`;
}

/** Writes one line of text per event, for debugging a failing seed. */
export class Tracer implements RunListener {
  readonly kinds: RunListener["kinds"];
  private readonly write: (line: string) => void;

  constructor(write: (line: string) => void, kinds: RunListener["kinds"] = "all") {
    this.write = write;
    this.kinds = kinds;
  }

  observe(event: RunEvent): void {
    this.write(eventToText(event));
  }
}
