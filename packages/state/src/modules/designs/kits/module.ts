/**
 * Kits (D-9): tested settings for making a version on one machine model. The author earns a fee per unit made
 * with them.
 *
 *   publish → LIVE → retire → RETIRED
 */

import {
  Amount,
  type Digest,
  digestSchema,
  equalBytes,
  type Id,
  idSchema,
  integer,
  must,
  text,
} from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  closeObject,
  currencyCode,
  event,
  type Module,
  machines,
  openObject,
  operation,
  readersOf,
  requireActing,
  requireRole,
  type StateView,
} from "@touchmark/engine";
import { type Job, jobs } from "../../../records/fabrication.ts";
import { firstKits, type Kit, kitId, kitSettings, kits, settingsAuthors } from "../../../records/kits.ts";
import { requireAvailableVersion } from "../versions.ts";

const price = { currency: currencyCode, fee: Amount.schema } as const;

const published = event(
  "kit.published",
  430,
  {
    kit: kitId,
    author: acct,
    version: idSchema("vers"),
    machineModel: text(1, 64),
    settingsDigest: digestSchema,
    ...price,
  },
  readersOf(kits, "kit"),
);
const kitRepriced = event(
  "kit.repriced",
  431,
  { kit: kitId, ...price, feeSeq: integer(1, Number.MAX_SAFE_INTEGER) },
  readersOf(kits, "kit"),
);
const kitRetired = event("kit.retired", 432, { kit: kitId }, readersOf(kits, "kit"));

const publish = operation({
  name: "kit.publish",
  number: 430,
  fields: { job: idSchema("job"), reportDigest: digestSchema, fee: Amount.schema },
  who: "A maker",
  rights: { staff: [], session: "daily", essential: false },
  description:
    "Publish the settings of a completed test job as a kit with a per-unit fee. The job needs a passed inspection and no failed one, you must be the first maker that used the settings in a job, and no other kit for the version may have them.",
  codes: ["TEST_NOT_PASSED", "SETTINGS_COPIED"],
  events: [published],
  objects: (fields) => [fields.job],
  run(ctx, { job: testJob, reportDigest, fee }) {
    const author = ctx.acting;
    requireRole(ctx, author, "maker");
    const job = requirePassedTestJob(ctx, testJob);
    const { version, settingsDigest } = job;
    const { currency } = requireAvailableVersion(ctx, version);

    const settings = { version, settingsDigest };
    // Settings of a retired kit cannot be republished. They are now free, and nobody may charge for them.
    check(ctx.get(kitSettings, settings) === undefined, "DUPLICATE");
    check(equalBytes(ctx.require(settingsAuthors, settingsDigest), author), "SETTINGS_COPIED");

    openObject(ctx, author);
    const kit = ctx.newId("kit");
    const { model: machineModel } = ctx.require(machines, must(job.machine, "the machine of a test job"));
    const summary = { author, version, machineModel, settingsDigest, currency, fee };
    const initial = { feeSeq: 1, publishedAt: ctx.now, status: "LIVE" } as const;
    ctx.put(kits, kit, { ...summary, reportDigest, ...initial });
    ctx.put(kitSettings, settings, kit);
    const target = { version, machineModel };
    if (ctx.get(firstKits, target) === undefined) ctx.put(firstKits, target, kit);

    ctx.emit(published, { kit, ...summary });
  },
});

/**
 * Records the acting maker as the author of settings that no job has used yet. A job shows its settings digest,
 * so a rival could otherwise copy the digest into a test job, publish first and charge the real author.
 */
export function recordSettingsUse(ctx: Context, settings: Digest): void {
  if (ctx.get(settingsAuthors, settings) === undefined) ctx.put(settingsAuthors, settings, ctx.acting);
}

function requirePassedTestJob(ctx: Context, id: Id<"job">): Job {
  const job = ctx.require(jobs, id);
  requireActing(ctx, job.maker);
  const isTest = job.type === "test" && job.status === "COMPLETED";
  check(isTest && job.passed > 0 && job.failed === 0, "TEST_NOT_PASSED");
  return job;
}

function requireOwnKit(ctx: Context, id: Id<"kit">): Kit {
  const kit = ctx.require(kits, id);
  requireActing(ctx, kit.author);
  check(kit.status === "LIVE", "WRONG_STATUS", { expected: "LIVE" });
  return kit;
}

const reprice = operation({
  name: "kit.reprice",
  number: 431,
  fields: { kit: kitId, fee: Amount.schema },
  who: "The kit's author",
  rights: { staff: [], session: "scoped", essential: false },
  description: "Change the fee of a live kit. Existing orders keep their fee.",
  events: [kitRepriced],
  objects: (fields) => [fields.kit],
  run(ctx, { kit: id, fee }) {
    const kit = requireOwnKit(ctx, id);
    const feeSeq = kit.feeSeq + 1;
    ctx.put(kits, id, { ...kit, fee, feeSeq });
    ctx.emit(kitRepriced, { kit: id, currency: kit.currency, fee, feeSeq });
  },
});

const retire = operation({
  name: "kit.retire",
  number: 432,
  fields: { kit: kitId },
  who: "The kit's author",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Retire a live kit, which makes its settings free to use. Existing orders that name the kit still pay its fee.",
  events: [kitRetired],
  objects: (fields) => [fields.kit],
  run(ctx, { kit: id }) {
    const kit = requireOwnKit(ctx, id);
    ctx.put(kits, id, { ...kit, status: "RETIRED" });
    closeObject(ctx, kit.author);
    ctx.emit(kitRetired, { kit: id });
  },
});

export const kitsModule = {
  name: "kits",
  operations: { "kit.publish": publish, "kit.reprice": reprice, "kit.retire": retire },
  timers: [],
} as const satisfies Module;

/** The live kit with these settings, if any. A maker who uses the settings must name that kit. */
export function findLiveKit(
  state: StateView,
  version: Id<"vers">,
  settingsDigest: Digest,
): Id<"kit"> | undefined {
  const id = state.get(kitSettings, { version, settingsDigest });
  return id !== undefined && state.get(kits, id)?.status === "LIVE" ? id : undefined;
}
