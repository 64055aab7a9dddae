/** Records the results of a QIF file as inspections of the units with the same serial numbers. */
import { InputError } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { type Digest, equalBytes, type Id, idToText, utf8Length } from "@touchmark/core";
import {
  type Characteristic,
  designVersions,
  type PublicUnit,
  publicJobs,
  publicUnits,
  unitSerials,
} from "@touchmark/state";
import { participantName, versionTitle, type WorkflowClient } from "@touchmark/tasks";
import { type DocumentResult, documentDigest } from "@touchmark/tasks/files";
import {
  readInspections,
  recordInspectionReport,
  serialPrefixOf,
  type UnitInspection,
  verdictOf,
} from "@touchmark/tasks/production";
import { listNames } from "./qif-characteristics.ts";
import { compareWithDesign } from "./qif-comparison.ts";
import { type QifDocument, type QifResult, readQif } from "./qif-document.ts";

const SERIAL_BYTES_MAX = 64;
const RESULTS_MAX = 1_024;

export interface QifImportInput {
  readonly file: FileInput;
  /** The units of the values, if the file declares none. */
  readonly units?: readonly string[] | undefined;
  /** Only this job's units match. */
  readonly job?: Id<"job"> | undefined;
  /** The default is the job's maker, or the caller. */
  readonly maker?: Id<"acct"> | undefined;
  /** Matches the file's serial number 7 with PREFIX-7. With a job, the default is the prefix of `job finish`. */
  readonly prefix?: string | undefined;
  /** Records the results that match, even if others do not. */
  readonly isPartial?: boolean | undefined;
  readonly instrument?: Id<"mach"> | undefined;
  readonly standard?: Id<"stnd"> | undefined;
}

interface ImportedInspection extends UnitInspection {
  readonly serial: string;
  /** False if the caller had already recorded this file for the unit. */
  readonly isNew: boolean;
}

export interface QifImport extends DocumentResult {
  readonly digest: Digest;
  readonly inspections: readonly ImportedInspection[];
  /** What did not match. Empty unless `isPartial` is set. */
  readonly problems: readonly string[];
}

export async function importQif(client: WorkflowClient, input: QifImportInput): Promise<QifImport> {
  const { file, instrument, standard } = input;
  const document = await readQif(file, input.units);
  const total = document.results.length + document.unidentifiedLines.length;
  if (total === 0 || total > RESULTS_MAX)
    throw new InputError(
      `${file.name} has ${total} results`,
      `Use a QIF file with 1 to ${RESULTS_MAX} results.`,
    );
  const digest = await documentDigest(file);
  const matcher = new Matcher(client, document, digest, await scopeOf(client, input));
  for (const [done, result] of document.results.entries()) {
    client.progress({ message: "Matching serial numbers", done, total });
    await matcher.add(result);
  }
  const { inspections } = matcher;
  const problems = matcher.problems();
  if (inspections.length === 0 || (problems.length > 0 && input.isPartial !== true))
    throw new InputError(
      `${total - inspections.length} of ${total} results in ${file.name} do not match, so nothing was recorded`,
      [
        ...problems,
        inspections.length > 0
          ? "To record the results that match, add --partial."
          : "Name the job, as in `touchmark production job inspect JOB --qif FILE`, or check --maker and --prefix.",
      ].join("\n"),
      "MEASUREMENTS_MISMATCH",
    );
  for (const warning of [...matcher.warnings, ...problems]) client.warn(warning);
  const pending = inspections.filter((it) => it.isNew);
  const report = {
    inspections: pending,
    document: { ...file, mediaType: "application/xml" },
    instrument,
    standard,
  };
  const stored = pending.length === 0 ? { file: undefined } : await recordInspectionReport(client, report);
  return { ...stored, digest, inspections, problems };
}

interface Scope {
  readonly maker: Id<"acct">;
  readonly job: Id<"job"> | undefined;
  /** The serial numbers on the ledger that a serial number in the file can stand for, in order of preference. */
  readonly candidates: (serial: string) => readonly string[];
  /** The problem of a serial number that no unit has. */
  readonly notFound: string;
}

