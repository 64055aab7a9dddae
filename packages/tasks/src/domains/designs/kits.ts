/** D-9: publishing the settings of a passed test job as a kit, and changing the kit. */

import { InputError, op, type Suggestion } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { type Digest, equalBytes, type Id, idToText, ZERO_DIGEST } from "@touchmark/core";
import { type Job, jobs, kitSettings, kits } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { amountEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { quotedTitle } from "../../records/design-lookup.ts";
import { resolve } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { documentDigest } from "../../shared/files/documents.ts";
import type { HashedFile } from "../../shared/files/order-documents.ts";
import { checkStorable, storeFile } from "../../shared/files/store-file.ts";

const SETTINGS = field.file("Settings", "The settings file that the test job was started with");

async function withDigest(file: FileInput): Promise<HashedFile> {
  return { ...file, digest: await documentDigest(file) };
}

export const createKit = task({
  name: "design.kit.create",
  localReason: "severalSteps",
  operations: ["kit.publish", "file.attach"],
  audience: ["maker"],
  title: "Publish a kit",
  summary: "Publish the machine settings of a passed test job",
  details:
    "The files are encrypted. Makers get them with a licence from you, and pay the fee for each unit made with the settings.",
  examples: ['"Wheel hub" --settings hub.ini --fee 0.20 --as mia'],
  input: {
    job: field
      .record(jobs, {
        where: (it, { isMe }) =>
          it.type === "test" && it.status === "COMPLETED" && it.failed === 0 && isMe(it.maker),
        async find(text, context, fits) {
          const { name, digest } = await withDigest(await context.valueOf(SETTINGS));
          const where = (it: Job, id: Id<"job">) => equalBytes(it.settingsDigest, digest) && fits(it, id);
          return await resolve(context.client, jobs, text, {
            where,
            that: `of yours that tested ${name} without failures`,
          });
        },
      })
      .positional(),
    settings: SETTINGS,
    fee: field.money("Fee", "Your fee for each unit", { mayBeZero: true }),
    report: field.file("Report", "Your test report").optional(),
  },
  async execute(client, { job, fee, ...input }, run) {
    const settings = await withDigest(input.settings);
    const report = input.report && (await withDigest(input.report));

    // Publishing first means that a refusal leaves no stored files behind.
    const receipt = await run.submit("publish", async () => {
      await requirePublishable(client, job, settings);
      if (report !== undefined && equalBytes(report.digest, settings.digest)) {
        throw new InputError(
          `${report.name} is the settings file itself`,
          "Give the test report, or leave it out.",
        );
      }
      for (const file of report === undefined ? [settings] : [settings, report]) {
        await checkStorable(client, file);
      }
      return op("kit.publish", { job, reportDigest: report?.digest ?? ZERO_DIGEST, fee });
    });
    const { kit } = receipt.event("kit.published");

    const attach = async (file: FileInput, role: "settings" | "report") => {
      const { id } = await storeFile(client, file, run);
      await run.submit(`attach ${role}`, () =>
        op("file.attach", { file: id, subject: { kind: "kit", id: kit }, role }),
      );
      return id;
    };

    return {
      kit,
      settings: await attach(settings, "settings"),
      report: report && (await attach(report, "report")),
    };
  },
  async report({ client, shown, result: { kit } }) {
    const { version } = await client.require(kits, kit);
    return {
      message: `Published a kit for ${await quotedTitle(client, version)} at ${shown.fee} per unit.`,
      next: [suggest("design.licence.grant-kit", idToText("kit", kit))],
    };
  },
  output: (out) => ({
    kit: out.id("Kit", "kit", (it) => it.result.kit),
    settings: out.id("Settings", "file", (it) => it.result.settings),
    report: out.optional.id("Report", "file", (it) => it.result.report),
  }),
});

async function requirePublishable(
  client: TaskClient,
  id: Id<"job">,
  settings: { readonly name: string; readonly digest: Digest },
): Promise<void> {
  const { type, status, passed, failed, version, settingsDigest } = await client.require(jobs, id);
  const job = shortId("job", id);
  const notPassed = (problem: string, advice = "Run a new test job.", fix?: Suggestion) =>
    new InputError(`${job} ${problem}`, advice, "TEST_NOT_PASSED", { fix });

  if (type !== "test") throw notPassed("is not a test job");
  if (failed > 0) throw notPassed("has units that failed inspection");
  if (status === "ABORTED") throw notPassed("was aborted");
  if (passed === 0) throw notPassed("has no inspected unit", "Finish the job, and have its units inspected.");
  if (status !== "COMPLETED") {
    throw notPassed("is still open", "Close it first.", suggest("production.job.close", idToText("job", id)));
  }

  if (!equalBytes(settings.digest, settingsDigest)) {
    throw new InputError(
      `${settings.name} differs from the settings that ${job} was started with`,
      "Give exactly the same file. Changed settings need a new test job.",
      "ATTACHMENT_MISMATCH",
    );
  }

  const existing = await client.get(kitSettings, { version, settingsDigest });
  if (existing !== undefined) {
    throw new InputError("these settings are already published for this design", "", "DUPLICATE", {
      fix: suggest("design.kit.show", idToText("kit", existing)),
    });
  }
}

export const OWN_KIT = field
  .record(kits, { where: (it, { isMe }) => it.status === "LIVE" && isMe(it.author) })
  .positional();

export const repriceKit = task({
  name: "design.kit.reprice",
  operations: ["kit.reprice"],
  audience: ["maker"],
  title: "Change the fee",
  summary: "Change a kit's fee for new orders",
  examples: ['"Wheel hub" --fee 0.30 --as mia'],
  input: { kit: OWN_KIT, fee: field.money("Fee", "The new fee for each unit", { mayBeZero: true }) },
  initial: {
    from: "kit",
    isEdit: true,
    async read(client, id) {
      const { fee, currency } = await client.require(kits, id);
      return { fee: await amountEntry(client, fee, currency) };
    },
  },
  execute: (_, input, run) => run.submitOnly(() => op("kit.reprice", input)),
  report: ({ input, shown }) => ({
    message: `The kit now costs ${shown.fee} per unit.`,
    next: [suggest("design.kit.show", idToText("kit", input.kit))],
  }),
});

export const retireKit = task({
  name: "design.kit.retire",
  operations: ["kit.retire"],
  audience: ["maker"],
  title: "Retire the kit",
  summary: "Retire a kit, which makes its settings free to use",
  examples: ['"Wheel hub" --as mia'],
  input: { kit: OWN_KIT },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { version } = await client.require(kits, input.kit);
      await client.confirm({
        title: `Retire your kit for ${await quotedTitle(client, version)}`,
        lines: [],
        notes: ["This cannot be undone. The settings become free to use. Existing orders still pay the fee."],
      });
      return op("kit.retire", input);
    }),
  report: ({ input }) => ({
    message: "Retired the kit.",
    next: [suggest("design.kit.show", idToText("kit", input.kit))],
  }),
});
