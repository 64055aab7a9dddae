/** N-482: verifies a disclosure. It needs the main chain's genesis, and no access to the channel. */

import { isValidatorKey } from "@touchmark/consensus";
import {
  addNanos,
  concatBytes,
  Duration,
  equalBytes,
  type Hasher,
  type Id,
  idToText,
  isRejection,
  MINUTE,
  type Nanos,
} from "@touchmark/core";
import {
  decodeEntry,
  followSetChanges,
  isNodeFailure,
  type LightCrypto,
  type LightOptions,
  offlineError,
  type Proven,
  TrustedSet,
  type TrustPoint,
  verifySavedFile,
} from "@touchmark/light";
import {
  type Channel,
  certificates,
  channelAnchors,
  channels,
  type Disclosure,
  type DisclosureSubject,
  disclosedKey,
  disclosureIdOf,
  disclosures,
  type Keyspace,
  participants,
  publicLots,
  publicUnits,
  storeKey,
} from "@touchmark/state";
import { ClientError, InputError } from "../../errors.ts";
import { type ProvenReader, verifyAuthenticity } from "../authenticity.ts";
import { isOutdated, proveKnownVersion } from "../known-version.ts";
import { LightClient, withDefaults } from "../light-client.ts";
import { provenName } from "../participant-names.ts";
import type { PassportSource } from "../passport-source.ts";
import { type DisclosedContents, readContents } from "./contents.ts";
import { ExcerptReader, isUnproven, unproven } from "./excerpts.ts";
import { certificateFindings, type Finding, lotFindings, unitFindings } from "./findings.ts";
import {
  type DisclosureExtra,
  type DisclosureProof,
  EVIDENCE_BYTES_MAX,
  type Evidence,
  parseDisclosureProof,
  parseEvidence,
} from "./formats.ts";

/** A main-chain participant. */
export interface Organisation {
  readonly account: Id<"acct">;
  readonly name: string;
  readonly isSuspended: boolean;
}

/** A channel's validators as the main chain has anchored them, and their first epoch. */
interface AnchoredSet {
  readonly epoch: number;
  readonly validators: readonly Uint8Array[];
}

/** @beta */
export interface VerifiedDisclosure {
  readonly id: Id<"dscl">;
  readonly subject: DisclosureSubject;
  readonly channel: Pick<Channel, "name" | "status" | "closure"> & { readonly id: Id<"chan"> };
  /** The members whose validators signed the state that has the contents. */
  readonly vouchers: readonly Organisation[];
  /** The set that signed a proof file. Undefined for a publication, which the main chain checked when it was made. */
  readonly anchoredSet: AnchoredSet | undefined;
  /** The channel's block. */
  readonly height: number;
  /** When the contents were true. Undefined without evidence. */
  readonly time: Nanos | undefined;
  /** Undefined for a proof file. */
  readonly publication: { readonly by: Organisation; readonly at: Nanos } | undefined;
  /** Undefined if the evidence is missing or invalid. `contents` then has only the subject's own record. */
  readonly choices:
    | { readonly include: readonly DisclosureExtra[]; readonly title: string | undefined }
    | undefined;
  readonly contents: DisclosedContents;
  /** For a proof file, whether a later state is published. Undefined if the main chain was not asked. */
  readonly isSuperseded: boolean | undefined;
}

/** An idle main chain makes a block every minute, so an honest channel's time can be this far ahead of it. */
const MAIN_CHAIN_LAG_MAX = Duration.of(3n * MINUTE);

/** Proven reads of the main chain. */
export interface MainChain extends ProvenReader {
  readonly chain: { readonly chainId: string; readonly hasher: Hasher };
}

/** What the main chain knows about one channel. */
async function readChannel(main: MainChain, id: Id<"chan">) {
  const [{ value: record }, { value: anchor, time }] = await Promise.all([
    main.read(channels, id),
    main.read(channelAnchors, id),
  ]);
  // Anyone can register a channel with another channel's validators. It opens only with their signatures.
  if (record === undefined || anchor === undefined || record.status === "PROPOSED") {
    throw unproven("the channel has not opened on the main chain");
  }
  return { id, record, anchor, time };
}
type KnownChannel = Awaited<ReturnType<typeof readChannel>>;

