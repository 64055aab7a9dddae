/**
 * N-481: reads the contents of a disclosure. Its author and its verifier both run this code, and the author
 * includes exactly the entries that it reads. Every new read here is therefore something that a channel reveals.
 */

import type { ThreadEntry } from "@touchmark/api";
import { assertNever, bytesToKey, equalBytes, type Id, type Nanos } from "@touchmark/core";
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
  outputKeyOf,
  type PublicLot,
  type PublicSeal,
  type PublicUnit,
  participants,
  publicJobs,
  publicLots,
  publicSeals,
  publicUnits,
  recallBacklog,
  SINGLETON_KEY,
  sealSlots,
  standards,
  type ThreadEventName,
  type UnitDetails,
  unitCertificates,
  unitDetails,
  versionCertificates,
} from "@touchmark/state";
import { shortId } from "../../text/short-id.ts";
import { type ProvenReader, verifyAuthenticity } from "../authenticity.ts";
import { threadEvents, verifyThread } from "../digital-thread.ts";
import { proveKnownVersion } from "../known-version.ts";
import type { LightClient } from "../light-client.ts";
import { type CertificateClaim, materialCertificates } from "../material-certificates.ts";
import { type OpenRecall, openRecallsOn } from "../recalls.ts";
import { unproven } from "./excerpts.ts";
import { certificateFindings, type Finding, lotFindings, unitFindings } from "./findings.ts";
import type { DisclosureExtra } from "./formats.ts";

export interface DisclosedCertificate extends Pick<CertificateClaim, "covers"> {
  readonly record: Certificate;
  readonly standard: string;
  readonly issuer: string;
  readonly status: CertificateStatus;
}

