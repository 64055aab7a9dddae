/** Job records. A job makes units for an order, for the maker's own stock, or to test machine settings. */
import {
  Amount,
  boolean,
  digestSchema,
  type Id,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  text,
  trailing,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  acct,
  canRead,
  choice,
  countSchema,
  currencyCode,
  entity,
  isAmong,
  type Keyspace,
  keyspace,
  type Manifest,
  recordParties,
  type StateView,
  withProjection,
} from "@touchmark/engine";
import { certificateId, unitName } from "./certification.ts";
import { isListedId, payoutTable, REQUIRED_STEPS_MAX, versionId } from "./designs.ts";
import { batches, CERTIFICATES_MAX, inputFields, lotId, lotQuantity } from "./materials.ts";
import { orders } from "./orders.ts";
import { PASSPORT_KINDS } from "./units.ts";

export const jobId = idSchema("job");
export const JOB_LOTS_MAX = 512;
/** BA-2: the pieces of a design in one stock job. It keeps the counters of kits and licences far from overflow. */
export const STOCK_PIECES_MAX = 10_000_000;
/** The units of one operation, and of a job for an order or a test. */
export const JOB_UNITS_MAX = 256;
export const JOB_TYPES = ["order", "stock", "test"] as const;

export const lotQuantities = list(lotQuantity, 0, JOB_LOTS_MAX);
export type LotQuantities = ValueOf<typeof lotQuantities>;

/** In the base unit of the job's version. */
export const jobQuantity = integer(1, Number.MAX_SAFE_INTEGER);

/** U-23: a detailed passport is open, and also shows `certifiedContents`. */
export const JOB_PASSPORTS = [...PASSPORT_KINDS, "detailed"] as const;
export const jobPassport = trailing(choice(JOB_PASSPORTS));

/** One batch, or all the units that a job made directly. */
export const outputKey = variant({ batch: [1, { id: lotId }], units: [2, { id: jobId }] });
export type OutputKey = ValueOf<typeof outputKey>;

export function outputKeyOf(id: Id<"job">, batch: Id<"lot"> | undefined): OutputKey {
  return batch === undefined ? { kind: "units", id } : { kind: "batch", id: batch };
}

const job = tuple({
  maker: acct,
  type: choice(JOB_TYPES),
  order: optional(idSchema("ordr")),
  version: versionId,
  /**
   * The version's price revision, royalties and kit fee, fixed when the job opens or taken from its order.
   */
  priceSeq: countSchema,
  currency: currencyCode,
  table: payoutTable,
  kit: optional(idSchema("kit")),
  fee: Amount.schema,
  licence: optional(idSchema("licn")),
  /** J-7: absent if the maker declared the units, so that no machine reported them. */
  machine: optional(idSchema("mach")),
  /** The quantity still reserved in each lot, and the quantity consumed and not returned, if any. */
  lots: list(
    tuple({
      lot: lotId,
      reserved: Quantity.schema,
      consumed: trailing(Quantity.schema),
      /** RC-3: the job already had output when it first consumed this lot. */
      isLateInput: trailing(boolean),
    }),
    0,
    JOB_LOTS_MAX,
  ),
  quantity: jobQuantity,
  made: countSchema,
  scrapped: countSchema,
  /** Stock jobs only: the hold that covers the royalties and kit fees of the units not yet made. */
  royaltyHold: optional(idSchema("hold")),
  settingsDigest: digestSchema,
  /** J-2: the running hash and count of the job's events. */
  head: digestSchema,
  seq: countSchema,
  /** The version's required steps that have been recorded. */
  stepsDone: list(text(1, 32), 0, REQUIRED_STEPS_MAX),
  /** Test jobs only: the units made, which are scrapped when the job ends. */
  tested: list(idSchema("unit"), 0, JOB_UNITS_MAX),
  /** Counts of inspection verdicts. A kit can be published only from a job with passes and no failures. */
  passed: countSchema,
  failed: countSchema,
  /** J-1: a gateway attributes no earlier machine activity to the job. */
  openedAt: Nanos.schema,
  /** The machine's region when the job started. The machine's owner can change it later. */
  region: optional(text(0, 32)),
  dueBy: Nanos.schema,
  status: choice(["OPEN", "RUNNING", "COMPLETED", "ABORTED"]),
  /** U-23: the maker's choice for the job's units, if it made one. */
  passport: jobPassport,
});
export type Job = ValueOf<typeof job>;

