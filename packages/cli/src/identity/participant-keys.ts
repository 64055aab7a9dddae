/** Replacing and recovering a participant's key. */

import { shortId, timeToText } from "@touchmark/client/text";
import { bytesToHex, idToText, type Nanos } from "@touchmark/core";
import { participants } from "@touchmark/state";
import { participantName } from "@touchmark/tasks";
import {
  objectToKeyChange,
  parseKeyRequest,
  recoverAccount,
  requestRecovery,
  rotateKey,
  setRecoveryKey,
} from "@touchmark/tasks/identity";
import type { Command } from "commander";
import { withChannelFlag } from "../session/channel-hints.ts";
import { defineCommand, type Invocation, onRead, onWrite } from "../session/invocation.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../session/new-keys.ts";
import type { SessionOf } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { readJson } from "../terminal/files.ts";
import { requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { printKeyRequest } from "./key-request-output.ts";

/** Enough of a public key to tell a participant's old keys apart. */
const KEY_SUFFIX_DIGITS = 8;

interface KeyFlags extends NewKeyFlags {
  readonly as?: string;
  readonly key?: string;
}

function dueText(due: Nanos | undefined): string | undefined {
  return due === undefined ? undefined : timeToText(due);
}

/** An organisation uses one key on the main chain and in its channels, but each chain records it separately. */
function warnOfOtherChains(cli: Invocation, oldName: string, newName: string): void {
  const { channel, channels } = cli.session;
  for (const other of [undefined, ...channels.names].filter((it) => it !== channel)) {
    const command = withChannelFlag(`participant rotate --as ${oldName} --key ${newName}`, other);
    cli.warn(
      `Unless you have replaced it there, ${other ?? "the main chain"} still has your old key. Run: touchmark ${command}`,
    );
  }
}

function addRotate(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "rotate", {
    summary: "Replace your key with a new one",
    details:
      "The new key takes over the name of the old one, which is kept as NAME.old-…. Keep the old key until `file rekey --all` has succeeded. It can decrypt your files until you run `file reencrypt --all`.",
    examples: ["participant rotate --as dana", "participant rotate --as dana-recovery --key dana-new"],
  })
    .option(
      "--key <name>",
      "Store the new key under this name instead. Required if you sign with your recovery key",
    )
    .option(...PLAIN_KEYS_FLAG);
  onWrite(command, sessionOf, async (cli, flags: KeyFlags) => {
    const { client, session } = cli;
    const name = session.keyName(flags.as);
    const oldKey = await session.keys.publicKey(name);
    const { recoveryKey } = await client.require(participants, await client.me());
    if (flags.key === undefined && recoveryKey !== undefined && bytesToHex(recoveryKey) === oldKey)
      throw usageError(
        `${name} is your recovery key, which is not replaced`,
        "Name the new key with --key NAME.",
      );
    const pending = flags.key ?? `${name}.new`;
    const signer = await openOrCreateKey(cli, pending, flags);
    await rotateKey(client, { signer });
    const kept = flags.key === undefined ? `${name}.old-${oldKey.slice(0, KEY_SUFFIX_DIGITS)}` : undefined;
    if (kept !== undefined) session.keys.replace(name, { by: pending, keepAs: kept });
    warnOfOtherChains(cli, kept ?? name, flags.key ?? name);
    cli.done({
      message: "Replaced your key.",
      fields: { key: flags.key ?? name, publicKey: bytesToHex(signer.publicKey), oldKey: kept },
      next: ["rekey", "reencrypt"].map((it) => `file ${it} --all --as ${flags.key ?? name}`),
    });
  });
}

function addRecoveryKey(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "set-recovery-key", {
    summary: "Create a recovery key, which can replace a lost or stolen key",
    details: "It becomes active after the period in the parameter recoveryKeyDelay.",
    examples: ["participant set-recovery-key --as dana"],
  })
    .option("--key <name>", "Name of the new key (default: your key's name and -recovery)")
    .option(...PLAIN_KEYS_FLAG);
  onWrite(command, sessionOf, async (cli, flags: KeyFlags) => {
    const { key = `${cli.session.keyName(flags.as)}-recovery` } = flags;
    const { due } = await setRecoveryKey(cli.client, { signer: await openOrCreateKey(cli, key, flags) });
    const fields = { key, file: cli.session.keys.path(key), activeFrom: dueText(due) };
    cli.done({ message: "Created a recovery key. Move its file to offline storage.", fields });
  });
}

function addRecovery(noun: Command, sessionOf: SessionOf): void {
  const request = defineCommand(noun, "request-recovery <participant>", {
    summary: "Create a key and print a request to recover your account with it",
    details: "Use this if you have neither your key nor a recovery key. Send the output to a registrar.",
    examples: ["participant request-recovery dana --key dana-new > recovery.json"],
  })
    .addOption(requiredOption("--key <name>", "Name of the new key"))
    .option(...PLAIN_KEYS_FLAG);
  onRead(request, sessionOf, async (cli, name: string, flags: NewKeyFlags & { readonly key: string }) => {
    const participant = await cli.participant(name);
    const signer = await openOrCreateKey(cli, flags.key, flags);
    printKeyRequest(
      cli,
      await requestRecovery(cli.client, { participant, signer }),
      `Send the request to a registrar, who runs: ${cli.session.commandLine("participant recover FILE")}`,
      `The registrar will ask you to confirm the new key: ${bytesToHex(signer.publicKey)}`,
    );
  });
  const recover = defineCommand(noun, "recover <request-file>", {
    summary: "Give an account a new key, as a registrar",
    details:
      "The key takes effect after a delay. If the participant objects, a second registrar must run the same command.",
    examples: ["participant recover recovery.json --as registrar"],
  });
  onWrite(recover, sessionOf, async (cli, file: string, _: object) => {
    const parsed = parseKeyRequest("recovery", await readJson(cli.session.io, file));
    const { due } = await recoverAccount(cli.client, { request: parsed });
    cli.done({
      message: `The recovery of ${await participantName(cli.client, parsed.participant)} is in progress.`,
      fields: { participant: idToText("acct", parsed.participant), takesEffect: dueText(due) },
      next: [`participant show ${shortId("acct", parsed.participant)}`],
    });
  });
  const object = defineCommand(noun, "object", {
    summary: "Object to a recovery or a new recovery key that you did not ask for",
    examples: ["participant object --as dana"],
  });
  onWrite(object, sessionOf, async (cli, _: object) => {
    await objectToKeyChange(cli.client);
    const me = await cli.client.me();
    cli.done({
      message: "Recorded your objection.",
      fields: { participant: idToText("acct", me) },
      next: [`participant show ${shortId("acct", me)}`],
    });
  });
}

export function addParticipantKeyCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "participant");
  for (const add of [addRotate, addRecoveryKey, addRecovery]) add(noun, sessionOf);
}