function summaryOf(id: Id<"chan">, { name, status, closure }: Channel): VerifiedDisclosure["channel"] {
  return { id, name, status, closure };
}

async function readOrganisation(main: MainChain, account: Id<"acct">): Promise<Organisation> {
  const name = await provenName(
    main.chain,
    async (space, key) => (await main.read(space, key)).value,
    account,
  );
  const { value } = await main.read(participants, account);
  return { account, name, isSuspended: value?.status === "SUSPENDED" };
}

/** Reads the evidence against a state root that the channel's validators are known to have signed. */
async function readEvidence(
  main: MainChain,
  { record, anchor }: KnownChannel,
  { subject, stateRoot, signers }: Pick<Disclosure, "subject" | "stateRoot" | "signers">,
  { excerpt, thread, include, title }: Evidence,
) {
  const { hasher } = main.chain;
  const state = new ExcerptReader(hasher, stateRoot, excerpt.entries);
  const memberName = async (account: Id<"acct">) => {
    const isAccount = (it: Id<"acct">) => equalBytes(it, account);
    if (!record.accounts.some(isAccount)) return undefined;
    const { name } = await readOrganisation(main, account);
    // A former member cannot see what the channel later records in its name.
    const isInvolved = signers.some(isAccount) || record.members.some((it) => isAccount(it.account));
    return isInvolved ? name : `${name} (former member, did not sign)`;
  };
  const chain = { chainId: anchor.chainId, hasher };
  const source = { chain, read: state.read, thread: () => Promise.resolve(thread), memberName };
  const contents = await readContents(source, subject, include);
  return { contents, time: state.head.time, choices: { include, title } };
}

function earlierOf(a: Nanos, b: Nanos): Nanos {
  return a < b ? a : b;
}

/** Verifies evidence against the validator set that the main chain has anchored. Throws UNPROVEN. */
export async function verifyEvidence(
  main: MainChain,
  { channel: id, subject }: Pick<Disclosure, "channel" | "subject">,
  evidence: Evidence,
  crypto: LightCrypto,
): Promise<VerifiedDisclosure> {
  const channel = await readChannel(main, id);
  const { record, anchor } = channel;
  const { finality } = evidence.excerpt;

  const validators = anchor.validators.filter(isValidatorKey);
  const set = new TrustedSet({ chainId: anchor.chainId, epoch: anchor.epoch, validators }, crypto);
  const signed = set.verifyFinality(finality);
  if (isRejection(signed)) throw unproven(`the channel's anchored validators did not sign it (${signed})`);

  const keys = finality.signers.flatMap((it) => validators[it.validator] ?? []);
  const signingMembers = record.members.filter((member) =>
    keys.some((key) => equalBytes(key, member.validator)),
  );
  const signers = record.accounts.filter((account) =>
    signingMembers.some((it) => equalBytes(it.account, account)),
  );

  const { stateRoot } = finality;
  const read = await readEvidence(main, channel, { subject, stateRoot, signers }, evidence);
  await proveKnownVersion(main);

  return {
    ...read,
    id: disclosureIdOf(main.chain, id, subject),
    subject,
    channel: summaryOf(id, record),
    vouchers: await Promise.all(signers.map((it) => readOrganisation(main, it))),
    anchoredSet: { epoch: anchor.epoch, validators: anchor.validators },
    height: finality.height,
    // Former validators could otherwise sign a later time, and pair it with an old state of the main chain.
    time: earlierOf(read.time, addNanos(channel.time, MAIN_CHAIN_LAG_MAX)),
    publication: undefined,
    isSuperseded: undefined,
  };
}

