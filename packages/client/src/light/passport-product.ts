/** Assembles the product of a passport from proven records. Independent reads run in parallel. */

import type { ThreadEntry } from "@touchmark/api";
import {
  bytesToHex,
  equalBytes,
  type Id,
  idFromText,
  isRejection,
  type Nanos,
  toJson,
} from "@touchmark/core";
import {
  type Attachment,
  accreditations,
  attachments,
  type Batch,
  batchDetails,
  batches,
  type Certificate,
  type CertificateStatus,
  type Characteristic,
  certificateStatusOf,
  certificates,
  designVersions,
  type EventField,
  isEvent,
  isEventName,
  jobs,
  type Keyspace,
  type MeterValues,
  NO_UNIT_USAGE,
  type OutputKey,
  outputKeyOf,
  type PublicJob,
  type PublicLot,
  type PublicSeal,
  type PublicUnit,
  participants,
  publicJobs,
  publicLots,
  publicMachines,
  publicSeals,
  publicUnits,
  type ScratchCode,
  type ServiceWork,
  scratchCodes,
  sealSlots,
  standards,
  type ThreadEventName,
  threadEventSchema,
  type UnitDetails,
  type UnitGtin,
  unitCertificates,
  type Version,
  versionCertificates,
} from "@touchmark/state";
import { ClientError, ignoreDenial } from "../errors.ts";
import {
  type DesignImage,
  type DesignMetadata,
  METADATA_BYTES_MAX,
  parseMetadata,
} from "../files/catalogue/metadata.ts";
import { PROCESS_BYTES_MAX, processOf } from "../files/catalogue/process.ts";
import { formatTotals } from "../text/measurements.ts";
import { ignoreDigestMismatch } from "./attachments.ts";
import { type ProvenThread, threadEvents } from "./digital-thread.ts";
import { unitGtin } from "./gtins.ts";
import { type LaterLife, readLaterLife } from "./later-life.ts";
import { type CertificateClaim, materialCertificates } from "./material-certificates.ts";
import { isPrivatePerson, PRIVATE_CUSTOMER, provenName } from "./participant-names.ts";
import type { PassportSource } from "./passport-source.ts";
import type { BatchItem } from "./pieces.ts";
import { compareProcess, type StepResult } from "./process-comparison.ts";
import type { UnitRecall } from "./recalls.ts";
import { readUnitLinks, shownParts, unlessRestricted } from "./unit-access.ts";
import { EVENTS_WITH_TOTALS, type MeterPoint, meterHistory, readUsage, type Usage } from "./usage.ts";

export interface PassportParty {
  readonly id: Id<"acct">;
  /** Followed by a short id unless the ledger proves that no other participant has this name (I-14). */
  readonly name: string;
  /** Empty for a private person. */
  readonly country: string;
  readonly isSuspended: boolean;
}

export interface PassportDesign {
  readonly id: Id<"vers">;
  readonly record: Version;
  /** Undefined if the designer or the node did not supply a valid metadata file. */
  readonly metadata: DesignMetadata | undefined;
  readonly designers: readonly PassportParty[];
  /** The first image. Its bytes are not read with the passport. */
  readonly image: (Attachment & DesignImage) | undefined;
  /** The design file, if the design is open. */
  readonly model: Attachment | undefined;
}

export interface PassportMachine {
  readonly model: string;
  readonly serial: string;
}

export interface PassportMaterial {
  readonly id: Id<"lot">;
  readonly record: PublicLot;
  /** U-25: only those that consented to be named. */
  readonly suppliers: readonly PassportParty[];
}

export interface PassportCertificate extends CertificateClaim {
  readonly record: Certificate;
  readonly standard: string;
  readonly issuer: PassportParty;
  readonly status: CertificateStatus;
}

