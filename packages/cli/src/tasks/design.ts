import {
  acceptDesign,
  addDesignFile,
  appealContest,
  approveRemix,
  assignShare,
  confirmAuthorship,
  contestDesign,
  type Id,
  idToText,
  offerDesign,
  type PublishedDesign,
  pendingDesignOffer,
  publishDesign,
  quotedTitle,
  readDesignPage,
  repriceDesign,
  rescindDesignOffer,
  resolveContest,
  resolveOwnVersion,
  resolveVersion,
  retireDesign,
  reviseDesign,
  shortId,
  type Version,
} from "@touchmark/client";
import { type Command, Option } from "commander";
import { usageError } from "../common/errors.ts";
import { fileInput } from "../common/files.ts";
import { requiredOption, subcommand } from "../common/flags.ts";
import { printable } from "../common/output.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite, parsePeriod, shellQuote, type Task } from "../common/task.ts";
import { paint } from "../common/terminal.ts";
import { addDesignFlags, type DesignFlags, parseDesignFlags } from "./design-flags.ts";
import { formatGeometry, pageJson, pageLines, royaltyLines } from "./design-page.ts";

export function addDesignTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "design");
  for (const add of [
    addPublishing,
    addShow,
    addMaintenance,
    addSale,
    addOfferAnswers,
    addAuthorship,
    addContests,
  ])
    add(noun, sessionOf);
}

function addPublishing(noun: Command, sessionOf: SessionOf): void {
  const publish = defineTask(noun, "publish <file>", {
    summary: "Publish a design file in the catalogue",
    details:
      "STL and 3MF files are checked and measured. Other formats are published as they are. The file is encrypted on this computer unless the policy is open. If the command is interrupted, repeat it unchanged to resume.",
    examples: [
      'design publish hub.stl --title "Wheel hub" --price 2.50 --material PLA=10g..60g --as ada',
      'design publish hub2.stl --title "Light hub" --remix-of "Wheel hub" --price 3 --as ben',
    ],
  });
  onWrite(addDesignFlags(publish, true), sessionOf, async (task, path: string, flags: DesignFlags) => {
    const file = await fileInput(path);
    await report(task, await publishDesign(task.client, { ...(await parseDesignFlags(task, flags)), file }));
  });

  const revise = defineTask(noun, "revise <design> <file>", {
    summary: "Publish a new version of your design",
    details:
      "Flags that you leave out keep the previous version's values. Licences are for one version only.",
    examples: ['design revise "Wheel hub" hub-v2.stl --retire-previous --as ada'],
  }).option("--retire-previous", "Stop new orders of the previous version");
  type ReviseFlags = DesignFlags & { readonly retirePrevious?: boolean };
  onWrite(
    addDesignFlags(revise, false),
    sessionOf,
    async (task, name: string, path: string, flags: ReviseFlags) => {
      const file = await fileInput(path);
      const { design, currency } = (await resolveOwnVersion(task.client, name)).record;
      const options = await parseDesignFlags(task, flags, currency);
      const { retirePrevious } = flags;
      await report(task, await reviseDesign(task.client, { ...options, design, file, retirePrevious }));
    },
  );

  const addFile = defineTask(noun, "add-file <design> <file>", {
    summary: "Add the same model in another file format",
    details: "Given a file that the version already has, it stores that file again, to replace a lost copy.",
    examples: ['design add-file "Wheel hub" hub.step --as ada'],
  });
  onWrite(addFile, sessionOf, async (task, name: string, path: string) => {
    const file = await fileInput(path);
    const { id: version } = await resolveOwnVersion(task.client, name);
    const added = await addDesignFile(task.client, { version, file });
    task.done({
      message: `Added ${file.name} to ${await quotedTitle(task.client, version)}.`,
      fields: { file: idToText("file", added.file) },
      next: [`design show ${shortId("vers", version)}`],
    });
  });
}

