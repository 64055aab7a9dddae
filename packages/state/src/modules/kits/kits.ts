/**
 * Kits (D-9): settings by which a version is made on a model of machine. Who publishes one has made and tested the thing
 * that way, and earns a fee with each unit that others make so.
 *
 *   publish → LIVE → retire → RETIRED*
 */
import { Amount, digestSchema, equalBytes, type Id, idSchema } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { needWorkable } from "../designs/versions.ts";
import { type Job, jobs } from "../fabrication/records.ts";
import { closeObject, needRole, openObject } from "../identity/guards.ts";
import { machines } from "../identity/records.ts";
import { kitRepriced, kitRetired, published } from "./events.ts";
import { type Kit, kitId, kitSettings, kits } from "./records.ts";

export const publish = operation({
  name: "kit.publish",
  number: 430,
  fields: { job: idSchema("job"), reportDigest: digestSchema, fee: Amount.schema },
  who: "maker",
  guard:
    "role maker; an own test job, COMPLETED, of which units were inspected and none failed; its version LIVE or CONTESTED; its settings no kit of the version yet → LIVE, for the job's version, settings and model of machine, in the version's currency",
  codes: ["TEST_NOT_PASSED"],
  events: [published],
  objects: (fields) => [fields.job],
  since: 1,
  run(ctx, { job: testJob, reportDigest, fee }) {
    const author = ctx.acting;
    needRole(ctx, author, "maker");
    const job = needPassed(ctx, testJob);
    const { version, settingsDigest } = job;
    const { currency } = needWorkable(ctx, version);
    const settings = { version, settingsDigest };
    // Also those of a kit that is RETIRED: else another would collect for what its author gave away.
    check(ctx.get(kitSettings, settings) === undefined, "DUPLICATE");
    openObject(ctx, author);
    const kit = ctx.newId("kit");
    const { model: machineModel } = ctx.need(machines, job.machine);
    const said = { author, version, machineModel, settingsDigest, currency, fee };
    const begun = { feeSeq: 1, publishedAt: ctx.now, used: 0, status: "LIVE" } as const;
    ctx.put(kits, kit, { ...said, reportDigest, testJob, ...begun });
    ctx.put(kitSettings, settings, kit);
    ctx.emit(published, { kit, ...said });
  },
});

function needPassed(ctx: Context, id: Id<"job">): Job {
  const job = ctx.need(jobs, id);
  check(equalBytes(job.maker, ctx.acting), "NOT_YOURS");
  const isTest = job.type === "test" && job.status === "COMPLETED";
  check(isTest && job.passed > 0 && job.failed === 0, "TEST_NOT_PASSED");
  return job;
}

function needOwnKit(ctx: Context, id: Id<"kit">): Kit {
  const kit = ctx.need(kits, id);
  check(equalBytes(kit.author, ctx.acting), "NOT_YOURS");
  check(kit.status === "LIVE", "WRONG_STATUS");
  return kit;
}

export const reprice = operation({
  name: "kit.reprice",
  number: 431,
  fields: { kit: kitId, fee: Amount.schema },
  who: "its author",
  guard: "LIVE → a new fee, feeSeq rises; orders go on at theirs",
  codes: [],
  events: [kitRepriced],
  objects: (fields) => [fields.kit],
  since: 1,
  run(ctx, { kit: id, fee }) {
    const kit = needOwnKit(ctx, id);
    const feeSeq = kit.feeSeq + 1;
    ctx.put(kits, id, { ...kit, fee, feeSeq });
    ctx.emit(kitRepriced, { kit: id, currency: kit.currency, fee, feeSeq });
  },
});

export const retire = operation({
  name: "kit.retire",
  number: 432,
  fields: { kit: kitId },
  who: "its author",
  guard: "LIVE → RETIRED: its settings are free to use; orders that named it still pay its fee",
  codes: [],
  events: [kitRetired],
  objects: (fields) => [fields.kit],
  since: 1,
  run(ctx, { kit: id }) {
    const kit = needOwnKit(ctx, id);
    ctx.put(kits, id, { ...kit, status: "RETIRED" });
    closeObject(ctx, kit.author);
    ctx.emit(kitRetired, { kit: id });
  },
});