export interface PassportInspection {
  readonly time: Nanos;
  readonly verdict: "PASS" | "FAIL";
  readonly inspector: PassportParty;
  readonly defect: string | undefined;
  /** F-15: the results are confidential, so the verdict is the inspector's statement. */
  readonly isStated: boolean;
  readonly instrument: PassportMachine;
  readonly results: readonly (Characteristic & { readonly value: number; readonly isWithin: boolean })[];
}

export interface PassportSeal {
  readonly id: Id<"seal">;
  readonly record: PublicSeal;
  readonly issuer: PassportParty;
}

export interface PassportRecall extends UnitRecall {
  readonly issuer: PassportParty;
}

export interface RelatedUnit {
  readonly id: Id<"unit">;
  readonly record: PublicUnit;
  readonly title: string | undefined;
}

export interface PassportEvent extends Pick<ThreadEntry, "kind" | "time" | "height"> {
  /** The simple fields as text, with names for participants. Undefined if the fields are private (N-160). */
  readonly fields: { readonly [Name in EventField<ThreadEventName>]?: string } | undefined;
}

export interface PassportService {
  readonly time: Nanos;
  readonly work: ServiceWork;
  readonly summary: string;
  readonly organisation: PassportParty;
  readonly totals: MeterValues;
  /** Serial numbers. */
  readonly removed: readonly string[];
  readonly installed: readonly string[];
}

export interface PassportUsage extends Usage {
  /** The totals over time, in the order of `meters`. */
  readonly histories: readonly (readonly MeterPoint[])[];
  /** Newest first. */
  readonly services: readonly PassportService[];
  /** How often a certifier has lowered a total. */
  readonly decreases: number;
}

export interface Product {
  readonly id: Id<"unit">;
  readonly unit: PublicUnit;
  /** Set for a batch, a piece, and a unit that was a piece. */
  readonly batch: Batch | undefined;
  /** Set if the product is not a unit. `id` and `unit` are then this item's. */
  readonly batchItem: BatchItem | undefined;
  /** U-23: the production is withheld. For a non-party, so are the history, usage, parts and time of day. */
  readonly isRestricted: boolean;
  readonly gtin: UnitGtin | undefined;
  readonly madeAt: Nanos | undefined;
  readonly design: PassportDesign;
  /** The versions that the design is a remix of, nearest first. */
  readonly lineage: readonly PassportDesign[];
  readonly maker: PassportParty;
  /** J-7: undefined if the maker declared the unit, so that no machine reported it. */
  readonly machine: PassportMachine | undefined;
  /** N-217: empty if the production is withheld. Undefined if the bill of process is unavailable or invalid. */
  readonly process: readonly (StepResult & { readonly party: PassportParty | undefined })[] | undefined;
  readonly materials: readonly PassportMaterial[];
  /** Of the unit, its design version and its lots, including failed and revoked ones. */
  readonly certificates: readonly PassportCertificate[];
  /** Newest first. */
  readonly inspections: readonly PassportInspection[];
  readonly laterLife: LaterLife<PassportParty>;
  readonly seals: readonly PassportSeal[];
  readonly usage: PassportUsage;
  readonly recalls: readonly PassportRecall[];
  readonly code: ScratchCode | undefined;
  readonly parts: readonly (RelatedUnit & { readonly slot: string })[];
  /** U-25: the number of further parts, which the reader may not identify. */
  readonly hiddenParts: number;
  /** Whether the parts are those of the bill of materials. Undefined if the design has none. */
  readonly matchesBill: boolean | undefined;
  /** Only for the unit's holders. */
  readonly assembly: RelatedUnit | undefined;
  /** SC-12: the unit is rented out, so neither its owner nor its holder can sell it. */
  readonly isUnderContract: boolean;
  /** Oldest first. */
  readonly timeline: readonly PassportEvent[];
  /** The lists that were cut at their limit, such as "certificates". */
  readonly truncated: readonly string[];
}

