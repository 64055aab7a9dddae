/** The commands for machines that use the key store. */

import { recipientToText } from "@touchmark/client/files";
import { newKey } from "@touchmark/client/keys";
import { shortId } from "@touchmark/client/text";
import { keys, machines } from "@touchmark/state";
import { type AnyTask, performTask, resolve } from "@touchmark/tasks";
import {
  acceptMachine,
  certifyMachine,
  createMachine,
  resolveOwnMachine,
  rotateMachineKey,
  serialPrefixOf,
} from "@touchmark/tasks/internal/production";
import { type AddCommands, command, commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { type NewKeyFlags, PLAIN_KEYS_FLAG } from "../../session/new-keys.ts";
import { runTask, taskCommand } from "../../session/task-command.ts";
import { notFoundError } from "../../terminal/errors.ts";
import { printKeyRequest } from "../identity/key-request-output.ts";

/** Stores a key named after the machine. An unregistered key of that name is from an interrupted attempt. */
async function newMachineKey(cli: Invocation, serial: string, isPlain: boolean) {
  const store = cli.session.keys;
  const base = serialPrefixOf(serial).toLowerCase();
  for (let number = 1; ; number++) {
    const name = number === 1 ? base : `${base}-${number}`;
    if (!store.names().includes(name)) await store.write(name, newKey(), { isPlain });
    if ((await cli.client.get(keys, await cli.publicKey(name))) === undefined) return await cli.signer(name);
  }
}

/** For a task that gives a machine a new key. The output names the key. */
function newKeyCommand(task: AnyTask): AddCommands {
  return taskCommand(task, {
    flags: [PLAIN_KEYS_FLAG],
    async run(cli, entries, flags: NewKeyFlags) {
      const given = {
        newKey: (serial: string) => newMachineKey(cli, serial, flags.insecurePlainKeys === true),
      };
      const { report } = await performTask(cli.client, task, entries, given);
      const { record } = await resolve(cli.client, machines, `${report.fields["machine"]}`);
      await cli.report(report, { key: await cli.keyNameOf(record.key) });
    },
  });
}

/** The encryption key that belongs to a machine's key in this key store. */
async function localRecipient(cli: Invocation, text: string): Promise<string> {
  const { id, record } = await resolveOwnMachine(cli.client, text);
  const name = await cli.keyNameOf(record.key);
  if (name !== undefined) {
    return recipientToText((await cli.session.keys.machineEncryptionKey(name)).publicKey);
  }
  const advice = `Run \`touchmark production machine recipient ${shortId("mach", id)}\` on the machine. A certifier passes its output with --recipient.`;
  throw notFoundError(`the key of ${record.serial} is not in your key store`, advice, "NOT_FOUND");
}

const recipientCommand = command("production machine recipient <machine>", {
  summary: "Print a machine's public encryption key, for its certifier",
  details: "Run this on the machine. It creates the key next to the machine's signing key if there is none.",
  examples: ["production machine recipient mia-printer --as mia-printer"],
}).onRead(async (cli, name: string) => cli.out.value("recipient", await localRecipient(cli, name)));

const requestCommand = command("production machine request <serial> <company>", {
  summary: "Create a machine's key, and print the request with which its company registers it",
  details: "Run this on the machine or its gateway. The request holds no secret.",
  examples: ["production machine request SLS-7 mia"],
  flags: [PLAIN_KEYS_FLAG],
}).onRead(async (cli, serial: string, company: string, flags: NewKeyFlags) => {
  const { chainId, proofs } = cli.client;
  const participant = await cli.participant(company);
  const signer = await newMachineKey(cli, serial, flags.insecurePlainKeys === true);
  const proof = await proofs.machineKey(signer, participant);
  printKeyRequest(cli, { kind: "machine", participant, chainId, key: signer.publicKey, proof });
});

const certifyMachineCommand = taskCommand(certifyMachine, {
  flags: [
    [
      "--recipient <key>",
      "The output of `production machine recipient` (default: the machine's key in your key store)",
    ],
  ],
  omit: ["recipient"],
  async run(cli, entries, flags: { readonly recipient?: string }) {
    const recipient = flags.recipient ?? (await localRecipient(cli, `${entries["machine"]}`));
    await runTask(cli, certifyMachine, { ...entries, recipient });
  },
});

export const addMachineCommands = commands(
  ...[createMachine, rotateMachineKey, acceptMachine].map(newKeyCommand),
  requestCommand,
  recipientCommand,
  certifyMachineCommand,
);
