/** N-481: builds a disclosure from a channel's node and a main-chain node. It publishes nothing. */

import type { StateExcerpt } from "@touchmark/api";
import { assert, type Id, type Json, utf8Length } from "@touchmark/core";
import { decodeEntry, fetchSetChanges, type LightCrypto, PORTABLE_CRYPTO } from "@touchmark/light";
import {
  accreditations,
  assemblyFlags,
  certificates,
  certifiedContents,
  channelAnchors,
  channelLink,
  channels,
  type DisclosureSubject,
  ledgerHead,
  numberOfKey,
  participants,
  publicJobs,
  publicLots,
  publicSeals,
  publicUnits,
  type Recall,
  recallBacklog,
  recallCounts,
  recallMarks,
  recalls,
  remedies,
  SINGLETON_KEY,
  sealSlots,
  standards,
  unitCertificates,
  unitDetails,
  versionCertificates,
  versions,
} from "@touchmark/state";
import { InputError } from "../../errors.ts";
import type { ProvenReader } from "../authenticity.ts";
import { NodePassportSource } from "../passport-source.ts";
import { type DisclosedContents, readContents } from "./contents.ts";
import { type ExcerptNode, proveReads } from "./excerpts.ts";
import {
  DISCLOSED_EVENTS_MAX,
  DISCLOSED_TITLE_BYTES_MAX,
  type DisclosureExtra,
  disclosureProofToJson,
  type Evidence,
} from "./formats.ts";
import { type VerifiedDisclosure, verifyEvidence } from "./verification.ts";

/** @beta */
export interface DisclosureRequest {
  readonly subject: DisclosureSubject;
  /** The default is none. */
  readonly include?: readonly DisclosureExtra[] | undefined;
  /** A name for the product. It is shown as unverified. */
  readonly title?: string | undefined;
}

/** @beta */
export interface PreparedDisclosure {
  readonly evidence: Evidence;
  /** What a reader will see. */
  readonly verified: VerifiedDisclosure;
  /** The main-chain entries that verify the evidence. */
  readonly main: StateExcerpt;
}

/** The authenticity check is shared with the main chain's passport. This list prevents a read that is added there from disclosing more. */
const DISCLOSABLE: ReadonlySet<number | undefined> = new Set(
  [
    ...[ledgerHead, versions, channelLink, participants],
    ...[publicUnits, unitDetails, assemblyFlags, publicJobs, publicLots, publicSeals, sealSlots],
    ...[certificates, certifiedContents, unitCertificates, versionCertificates, standards, accreditations],
    ...[recalls, recallCounts, recallMarks, recallBacklog, remedies],
  ].map((it) => it.number),
);

/** Includes a withdrawn recall whose mark has not been removed yet. @beta */
export function revealedRecalls({ entries }: StateExcerpt): readonly Recall[] {
  return entries.flatMap(({ key, value }) =>
    numberOfKey(key) === recalls.number && value !== undefined ? [decodeEntry(recalls, value)] : [],
  );
}

function requireDisclosable({ excerpt, thread, include }: Evidence, { record }: DisclosedContents): void {
  assert(
    excerpt.entries.every((it) => DISCLOSABLE.has(numberOfKey(it.key))),
    "a disclosure has only entries of the listed keyspaces",
  );
  if (include.length > 0 && (record.kind !== "unit" || record.value.passport !== "open")) {
    throw new InputError(
      `only a unit with an open passport can reveal its ${include.join(" and ")}`,
      "Disclose the record without them.",
    );
  }
  if (thread.length > DISCLOSED_EVENTS_MAX) {
    throw new InputError(
      `the unit has ${thread.length} events, and a disclosure holds at most ${DISCLOSED_EVENTS_MAX}`,
      "Disclose its certificates instead.",
    );
  }
}

function readInChannel(
  source: NodePassportSource,
  state: ProvenReader,
  subject: DisclosureSubject,
  include: readonly DisclosureExtra[],
) {
  const contentsSource = {
    chain: source.chain,
    read: state.read.bind(state),
    thread: async (unit: Id<"unit">) => (await source.thread(unit)).items,
    memberName: () => Promise.resolve(undefined),
  };
  return readContents(contentsSource, subject, include);
}

/** The channel's id, if the main chain can verify the channel's current validators. */
async function anchoredChannel(main: ExcerptNode, channel: ExcerptNode): Promise<Id<"chan">> {
  const { value: link } = await channel.light.read(channelLink, SINGLETON_KEY);
  if (link === undefined) {
    throw new InputError("this chain is not a channel", "Its records are public already.");
  }
  const [{ value: record }, { value: anchor }] = await Promise.all([
    main.light.read(channels, link.id),
    main.light.read(channelAnchors, link.id),
  ]);
  if (record === undefined || anchor === undefined || record.status === "PROPOSED") {
    throw new InputError("the channel has not opened on the main chain", "Every founder must join it first.");
  }
  if (anchor.epoch !== channel.light.trusted.epoch) {
    throw new InputError(
      "the main chain does not have the channel's current validators",
      "Run the channel's relayer, then try again.",
    );
  }
  return link.id;
}

/** Collects the proofs and verifies them as a reader would. @beta */
export async function prepareDisclosure(
  main: ExcerptNode,
  channel: ExcerptNode,
  { subject, include: chosen = [], title }: DisclosureRequest,
  crypto: LightCrypto = PORTABLE_CRYPTO,
): Promise<PreparedDisclosure> {
  if (title !== undefined && (title === "" || utf8Length(title) > DISCLOSED_TITLE_BYTES_MAX)) {
    throw new InputError("invalid title", `Use 1 to ${DISCLOSED_TITLE_BYTES_MAX} bytes.`);
  }

  const include = [...new Set(chosen)];
  const id = await anchoredChannel(main, channel);
  const source = new NodePassportSource(channel.api, channel.light);
  const { excerpt, result: contents } = await proveReads(channel, (state) =>
    readInChannel(source, state, subject, include),
  );
  const evidence = { include, title, excerpt, thread: contents.thread ?? [] };
  requireDisclosable(evidence, contents);

  const { chain } = main.light;
  const proven = await proveReads(main, (state) =>
    verifyEvidence({ chain, read: state.read }, { channel: id, subject }, evidence, crypto),
  );
  return { evidence, verified: proven.result, main: proven.excerpt };
}

/** The self-contained proof file. @beta */
export async function disclosureProofOf(
  { api, light }: ExcerptNode,
  { evidence, verified: { channel, subject }, main }: PreparedDisclosure,
): Promise<Json> {
  const changes = await fetchSetChanges(api, main.finality.epoch);
  const { chainId } = light.chain;
  return disclosureProofToJson({ chainId, channel: channel.id, subject, changes, main, evidence });
}