/** These limits bound the number of proofs for a unit with a long history. */
const LIMITS = {
  materials: 64,
  certificates: 48,
  inspections: 8,
  recalls: 16,
  "service records": 20,
  events: 200,
  "remixed designs": 32,
};
const PARTY_FIELDS: readonly string[] = [
  "by",
  "from",
  "to",
  "maker",
  "inspector",
  "certifier",
  "organisation",
  "warrantor",
  "brand",
] satisfies EventField<ThreadEventName>[];

const NO_USAGE: Usage = { plan: undefined, chain: [NO_UNIT_USAGE], meters: [], faults: [] };
const NO_LATER_LIFE = { label: undefined, work: [], warranties: [], recycledContent: [] };

export interface ProductRequest {
  readonly batchItem?: BatchItem;
  readonly id: Id<"unit">;
  readonly unit: PublicUnit;
  /** Undefined if the reader gets only the restricted passport. */
  readonly thread: ProvenThread | undefined;
  readonly asParty: boolean;
}

export function readProduct(
  source: PassportSource,
  request: ProductRequest,
  recalls: readonly UnitRecall[],
): Promise<Product> {
  return new ProductReader(source, request).read(request, recalls);
}

function distinct<T extends Uint8Array>(ids: readonly T[]): readonly T[] {
  return [...new Map(ids.map((it) => [bytesToHex(it), it])).values()];
}

async function requireRecord<K, V>(source: PassportSource, space: Keyspace<K, V>, key: K): Promise<V> {
  const { value } = await source.read(space, key);
  if (value !== undefined) return value;
  throw new ClientError("UNPROVEN", space.name, "a record that the unit refers to does not exist");
}

export async function readParty(source: PassportSource, id: Id<"acct">): Promise<PassportParty> {
  const record = await requireRecord(source, participants, id);
  if (isPrivatePerson(record)) return { id, name: PRIVATE_CUSTOMER, country: "", isSuspended: false };
  const name = await provenName(
    source.chain,
    async (space, key) => (await source.read(space, key)).value,
    id,
  );
  return { id, name, country: record.country, isSuspended: record.status === "SUSPENDED" };
}

export async function readCertificate(source: PassportSource, id: Id<"cert">): Promise<PassportCertificate> {
  const record = await requireRecord(source, certificates, id);
  const [{ code, version }, accreditation, holder, issuer, { time }] = await Promise.all([
    requireRecord(source, standards, record.standard),
    requireRecord(source, accreditations, record.accreditation),
    requireRecord(source, participants, record.issuer),
    readParty(source, record.issuer),
    source.read(certificates, id),
  ]);
  const status = certificateStatusOf(record, accreditation, holder, time);
  return { id, record, standard: `${code}:${version}`, issuer, status };
}

class ProductReader {
  private readonly source: PassportSource;
  private readonly unit: PublicUnit;
  private readonly details: UnitDetails | undefined;
  private readonly items: readonly ThreadEntry[];
  private readonly truncated = new Set<string>();

  constructor(source: PassportSource, { unit, thread }: ProductRequest) {
    this.source = source;
    this.unit = unit;
    this.details = thread?.unit;
    this.items = thread?.items ?? [];
  }

  private readonly get = async <K, V>(space: Keyspace<K, V>, key: K) =>
    (await this.source.read(space, key)).value;

