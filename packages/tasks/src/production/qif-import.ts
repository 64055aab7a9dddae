/** Records the results of a QIF file as inspections of the units with the same serial numbers. */

import { InputError, ignoreDenial, type Suggestion } from "@touchmark/client";
import { bytesToHex, type Digest, equalBytes, type Id, idToText, utf8Length } from "@touchmark/core";
import type * as Qif from "@touchmark/standards/qif";
import {
  type Characteristic,
  designVersions,
  jobs,
  type PublicUnit,
  publicJobs,
  publicUnits,
  unitDetails,
  unitSerials,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { documentDigest, storeDocument } from "../files/documents.ts";
import { task } from "../reads/task.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName, resolve } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { FieldContext, Values } from "../runtime/field.ts";
import type { Run } from "../runtime/run.ts";
import { counted } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";
import {
  formatFailures,
  INSPECTOR_FIELDS,
  readInspections,
  recordInspectionReport,
  type UnitInspection,
  verdictOf,
} from "./inspections.ts";
import { serialPrefixOf } from "./serials.ts";

const SERIAL_BYTES_MAX = 64;
const RESULTS_MAX = 1_024;

/** A laboratory may read only the public part of a job. */
async function findPublicJob(text: string, { client }: FieldContext) {
  const { noun, path, idKind } = jobs;
  return await resolve(client, { ...publicJobs, noun, path, idKind }, text).catch((error: unknown) => {
    if (!(error instanceof InputError) || error.code !== "NOT_FOUND") throw error;
    const advice = `${error.advice}\nIf the node restricts reading, give the job's full id, or the maker and a prefix instead of the job.`;
    throw new InputError(error.message, advice, error.code, { fix: error.fix });
  });
}

const FIELDS = {
  job: field
    .record(jobs, {
      hint: "The title of the job's design, or its id. Leave it out to search all of the maker's units",
      find: findPublicJob,
    })
    .optional()
    .positional(),
  qif: field.file("QIF file", "The QIF results file"),
  qifUnits: field
    .text("Units", "For a QIF file that states no units, such as in,deg. Leave it out for mm,deg")
    .optional(),
  maker: field
    .participant("Maker", "The maker of the units. Leave it out for the job's maker, or you")
    .optional(),
  prefix: field
    .text(
      "Prefix",
      "Matches the file's serial number 7 with the unit PREFIX-7. With a job, the default is the design's title in capitals",
    )
    .optional(),
  partial: field.flag("Partial", "Record the results that match, even if others do not"),
  ...INSPECTOR_FIELDS,
};

type QifImportInput = Values<typeof FIELDS>;

interface ImportedInspection extends UnitInspection {
  readonly serial: string;
  /** False if the caller had already recorded this file for the unit. */
  readonly isNew: boolean;
}

function partialImport({ job, maker, prefix, qifUnits, isConfidential }: QifImportInput): Suggestion {
  return suggest("production.job.inspect", job && idToText("job", job), {
    ...(maker && { maker: idToText("acct", maker) }),
    ...(prefix && { prefix }),
    ...(qifUnits && { qifUnits }),
    ...(isConfidential && { isConfidential: "true" }),
    partial: "true",
  });
}

async function importQif(client: TaskClient, input: QifImportInput, run: Run) {
  const { qif: file, instrument, standard, isConfidential } = input;
  const qif = await import("@touchmark/standards/qif");
  const readQif = client.options.parsers?.readQif ?? qif.readQif;
  const document = await readQif(file, input.qifUnits?.split(","));
  const total = document.results.length + document.unidentifiedLines.length;
  if (total === 0 || total > RESULTS_MAX) {
    throw new InputError(
      `${file.name} has ${total} results`,
      `Use a QIF file with 1 to ${RESULTS_MAX} results.`,
    );
  }
  const digest = await documentDigest(file);
  const matcher = new Matcher(client, qif, document, digest, await scopeOf(client, input));
  for (const [done, result] of document.results.entries()) {
    client.progress({ message: "Matching serial numbers", done, total });
    await matcher.add(result);
  }
  const { inspections } = matcher;
  const problems = matcher.problems();
  if (inspections.length === 0 || (problems.length > 0 && !input.partial)) {
    throw new InputError(
      `${total - inspections.length} of ${total} results in ${file.name} do not match, so nothing was recorded`,
      [
        ...problems,
        inspections.length > 0
          ? "A partial import records the results that match."
          : "Name the job, or check the maker and the prefix.",
      ].join("\n"),
      "MEASUREMENTS_MISMATCH",
      { fix: inspections.length > 0 ? partialImport(input) : matcher.rework },
    );
  }
  for (const warning of [...matcher.warnings, ...problems]) client.warn(warning);
  const pending = inspections.filter((it) => it.isNew);
  const report = {
    inspections: pending,
    document: { ...file, mediaType: "application/xml", isDirect: isConfidential },
    isConfidential,
    instrument,
    standard,
  };
  // An interrupted attempt has stored the report. Its inspections are no longer pending, so no step is resent.
  const isResumed = await run.hasEffects();
  if (isResumed) client.reportResumed();
  const stored =
    pending.length > 0
      ? await recordInspectionReport(client, run, report)
      : { file: await storeDocument(client, run, isResumed ? report.document : undefined, []) };
  return { ...stored, digest, inspections, problems };
}

export const inspectJob = task({
  name: "production.job.inspect",
  operations: ["job.inspect"],
  audience: ["verified"],
  title: "Import inspection results",
  summary: "Import inspection results from a QIF file",
  details:
    "Each result is recorded for the unit with its serial number, and the file is stored as the report. Importing the same file again records nothing twice.",
  examples: [
    '"Wheel hub" --qif results.qif --as ivo',
    "--qif results.qif --maker mia --prefix WHEEL-HUB --as ivo",
  ],
  input: FIELDS,
  execute: importQif,
  report({ result: { inspections } }) {
    const added = inspections.filter((it) => it.isNew);
    const failed = added.filter((it) => verdictOf(it.results) === "FAIL");
    const count = counted(added.length, "inspection");
    return {
      message:
        added.length === 0
          ? "These results are already recorded."
          : `Recorded ${count}: ${added.length - failed.length} passed and ${failed.length} failed.`,
      next: failed.slice(0, 1).map((it) => suggest("unit.show", idToText("unit", it.unit))),
    };
  },
  output: (out) => ({
    file: out.optional.id("File", "file", (it) => it.result.file),
    digest: out.text("Digest", (it) => bytesToHex(it.result.digest)),
    inspections: out.table(
      "Inspections",
      (it) => it.result.inspections,
      (row) => ({
        serial: row.text("Serial", (it) => it.serial),
        verdict: row.text("Verdict", (it) => verdictOf(it.results)),
        recorded: row.text("Recorded", (it) => (it.isNew ? "now" : "earlier")),
        outOfTolerance: row.text("Out of tolerance", (it) => formatFailures(it.results)),
        unit: row.id("Unit", "unit", (it) => it.unit).only("csv", "json"),
      }),
    ),
    problems: out.texts("Problems", (it) => it.result.problems).only("json"),
  }),
});

interface Scope {
  readonly maker: Id<"acct">;
  readonly job: Id<"job"> | undefined;
  /** The serial numbers on the ledger that a serial number in the file can stand for, in order of preference. */
  readonly candidates: (serial: string) => readonly string[];
  /** The problem of a serial number that no unit has. */
  readonly notFound: string;
}

async function scopeOf(client: TaskClient, { job, maker, prefix }: QifImportInput): Promise<Scope> {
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
  /** Set if a unit must be reworked before its result can be recorded. */
  rework: Suggestion | undefined;
  private readonly client: TaskClient;
  private readonly qif: typeof Qif;
  private readonly document: Qif.QifDocument;
  private readonly digest: Digest;
  private readonly scope: Scope;
  private readonly designs = new Map<string, readonly Characteristic[]>();
  /** The file's serial numbers, by the problem that they have. */
  private readonly unmatched = new Map<string, string[]>();

  constructor(client: TaskClient, qif: typeof Qif, document: Qif.QifDocument, digest: Digest, scope: Scope) {
    this.client = client;
    this.qif = qif;
    this.document = document;
    this.digest = digest;
    this.scope = scope;
    this.warnings = new Set(document.warnings);
  }

  async add(result: Qif.QifResult): Promise<void> {
    for (const problem of await this.match(result)) {
      this.unmatched.set(problem, [...(this.unmatched.get(problem) ?? []), result.serial]);
    }
  }

  problems(): readonly string[] {
    const { listNames } = this.qif;
    const lines = this.document.unidentifiedLines.map(String);
    return [
      ...(lines.length === 0
        ? []
        : [`Line ${listNames(lines)}: the result does not name one serial number.`]),
      ...[...this.unmatched].map(([problem, serials]) => `Serial number ${listNames(serials)}: ${problem}.`),
    ];
  }

  /** Returns the problems of a result, or adds its inspection. */
  private async match(result: Qif.QifResult): Promise<readonly string[]> {
    const { client, scope } = this;
    const found = await this.findUnit(result.serial);
    if (found === undefined) return [scope.notFound];
    const { unit, serial, quality, version } = found;
    if (this.inspections.some((it) => it.serial === serial)) return [`another result also matches ${serial}`];
    const { results, problems, warnings } = this.qif.compareWithDesign(
      this.document,
      result,
      await this.design(version),
    );
    if (problems.length > 0) return problems;
    const me = await client.me();
    const earlier = await readInspections(client, unit);
    const isNew = !earlier.some((it) => equalBytes(it.digest, this.digest) && equalBytes(it.inspector, me));
    if (isNew && (quality === "FAIL" || quality === "CONCESSION")) {
      const by = await participantName(client, scope.maker);
      this.rework ??= { ...suggest("unit.rework", idToText("unit", unit)), by };
      return ["the unit has failed another inspection. Its maker can rework it"];
    }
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
      const unit = await this.client.get(unitSerials, { maker, serial }).catch(ignoreDenial);
      const record = unit && (await this.client.get(publicUnits, unit));
      const madeIn = unit && job && (await this.client.get(unitDetails, unit))?.job;
      if (unit && record && (job === undefined || (madeIn && equalBytes(madeIn, job)))) {
        return { ...record, unit };
      }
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
