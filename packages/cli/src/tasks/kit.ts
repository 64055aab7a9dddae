import {
  digestOfSource,
  idToText,
  type Job,
  jobs,
  type Kit,
  kits,
  publishKit,
  quotedTitle,
  repriceKit,
  resolve,
  retireKit,
  shortId,
} from "@touchmark/client";
import type { Command } from "commander";
import { fileInput } from "../common/files.ts";
import { requiredOption, subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, type Task } from "../common/task.ts";

interface PublishFlags {
  readonly settings: string;
  readonly report?: string;
  readonly fee: string;
}

export async function resolveOwnKit({ client }: Task, name: string) {
  const me = await client.me();
  const where = (it: Kit) => it.status === "LIVE" && Buffer.compare(it.author, me) === 0;
  return await resolve(client, kits, name, { where, that: "of yours that is LIVE" });
}

export function addKitTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "kit");
  addPublish(noun, sessionOf);
  addChanges(noun, sessionOf);
}

function addPublish(noun: Command, sessionOf: SessionOf): void {
  const publish = defineTask(noun, "publish <job>", {
    summary: "Publish the machine settings of a passed test job",
    details:
      "Name the job by its design's title or its id. The files are encrypted. Makers get them with a licence from you, and pay the fee for each unit made with the settings.",
    examples: ['kit publish "Wheel hub" --settings hub.ini --fee 0.20 --as mia'],
  })
    .addOption(requiredOption("--settings <file>", "The settings file that the test job was started with"))
    .addOption(requiredOption("--fee <amount>", "Your fee for each unit, in the design's currency"))
    .option("--report <file>", "Your test report");
  onWrite(publish, sessionOf, async (task, name: string, flags: PublishFlags) => {
    const { client } = task;
    const settings = await fileInput(flags.settings);
    const report = flags.report === undefined ? undefined : await fileInput(flags.report);
    const [me, digest] = [await client.me(), await digestOfSource(settings.source, client.hasher)];
    const where = (it: Job) =>
      it.type === "test" &&
      it.status !== "ABORTED" &&
      it.failed === 0 &&
      Buffer.compare(it.maker, me) === 0 &&
      Buffer.compare(it.settingsDigest, digest) === 0;
    const that = `of yours that tested ${settings.name} without failures`;
    const { id: job, record } = await resolve(client, jobs, name, { where, that });
    const { amount: fee } = await task.money(flags.fee, record.currency);
    const published = await publishKit(client, { job, settings, report, fee });
    task.done({
      message: `Published a kit for ${await quotedTitle(client, record.version)} at ${await client.money(fee, record.currency)} per unit.`,
      fields: {
        kit: idToText("kit", published.kit),
        settings: idToText("file", published.settings),
        report: published.report && idToText("file", published.report),
      },
      next: [`licence grant ${shortId("kit", published.kit)} --to MAKER`],
    });
  });
}

function addChanges(noun: Command, sessionOf: SessionOf): void {
  const reprice = defineTask(noun, "reprice <kit>", {
    summary: "Change a kit's fee for new orders",
    examples: ['kit reprice "Wheel hub" --fee 0.30 --as mia'],
  }).addOption(requiredOption("--fee <amount>", "The new fee for each unit, in the design's currency"));
  onWrite(reprice, sessionOf, async (task, name: string, flags: { readonly fee: string }) => {
    const { id: kit, record } = await resolveOwnKit(task, name);
    const { amount: fee } = await task.money(flags.fee, record.currency);
    await repriceKit(task.client, { kit, fee });
    task.done({
      message: `The kit now costs ${await task.client.money(fee, record.currency)} per unit.`,
      fields: { kit: idToText("kit", kit) },
      next: [`kit show ${shortId("kit", kit)}`],
    });
  });

  const retire = defineTask(noun, "retire <kit>", {
    summary: "Retire a kit, which makes its settings free to use",
    examples: ['kit retire "Wheel hub" --as mia'],
  });
  onWrite(retire, sessionOf, async (task, name: string) => {
    const { id: kit } = await resolveOwnKit(task, name);
    await retireKit(task.client, { kit });
    const next = [`kit show ${shortId("kit", kit)}`];
    task.done({ message: "Retired the kit.", fields: { kit: idToText("kit", kit) }, next });
  });
}