  async read({ id, asParty, batchItem }: ProductRequest, recalled: readonly UnitRecall[]): Promise<Product> {
    const { unit, details, items, get } = this;
    const { job, output, ...production } = await this.production(asParty);
    const allParts = details?.parts ?? [];
    const links =
      details && asParty
        ? await readUnitLinks({ get }, id, details)
        : { parent: undefined, parts: shownParts(allParts) };

    const contract = items.findLast((it) =>
      isEventName(it.kind, "unit.contractStarted", "unit.contractEnded"),
    );
    // Readings would push every other event past the limit. The usage has them.
    const newestFirst = items.filter((it) => !isEventName(it.kind, "meter.read")).toReversed();
    const events = this.limit("events", newestFirst).toReversed();

    const [
      design,
      lineage,
      maker,
      machine,
      [materials, certified],
      inspections,
      usage,
      laterLife,
      seals,
      parts,
      assembly,
      timeline,
      recalls,
      code,
      gtin,
      process,
    ] = await Promise.all([
      this.design(unit.version),
      this.lineage(),
      this.party(unit.maker),
      job?.machine && this.require(publicMachines, job.machine),
      this.materialsAndCertificates(id, batchItem?.lot, this.limit("materials", job?.lots ?? []), output),
      this.inspections(),
      this.usage(id),
      details ? readLaterLife(get, (it) => this.party(it), id) : NO_LATER_LIFE,
      this.seals(id),
      Promise.all(links.parts.map(async (it) => ({ ...(await this.relatedUnit(it.unit)), slot: it.slot }))),
      links.parent && this.relatedUnit(links.parent),
      Promise.all(events.map((it) => this.event(it))),
      Promise.all(this.limit("recalls", recalled).map((it) => this.recall(it))),
      this.mayHave("unit.codeRegistered") ? get(scratchCodes, id) : undefined,
      this.mayHave("unit.gtinAssigned") ? unitGtin({ get }, id) : undefined,
      production.isRestricted ? [] : this.process(job, asParty),
    ]);

    const origin = {
      gtin,
      madeAt: unit.batch ? unit.madeOn : (items[0]?.time ?? unit.madeOn),
      design,
      lineage,
      maker,
      machine,
      materials,
      process,
    };
    const quality = { certificates: certified, inspections, laterLife, seals, usage, recalls, code };
    return {
      id,
      unit,
      batchItem,
      ...production,
      ...origin,
      ...quality,
      parts,
      hiddenParts: Math.max(0, allParts.length - parts.length),
      matchesBill: details?.matchesBill,
      assembly,
      isUnderContract: isEventName(contract?.kind ?? "", "unit.contractStarted"),
      timeline,
      truncated: Object.keys(LIMITS).filter((it) => this.truncated.has(it)),
    };
  }

  private async production(asParty: boolean) {
    const { unit, details } = this;
    const batch = unit.batch && (await this.require(batches, unit.batch));
    const origin =
      unit.batch && (unit.passport === "open" || asParty)
        ? await unlessRestricted(unit, this.get(batchDetails, unit.batch))
        : undefined;
    const id = details?.job ?? origin?.job;
    const job = id && (await unlessRestricted(unit, this.require(publicJobs, id)));
    const output = id && outputKeyOf(id, unit.batch);
    return { batch, job, output, isRestricted: job === undefined && unit.passport === "restricted" };
  }

  private async process(publicJob: PublicJob | undefined, asParty: boolean): Promise<Product["process"]> {
    const { unit, details } = this;
    const version = await this.require(designVersions, unit.version);
    const files = await this.get(attachments, { kind: "version", id: unit.version });
    const attached = files?.find((it) => it.role === "process");
    const file =
      attached && (await this.source.file(attached, PROCESS_BYTES_MAX).catch(ignoreDigestMismatch));
    const steps = processOf(version, file);
    if (steps === undefined) return undefined;

    // Only the job's private record has the order of its steps.
    const readsJob = asParty && details !== undefined && version.requiredSteps.length > 1;
    const job = readsJob ? await this.get(jobs, details.job).catch(ignoreDenial) : undefined;

    const results = compareProcess(steps, { unit, job: job ?? publicJob, events: details && this.items });
    return await Promise.all(
      results.map(async (it) => ({
        ...it,
        party: it.signer?.kind === "participant" ? await this.party(it.signer.id) : undefined,
      })),
    );
  }

