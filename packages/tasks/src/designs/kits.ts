/** D-9: publishing the settings of a passed test job as a kit, and changing the kit. */

import { InputError, op } from "@touchmark/client";
import { digestOfSource, type FileInput } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { type Amount, type Digest, equalBytes, type Id, ZERO_DIGEST } from "@touchmark/core";
import { jobs, kitSettings, kits } from "@touchmark/state";
import { checkStorable, storeFile } from "../files/store-file.ts";
import { quotedTitle } from "../records/design-lookup.ts";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";

/** Both files are encrypted. The holders of a licence for the kit can read them. */
export interface PublishKitInput {
  readonly job: Id<"job">;
  /** The settings file that the job was started with. */
  readonly settings: FileInput;
  readonly report?: FileInput | undefined;
  /** Per unit, in the currency of the design. */
  readonly fee: Amount;
}

export interface PublishedKit {
  readonly kit: Id<"kit">;
  readonly settings: Id<"file">;
  readonly report: Id<"file"> | undefined;
}

export async function publishKit(client: WorkflowClient, input: PublishKitInput): Promise<PublishedKit> {
  const { job, fee } = input;
  const settings = { ...input.settings, digest: await digestOfSource(input.settings.source, client.hasher) };
  const report = input.report && {
    ...input.report,
    digest: await digestOfSource(input.report.source, client.hasher),
  };
  return await client.run("kit.publish", [job, fee, settings.digest, report?.digest], async (run) => {
    // Publishing first means that a refusal leaves no stored files behind.
    const receipt = await run.submit("publish", async () => {
      await requirePublishable(client, job, settings);
      if (report !== undefined && equalBytes(report.digest, settings.digest))
        throw new InputError(
          `${report.name} is the settings file itself`,
          "Give the test report, or leave it out.",
        );
      for (const file of report === undefined ? [settings] : [settings, report])
        await checkStorable(client, file);
      return op("kit.publish", { job, reportDigest: report?.digest ?? ZERO_DIGEST, fee });
    });
    const kit = receipt.id("kit", "kit.published", "kit");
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
  });
}

async function requirePublishable(
  client: WorkflowClient,
  id: Id<"job">,
  settings: { readonly name: string; readonly digest: Digest },
): Promise<void> {
  const { type, status, passed, failed, version, settingsDigest } = await client.require(jobs, id);
  const job = shortId("job", id);
  const startAgain = `Run a test job with \`touchmark job start ${shortId("vers", version)} --test --settings FILE\`.`;
  const notPassed = (problem: string, advice: string) =>
    new InputError(`${job} ${problem}`, advice, "TEST_NOT_PASSED");
  if (type !== "test") throw notPassed("is not a test job", startAgain);
  if (failed > 0) throw notPassed("has units that failed inspection", startAgain);
  if (status === "ABORTED") throw notPassed("was aborted", startAgain);
  if (passed === 0)
    throw notPassed(
      "has no inspected unit",
      "Finish the job, and ask an inspector to run `touchmark unit inspect`.",
    );
  if (status !== "COMPLETED") throw notPassed("is still open", `Run \`touchmark job close ${job}\`.`);
  if (!equalBytes(settings.digest, settingsDigest))
    throw new InputError(
      `${settings.name} differs from the settings that ${job} was started with`,
      "Give exactly the same file. Changed settings need a new test job.",
      "ATTACHMENT_MISMATCH",
    );
  const existing = await client.get(kitSettings, { version, settingsDigest });
  if (existing !== undefined)
    throw new InputError(
      "these settings are already published for this design",
      `Run \`touchmark kit show ${shortId("kit", existing)}\`.`,
      "DUPLICATE",
    );
}

async function requireOwnKit(client: WorkflowClient, id: Id<"kit">) {
  const kit = await client.require(kits, id);
  if (!equalBytes(kit.author, await client.me()))
    throw new InputError(
      `the kit belongs to ${await participantName(client, kit.author)}`,
      "Only its author can change it.",
      "NOT_YOURS",
    );
  if (kit.status !== "LIVE")
    throw new InputError("the kit is RETIRED", "A retired kit cannot change.", "WRONG_STATUS");
  return kit;
}

export async function repriceKit(
  client: WorkflowClient,
  input: { readonly kit: Id<"kit">; readonly fee: Amount },
) {
  await client.submit("kit.reprice", input, async () => {
    await requireOwnKit(client, input.kit);
    return op("kit.reprice", input);
  });
}

export async function retireKit(client: WorkflowClient, input: { readonly kit: Id<"kit"> }): Promise<void> {
  await client.submit("kit.retire", input, async () => {
    const { version } = await requireOwnKit(client, input.kit);
    await client.confirm({
      title: `Retire your kit for ${await quotedTitle(client, version)}`,
      lines: [],
      notes: ["This cannot be undone. The settings become free to use. Existing orders still pay the fee."],
    });
    return op("kit.retire", input);
  });
}
