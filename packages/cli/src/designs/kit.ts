import { digestOfSource } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type Job, jobs, type Kit, kits } from "@touchmark/state";
import { quotedTitle, resolve } from "@touchmark/tasks";
import { publishKit, repriceKit, retireKit } from "@touchmark/tasks/designs";
import type { Command } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { fileInput } from "../terminal/files.ts";
import { requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

interface PublishFlags {
  readonly settings: string;
  readonly report?: string;
  readonly fee: string;
}

export async function resolveOwnKit({ client }: Invocation, name: string) {
  const me = await client.me();
  const where = (it: Kit) => it.status === "LIVE" && Buffer.compare(it.author, me) === 0;
  return await resolve(client, kits, name, { where, that: "of yours that is LIVE" });
}

export function addKitCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "design kit");
  addPublish(noun, sessionOf);
  addChanges(noun, sessionOf);
}

function addPublish(noun: Command, sessionOf: SessionOf): void {
  const publish = defineCommand(noun, "publish <job>", {
    summary: "Publish the machine settings of a passed test job",
    details:
      "Name the job by its design's title or its id. The files are encrypted. Makers get them with a licence from you, and pay the fee for each unit made with the settings.",
    examples: ['design kit create "Wheel hub" --settings hub.ini --fee 0.20 --as mia'],
  })
    .addOption(requiredOption("--settings <file>", "The settings file that the test job was started with"))
    .addOption(requiredOption("--fee <amount>", "Your fee for each unit, in the design's currency"))
    .option("--report <file>", "Your test report");
  onWrite(publish, sessionOf, async (cli, name: string, flags: PublishFlags) => {
    const { client } = cli;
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
    const { amount: fee } = await cli.money(flags.fee, record.currency);
    const published = await publishKit(client, { job, settings, report, fee });
    cli.done({
      message: `Published a kit for ${await quotedTitle(client, record.version)} at ${await client.money(fee, record.currency)} per unit.`,
      fields: {
        kit: idToText("kit", published.kit),
        settings: idToText("file", published.settings),
        report: published.report && idToText("file", published.report),
      },
      next: [`design licence grant ${shortId("kit", published.kit)} --to MAKER`],
    });
  });
}

function addChanges(noun: Command, sessionOf: SessionOf): void {
  const reprice = defineCommand(noun, "reprice <kit>", {
    summary: "Change a kit's fee for new orders",
    examples: ['design kit reprice "Wheel hub" --fee 0.30 --as mia'],
  }).addOption(requiredOption("--fee <amount>", "The new fee for each unit, in the design's currency"));
  onWrite(reprice, sessionOf, async (cli, name: string, flags: { readonly fee: string }) => {
    const { id: kit, record } = await resolveOwnKit(cli, name);
    const { amount: fee } = await cli.money(flags.fee, record.currency);
    await repriceKit(cli.client, { kit, fee });
    cli.done({
      message: `The kit now costs ${await cli.client.money(fee, record.currency)} per unit.`,
      fields: { kit: idToText("kit", kit) },
      next: [`design kit show ${shortId("kit", kit)}`],
    });
  });

  const retire = defineCommand(noun, "retire <kit>", {
    summary: "Retire a kit, which makes its settings free to use",
    examples: ['design kit retire "Wheel hub" --as mia'],
  });
  onWrite(retire, sessionOf, async (cli, name: string) => {
    const { id: kit } = await resolveOwnKit(cli, name);
    await retireKit(cli.client, { kit });
    const next = [`design kit show ${shortId("kit", kit)}`];
    cli.done({ message: "Retired the kit.", fields: { kit: idToText("kit", kit) }, next });
  });
}