async function report(task: Task, { design, version, file, metadata }: PublishedDesign): Promise<void> {
  const page = await readDesignPage(task.client, version);
  const { seq } = page.version;
  const readable = async () => ({
    size: formatGeometry(metadata),
    royalties: (await royaltyLines(task.client, page)).join(", ") || "none",
  });
  task.done({
    message: `Published ${seq === 1 ? "" : `version ${seq} of `}${JSON.stringify(metadata.title)}.`,
    fields: {
      design: idToText("dsgn", design),
      version: idToText("vers", version),
      file: idToText("file", file),
      ...(task.session.isJson ? { geometry: metadata.geometry } : await readable()),
    },
    next: [`design show ${shellQuote(metadata.title)}`, "search --makers"],
  });
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineTask(noun, "show <design>", {
    summary: "Show a design's catalogue page",
    details:
      "Give a title, or the id of a design or a version. Everything shown is verified against the genesis.",
    examples: ['design show "Wheel hub"'],
  });
  onRead(show, sessionOf, async (task, name: string) => {
    const { id } = await resolveVersion(task.client, name);
    const page = await readDesignPage(task.client, id);
    const { io, isJson } = task.session;
    if (isJson) return task.out.record({ ...pageJson(id, page), isProven: true });
    const lines = await pageLines(task.client, id, page);
    io.out(`${paint(io, "bold", printable(page.metadata?.title ?? shortId("vers", id)))}\n`);
    task.out.note(...lines);
    task.out.verification(true);
    if (page.version.status === "LIVE")
      task.hint(`order place ${shortId("vers", id)} --maker MAKER --qty 1 --due 14d`);
  });
}

function addMaintenance(noun: Command, sessionOf: SessionOf): void {
  const reprice = defineTask(noun, "reprice <design>", {
    summary: "Change the royalty per unit for new orders",
    examples: ['design reprice "Wheel hub" --price 3 --as ada'],
  }).addOption(requiredOption("--price <amount>", "The new royalty for each unit, in the design's currency"));
  onWrite(reprice, sessionOf, async (task, name: string, flags: { readonly price: string }) => {
    const { client } = task;
    const { id: version, record } = await resolveOwnVersion(client, name);
    const { amount: price } = await task.money(flags.price, record.currency);
    await repriceDesign(client, { version, price });
    const message = `${await quotedTitle(client, version)} now costs ${await client.money(price, record.currency)} per unit.`;
    doneWith(task, version, message);
  });

  const retire = defineTask(noun, "retire <design>", {
    summary: "Stop new orders and remixes of a version, permanently",
    examples: ['design retire "Wheel hub" --as ada'],
  });
  onWrite(retire, sessionOf, async (task, name: string) => {
    const { id: version, record } = await resolveOwnVersion(task.client, name);
    await retireDesign(task.client, { version });
    doneWith(task, version, `Retired version ${record.seq} of ${await quotedTitle(task.client, version)}.`);
  });

  const approve = defineTask(noun, "approve-remix <design>", {
    summary: "Let a designer remix a design that was published with --remix approval",
    examples: ['design approve-remix "Wheel hub" --designer ben --as ada'],
  }).addOption(requiredOption("--designer <participant>", "The designer who may remix it"));
  onWrite(approve, sessionOf, async (task, name: string, flags: { readonly designer: string }) => {
    const { id: version } = await resolveOwnVersion(task.client, name);
    await approveRemix(task.client, { version, designer: await task.participant(flags.designer) });
    const message = `${flags.designer} may now remix ${await quotedTitle(task.client, version)}.`;
    doneWith(
      task,
      version,
      message,
      `design publish FILE --remix-of ${shortId("vers", version)} --price PRICE`,
    );
  });

  const assign = defineTask(noun, "assign <design>", {
    summary: "Give your share of a version's royalties to another participant",
    examples: ['design assign "Wheel hub" --to ben --as ada'],
  }).addOption(requiredOption("--to <participant>", "The receiver of your future royalties"));
  onWrite(assign, sessionOf, async (task, name: string, flags: { readonly to: string }) => {
    const me = await task.client.me();
    const where = ({ authors }: Version) => authors.some((it) => Buffer.compare(it.payee, me) === 0);
    const { id: version } = await resolveVersion(task.client, name, {
      where,
      that: "that you have a share of",
    });
    await assignShare(task.client, { version, to: await task.participant(flags.to) });
    doneWith(
      task,
      version,
      `Assigned your share of ${await quotedTitle(task.client, version)} to ${flags.to}.`,
    );
  });
}

