/**
 * N-253: a passport proof is one file with everything that a passport shows: state entries with their Merkle
 * proofs, the digital thread, catalogue files, and the validator set changes since genesis.
 */

import {
  type PieceProof,
  type ProofResponse,
  pieceProof,
  proofResponse,
  type ThreadEntry,
  threadEntry,
} from "@touchmark/api";
import { setChange } from "@touchmark/consensus";
import {
  binary,
  bytesToHex,
  durationBetween,
  equalBytes,
  fromJson,
  type Id,
  isRejection,
  type Json,
  MINUTE,
  type Schema,
  text,
  toJson,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  decodeEntry,
  fetchSetChanges,
  HEAD_KEY,
  type LightCrypto,
  type LightOptions,
  PORTABLE_CRYPTO,
  type Proven,
  type TrustPoint,
  verifySavedFile,
} from "@touchmark/light";
import {
  type Attachment,
  isPassportEvent,
  type Keyspace,
  type LedgerHeader,
  type PieceToken,
  SINGLETON_KEY,
  storeKey,
  unitDetails,
  versions,
} from "@touchmark/state";
import { type PassportSubject, parsePassportSubject, subjectToText } from "./authenticity.ts";
import { type ProvenThread, verifyThread } from "./digital-thread.ts";
import { requireKnownVersion } from "./known-version.ts";
import { LightClient, withDefaults } from "./light-client.ts";
import { readPassport } from "./passport.ts";
import { NodePassportSource, type PassportApi, type PassportSource } from "./passport-source.ts";
import { headerOf, unproven, verifyOffline } from "./proof-file.ts";

const FORMAT = "touchmark.passport/1";
/** A larger picture is left out of the file. */
const FILE_BYTES_MAX = 2 * 2 ** 20;
/** Limits how far apart the states of two entries can be, so that a forger cannot combine convenient moments. */
const SPAN_MAX = 5n * MINUTE;
const ITEMS_MAX = 100_000;

const header = tuple({
  format: text(1, 64),
  chainId: text(1, 64),
  /** The id of the unit, seal or batch, or the token of the piece. */
  subject: text(1, 128),
  /** The ledger head before the first entry was read, and after the last. */
  first: proofResponse,
  last: proofResponse,
  piece: trailing(pieceProof),
});

/** Each item is parsed separately, because the codec limits the size that one schema can describe (W-1). */
interface ProofContents extends ValueOf<typeof header> {
  readonly changes: readonly ValueOf<typeof setChange>[];
  readonly entries: readonly ProofResponse[];
  /** Not parsed yet, because an unknown event is a forgery unless the file proves a later ledger version. */
  readonly thread: readonly unknown[];
  readonly files: readonly Uint8Array[];
}
const fileBytes = binary(0, FILE_BYTES_MAX);

/** Reads a passport anew and returns its proof. Throws if the node does not prove it. */
export async function exportPassport(
  api: PassportApi,
  trusted: TrustPoint,
  subject: PassportSubject,
  options: LightOptions = {},
): Promise<Json> {
  // The light client reads through `proof`, which keeps every response for the file.
  const heads: ProofResponse[] = [];
  const entries = new Map<string, ProofResponse>();
  const proof = async (key: Uint8Array) => {
    const response = await api.proof(key);
    if (equalBytes(key, HEAD_KEY)) heads.push(response);
    else entries.set(bytesToHex(key), response);
    return response;
  };
  const light = new LightClient(
    { url: api.url, setChanges: (it) => api.setChanges(it), proof },
    trusted,
    options,
  );
  const source = new RecordingSource(api, light);

  const { product, failure } = await readPassport(source, subject);
  if (failure !== undefined) throw failure;
  if (product?.design.image !== undefined) await source.file(product.design.image, FILE_BYTES_MAX);
  await source.retry(() => light.readHead());

  const first = heads[0];
  const last = heads.at(-1);
  if (first === undefined || last === undefined) throw light.unproven("the state has no ledger head");
  const changes = await fetchSetChanges(api, last.finality.epoch);

  const fields = { format: FORMAT, chainId: trusted.chainId, subject: subjectToText(subject), first, last };
  // A node in public mode also discloses owners and prices, which do not belong in a file that is passed on.
  const thread = source.items.map((it) => (isPassportEvent(it.kind) ? it : { ...it, disclosed: undefined }));
  return {
    header: toJson(header, { ...fields, piece: source.pieceProof }),
    changes: changes.map((it) => toJson(setChange, it)),
    entries: [...entries.values()].map((it) => toJson(proofResponse, it)),
    thread: thread.map((it) => toJson(threadEntry, it)),
    files: [...source.downloads].map(bytesToHex),
  };
}

class RecordingSource extends NodePassportSource {
  items: readonly ThreadEntry[] = [];
  readonly downloads = new Set<Uint8Array>();

  pieceProof: PieceProof | undefined;

  override async piece(token: PieceToken): Promise<PieceProof> {
    this.pieceProof = await super.piece(token);
    return this.pieceProof;
  }

  override async thread(unit: Id<"unit">): Promise<ProvenThread> {
    const thread = await super.thread(unit);
    this.items = thread.items;
    return thread;
  }

  override async file(attachment: Attachment, bytesMax: number): Promise<Uint8Array | undefined> {
    const bytes = await super.file(attachment, bytesMax);
    if (bytes !== undefined) this.downloads.add(bytes);
    return bytes;
  }
}