async function verifyOffline(
  trusted: TrustPoint,
  proof: DisclosureProof,
  crypto: LightCrypto,
): Promise<VerifiedDisclosure> {
  const { chainId, changes, main } = proof;
  if (chainId !== trusted.chainId) throw unproven(`it is for chain ${chainId}, expected ${trusted.chainId}`);
  const set = new TrustedSet(trusted, crypto);
  const followed = followSetChanges(set, changes, main.finality.epoch);
  const signed = isRejection(followed) ? followed : set.verifyFinality(main.finality);
  if (isRejection(signed) && signed.code === "FINALITY_OLD") throw offlineError("disclosure", signed);
  if (isRejection(signed)) throw unproven(`the main chain's validators did not sign it (${signed})`);
  const { hasher } = crypto;
  const { read } = new ExcerptReader(hasher, main.finality.stateRoot, main.entries);
  const state = { chain: { chainId, hasher }, read };

  return await verifyEvidence(state, proof, proof.evidence, crypto);
}

/** A channel's retired keys could pair a genuine old state of the main chain with any record. */
function requireStillAnchored({ anchoredSet }: VerifiedDisclosure, current: AnchoredSet | undefined): void {
  if (anchoredSet === undefined || current === undefined) return;

  const isNodeBehind = current.epoch < anchoredSet.epoch;
  const hasSameKeys = equalBytes(concatBytes(...anchoredSet.validators), concatBytes(...current.validators));
  if (!isNodeBehind && !hasSameKeys) throw new ClientError("CHANNEL_SIGNERS_RETIRED", "disclosure");
}

/** The read is proven, so the first witness that answers is enough. */
async function readCurrentChannel(clients: readonly LightClient[], id: Id<"chan">): Promise<KnownChannel> {
  let failure: unknown;
  for (const client of clients) {
    try {
      return await readChannel(client, id);
    } catch (error) {
      if (!isNodeFailure(error)) throw error;
      failure = error;
    }
  }
  throw failure;
}

/**
 * Verifies the parsed JSON of a proof file. `trusted` belongs to the main chain. It works offline, unless the
 * main chain's signers have retired (N-163). Throws UNPROVEN, SIGNERS_RETIRED or CHANNEL_SIGNERS_RETIRED.
 * @beta
 */
export async function verifyDisclosureProof(
  trusted: TrustPoint,
  json: unknown,
  options: LightOptions = {},
): Promise<VerifiedDisclosure> {
  const complete = withDefaults(options);
  const proof = parseDisclosureProof(json);
  const file = {
    subject: "disclosure",
    verify: (point: TrustPoint) => verifyOffline(point, proof, complete),
    certificates: () => [proof.main.finality],
  };

  const { contents: verified, confirmedBy } = await verifySavedFile(trusted, file, complete);
  if (confirmedBy === undefined) return verified;

  // The witnesses confirm only the main chain's old state, not that its anchor is current.
  const clients = confirmedBy.map((url) => new LightClient(complete.witnessAt(url), trusted, complete));
  const { id, record, anchor } = await readCurrentChannel(clients, proof.channel);
  requireStillAnchored(verified, anchor);

  return { ...verified, channel: summaryOf(id, record) };
}

/** Otherwise a seller could hide a published recall by handing over an older proof file. */
async function laterFindings(main: PassportSource, id: Id<"dscl">): Promise<readonly Finding[]> {
  try {
    const { findings } = (await readDisclosure(main, id)).contents;
    return findings.map((it) => ({ ...it, message: `In the later, published state: ${it.message}` }));
  } catch (error) {
    if (!isNodeFailure(error)) throw error;
    return [{ result: "unverified", message: "The node did not prove the later, published state." }];
  }
}

const OUTDATED: Finding = {
  result: "unverified",
  message: "This client is too old to read the main chain's current state. Install the current release.",
  isClientOutdated: true,
};

function withFindings(verified: VerifiedDisclosure, first: readonly Finding[]): VerifiedDisclosure {
  const { contents } = verified;
  return { ...verified, contents: { ...contents, findings: [...first, ...contents.findings] } };
}

/**
 * Adds what a proof file cannot know: a later closure or disclosure. A node that proves nothing adds nothing.
 * Throws CHANNEL_SIGNERS_RETIRED if the main chain has since anchored other validators.
 * @beta
 */