function doneWith(task: Task, version: Id<"vers">, message: string, next?: string): void {
  task.done({
    message,
    fields: { version: idToText("vers", version) },
    next: [next ?? `design show ${shortId("vers", version)}`],
  });
}

interface OfferFlags {
  readonly to: string;
  readonly price: string;
  readonly currency?: string;
  readonly valid: string;
  readonly shareKeys?: true;
}

function addSale(noun: Command, sessionOf: SessionOf): void {
  const offer = defineTask(noun, "offer <design>", {
    summary: "Offer to sell a design with all its versions",
    details:
      "The buyer gets the keys of the encrypted files only after paying, unless you pass --share-keys. The authors keep their royalty shares. To hand over yours, also run `design assign`.",
    examples: ['design offer "Wheel hub" --to ben --price 500 --as ada'],
  })
    .addOption(requiredOption("--to <participant>", "The buyer"))
    .addOption(requiredOption("--price <amount>", "What the buyer pays, or 0 for a gift"))
    .option("--currency <code>", "The currency of the price (default: the design's)")
    .option("--valid <duration>", "How long the buyer can accept", "7d")
    .option("--share-keys", "Let the buyer check the files first. It can then read them without paying");
  onWrite(offer, sessionOf, async (task, name: string, flags: OfferFlags) => {
    const validFor = parsePeriod("--valid", flags.valid);
    const { id, record } = await resolveOwnVersion(task.client, name);
    const { amount, currency } = await task.money(flags.price, flags.currency ?? record.currency);
    const price = amount === 0 ? undefined : { amount, currency: currency.code };
    await offerDesign(task.client, {
      design: record.design,
      to: await task.participant(flags.to),
      price,
      validFor,
      sharesKeys: flags.shareKeys,
    });
    const message = `Offered ${await quotedTitle(task.client, id)} to ${flags.to}.`;
    doneWith(
      task,
      id,
      message,
      `design accept ${shortId("dsgn", record.design)} --as ${shellQuote(flags.to)}`,
    );
  });
}

function addOfferAnswers(noun: Command, sessionOf: SessionOf): void {
  const resolveOffered = ({ client }: Task, name: string) =>
    resolveVersion(client, name, {
      where: async ({ design }) => (await pendingDesignOffer(client, design)) !== undefined,
      that: "that is on offer",
    });

  const accept = defineTask(noun, "accept <design>", {
    summary: "Buy a design that was offered to you",
    details:
      "The command first decrypts each of the design's files with the key that the seller shared, and stops if it cannot. After the purchase, it makes your own copy of each key.",
    examples: ['design accept "Wheel hub" --as ben'],
  }).option("--unchecked", "Buy without checking the files. You get no refund if one is unusable");
  onWrite(accept, sessionOf, async (task, name: string, flags: { readonly unchecked?: true }) => {
    const { id, record } = await resolveOffered(task, name);
    await acceptDesign(task.client, { design: record.design, isUnchecked: flags.unchecked });
    doneWith(task, id, `You now own ${await quotedTitle(task.client, id)}.`);
  });

  const rescind = defineTask(noun, "rescind <design>", {
    summary: "Withdraw or decline an offer of a design",
    examples: ['design rescind "Wheel hub" --as ada'],
  });
  onWrite(rescind, sessionOf, async (task, name: string) => {
    const { id, record } = await resolveOffered(task, name);
    await rescindDesignOffer(task.client, { design: record.design });
    doneWith(task, id, `Ended the offer of ${await quotedTitle(task.client, id)}.`);
  });
}

interface ResolveFlags {
  readonly uphold?: boolean;
  readonly dismiss?: boolean;
  readonly reasons: string;
}