/** BA-3, BA-4: the ledger adds such a job to a declared or imported batch. No user created it, so none sees it. */
export function isImplicitJob({ type, machine }: Pick<Job, "type" | "machine">): boolean {
  return type === "stock" && machine === undefined;
}

/** U-21: the part of a job that an open passport shows. It lists only the lots that the job consumed. */
const publicJob = tuple({
  maker: acct,
  isTest: boolean,
  version: versionId,
  kit: optional(idSchema("kit")),
  machine: optional(idSchema("mach")),
  lots: list(lotId, 0, JOB_LOTS_MAX),
});
export type PublicJob = ValueOf<typeof publicJob>;
export const publicJobs: Keyspace<Id<"job">, PublicJob> = keyspace("publicJobs", 124, jobId, publicJob, {
  who: "The readers of the job",
  includes: (member, { key }) => canRead(member, jobs, key),
  shared: {
    when: { label: "if its passports are open" },
    // The holder of a restricted unit knows the id of its job.
    audience(state, { key }) {
      const it = state.get(jobs, key);
      return it && passportOf(state, it) === "restricted" ? undefined : "label";
    },
  },
});

/** U-23: the kind of passport that the job's units get. */
export function passportOf(state: StateView, { passport, version }: Job) {
  if (passport === "detailed") return "open";
  return passport ?? (isListedId(state, version) ? "open" : "restricted");
}

function toPublicJob({ maker, type, version, kit, machine, lots }: Job): PublicJob {
  const used = lots.filter((it) => it.consumed !== undefined).map((it) => it.lot);
  return { maker, isTest: type === "test", version, kit, machine, lots: used };
}

const jobSpace = keyspace(
  "jobs",
  120,
  jobId,
  job,
  recordParties(
    "The maker, and the parties to the job's order",
    (member, { maker, order }) => isAmong(member, [maker]) || canRead(member, orders, order),
  ),
);
export const jobs = entity(withProjection(jobSpace, publicJobs, toPublicJob), {
  noun: "job",
  namedBy: "version",
  columns: ["type", "made", "quantity", "status", "maker"],
  linkIndex: 9,
});

/** CO-8: what a job has consumed of each lot outside its batches, without a machine's signature, and not returned. */
export const jobInputs = keyspace(
  "jobInputs",
  838,
  tuple({ job: jobId, lot: lotId }),
  tuple({ returned: Quantity.schema, ...inputFields }),
  {
    who: "The job's maker",
    includes: (member, { key }) => isAmong(member, [member.state.get(jobs, key.job)?.maker]),
  },
  "blinded",
);

const jobCorrection = tuple({
  /** The units that were made from `jobInputs`. */
  units: countSchema,
  /** CO-9: the lots that are inputs only by an amendment. */
  linked: list(lotId, 0, JOB_LOTS_MAX),
  /** DV-4: the job began with units, and then made a batch. */
  hasLaterBatch: trailing(boolean),
});
export const jobCorrections = keyspace(
  "jobCorrections",
  839,
  jobId,
  jobCorrection,
  {
    who: "The job's maker",
    includes: (member, { key }) => isAmong(member, [member.state.get(jobs, key)?.maker]),
  },
  "blinded",
);

/** A passport shows no more certified lots than this. */
export const CERTIFIED_INPUTS_MAX = 32;
const RATIO_DIGITS = 3;
/** Enough for three significant digits of the smallest ratio of two quantities. */
const RATIO_DECIMALS = 20;

