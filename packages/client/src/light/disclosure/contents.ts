/**
 * N-481: reads the contents of a disclosure. Its author and its verifier both run this code, and the author
 * includes exactly the entries that it reads. Every new read here is therefore something that a channel reveals.
 */

import type { ThreadEntry } from "@touchmark/api";
import {
  assertNever,
  bytesToKey,
  equalBytes,
  type Id,
  isRejection,
  type Nanos,
  validate,
} from "@touchmark/core";
import {
  accreditations,
  type Certificate,
  type CertificateStatus,
  certificateStatusOf,
  certificates,
  channelLink,
  type DisclosureSubject,
  isEventName,
  type Keyspace,
  type PublicLot,
  type PublicSeal,
  type PublicUnit,
  participants,
  publicJobs,
  publicLots,
  publicSeals,
  publicUnits,
  SINGLETON_KEY,
  sealSlots,
  standards,
  type ThreadEventName,
} from "@touchmark/state";
import { shortId } from "../../text/short-id.ts";
import { type ProvenReader, verifyAuthenticity } from "../authenticity.ts";
import { threadEvents, verifyThread } from "../digital-thread.ts";
import type { LightClient } from "../light-client.ts";
import { type OpenRecall, RecallFinder } from "../recalls.ts";
import { unproven } from "./excerpts.ts";
import { certificateFindings, type Finding, lotFindings, unitFindings } from "./findings.ts";
import type { DisclosureExtra } from "./formats.ts";

export interface DisclosedCertificate {
  readonly record: Certificate;
  readonly standard: string;
  readonly issuer: string;
  readonly status: CertificateStatus;
}

interface DisclosedLot {
  readonly record: PublicLot;
  readonly supplier: string | undefined;
}

interface DisclosedInspection {
  readonly time: Nanos;
  readonly verdict: "PASS" | "FAIL";
  readonly inspector: string;
  readonly values: readonly number[];
  readonly defect?: string | undefined;
  readonly confidential?: Uint8Array | undefined;
}

type DisclosedRecord =
  | { readonly kind: "unit"; readonly value: PublicUnit }
  | { readonly kind: "lot"; readonly value: PublicLot }
  | { readonly kind: "certificate"; readonly value: Certificate };

export interface DisclosedContents {
  readonly record: DisclosedRecord;
  readonly findings: readonly Finding[];
  /** The unit's maker or the lot's supplier. */
  readonly producer?: string | undefined;
  /** For a disclosed certificate, that certificate. */
  readonly certificates?: readonly DisclosedCertificate[];
  readonly seals?: readonly PublicSeal[];
  readonly recalls?: readonly OpenRecall[];
  readonly inspections?: readonly DisclosedInspection[];
  /** The lots that the unit's job used, whether or not their records are revealed. */
  readonly jobLots?: readonly Id<"lot">[];
  /** The lots that the subject was made from, nearest first. */
  readonly materials?: readonly DisclosedLot[];
  /** Every other unit whose record is revealed. */
  readonly units?: readonly PublicUnit[];
  /** Oldest first. */
  readonly thread?: readonly ThreadEntry[];
}

export interface ContentsSource extends ProvenReader {
  readonly chain: LightClient["chain"];
  /** The unit's unverified events. There may be later ones than the state has. */
  thread(unit: Id<"unit">): Promise<readonly ThreadEntry[]>;
  /** The main-chain name of an account. Undefined unless the main chain lists it as a member of the channel. */
  memberName(account: Id<"acct">): Promise<string | undefined>;
}

/** These events name no order, party or other unit. `unit.made` is not among them, because it names the order. */
const REVEALED_EVENTS: ReadonlySet<string> = new Set<ThreadEventName>([
  "unit.certified",
  "unit.flagged",
  "unit.recalled",
  "unit.remedied",
  "unit.retired",
  "unit.scrapped",
  "seal.retired",
]);

/** Throws UNPROVEN if the source lacks an entry or an event. */
export function readContents(
  source: ContentsSource,
  subject: DisclosureSubject,
  include: readonly DisclosureExtra[],
): Promise<DisclosedContents> {
  const reader = new ContentsReader(source, include);
  switch (subject.kind) {
    case "unit":
      return reader.unit(subject.id);
    case "lot":
      return reader.lot(subject.id);
    case "certificate":
      return reader.certificate(subject.id);
    default:
      return assertNever(subject);
  }
}

class ContentsReader {
  private readonly source: ContentsSource;
  private readonly include: readonly DisclosureExtra[];

  constructor(source: ContentsSource, include: readonly DisclosureExtra[]) {
    this.source = source;
    this.include = include;
  }

  async unit(id: Id<"unit">): Promise<DisclosedContents> {
    const value = await this.require(publicUnits, id);
    const thread = await this.thread(id, value);
    const { authenticity, units } = await this.checkUnit(id);
    const { lots: jobLots } = await this.require(publicJobs, value.job);
    const materials = await this.withOrigins(this.include.includes("materials") ? jobLots : []);
    const slots = (await this.get(sealSlots, id)) ?? [];
    const inspections = threadEvents(thread, "job.inspected").map(async ({ kind: _, ...it }) => ({
      ...it,
      inspector: await this.nameOf(it.inspector),
    }));
    return {
      record: { kind: "unit", value },
      findings: unitFindings(authenticity),
      inspections: await Promise.all(inspections),
      producer: await this.nameOf(value.maker),
      certificates: await this.certificates(
        threadEvents(thread, "unit.certified").map((it) => it.certificate),
        materials,
      ),
      seals: await Promise.all(slots.map((it) => this.require(publicSeals, it.seal))),
      recalls: authenticity.recalls,
      jobLots,
      materials,
      units,
      thread,
    };
  }

