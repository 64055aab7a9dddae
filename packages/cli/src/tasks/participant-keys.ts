/** Replacing and recovering a participant's key. */
import {
  bytesToHex,
  idToText,
  type Nanos,
  objectToKeyChange,
  parseKeyRequest,
  participantName,
  participants,
  recoverAccount,
  requestRecovery,
  rotateKey,
  setRecoveryKey,
  shortId,
  timeToText,
} from "@touchmark/client";
import type { Command } from "commander";
import { withChannelFlag } from "../common/channel-hints.ts";
import { usageError } from "../common/errors.ts";
import { readJson } from "../common/files.ts";
import { requiredOption, subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite, type Task } from "../common/task.ts";
import { printKeyRequest } from "./key-request-output.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "./new-keys.ts";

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
function warnOfOtherChains(task: Task, oldName: string, newName: string): void {
  const { channel, channels } = task.session;
  for (const other of [undefined, ...channels.names].filter((it) => it !== channel)) {
    const command = withChannelFlag(`participant rotate --as ${oldName} --key ${newName}`, other);
    task.warn(
      `Unless you have replaced it there, ${other ?? "the main chain"} still has your old key. Run: touchmark ${command}`,
    );
  }
}

function addRotate(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "rotate", {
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
  onWrite(command, sessionOf, async (task, flags: KeyFlags) => {
    const { client, session } = task;
    const name = session.keyName(flags.as);
    const oldKey = await session.keys.publicKey(name);
    const { recoveryKey } = await client.require(participants, await client.me());
    if (flags.key === undefined && recoveryKey !== undefined && bytesToHex(recoveryKey) === oldKey)
      throw usageError(
        `${name} is your recovery key, which is not replaced`,
        "Name the new key with --key NAME.",
      );
    const pending = flags.key ?? `${name}.new`;
    const signer = await openOrCreateKey(task, pending, flags);
    await rotateKey(client, { signer });
    const kept = flags.key === undefined ? `${name}.old-${oldKey.slice(0, KEY_SUFFIX_DIGITS)}` : undefined;
    if (kept !== undefined) session.keys.replace(name, { by: pending, keepAs: kept });
    warnOfOtherChains(task, kept ?? name, flags.key ?? name);
    task.done({
      message: "Replaced your key.",
      fields: { key: flags.key ?? name, publicKey: bytesToHex(signer.publicKey), oldKey: kept },
      next: ["rekey", "reencrypt"].map((it) => `file ${it} --all --as ${flags.key ?? name}`),
    });
  });
}

function addRecoveryKey(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "set-recovery-key", {
    summary: "Create a recovery key, which can replace a lost or stolen key",
    details: "It becomes active after the period in the parameter recoveryKeyDelay.",
    examples: ["participant set-recovery-key --as dana"],
  })
    .option("--key <name>", "Name of the new key (default: your key's name and -recovery)")
    .option(...PLAIN_KEYS_FLAG);
  onWrite(command, sessionOf, async (task, flags: KeyFlags) => {
    const { key = `${task.session.keyName(flags.as)}-recovery` } = flags;
    const { due } = await setRecoveryKey(task.client, { signer: await openOrCreateKey(task, key, flags) });
    const fields = { key, file: task.session.keys.path(key), activeFrom: dueText(due) };
    task.done({ message: "Created a recovery key. Move its file to offline storage.", fields });
  });
}

function addRecovery(noun: Command, sessionOf: SessionOf): void {
  const request = defineTask(noun, "request-recovery <participant>", {
    summary: "Create a key and print a request to recover your account with it",
    details: "Use this if you have neither your key nor a recovery key. Send the output to a registrar.",
    examples: ["participant request-recovery dana --key dana-new > recovery.json"],
  })
    .addOption(requiredOption("--key <name>", "Name of the new key"))
    .option(...PLAIN_KEYS_FLAG);
  onRead(request, sessionOf, async (task, name: string, flags: NewKeyFlags & { readonly key: string }) => {
    const participant = await task.participant(name);
    const signer = await openOrCreateKey(task, flags.key, flags);
    printKeyRequest(
      task,
      await requestRecovery(task.client, { participant, signer }),
      `Send the request to a registrar, who runs: ${task.session.commandLine("participant recover FILE")}`,
      `The registrar will ask you to confirm the new key: ${bytesToHex(signer.publicKey)}`,
    );
  });
  const recover = defineTask(noun, "recover <request-file>", {
    summary: "Give an account a new key, as a registrar",
    details:
      "The key takes effect after a delay. If the participant objects, a second registrar must run the same command.",
    examples: ["participant recover recovery.json --as registrar"],
  });
  onWrite(recover, sessionOf, async (task, file: string, _: object) => {
    const parsed = parseKeyRequest("recovery", await readJson(task.session.io, file));
    const { due } = await recoverAccount(task.client, { request: parsed });
    task.done({
      message: `The recovery of ${await participantName(task.client, parsed.participant)} is in progress.`,
      fields: { participant: idToText("acct", parsed.participant), takesEffect: dueText(due) },
      next: [`participant show ${shortId("acct", parsed.participant)}`],
    });
  });
  const object = defineTask(noun, "object", {
    summary: "Object to a recovery or a new recovery key that you did not ask for",
    examples: ["participant object --as dana"],
  });
  onWrite(object, sessionOf, async (task, _: object) => {
    await objectToKeyChange(task.client);
    const me = await task.client.me();
    task.done({
      message: "Recorded your objection.",
      fields: { participant: idToText("acct", me) },
      next: [`participant show ${shortId("acct", me)}`],
    });
  });
}

export function addParticipantKeyTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "participant");
  for (const add of [addRotate, addRecoveryKey, addRecovery]) add(noun, sessionOf);
}