  private async design(id: Id<"vers">): Promise<PassportDesign> {
    const [record, { files, metadata }] = await Promise.all([
      this.require(designVersions, id),
      this.catalogue(id),
    ]);
    // The author of an unlisted part is its buyer.
    const authors = record.status === "UNLISTED" ? [] : record.confirmedAuthors;
    const designers = await Promise.all(authors.map((it) => this.party(it)));
    const [first] = metadata?.images ?? [];
    const attached = first && files.find((it) => it.role === "image" && equalBytes(it.digest, first.digest));
    const image = first && attached && { ...attached, ...first };
    const model = record.policy === "open" ? files.find((it) => it.role === "content") : undefined;
    return { id, record, metadata, designers, image, model };
  }

  private async catalogue(id: Id<"vers">) {
    const files = (await this.get(attachments, { kind: "version", id })) ?? [];
    // The ledger attaches a file in this role only if it has the version's `metaDigest`.
    const attached = files.find((it) => it.role === "metadata");
    const bytes = attached && (await this.source.file(attached, METADATA_BYTES_MAX));
    const metadata = bytes && parseMetadata(bytes);
    return { files, metadata: isRejection(metadata) ? undefined : metadata };
  }

  /** Reads one generation at a time, so that a node and a proof file are asked for the same entries. */
  private async lineage(): Promise<readonly PassportDesign[]> {
    let found: readonly Id<"vers">[] = [];
    for (let generation = [this.unit.version]; generation.length > 0;) {
      const versions = await Promise.all(generation.map((id) => this.require(designVersions, id)));
      const parents = versions.flatMap((it) => it.parents).map((it) => it.version);
      const known = found.length;
      found = this.limit("remixed designs", distinct([...found, ...parents]));
      generation = found.slice(known);
    }
    return await Promise.all(found.map((id) => this.design(id)));
  }

  private async materialsAndCertificates(
    unit: Id<"unit">,
    ownLot: Id<"lot"> | undefined,
    lots: readonly Id<"lot">[],
    output: OutputKey | undefined,
  ) {
    const [ofVersion, ofLot, ...materials] = await Promise.all([
      this.get(versionCertificates, this.unit.version),
      ownLot && this.get(publicLots, ownLot),
      ...lots.map((id) => this.material(id)),
    ]);
    const records = [ofVersion, ofLot].filter((it) => it !== undefined);

    // PC-4: the certificates that a former piece has kept are not in its digital thread.
    const listed = this.details && !this.unit.batch ? [] : await this.get(unitCertificates, unit);
    const own = [...this.eventsOf("unit.certified").map((it) => it.certificate), ...(listed ?? [])];
    const claims: readonly CertificateClaim[] = [
      ...distinct([...own, ...records.flatMap((it) => it.certificates)]).map((id) => ({ id })),
      ...(await materialCertificates(this.get, output, materials)),
    ];

    const shown = this.limit("certificates", claims).map(async (claim) => ({
      ...claim,
      ...(await readCertificate(this.source, claim.id)),
    }));
    return [materials, await Promise.all(shown)] as const;
  }

  private async material(id: Id<"lot">): Promise<PassportMaterial> {
    const record = await this.require(publicLots, id);
    return { id, record, suppliers: await Promise.all(record.suppliers.map((it) => this.party(it))) };
  }

  private async inspections(): Promise<readonly PassportInspection[]> {
    const { characteristics } = await this.require(designVersions, this.unit.version);
    // RM-2: a remanufacture includes a passed inspection.
    const renewals = this.eventsOf("unit.remanufactured").map((it) => ({
      ...it,
      inspector: it.by,
      defect: undefined,
      confidential: undefined,
      verdict: "PASS" as const,
    }));
    const all = [...renewals, ...this.eventsOf("job.inspected")].sort((a, b) => Number(b.time - a.time));
    const events = this.limit("inspections", all);
    return await Promise.all(
      events.map(async ({ time, verdict, values, defect, ...event }) => {
        const [inspector, instrument] = await Promise.all([
          this.party(event.inspector),
          this.require(publicMachines, event.instrument),
        ]);
        const results = characteristics.flatMap((it, at) => {
          const value = values[at];
          return value === undefined
            ? []
            : [{ ...it, value, isWithin: it.lower <= value && value <= it.upper }];
        });
        return {
          time,
          verdict,
          defect,
          isStated: event.confidential !== undefined,
          inspector,
          instrument,
          results,
        };
      }),
    );
  }

