import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import type { Version } from "@touchmark/state";
import { pendingDesignOffer, quotedTitle, resolveOwnVersion, resolveVersion } from "@touchmark/tasks";
import {
  acceptDesign,
  addDesignFile,
  appealContest,
  approveRemix,
  assignShare,
  confirmAuthorship,
  contestDesign,
  offerDesign,
  type PublishedDesign,
  publishDesign,
  readDesignPage,
  repriceDesign,
  rescindDesignOffer,
  resolveContest,
  retireDesign,
  reviseDesign,
} from "@touchmark/tasks/designs";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onRead, onWrite, parsePeriod } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { usageError } from "../terminal/errors.ts";
import { fileInput } from "../terminal/files.ts";
import { requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { printable } from "../terminal/output.ts";
import { paint } from "../terminal/terminal.ts";
import { addDesignFlags, type DesignFlags, parseDesignFlags } from "./design-flags.ts";
import { formatGeometry, pageJson, pageLines, royaltyLines } from "./design-page.ts";

export function addDesignCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "design");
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
  const publish = defineCommand(noun, "publish <file>", {
    summary: "Publish a design file in the catalogue",
    details:
      "STL and 3MF files are checked and measured. Other formats are published as they are. The file is encrypted on this computer unless the policy is open. If the command is interrupted, repeat it unchanged to resume.",
    examples: [
      'design create hub.stl --title "Wheel hub" --price 2.50 --material PLA=10g..60g --as ada',
      'design create hub2.stl --title "Light hub" --remix-of "Wheel hub" --price 3 --as ben',
    ],
  });
  onWrite(addDesignFlags(publish, true), sessionOf, async (cli, path: string, flags: DesignFlags) => {
    const file = await fileInput(path);
    await report(cli, await publishDesign(cli.client, { ...(await parseDesignFlags(cli, flags)), file }));
  });

  const revise = defineCommand(noun, "revise <design> <file>", {
    summary: "Publish a new version of your design",
    details:
      "Flags that you leave out keep the previous version's values. Licences are for one version only.",
    examples: ['design revise "Wheel hub" hub-v2.stl --retire-previous --as ada'],
  }).option("--retire-previous", "Stop new orders of the previous version");
  type ReviseFlags = DesignFlags & { readonly retirePrevious?: boolean };
  onWrite(
    addDesignFlags(revise, false),
    sessionOf,
    async (cli, name: string, path: string, flags: ReviseFlags) => {
      const file = await fileInput(path);
      const { design, currency } = (await resolveOwnVersion(cli.client, name)).record;
      const options = await parseDesignFlags(cli, flags, currency);
      const { retirePrevious } = flags;
      await report(cli, await reviseDesign(cli.client, { ...options, design, file, retirePrevious }));
    },
  );

  const addFile = defineCommand(noun, "add-file <design> <file>", {
    summary: "Add the same model in another file format",
    details: "Given a file that the version already has, it stores that file again, to replace a lost copy.",
    examples: ['design add-file "Wheel hub" hub.step --as ada'],
  });
  onWrite(addFile, sessionOf, async (cli, name: string, path: string) => {
    const file = await fileInput(path);
    const { id: version } = await resolveOwnVersion(cli.client, name);
    const added = await addDesignFile(cli.client, { version, file });
    cli.done({
      message: `Added ${file.name} to ${await quotedTitle(cli.client, version)}.`,
      fields: { file: idToText("file", added.file) },
      next: [`design show ${shortId("vers", version)}`],
    });
  });
}

