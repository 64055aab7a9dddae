/** Replacing and recovering a participant's key. */

import { bytesToHex } from "@touchmark/core";
import { isAdmitted, participants } from "@touchmark/state";
import { performTask } from "@touchmark/tasks";
import { DEBTS_REMAIN, requestRecovery, rotateKey, setRecoveryKey } from "@touchmark/tasks/internal/identity";
import { recoveryTransferText } from "@touchmark/tasks/internal/payments";
import { withChannelFlag } from "../../session/channel-hints.ts";
import { command, commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../../session/new-keys.ts";
import { taskCommand } from "../../session/task-command.ts";
import { usageError } from "../../terminal/errors.ts";
import { requiredOption } from "../../terminal/flags.ts";
import { printKeyRequest } from "./key-request-output.ts";

/** Enough of a public key to tell a participant's old keys apart. */
const KEY_SUFFIX_DIGITS = 8;

interface KeyFlags extends NewKeyFlags {
  readonly as?: string;
  readonly key?: string;
}

/** An organisation uses one key on the main chain and in its channels, but each chain records it separately. */
function warnOfOtherChains(cli: Invocation, oldName: string, newName: string): void {
  const { channel, channels } = cli.session;
  for (const other of [undefined, ...channels.names].filter((it) => it !== channel)) {
    const line = withChannelFlag(`participant rotate --as ${oldName} --key ${newName}`, other);
    cli.warn(
      `Unless you have replaced it there, ${other ?? "the main chain"} still has your old key. Run: touchmark ${line}`,
    );
  }
}

/** The user replaces DATE, because only the user can know when the key was stolen. */
function listDebtsLine({ session }: Invocation, keyName: string): string {
  return session.commandLine(`finance invoice list --role debtor --since DATE --as ${keyName}`);
}

const rotateKeyCommand = taskCommand(rotateKey, {
  note: "The new key takes over the name of the old one, which is kept as NAME.old-…. Keep the old key until `file rekey --all` has succeeded. It can decrypt your files until you run `file reencrypt --all`.",
  flags: [
    [
      "--key <name>",
      "Store the new key under this name instead. Required if you sign with your recovery key",
    ],
    PLAIN_KEYS_FLAG,
  ],
  async run(cli, entries, flags: KeyFlags) {
    const { client, session } = cli;
    const name = session.keyName(flags.as);
    const oldKey = await session.keys.publicKey(name);
    const { recoveryKey } = await client.require(participants, await client.me());
    const isRecovery = recoveryKey !== undefined && bytesToHex(recoveryKey) === oldKey;
    if (flags.key === undefined && isRecovery) {
      throw usageError(
        `${name} is your recovery key, which is not replaced`,
        "Name the new key with --key NAME.",
      );
    }

    const pending = flags.key ?? `${name}.new`;
    const signer = await openOrCreateKey(cli, pending, flags);
    const { report } = await performTask(client, rotateKey, entries, { signer });

    // The task signs nothing if an interrupted command has already replaced the key on the ledger.
    client.stopDryRunBefore("finish the replacement of the key");
    const kept = flags.key === undefined ? `${name}.old-${oldKey.slice(0, KEY_SUFFIX_DIGITS)}` : undefined;
    if (kept !== undefined) session.keys.replace(name, { by: pending, keepAs: kept });

    const newName = flags.key ?? name;
    if (isRecovery) cli.warn(`To see those debts, run: ${listDebtsLine(cli, newName)}`);
    warnOfOtherChains(cli, kept ?? name, newName);
    cli.done({
      message: report.message,
      fields: { key: newName, publicKey: bytesToHex(signer.publicKey), oldKey: kept },
      next: ["rekey", "reencrypt"].map((it) => `file ${it} --all --as ${newName}`),
    });
  },
});

const setRecoveryKeyCommand = taskCommand(setRecoveryKey, {
  flags: [["--key <name>", "Name of the new key (default: your key's name and -recovery)"], PLAIN_KEYS_FLAG],
  async run(cli, entries, flags: KeyFlags) {
    const { key = `${cli.session.keyName(flags.as)}-recovery` } = flags;
    const signer = await openOrCreateKey(cli, key, flags);
    const { report } = await performTask(cli.client, setRecoveryKey, entries, { signer });
    await cli.report(report, { key, file: cli.session.keys.path(key) });
  },
});

const requestRecoveryCommand = command("participant request-recovery <participant>", {
  summary: "Create a key and print a request to recover your account with it",
  details:
    "Use this if you have neither your key nor a recovery key. Send the output to two independent registrars. A customer also needs its recovery code, which the command asks for, or a transfer from its bank account.",
  examples: ["participant request-recovery dana --key dana-new > recovery.json"],
  flags: [requiredOption("--key <name>", "Name of the new key"), PLAIN_KEYS_FLAG],
}).onRead(async (cli, name: string, flags: NewKeyFlags & { readonly key: string }) => {
  const participant = await cli.participant(name);
  const signer = await openOrCreateKey(cli, flags.key, flags);

  const isCustomer = isAdmitted(await cli.client.require(participants, participant));
  const recoveryCode = isCustomer ? await cli.session.io.promptHidden("Recovery code, if any: ") : undefined;
  const text = recoveryTransferText(participant, signer.publicKey);
  if (isCustomer && !recoveryCode) {
    cli.client.warn(
      `If you have allowed recovery by bank, repeat your first transfer, with any amount and this text: ${text}`,
    );
  }

  printKeyRequest(
    cli,
    await requestRecovery(cli.client, { participant, signer, recoveryCode }),
    `Send the request to two independent registrars, who each run: ${cli.session.commandLine("participant recover FILE")}`,
    `Each registrar will ask you to confirm the new key: ${bytesToHex(signer.publicKey)}`,
    DEBTS_REMAIN,
    `To see those debts after the recovery, run: ${listDebtsLine(cli, flags.key)}`,
  );
});

export const addParticipantKeyCommands = commands(
  rotateKeyCommand,
  setRecoveryKeyCommand,
  requestRecoveryCommand,
);
