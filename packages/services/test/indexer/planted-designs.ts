/** Builds the records, events and metadata files of designs directly, which is much faster than the ledger. */
import { encodeMetadata } from "@touchmark/client/files";
import {
  Amount,
  bytesToHex,
  type Id,
  type IdKind,
  isRejection,
  Nanos,
  toDigest,
  toId,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  attachments,
  designs,
  designVersions,
  newParticipant,
  participants,
  type Version,
  type Write,
} from "@touchmark/state";
import { digestOf, entry, type MemoryBlock, plantedBlock } from "./fake-chain-reader.ts";

export interface PlantedDesign extends Partial<Pick<Version, "policy" | "currency" | "status" | "seq">> {
  /** Identifies the design. Another `seq` with the same key is another version. */
  readonly key: string;
  readonly title: string;
  readonly description?: string;
  readonly tags?: readonly string[];
  readonly designer?: string;
  readonly price?: number;
  readonly licence?: string;
  /** Replaces the metadata file. */
  readonly bytes?: Uint8Array;
  readonly isAttached?: boolean;
}

export function plantedId<Kind extends IdKind>(kind: Kind, key: string): Id<Kind> {
  return toId(kind, digestOf(`${kind} ${key}`).slice(0, 20));
}

export function plantedDesigner(name: string): Write {
  const fields = {
    name,
    legalDigest: digestOf(name),
    key: digestOf(name),
    country: "DE",
    status: "VERIFIED",
  } as const;
  return entry(participants, plantedId("acct", name), newParticipant(fields));
}

function metadataOf({
  title,
  description = "",
  tags = [],
  licence = "CC-BY-4.0",
}: PlantedDesign): Uint8Array {
  const bytes = encodeMetadata({
    title,
    description,
    tags,
    licence,
    images: [],
    file: { name: "a.stl", format: "stl" },
  });
  if (isRejection(bytes)) throw new Error(`${bytes}`);
  return bytes;
}

/** Returns the block that registers the design, and adds its metadata file to `files`. */
export function plantDesign(planted: PlantedDesign, files: Map<string, Uint8Array>): MemoryBlock {
  const { key, seq = 1, policy = "open", currency = "EUR", status = "LIVE", licence = "CC-BY-4.0" } = planted;
  const bytes = planted.bytes ?? metadataOf(planted);
  const digest = toDigest(nativeHasher.sha256(bytes));
  files.set(bytesToHex(digest), bytes);
  const [design, version] = [plantedId("dsgn", key), plantedId("vers", `${key} ${seq}`)];
  const owner = plantedId("acct", planted.designer ?? "Ada");
  const [price, zero] = [Amount.of(planted.price ?? 100), Amount.of(0)];
  const record: Version = {
    ...{ design, seq, policy, currency, price, status, previous: undefined, claimedAt: Nanos.of(0n) },
    ...{
      contentDigest: digest,
      metaDigest: digest,
      termsDigest: digest,
      termsCode: licence,
      mediaType: "model/stl",
    },
    ...{
      processDigest: undefined,
      representations: [],
      requiredSteps: [],
      parents: [],
      materials: [],
      characteristics: [],
    },
    ...{
      remix: "none",
      remixBps: 0,
      remixFloor: zero,
      minIn: zero,
      priceSeq: 1,
      depth: 0,
      dismissals: 0,
      wrongful: false,
      unconfirmedAuthors: [],
      confirmedAuthors: [],
    },
    authors: [{ payee: owner, bps: 10_000 }],
    table: [{ version, amount: price }],
  };
  const attached = [{ role: "metadata", digest, file: plantedId("file", key) }] as const;
  const writes = [
    entry(designs, design, { owner, head: version, seq, current: 1 }),
    entry(designVersions, version, record),
    ...(planted.isAttached === false ? [] : [entry(attachments, { kind: "version", id: version }, attached)]),
  ];
  return plantedBlock(writes, [{ kind: "design.registered", design, version, owner }]);
}