interface DisclosedLot {
  readonly record: PublicLot;
  /** U-25: those that consented to be named. */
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
  /** RC-12: whether a recall in the channel had yet to reach some records. */
  readonly isSpreading?: boolean;
  /** The lots of the unit's job. Undefined unless they are revealed. */
  readonly materials?: readonly DisclosedLot[] | undefined;
  /** The installed parts that the unit's passport shows. */
  readonly units?: readonly PublicUnit[];
  readonly partCount?: number;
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
export async function readContents(
  source: ContentsSource,
  subject: DisclosureSubject,
  include: readonly DisclosureExtra[],
): Promise<DisclosedContents> {
  // An excerpt has one state, so the order of the reads does not matter.
  await proveKnownVersion(source);
  const reader = new ContentsReader(source, include);
  switch (subject.kind) {
    case "unit":
      return await reader.unit(subject.id);
    case "lot":
      return await reader.lot(subject.id);
    case "certificate":
      return await reader.certificate(subject.id);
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
    const authenticity = await this.checkUnit(id);
    const slots = (await this.get(sealSlots, id)) ?? [];
    const ofVersion = (await this.get(versionCertificates, value.version))?.certificates ?? [];
    const shown =
      value.passport === "open"
        ? await this.openPassport(id, ofVersion)
        : {
            certificates: await this.certificates(
              [...((await this.get(unitCertificates, id)) ?? []), ...ofVersion],
              [],
            ),
          };
    return {
      record: { kind: "unit", value },
      findings: unitFindings(authenticity),
      producer: await this.nameOf(value.maker),
      seals: await Promise.all(slots.map((it) => this.require(publicSeals, it.seal))),
      recalls: authenticity.recalls,
      isSpreading: await this.isSpreading(),
      ...shown,
    };
  }

  async lot(id: Id<"lot">): Promise<DisclosedContents> {
    const lot = await this.describeLot(id);
    const recalls: OpenRecall[] = [];
    const pending: Finding[] = [];
    const onPending = () =>
      pending.push({ result: "recalled", message: "The ledger is still copying recalls to this lot." });
    for await (const it of openRecallsOn(
      (space, key) => this.get(space, key),
      { kind: "lot", id },
      onPending,
    )) {
      recalls.push(it);
    }
    return {
      record: { kind: "lot", value: lot.record },
      findings: [...pending, ...lotFindings(lot.record, recalls)],
      producer: lot.supplier,
      certificates: await this.certificates(lot.record.certificates, []),
      recalls: recalls.filter((it) => it.record.cause === "recall"),
      isSpreading: await this.isSpreading(),
    };
  }

  async certificate(id: Id<"cert">): Promise<DisclosedContents> {
    const certificate = await this.describeCertificate(id);
    const { record: value, status } = certificate;
    const findings = certificateFindings(value, status);
    return { record: { kind: "certificate", value }, findings, certificates: [certificate] };
  }

  private async openPassport(id: Id<"unit">, ofVersion: readonly Id<"cert">[]) {
    const details = await this.require(unitDetails, id);
    const thread = await this.thread(id, details);

    const job = this.include.includes("materials") ? await this.require(publicJobs, details.job) : undefined;
    const materials = job && (await Promise.all(job.lots.map((it) => this.describeLot(it))));
    const parts = this.include.includes("units") ? details.parts.flatMap((it) => it.unit ?? []) : [];
    const inspections = threadEvents(thread, "job.inspected").map(async ({ kind: _, ...it }) => ({
      ...it,
      inspector: await this.nameOf(it.inspector),
    }));

    const output = outputKeyOf(details.job, details.batch);
    const claims = await materialCertificates((space, key) => this.get(space, key), output, materials ?? []);
    const own = threadEvents(thread, "unit.certified").map((it) => it.certificate);

    return {
      inspections: await Promise.all(inspections),
      certificates: await this.certificates([...own, ...ofVersion], claims),
      units: await Promise.all(parts.map((it) => this.require(publicUnits, it))),
      partCount: details.parts.length,
      materials,
      thread,
    };
  }

  private async isSpreading(): Promise<boolean> {
    return (await this.get(recallBacklog, SINGLETON_KEY)) !== undefined;
  }

  private async thread(id: Id<"unit">, unit: UnitDetails): Promise<readonly ThreadEntry[]> {
    const hasInspections = this.include.includes("inspections");
    const isRevealed = (kind: string) =>
      REVEALED_EVENTS.has(kind) || (hasInspections && isEventName(kind, "job.inspected"));
    const thread = (await this.source.thread(id))
      .slice(0, unit.seq)
      .map((it) => (isRevealed(it.kind) ? it : { ...it, disclosed: undefined }));
    if (verifyThread(this.source.chain, unit, thread, isRevealed) !== undefined) {
      throw unproven("the events do not match the unit's hash");
    }
    return thread;
  }

  private async checkUnit(id: Id<"unit">) {
    let failure: unknown;
    const read: ProvenReader["read"] = (space, key) =>
      this.source.read(space, key).catch((error: unknown) => {
        failure = error;
        throw error;
      });
    const authenticity = await verifyAuthenticity({ read }, { unit: id });
    const missing = authenticity.reasons.find((it) => it.code === "NOT_PROVEN");
    if (missing !== undefined) throw failure ?? unproven(missing.message);
    return authenticity;
  }

  private async describeLot(id: Id<"lot">): Promise<DisclosedLot> {
    const record = await this.require(publicLots, id);
    const names = await Promise.all(record.suppliers.map((it) => this.nameOf(it)));
    return { record, supplier: names.join(", ") || undefined };
  }

  private certificates(own: readonly Id<"cert">[], ofMaterials: readonly CertificateClaim[]) {
    const all: readonly CertificateClaim[] = [...own.map((id) => ({ id })), ...ofMaterials];
    const claims = [...new Map(all.map((it) => [bytesToKey(it.id), it])).values()];
    return Promise.all(
      claims.map(async ({ id, covers }) => ({ ...(await this.describeCertificate(id)), covers })),
    );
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