  async lot(id: Id<"lot">): Promise<DisclosedContents> {
    const lot = await this.describeLot(id);
    const materials = await this.withOrigins(this.include.includes("materials") ? lot.record.parents : []);
    const get = <K, V>(space: Keyspace<K, V>, key: K) => this.get(space, key);
    const finder = new RecallFinder(get, get);
    const lots = [lot, ...materials];
    const marked = await Promise.all(lots.map((it) => finder.on({ kind: "lot", id: it.id })));
    const recalls = [...new Map(marked.flat().map((it) => [bytesToKey(it.id), it])).values()];
    return {
      record: { kind: "lot", value: lot.record },
      findings: lotFindings(
        lots.map((it) => it.record),
        recalls,
      ),
      producer: lot.supplier,
      certificates: await this.certificates([], lots),
      recalls,
      materials,
    };
  }

  async certificate(id: Id<"cert">): Promise<DisclosedContents> {
    const certificate = await this.describeCertificate(id);
    const { record: value, status } = certificate;
    const findings = certificateFindings(value, status);
    return { record: { kind: "certificate", value }, findings, certificates: [certificate] };
  }

  private async thread(id: Id<"unit">, unit: PublicUnit): Promise<readonly ThreadEntry[]> {
    const hasInspections = this.include.includes("inspections");
    const isRevealed = (kind: string) =>
      REVEALED_EVENTS.has(kind) || (hasInspections && isEventName(kind, "job.inspected"));
    const thread = (await this.source.thread(id))
      .slice(0, unit.seq)
      .map((it) => (isRevealed(it.kind) ? it : { ...it, disclosed: undefined }));
    if (verifyThread(this.source.chain, unit, thread, isRevealed) !== undefined)
      throw unproven("the events do not match the unit's hash");
    return thread;
  }

  /** Also returns the other units that the check read. */
  private async checkUnit(id: Id<"unit">) {
    const others = new Map<string, Id<"unit">>();
    let failure: unknown;
    const read: ProvenReader["read"] = (space, key) => {
      const unit = space.number === publicUnits.number ? validate(publicUnits.key, key) : id;
      if (!isRejection(unit) && !equalBytes(unit, id)) others.set(bytesToKey(unit), unit);
      return this.source.read(space, key).catch((error: unknown) => {
        failure = error;
        throw error;
      });
    };
    const without = (["materials", "units"] as const).filter((it) => !this.include.includes(it));
    const authenticity = await verifyAuthenticity({ read }, { unit: id }, { without });
    const missing = authenticity.reasons.find((it) => it.code === "NOT_PROVEN");
    if (missing !== undefined) throw failure ?? unproven(missing.message);
    const units = await Promise.all([...others.values()].map((it) => this.require(publicUnits, it)));
    return { authenticity, units };
  }

  private async withOrigins(ids: readonly Id<"lot">[]) {
    const found = new Map(ids.map((it) => [bytesToKey(it), it]));
    const lots: (DisclosedLot & { readonly id: Id<"lot"> })[] = [];
    // The iteration also visits the lots that it adds.
    for (const id of found.values()) {
      const lot = await this.describeLot(id);
      lots.push(lot);
      for (const parent of lot.record.parents) found.set(bytesToKey(parent), parent);
    }
    return lots;
  }

  private async describeLot(id: Id<"lot">) {
    const record = await this.require(publicLots, id);
    return { id, record, supplier: record.supplier && (await this.nameOf(record.supplier)) };
  }

  private certificates(own: readonly Id<"cert">[], lots: readonly DisclosedLot[]) {
    const all = [...own, ...lots.flatMap(({ record }) => [...record.findings, ...record.certificates])];
    const ids = new Map(all.map((it) => [bytesToKey(it), it]));
    return Promise.all([...ids.values()].map((it) => this.describeCertificate(it)));
  }

  private async describeCertificate(id: Id<"cert">): Promise<DisclosedCertificate> {
    const record = await this.require(certificates, id);
    const [{ code, version }, accreditation, holder, issuer, { time }] = await Promise.all([
      this.require(standards, record.standard),
      this.require(accreditations, record.accreditation),
      this.require(participants, record.issuer),
      this.nameOf(record.issuer),
      this.source.read(certificates, id),
    ]);
    const status = certificateStatusOf(record, accreditation, holder, time);
    return { record, standard: `${code}:${version}`, issuer, status };
  }

  /** N-483: a channel can give a participant any name, so every name except a member's main-chain name gets a label. */
  private async nameOf(id: Id<"acct">): Promise<string> {
    const { members } = await this.require(channelLink, SINGLETON_KEY);
    const member = members.find((it) => equalBytes(it.participant, id));
    const unnamed = `Channel participant ${shortId("acct", id)}`;
    if (member !== undefined) return (await this.source.memberName(member.account)) ?? unnamed;
    const { name } = await this.require(participants, id);
    return name === undefined ? unnamed : `Unverified channel participant ${JSON.stringify(name)}`;
  }

  private async get<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined> {
    return (await this.source.read(space, key)).value;
  }

  private async require<K, V>(space: Keyspace<K, V>, key: K): Promise<V> {
    const value = await this.get(space, key);
    if (value === undefined) throw unproven(`a record of ${space.name} does not exist`);
    return value;
  }
}