export async function withCurrentStatus(
  main: PassportSource,
  verified: VerifiedDisclosure,
): Promise<VerifiedDisclosure> {
  const { id } = verified.channel;
  let current = verified;
  try {
    const [{ value: record }, { value: anchor }, { value: published }] = await Promise.all([
      main.read(channels, id),
      main.read(channelAnchors, id),
      main.read(disclosures, verified.id),
    ]);
    requireStillAnchored(verified, anchor);

    if (record !== undefined) {
      const isSuperseded = (published?.height ?? 0) > verified.height;
      const later = isSuperseded ? await laterFindings(main, verified.id) : [];
      current = { ...withFindings(verified, later), channel: summaryOf(id, record), isSuperseded };
    }
    await proveKnownVersion(main);
    return current;
  } catch (error) {
    const areSignersRetired = error instanceof ClientError && error.code === "CHANNEL_SIGNERS_RETIRED";
    if (areSignersRetired || !isNodeFailure(error)) throw error;
    return isOutdated(error) ? withFindings(current, [OUTDATED]) : current;
  }
}

const NO_EVIDENCE: Finding = {
  result: "unverified",
  message: "The file with the further proofs is missing or invalid, so only the record itself is verified.",
};

/** N-484: the contents that the main chain verified itself. */
async function contentsOfRecord({ subject, value, height, at }: Disclosure): Promise<DisclosedContents> {
  if (subject.kind === "lot") {
    const lot = decodeEntry(publicLots, value);
    return { record: { kind: "lot", value: lot }, findings: [...lotFindings(lot, []), NO_EVIDENCE] };
  }
  if (subject.kind === "certificate") {
    const certificate = decodeEntry(certificates, value);
    const findings = [...certificateFindings(certificate), NO_EVIDENCE];
    return { record: { kind: "certificate", value: certificate }, findings };
  }
  const record = { kind: "unit", value: decodeEntry(publicUnits, value) } as const;
  const read = <K, V>(space: Keyspace<K, V>, key: K): Promise<Proven<V>> =>
    equalBytes(storeKey(space, key), disclosedKey(subject))
      ? Promise.resolve({ value: decodeEntry(space, value), height, time: at })
      : Promise.reject(unproven("there is no evidence"));
  const findings = unitFindings(await verifyAuthenticity({ read }, { unit: subject.id }));
  return { record, findings: [...findings, NO_EVIDENCE] };
}

async function downloadEvidence(main: PassportSource, { file }: Disclosure): Promise<Evidence | undefined> {
  try {
    const bytes = file && (await main.file({ file: file.id, digest: file.digest }, EVIDENCE_BYTES_MAX));
    return bytes && parseEvidence(JSON.parse(new TextDecoder().decode(bytes)));
  } catch (error) {
    if (isNodeFailure(error) || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Reads a published disclosure from the main chain. Throws NOT_FOUND if it provably does not exist. @beta */
export async function readDisclosure(main: PassportSource, id: Id<"dscl">): Promise<VerifiedDisclosure> {
  const { value: disclosure } = await main.read(disclosures, id);
  if (disclosure === undefined) {
    await proveKnownVersion(main);
    throw new InputError(
      `the disclosure ${idToText("dscl", id)} does not exist`,
      "Check the id. The channel may not have published this record yet.",
      "NOT_FOUND",
    );
  }

  const { subject, height, at } = disclosure;
  const [channel, evidence, by, vouchers] = await Promise.all([
    readChannel(main, disclosure.channel),
    downloadEvidence(main, disclosure),
    readOrganisation(main, disclosure.by),
    Promise.all(disclosure.signers.map((it) => readOrganisation(main, it))),
  ]);

  const read =
    evidence &&
    (await readEvidence(main, channel, disclosure, evidence).catch((error: unknown) =>
      isUnproven(error) ? undefined : Promise.reject(error),
    ));
  await proveKnownVersion(main);

  return {
    id,
    subject,
    vouchers,
    height,
    publication: { by, at },
    isSuperseded: false,
    channel: summaryOf(channel.id, channel.record),
    anchoredSet: undefined,
    time: read && earlierOf(read.time, at),
    choices: read?.choices,
    contents: read?.contents ?? (await contentsOfRecord(disclosure)),
  };
}