async function scopeOf(client: WorkflowClient, { job, maker, prefix }: QifImportInput): Promise<Scope> {
  const record = job && (await client.get(publicJobs, job));
  const usual = record && serialPrefixOf(await versionTitle(client, record.version));
  const candidates = (serial: string) => {
    if (prefix !== undefined) return [`${prefix}-${serial}`];
    return usual === undefined ? [serial] : [serial, `${usual}-${serial}`];
  };
  const madeBy = maker ?? record?.maker ?? (await client.me());
  const subject = job === undefined ? await participantName(client, madeBy) : "the job";
  const start = prefix ?? usual;
  const notFound = `${subject} made no such unit${start === undefined ? "" : ` with the prefix ${start}`}`;
  return { maker: madeBy, job, candidates, notFound };
}

class Matcher {
  readonly inspections: ImportedInspection[] = [];
  readonly warnings: Set<string>;
  private readonly client: WorkflowClient;
  private readonly document: QifDocument;
  private readonly digest: Digest;
  private readonly scope: Scope;
  private readonly designs = new Map<string, readonly Characteristic[]>();
  /** The file's serial numbers, by the problem that they have. */
  private readonly unmatched = new Map<string, string[]>();

  constructor(client: WorkflowClient, document: QifDocument, digest: Digest, scope: Scope) {
    this.client = client;
    this.document = document;
    this.digest = digest;
    this.scope = scope;
    this.warnings = new Set(document.warnings);
  }

  async add(result: QifResult): Promise<void> {
    for (const problem of await this.match(result))
      this.unmatched.set(problem, [...(this.unmatched.get(problem) ?? []), result.serial]);
  }

  problems(): readonly string[] {
    const lines = this.document.unidentifiedLines.map(String);
    return [
      ...(lines.length === 0
        ? []
        : [`Line ${listNames(lines)}: the result does not name one serial number.`]),
      ...[...this.unmatched].map(([problem, serials]) => `Serial number ${listNames(serials)}: ${problem}.`),
    ];
  }

  /** Returns the problems of a result, or adds its inspection. */
  private async match(result: QifResult): Promise<readonly string[]> {
    const { client, scope } = this;
    const found = await this.findUnit(result.serial);
    if (found === undefined) return [scope.notFound];
    const { unit, serial, quality, version } = found;
    if (this.inspections.some((it) => it.serial === serial)) return [`another result also matches ${serial}`];
    const { results, problems, warnings } = compareWithDesign(
      this.document,
      result,
      await this.design(version),
    );
    if (problems.length > 0) return problems;
    const me = await client.me();
    const earlier = await readInspections(client, unit);
    const isNew = !earlier.some((it) => equalBytes(it.digest, this.digest) && equalBytes(it.inspector, me));
    if (isNew && (quality === "FAIL" || quality === "CONCESSION"))
      return ["the unit has failed another inspection. Its maker can run `touchmark unit rework`"];
    for (const warning of warnings) this.warnings.add(warning);
    const verdict = verdictOf(results);
    const conflict =
      result.verdict === undefined || result.verdict === verdict
        ? undefined
        : `${serial} is a ${result.verdict} in the file, but a ${verdict} by the design's tolerances.`;
    if (conflict !== undefined) this.warnings.add(conflict);
    this.inspections.push({ unit, serial, results, isNew, isDisputed: conflict !== undefined });
    return [];
  }

  private async findUnit(inFile: string): Promise<(PublicUnit & { readonly unit: Id<"unit"> }) | undefined> {
    const { maker, job, candidates } = this.scope;
    for (const serial of candidates(inFile).filter((it) => utf8Length(it) <= SERIAL_BYTES_MAX)) {
      const unit = await this.client.get(unitSerials, { maker, serial });
      const record = unit && (await this.client.get(publicUnits, unit));
      if (unit && record && equalBytes(record.job, job ?? record.job)) return { ...record, unit };
    }
    return undefined;
  }

  private async design(version: Id<"vers">): Promise<readonly Characteristic[]> {
    const key = idToText("vers", version);
    const design =
      this.designs.get(key) ?? (await this.client.require(designVersions, version)).characteristics;
    this.designs.set(key, design);
    return design;
  }
}