async function report(cli: Invocation, { design, version, file, metadata }: PublishedDesign): Promise<void> {
  const page = await readDesignPage(cli.client, version);
  const { seq } = page.version;
  const readable = async () => ({
    size: formatGeometry(metadata),
    royalties: (await royaltyLines(cli.client, page)).join(", ") || "none",
  });
  cli.done({
    message: `Published ${seq === 1 ? "" : `version ${seq} of `}${JSON.stringify(metadata.title)}.`,
    fields: {
      design: idToText("dsgn", design),
      version: idToText("vers", version),
      file: idToText("file", file),
      ...(cli.session.isJson ? { geometry: metadata.geometry } : await readable()),
    },
    next: [`design show ${shellQuote(metadata.title)}`, "search --makers"],
  });
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineCommand(noun, "show <design>", {
    summary: "Show a design's catalogue page",
    details:
      "Give a title, or the id of a design or a version. Everything shown is verified against the genesis.",
    examples: ['design show "Wheel hub"'],
  });
  onRead(show, sessionOf, async (cli, name: string) => {
    const { id } = await resolveVersion(cli.client, name);
    const page = await readDesignPage(cli.client, id);
    const { io, isJson } = cli.session;
    if (isJson) return cli.out.record({ ...pageJson(id, page), isProven: true });
    const lines = await pageLines(cli.client, id, page);
    io.out(`${paint(io, "bold", printable(page.metadata?.title ?? shortId("vers", id)))}\n`);
    cli.out.note(...lines);
    cli.out.verification(true);
    if (page.version.status === "LIVE")
      cli.hint(`order create ${shortId("vers", id)} --maker MAKER --qty 1 --due 14d`);
  });
}

function addMaintenance(noun: Command, sessionOf: SessionOf): void {
  const reprice = defineCommand(noun, "reprice <design>", {
    summary: "Change the royalty per unit for new orders",
    examples: ['design reprice "Wheel hub" --price 3 --as ada'],
  }).addOption(requiredOption("--price <amount>", "The new royalty for each unit, in the design's currency"));
  onWrite(reprice, sessionOf, async (cli, name: string, flags: { readonly price: string }) => {
    const { client } = cli;
    const { id: version, record } = await resolveOwnVersion(client, name);
    const { amount: price } = await cli.money(flags.price, record.currency);
    await repriceDesign(client, { version, price });
    const message = `${await quotedTitle(client, version)} now costs ${await client.money(price, record.currency)} per unit.`;
    doneWith(cli, version, message);
  });

  const retire = defineCommand(noun, "retire <design>", {
    summary: "Stop new orders and remixes of a version, permanently",
    examples: ['design retire "Wheel hub" --as ada'],
  });
  onWrite(retire, sessionOf, async (cli, name: string) => {
    const { id: version, record } = await resolveOwnVersion(cli.client, name);
    await retireDesign(cli.client, { version });
    doneWith(cli, version, `Retired version ${record.seq} of ${await quotedTitle(cli.client, version)}.`);
  });

  const approve = defineCommand(noun, "approve-remix <design>", {
    summary: "Let a designer remix a design that was published with --remix approval",
    examples: ['design approve-remix "Wheel hub" --designer ben --as ada'],
  }).addOption(requiredOption("--designer <participant>", "The designer who may remix it"));
  onWrite(approve, sessionOf, async (cli, name: string, flags: { readonly designer: string }) => {
    const { id: version } = await resolveOwnVersion(cli.client, name);
    await approveRemix(cli.client, { version, designer: await cli.participant(flags.designer) });
    const message = `${flags.designer} may now remix ${await quotedTitle(cli.client, version)}.`;
    doneWith(
      cli,
      version,
      message,
      `design create FILE --remix-of ${shortId("vers", version)} --price PRICE`,
    );
  });

  const assign = defineCommand(noun, "assign <design>", {
    summary: "Give your share of a version's royalties to another participant",
    examples: ['design assign "Wheel hub" --to ben --as ada'],
  }).addOption(requiredOption("--to <participant>", "The receiver of your future royalties"));
  onWrite(assign, sessionOf, async (cli, name: string, flags: { readonly to: string }) => {
    const me = await cli.client.me();
    const where = ({ authors }: Version) => authors.some((it) => Buffer.compare(it.payee, me) === 0);
    const { id: version } = await resolveVersion(cli.client, name, {
      where,
      that: "that you have a share of",
    });
    await assignShare(cli.client, { version, to: await cli.participant(flags.to) });
    doneWith(
      cli,
      version,
      `Assigned your share of ${await quotedTitle(cli.client, version)} to ${flags.to}.`,
    );
  });
}