  private async usage(id: Id<"unit">): Promise<PassportUsage> {
    const serialsOf = (ids: readonly Id<"unit">[]) =>
      Promise.all(ids.map(async (it) => (await this.require(publicUnits, it)).serial));
    // A process step is part of making the unit, so it is shown with the process.
    const serviced = this.eventsOf("service.recorded").filter((it) => it.work !== "process");
    const recorded = this.limit("service records", serviced);
    const [usage, ...services] = await Promise.all([
      this.details ? readUsage(this.get, id, this.unit.version) : NO_USAGE,
      ...recorded.map(async ({ time, work, summary, totals, ...event }) => ({
        ...{ time, work, summary, totals },
        organisation: await this.party(event.organisation),
        removed: await serialsOf(event.removed),
        installed: await serialsOf(event.installed.map((it) => it.unit)),
      })),
    ]);
    const decreases = this.eventsOf("meter.certified").filter(({ before, totals }) =>
      before.some(({ meter, value }) => value > (totals.find((it) => it.meter === meter)?.value ?? 0)),
    ).length;
    const histories = usage.meters.map((it) => meterHistory(this.items, it.meter));
    return { ...usage, histories, services, decreases };
  }

  private async seals(unit: Id<"unit">): Promise<readonly PassportSeal[]> {
    const slots = (await this.get(sealSlots, unit)) ?? [];
    return await Promise.all(
      slots.map(async ({ seal: id }) => {
        const record = await this.require(publicSeals, id);
        return { id, record, issuer: await this.party(record.issuer) };
      }),
    );
  }

  private async recall(recall: UnitRecall): Promise<PassportRecall> {
    return { ...recall, issuer: await this.party(recall.record.issuer) };
  }

  /** Saves a proof if the verified digital thread shows that there is no entry to read. */
  private mayHave(event: ThreadEventName): boolean {
    return this.details === undefined || this.items.some((it) => it.kind === event);
  }

  private async relatedUnit(id: Id<"unit">): Promise<RelatedUnit> {
    const record = await this.require(publicUnits, id);
    return { id, record, title: (await this.catalogue(record.version)).metadata?.title };
  }

  private async event({ kind, time, height, disclosed }: ThreadEntry): Promise<PassportEvent> {
    if (disclosed === undefined) return { kind, time, height, fields: undefined };
    const simple = Object.entries(toJson(threadEventSchema, disclosed.event) ?? {}).filter(
      ([, value]) => typeof value !== "object",
    );
    if (isEvent(disclosed.event, ...EVENTS_WITH_TOTALS)) {
      simple.push(["totals", formatTotals(disclosed.event.totals)]);
    }
    const named = simple.map(async ([name, value]) => {
      const account = PARTY_FIELDS.includes(name) ? idFromText("acct", `${value}`) : undefined;
      const isParty = account !== undefined && !isRejection(account);
      return [name, isParty ? (await this.party(account)).name : `${value}`] as const;
    });
    return { kind, time, height, fields: Object.fromEntries(await Promise.all(named)) };
  }

  /** The public events of one kind with typed fields, newest first. */
  private eventsOf<Name extends ThreadEventName>(name: Name) {
    return threadEvents(this.items, name).toReversed();
  }

  private party(id: Id<"acct">): Promise<PassportParty> {
    return readParty(this.source, id);
  }

  private limit<T>(list: keyof typeof LIMITS, items: readonly T[]): readonly T[] {
    if (items.length > LIMITS[list]) this.truncated.add(list);
    return items.slice(0, LIMITS[list]);
  }

  private require<K, V>(space: Keyspace<K, V>, key: K): Promise<V> {
    return requireRecord(this.source, space, key);
  }
}