/** A decimal number, rounded down. More digits would reveal the size of the output. */
function ratioOf(input: Quantity, output: Quantity): string {
  const exact = String(BigInt(`${input}${"0".repeat(RATIO_DECIMALS)}`) / BigInt(output));
  const digits = exact
    .slice(0, RATIO_DIGITS)
    .padEnd(exact.length, "0")
    .padStart(RATIO_DECIMALS + 1, "0");
  const whole = digits.slice(0, -RATIO_DECIMALS);
  const fraction = digits.slice(-RATIO_DECIMALS).replace(/0+$/, "");
  return fraction === "" ? whole : `${whole}.${fraction}`;
}

const certifiedFields = { lot: lotId, certificates: list(certificateId, 0, CERTIFICATES_MAX) } as const;

/** U-21: how much of each certified lot went into one base unit (`per`) of an output, in the lot's own unit. */
export const certifiedContents = keyspace(
  "certifiedContents",
  3862,
  outputKey,
  tuple({
    per: unitName,
    inputs: list(tuple({ ...certifiedFields, ratio: text(1, 2 * RATIO_DECIMALS) }), 0, CERTIFIED_INPUTS_MAX),
  }),
  "label",
);

const certifiedTotals = tuple({
  per: unitName,
  /** Includes scrap. */
  output: Quantity.schema,
  inputs: list(tuple({ ...certifiedFields, quantity: Quantity.schema }), 0, CERTIFIED_INPUTS_MAX),
});
/** Present only for output with a detailed passport. */
export const certifiedInputs = withProjection(
  keyspace(
    "certifiedInputs",
    3861,
    outputKey,
    certifiedTotals,
    {
      who: "The maker",
      includes: (member, { key }) => isAmong(member, [originOfOutput(member.state, key)?.maker]),
    },
    "blinded",
  ),
  certifiedContents,
  ({ per, output, inputs }) => ({
    per,
    inputs: inputs.map(({ quantity, ...it }) => ({ ...it, ratio: ratioOf(quantity, output) })),
  }),
);

export function originOfOutput(state: StateView, key: OutputKey) {
  return key.kind === "batch" ? state.get(batches, key.id) : state.get(jobs, key.id);
}

export const fabricationManifest = {
  name: "fabrication",
  keyspaces: [jobs, publicJobs, jobInputs, jobCorrections, certifiedInputs, certifiedContents],
  commands: { job: "Run production jobs on machines" },
  refusals: {
    MACHINE_UNSUITABLE: [700, "Machine is unsuitable", "Use an active machine of the right kind and model."],
    MATERIAL_MISMATCH: [
      701,
      "A lot matches no line of the bill",
      "Use lots of the listed materials or parts.",
    ],
    CONTENT_MISMATCH: [702, "Content digest differs from the design's", "Use the registered design file."],
    STEPS_MISSING: [703, "Required steps have not been recorded", "The machine must record them first."],
    MASS_OUT_OF_BOUNDS: [
      704,
      "Material consumed is outside the bill's range",
      "Check quantities and scrap. For a part, you can record a deviation.",
    ],
    NOT_CALIBRATED: [705, "Instrument is not calibrated", "Use an active, calibrated instrument."],
    MEASUREMENTS_MISMATCH: [
      706,
      "Measurements do not match the design",
      "Give one value per characteristic.",
    ],
    SAMPLE_INVALID: [
      3140,
      "The counts do not fit the sample",
      "The defective pieces cannot exceed the sample size, and the acceptance number must be below it.",
    ],
    JOB_REQUIRED: [2400, "This needs a job on a registered machine", "Create one with `job.open`."],
  },
  staffAreas: {
    goods: {
      reads: ["jobs", "publicJobs", "jobInputs", "jobCorrections", "certifiedInputs"],
      events: ["job"],
    },
  },
} as const satisfies Manifest;