function doneWith(cli: Invocation, version: Id<"vers">, message: string, next?: string): void {
  cli.done({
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
  const offer = defineCommand(noun, "offer <design>", {
    summary: "Offer to sell a design with all its versions",
    details:
      "The buyer gets the keys of the encrypted files only after paying, unless you pass --share-keys. The authors keep their royalty shares. To hand over yours, also run `design assign`.",
    examples: ['design sale create "Wheel hub" --to ben --price 500 --as ada'],
  })
    .addOption(requiredOption("--to <participant>", "The buyer"))
    .addOption(requiredOption("--price <amount>", "What the buyer pays, or 0 for a gift"))
    .option("--currency <code>", "The currency of the price (default: the design's)")
    .option("--valid <duration>", "How long the buyer can accept", "7d")
    .option("--share-keys", "Let the buyer check the files first. It can then read them without paying");
  onWrite(offer, sessionOf, async (cli, name: string, flags: OfferFlags) => {
    const validFor = parsePeriod("--valid", flags.valid);
    const { id, record } = await resolveOwnVersion(cli.client, name);
    const { amount, currency } = await cli.money(flags.price, flags.currency ?? record.currency);
    const price = amount === 0 ? undefined : { amount, currency: currency.code };
    await offerDesign(cli.client, {
      design: record.design,
      to: await cli.participant(flags.to),
      price,
      validFor,
      sharesKeys: flags.shareKeys,
    });
    const message = `Offered ${await quotedTitle(cli.client, id)} to ${flags.to}.`;
    doneWith(
      cli,
      id,
      message,
      `design sale accept ${shortId("dsgn", record.design)} --as ${shellQuote(flags.to)}`,
    );
  });
}

function addOfferAnswers(noun: Command, sessionOf: SessionOf): void {
  const resolveOffered = ({ client }: Invocation, name: string) =>
    resolveVersion(client, name, {
      where: async ({ design }) => (await pendingDesignOffer(client, design)) !== undefined,
      that: "that is on offer",
    });

  const accept = defineCommand(noun, "accept <design>", {
    summary: "Buy a design that was offered to you",
    details:
      "The command first decrypts each of the design's files with the key that the seller shared, and stops if it cannot. After the purchase, it makes your own copy of each key.",
    examples: ['design sale accept "Wheel hub" --as ben'],
  }).option("--unchecked", "Buy without checking the files. You get no refund if one is unusable");
  onWrite(accept, sessionOf, async (cli, name: string, flags: { readonly unchecked?: true }) => {
    const { id, record } = await resolveOffered(cli, name);
    await acceptDesign(cli.client, { design: record.design, isUnchecked: flags.unchecked });
    doneWith(cli, id, `You now own ${await quotedTitle(cli.client, id)}.`);
  });

  const rescind = defineCommand(noun, "rescind <design>", {
    summary: "Withdraw or decline an offer of a design",
    examples: ['design sale cancel "Wheel hub" --as ada'],
  });
  onWrite(rescind, sessionOf, async (cli, name: string) => {
    const { id, record } = await resolveOffered(cli, name);
    await rescindDesignOffer(cli.client, { design: record.design });
    doneWith(cli, id, `Ended the offer of ${await quotedTitle(cli.client, id)}.`);
  });
}

interface ResolveFlags {
  readonly uphold?: boolean;
  readonly dismiss?: boolean;
  readonly reasons: string;
}

const CONTESTED = { where: (it: Version) => it.status === "CONTESTED", that: "that is contested" };

function addAuthorship(noun: Command, sessionOf: SessionOf): void {
  const confirm = defineCommand(noun, "confirm <design>", {
    summary: "Agree to be shown as an author of a version that names you",
    details: "You receive your royalties without this, but passports do not name you.",
    examples: ['design confirm "Wheel hub" --as ben'],
  });
  onWrite(confirm, sessionOf, async (cli, name: string) => {
    const { id: version } = await resolveVersion(cli.client, name);
    await confirmAuthorship(cli.client, { version });
    doneWith(cli, version, `You are now shown as an author of ${await quotedTitle(cli.client, version)}.`);
  });
  const appeal = defineCommand(noun, "appeal <design>", {
    summary: "Take the ruling on a contest to a second arbiter",
    details:
      "The side that lost can appeal once, before the ruling takes effect. If no second arbiter decides, the first ruling stands. Leave out --reasons if you cannot store a file, for example while you are suspended.",
    examples: ['design contest appeal "Wheel hub" --reasons appeal.pdf --as ada'],
  }).option("--reasons <file>", "Your reasons, which the other side and the arbiter can read");
  onWrite(appeal, sessionOf, async (cli, name: string, flags: { readonly reasons?: string }) => {
    const reasons = flags.reasons === undefined ? undefined : await fileInput(flags.reasons);
    const { id: version } = await resolveVersion(cli.client, name, CONTESTED);
    await appealContest(cli.client, { version, reasons });
    doneWith(
      cli,
      version,
      "Appealed the ruling. It stands unless a second arbiter reverses it.",
      `governance arbiter show ${shortId("vers", version)}`,
    );
  });
}

function addContests(noun: Command, sessionOf: SessionOf): void {
  const contest = defineCommand(noun, "contest <design>", {
    summary: "Claim that you are the real author of a design",
    details: "You deposit a bond. The design's royalties are withheld until an arbiter decides.",
    examples: ['design contest create "Wheel hub" --evidence drawings.pdf --as ben'],
  }).addOption(
    requiredOption("--evidence <file>", "Your evidence, which the arbiter and the owner can read"),
  );
  onWrite(contest, sessionOf, async (cli, name: string, flags: { readonly evidence: string }) => {
    const { client } = cli;
    const evidence = await fileInput(flags.evidence);
    const { id: version } = await resolveVersion(client, name);
    const opened = await contestDesign(client, { version, evidence });
    cli.done({
      message: `Contested ${await quotedTitle(client, version)}. An arbiter will be drawn.`,
      fields: {
        version: idToText("vers", version),
        evidence: idToText("file", opened.evidence),
      },
      next: [`design show ${shortId("vers", version)}`],
    });
  });

  const resolve = defineCommand(noun, "resolve <design>", {
    summary: "Decide a contest, as its arbiter",
    details:
      "`design show` names the evidence, and `file download` fetches it. Ask the owner for a grant of the design file. You may rule against an owner who declines.",
    examples: ['design contest rule "Wheel hub" --dismiss --reasons decision.pdf --as arbiter'],
  })
    .addOption(new Option("--uphold", "The contester is the real author").conflicts("dismiss"))
    .option("--dismiss", "The authors on record are the real authors")
    .addOption(requiredOption("--reasons <file>", "Your reasons, which both sides can read"));
  onWrite(resolve, sessionOf, async (cli, name: string, flags: ResolveFlags) => {
    if (flags.uphold === flags.dismiss) throw usageError("no decision given", "Add --uphold or --dismiss.");
    const reasons = await fileInput(flags.reasons);
    const { id: version } = await resolveVersion(cli.client, name, CONTESTED);
    const upheld = flags.uphold === true;
    const stored = await resolveContest(cli.client, { version, upheld, reasons });
    cli.done({
      message: `${upheld ? "Upheld" : "Dismissed"} the contest of ${await quotedTitle(cli.client, version)}.`,
      fields: { version: idToText("vers", version), reasons: idToText("file", stored.reasons) },
      next: [`design show ${shortId("vers", version)}`],
    });
  });
}
