/** Commands with which an owner controls a file, and a licence holder or arbiter settles a challenge. */

import { bytesSource, type FileInput } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { fileRequests, standards } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import {
  challengeFile,
  grantFile,
  reencryptAllFiles,
  reencryptFile,
  rekeyAllFiles,
  rekeyFile,
  removeFile,
  resolveFile,
  restrictFile,
  revokeFileGrant,
  ruleOnFile,
  setFileFee,
} from "@touchmark/tasks/files";
import type { Command } from "commander";
import { type CommandHelp, defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { fileInput } from "../terminal/files.ts";
import { group } from "../terminal/groups.ts";

export interface FileFlags {
  readonly kit?: true;
}

/** Adds a command whose first argument is a file's id or a design's title. */
export function defineFileTask(file: Command, usage: string, help: CommandHelp): Command {
  return defineCommand(file, usage, help).option("--kit", "Use the settings file of the design's kit");
}

export function findFile({ client }: Invocation, text: string, { kit }: FileFlags): Promise<Id<"file">> {
  return resolveFile(client, { text, isKit: kit });
}

function finish(cli: Invocation, file: Id<"file">, message: string): void {
  cli.done({
    message,
    fields: { file: idToText("file", file) },
    next: [`file show ${shortId("file", file)}`],
  });
}

function addGrants(parent: Command, sessionOf: SessionOf): void {
  const grant = defineFileTask(parent, "grant <file> <participant...>", {
    summary: "Let participants read your encrypted file",
    details: "They need no licence and pay no fee.",
    examples: ['file grant "Wheel hub" ivo --as ada'],
  });
  onWrite(grant, sessionOf, async (cli, text: string, names: readonly string[], flags: FileFlags) => {
    const file = await findFile(cli, text, flags);
    await grantFile(cli.client, {
      file,
      readers: await Promise.all(names.map((it) => cli.participant(it))),
    });
    finish(cli, file, `${names.join(", ")} can now read the file.`);
  });
  const revoke = defineFileTask(parent, "revoke <file> <participant>", {
    summary: "End a participant's grant",
    details: "The participant keeps any copy that it has already decrypted.",
    examples: ['file revoke "Wheel hub" ivo --as ada'],
  });
  onWrite(revoke, sessionOf, async (cli, text: string, name: string, flags: FileFlags) => {
    const file = await findFile(cli, text, flags);
    await revokeFileGrant(cli.client, { file, grantee: await cli.participant(name) });
    finish(cli, file, `Revoked the grant of ${name}.`);
  });
}

interface RestrictFlags extends FileFlags {
  readonly makers?: string;
  readonly machines?: string;
  readonly none?: true;
}

function addRestrict(parent: Command, sessionOf: SessionOf): void {
  const command = defineFileTask(parent, "restrict <file>", {
    summary: "Require a certificate from licence holders",
    examples: [
      'file restrict "Wheel hub" --makers DEV-1 --as ada',
      'file restrict "Wheel hub" --none --as ada',
    ],
  })
    .option("--makers <standard>", "Only makers that have a machine certified to this standard")
    .option(
      "--machines <standard>",
      "Only the certified machines themselves, with the key in their certificate",
    )
    .option("--none", "Lift the restriction");
  onWrite(command, sessionOf, async (cli, text: string, flags: RestrictFlags) => {
    const { makers, machines, none } = flags;
    if ([makers, machines, none].filter((it) => it !== undefined).length !== 1)
      throw usageError("choose one restriction", "Pass --makers STANDARD, --machines STANDARD or --none.");
    const file = await findFile(cli, text, flags);
    const code = makers ?? machines;
    const standard = code === undefined ? undefined : await resolve(cli.client, standards, code);
    const kind = makers === undefined ? "machine" : "certificate";
    await restrictFile(cli.client, { file, restriction: standard && { kind, standard: standard.id } });
    const who = makers === undefined ? "machines" : "makers with a machine";
    const limited = `Licences now open the file only to ${who} certified to ${standard?.record.code}.`;
    finish(cli, file, standard === undefined ? "Every licence holder can now read the file." : limited);
  });
}

function addFee(parent: Command, sessionOf: SessionOf): void {
  const command = defineFileTask(parent, "fee <file> <amount>", {
    summary: "Set the fee that a licence holder pays once to read the file",
    details: "An amount of 0 removes the fee. You receive a fee when its challenge period ends.",
    examples: ['file fee "Wheel hub" 5.00 --as ada'],
  }).option("--currency <code>", "Currency of the fee (default: the network's only one)");
  onWrite(
    command,
    sessionOf,
    async (cli, text: string, price: string, flags: FileFlags & { readonly currency?: string }) => {
      const file = await findFile(cli, text, flags);
      const { amount, currency } = await cli.money(price, flags.currency);
      await setFileFee(cli.client, { file, amount, currency: currency.code });
      const fee = await cli.client.money(amount, currency.code);
      finish(cli, file, amount === 0 ? "Removed the access fee." : `The access fee is now ${fee}.`);
    },
  );
}

interface AllFilesFlags extends FileFlags {
  readonly all?: true;
}

function requireFileOrAll(text: string | undefined, { all }: AllFilesFlags): void {
  if ((text === undefined) === (all === undefined))
    throw usageError("choose the files", "Name one file, or pass --all.");
}

function addRekey(parent: Command, sessionOf: SessionOf): void {
  const command = defineFileTask(parent, "rekey [file]", {
    summary: "Share the keys of your files among the current validators",
    details:
      "Run this after validators have left, or after you have replaced your key. It uses your own copy of each key, so it needs none of the former custodians. The file keys stay the same: after a leak, use `file reencrypt`.",
    examples: ["file rekey --all --as ada", 'file rekey "Wheel hub" --as ada'],
  }).option("--all", "Rekey every file of yours that needs it");
  onWrite(command, sessionOf, async (cli, text: string | undefined, flags: AllFilesFlags) => {
    requireFileOrAll(text, flags);
    if (text === undefined) {
      const { files, rekeyed } = await rekeyAllFiles(cli.client);
      return cli.done({
        message: "The current validators hold the keys of your files.",
        fields: { files, rekeyed },
      });
    }
    const file = await findFile(cli, text, flags);
    const { threshold, custodians } = await rekeyFile(cli.client, { file });
    finish(cli, file, `Shared the key again. Reading needs ${threshold} of ${custodians.length} custodians.`);
  });
}

function addMaintenance(parent: Command, sessionOf: SessionOf): void {
  const reencrypt = defineFileTask(parent, "reencrypt [file]", {
    summary: "Encrypt a file again under a new key",
    details:
      "Run this after a key has leaked. The file keeps its id and its readers, and nodes delete the old bytes. Anyone who kept those bytes and can get their key, such as former custodians, can still read them.",
    examples: ["file reencrypt --all --as ada", 'file reencrypt "Wheel hub" --as ada'],
  }).option("--all", "Give every encrypted file of yours a new key");
  onWrite(reencrypt, sessionOf, async (cli, text: string | undefined, flags: AllFilesFlags) => {
    requireFileOrAll(text, flags);
    const limit = "Anyone who kept the old bytes and their key can still read them.";
    if (text === undefined) {
      const fields = await reencryptAllFiles(cli.client);
      return cli.done({ message: `Encrypted your files under new keys. ${limit}`, fields });
    }
    const file = await findFile(cli, text, flags);
    await reencryptFile(cli.client, { file });
    finish(cli, file, `Encrypted the file under a new key. ${limit}`);
  });
  const remove = defineCommand(parent, "remove <file>", {
    summary: "Delete a file from every node, and free its storage quota",
    examples: ["file remove file1… --as ada"],
  });
  onWrite(remove, sessionOf, async (cli, text: string) => {
    const file = await findFile(cli, text, {});
    await removeFile(cli.client, { file });
    cli.done({
      message: "Removed the file.",
      fields: { file: idToText("file", file) },
      next: ["file list"],
    });
  });
}

interface StatementFlags {
  readonly reason?: string;
  readonly report?: string;
}

function withStatement(command: Command): Command {
  return command
    .option("--reason <text>", "Your reasons, stored encrypted for the other parties")
    .option("--report <path>", "A document to store instead of --reason");
}

async function statementOf({ reason, report }: StatementFlags): Promise<FileInput> {
  if (report !== undefined && reason === undefined) return await fileInput(report);
  if (report === undefined && reason !== undefined && reason !== "")
    return { source: bytesSource(new TextEncoder().encode(`${reason}\n`)), name: "statement.txt" };
  throw usageError("give your reasons", "Pass either --reason TEXT or --report PATH.");
}

function addChallenge(parent: Command, sessionOf: SessionOf): void {
  const command = defineFileTask(parent, "challenge <file>", {
    summary: "Ask an arbiter to confirm that a licensed file is unavailable or wrong",
    details: "If the arbiter agrees, you get the access fee back and may leave your order without penalty.",
    examples: ['file challenge "Wheel hub" --reason "It does not decrypt" --as mia'],
  });
  onWrite(withStatement(command), sessionOf, async (cli, text: string, flags: FileFlags & StatementFlags) => {
    const { client } = cli;
    const statement = await statementOf(flags);
    const file = await resolveFile(client, { text, isKit: flags.kit, licensee: await client.me() });
    const result = await challengeFile(client, { file, statement });
    cli.done({
      message: "Challenged the file. An arbiter will be drawn.",
      fields: {
        request: idToText("freq", result.request),
        statement: idToText("file", result.statement),
      },
      next: [`file log ${shortId("file", file)}`],
    });
  });
}

interface RuleFlags extends StatementFlags {
  readonly uphold?: true;
  readonly dismiss?: true;
}

function addRule(parent: Command, sessionOf: SessionOf): void {
  const command = defineCommand(parent, "rule <request>", {
    summary: "Decide a challenge, as its arbiter",
    details: "The command fetches the file, and shows you the result before you confirm.",
    examples: ['file rule freq1… --dismiss --reason "The file decrypts" --as arbiter'],
  })
    .option("--uphold", "The file is unavailable or wrong: refund the fee")
    .option("--dismiss", "The file is sound: pay the fee to its owner");
  onWrite(withStatement(command), sessionOf, async (cli, text: string, flags: RuleFlags) => {
    if (flags.uphold === flags.dismiss)
      throw usageError("choose a ruling", "Pass either --uphold or --dismiss.");
    const statement = await statementOf(flags);
    const { id: request } = await resolve(cli.client, fileRequests, text);
    const isUpheld = flags.uphold === true;
    const result = await ruleOnFile(cli.client, { request, isUpheld, statement });
    cli.done({
      message: `${isUpheld ? "Upheld" : "Dismissed"} the challenge.`,
      fields: { request: idToText("freq", request), statement: idToText("file", result.statement) },
      next: ["inbox"],
    });
  });
}

export function addFileAccessCommands(program: Command, sessionOf: SessionOf): void {
  const file = group(program, "file");
  for (const add of [addGrants, addRestrict, addFee, addRekey, addMaintenance, addChallenge, addRule])
    add(file, sessionOf);
}