function parse<T>(schema: Schema<T>, json: unknown): T {
  const parsed = fromJson(schema, json);
  if (isRejection(parsed)) throw unproven(`it is not a passport proof (${parsed})`);
  return parsed;
}

/** N-378: the version must be no older than any entry, or it could hide an upgrade. */
function checkVersion(entries: readonly ProofResponse[]): void {
  const key = storeKey(versions, SINGLETON_KEY);
  const proof = entries.find((it) => equalBytes(it.key, key));
  if (proof === undefined || entries.some((it) => it.height > proof.height)) {
    throw unproven("it does not prove the ledger version of its entries");
  }
  requireKnownVersion(proof.value && decodeEntry(versions, proof.value));
}

function parseContents(json: unknown): ProofContents {
  const fields = new Map(typeof json === "object" && json !== null ? Object.entries(json) : []);
  const listOf = (name: string): readonly unknown[] => {
    const items: unknown = fields.get(name);
    if (!Array.isArray(items) || items.length > ITEMS_MAX) throw unproven(`it has no valid list of ${name}`);
    return items;
  };
  return {
    ...parse(header, fields.get("header")),
    changes: listOf("changes").map((it) => parse(setChange, it)),
    entries: listOf("entries").map((it) => parse(proofResponse, it)),
    thread: listOf("thread"),
    files: listOf("files").map((it) => parse(fileBytes, it)),
  };
}

/** N-163: like `new PassportProof`, but asks the trust point's witnesses if the file's signers have retired. */
export async function openPassportProof(
  trusted: TrustPoint,
  json: unknown,
  options: LightOptions = {},
): Promise<PassportProof> {
  const complete = withDefaults(options);
  const verify = (point: TrustPoint) => new PassportProof(point, json, complete);
  const certificates = () => {
    const { first, entries, last } = parseContents(json);
    return [first, ...entries, last].map((it) => it.finality);
  };

  const file = { subject: "passport proof", verify, certificates };
  const { contents } = await verifySavedFile(trusted, file, complete);
  return contents;
}

/** A verified passport proof. It describes the ledger at `time`, however long ago that is. */
export class PassportProof implements PassportSource {
  readonly chain: PassportSource["chain"];
  readonly subject: PassportSubject;
  private readonly pieceProof: PieceProof | undefined;
  private readonly head: LedgerHeader;
  private readonly entries: ReadonlyMap<string, ProofResponse>;
  private readonly items: readonly ThreadEntry[];
  private readonly files: ReadonlyMap<string, Uint8Array>;

  /** Takes the parsed JSON of a proof file. Throws UNPROVEN unless every entry in it verifies. */
  constructor(trusted: TrustPoint, json: unknown, crypto: LightCrypto = PORTABLE_CRYPTO) {
    const { format, chainId, subject, first, last, changes, entries, thread, files, piece } =
      parseContents(json);
    const parsed = parsePassportSubject(subject);
    if (format !== FORMAT || parsed === undefined) throw unproven(`its format is not ${FORMAT}`);
    if (chainId !== trusted.chainId) {
      throw unproven(`it is for chain ${chainId}, expected ${trusted.chainId}`);
    }
    if (entries.some((it) => it.height > last.height)) {
      throw unproven(`an entry is after height ${last.height}`);
    }

    this.head = verifyOffline(trusted, { changes, head: first, entries: [...entries, last] }, crypto);
    if (durationBetween(this.head.time, headerOf(last).time) > SPAN_MAX) {
      throw unproven("its entries are from different times");
    }
    checkVersion(entries);

    this.chain = { chainId, hasher: crypto.hasher };
    this.subject = parsed;
    this.entries = new Map(entries.map((it) => [bytesToHex(it.key), it]));
    this.items = thread.map((it) => parse(threadEntry, it));
    this.pieceProof = piece;
    this.files = new Map(files.map((it) => [bytesToHex(crypto.hasher.sha256(it)), it]));
  }

  read<K, V>(space: Keyspace<K, V>, key: K): Promise<Proven<V>> {
    const entry = this.entries.get(bytesToHex(storeKey(space, key)));
    if (entry === undefined) return Promise.reject(unproven(`it lacks an entry of ${space.name}`));
    const { value, height } = entry;
    return Promise.resolve().then(() => ({
      value: value && decodeEntry(space, value),
      height,
      time: this.head.time,
    }));
  }

  async thread(id: Id<"unit">): Promise<ProvenThread> {
    const { items } = this;
    const { value: unit, height } = await this.read(unitDetails, id);
    if (
      unit === undefined ||
      items.length !== unit.seq ||
      verifyThread(this.chain, unit, items) !== undefined
    ) {
      throw unproven("the events do not match the unit's hash");
    }
    return { unit, height, items };
  }

  piece(): Promise<PieceProof> {
    return this.pieceProof ? Promise.resolve(this.pieceProof) : Promise.reject(unproven("it has no piece"));
  }

  file({ digest }: Attachment, bytesMax: number): Promise<Uint8Array | undefined> {
    const bytes = this.files.get(bytesToHex(digest));
    return Promise.resolve(bytes !== undefined && bytes.length <= bytesMax ? bytes : undefined);
  }
}