const CONTESTED = { where: (it: Version) => it.status === "CONTESTED", that: "that is contested" };

function addAuthorship(noun: Command, sessionOf: SessionOf): void {
  const confirm = defineTask(noun, "confirm <design>", {
    summary: "Agree to be shown as an author of a version that names you",
    details: "You receive your royalties without this, but passports do not name you.",
    examples: ['design confirm "Wheel hub" --as ben'],
  });
  onWrite(confirm, sessionOf, async (task, name: string) => {
    const { id: version } = await resolveVersion(task.client, name);
    await confirmAuthorship(task.client, { version });
    doneWith(task, version, `You are now shown as an author of ${await quotedTitle(task.client, version)}.`);
  });
  const appeal = defineTask(noun, "appeal <design>", {
    summary: "Take the ruling on a contest to a second arbiter",
    details:
      "The side that lost can appeal once, before the ruling takes effect. If no second arbiter decides, the first ruling stands. Leave out --reasons if you cannot store a file, for example while you are suspended.",
    examples: ['design appeal "Wheel hub" --reasons appeal.pdf --as ada'],
  }).option("--reasons <file>", "Your reasons, which the other side and the arbiter can read");
  onWrite(appeal, sessionOf, async (task, name: string, flags: { readonly reasons?: string }) => {
    const reasons = flags.reasons === undefined ? undefined : await fileInput(flags.reasons);
    const { id: version } = await resolveVersion(task.client, name, CONTESTED);
    await appealContest(task.client, { version, reasons });
    doneWith(
      task,
      version,
      "Appealed the ruling. It stands unless a second arbiter reverses it.",
      `arbiter show ${shortId("vers", version)}`,
    );
  });
}

function addContests(noun: Command, sessionOf: SessionOf): void {
  const contest = defineTask(noun, "contest <design>", {
    summary: "Claim that you are the real author of a design",
    details: "You deposit a bond. The design's royalties are withheld until an arbiter decides.",
    examples: ['design contest "Wheel hub" --evidence drawings.pdf --as ben'],
  }).addOption(
    requiredOption("--evidence <file>", "Your evidence, which the arbiter and the owner can read"),
  );
  onWrite(contest, sessionOf, async (task, name: string, flags: { readonly evidence: string }) => {
    const { client } = task;
    const evidence = await fileInput(flags.evidence);
    const { id: version } = await resolveVersion(client, name);
    const opened = await contestDesign(client, { version, evidence });
    task.done({
      message: `Contested ${await quotedTitle(client, version)}. An arbiter will be drawn.`,
      fields: {
        version: idToText("vers", version),
        evidence: idToText("file", opened.evidence),
      },
      next: [`design show ${shortId("vers", version)}`],
    });
  });

  const resolve = defineTask(noun, "resolve <design>", {
    summary: "Decide a contest, as its arbiter",
    details:
      "`design show` names the evidence, and `file get` fetches it. Ask the owner for a grant of the design file. You may rule against an owner who declines.",
    examples: ['design resolve "Wheel hub" --dismiss --reasons decision.pdf --as arbiter'],
  })
    .addOption(new Option("--uphold", "The contester is the real author").conflicts("dismiss"))
    .option("--dismiss", "The authors on record are the real authors")
    .addOption(requiredOption("--reasons <file>", "Your reasons, which both sides can read"));
  onWrite(resolve, sessionOf, async (task, name: string, flags: ResolveFlags) => {
    if (flags.uphold === flags.dismiss) throw usageError("no decision given", "Add --uphold or --dismiss.");
    const reasons = await fileInput(flags.reasons);
    const { id: version } = await resolveVersion(task.client, name, CONTESTED);
    const upheld = flags.uphold === true;
    const stored = await resolveContest(task.client, { version, upheld, reasons });
    task.done({
      message: `${upheld ? "Upheld" : "Dismissed"} the contest of ${await quotedTitle(task.client, version)}.`,
      fields: { version: idToText("vers", version), reasons: idToText("file", stored.reasons) },
      next: [`design show ${shortId("vers", version)}`],
    });
  });
}
