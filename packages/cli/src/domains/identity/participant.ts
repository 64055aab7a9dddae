/** N-233: joining a network. */

import { type Digest, idToText, portableHasher } from "@touchmark/core";
import { approveRegistration, requestRegistration } from "@touchmark/tasks/identity";
import { participantName, performTask, suggest } from "@touchmark/tasks/internal";
import { BUSINESS_CODE_ADVICE, newRecoveryCode } from "@touchmark/tasks/internal/identity";
import { Option } from "commander";
import { command, commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../../session/new-keys.ts";
import { taskCommand } from "../../session/task-command.ts";
import { readFileOrInput } from "../../terminal/files.ts";
import { requiredOption } from "../../terminal/flags.ts";
import { printKeyRequest } from "./key-request-output.ts";

const FALLBACK_KEY_NAME = "me";

/** Turns "Dana Müller" into `dana-muller`. */
export function keyNameOf(name: string): string {
  const words = name
    .normalize("NFKD")
    .replaceAll(/\p{M}/gu, "")
    .toLowerCase()
    .match(/[a-z0-9]+/g);
  return words?.join("-") ?? FALLBACK_KEY_NAME;
}

async function documentDigest(cli: Invocation, path: string | undefined): Promise<Digest | undefined> {
  return path === undefined ? undefined : portableHasher.sha256(await readFileOrInput(cli.session.io, path));
}

interface RequestFlags extends NewKeyFlags {
  readonly name: string;
  readonly country: string;
  readonly legalId?: string;
  readonly legal?: string;
  readonly registrar?: string;
  readonly key?: string;
}

const requestCommand = command("participant request", {
  summary: "Create a key and print a request to join the network",
  details:
    "Send the output to a registrar. It contains no secret, and cannot be used to register anything else. The command also shows a recovery code, which you must keep offline.",
  examples: ['participant request --name "Dana" --country DE > dana.json'],
  flags: [
    requiredOption("--name <name>", "Your public name, which stays on the ledger permanently"),
    requiredOption("--country <code>", "Your two-letter country code, such as DE"),
    [
      "--legal-id <number>",
      "Your number in a commercial or tax register. Only its digest goes on the ledger (default: your name)",
    ],
    new Option(
      "--legal <file>",
      "Identify your legal entity by the document that it used in the genesis",
    ).conflicts("legalId"),
    [
      "--registrar <participant>",
      "The registrar that will approve the request (default: the only one, or the only one with a server)",
    ],
    ["--key <name>", "Name of the key, which is created if necessary (default: your name in lowercase)"],
    PLAIN_KEYS_FLAG,
  ],
}).onRead(async (cli, flags: RequestFlags) => {
  const { name, country, key = keyNameOf(name) } = flags;
  const recoveryCode = newRecoveryCode();
  const request = await requestRegistration(cli.client, {
    name,
    country,
    legal: (await documentDigest(cli, flags.legal)) ?? flags.legalId,
    registrar: flags.registrar === undefined ? undefined : await cli.participant(flags.registrar),
    signer: () => openOrCreateKey(cli, key, flags),
    recoveryCode,
  });
  cli.client.warn(`Write down the recovery code of this request: ${recoveryCode}. ${BUSINESS_CODE_ADVICE}`);
  printKeyRequest(
    cli,
    request,
    `Your key is ${cli.session.keys.path(key)}. Once you are approved, use it with --as ${key}.`,
    `Send the request to ${await participantName(cli.client, request.registrar)}, who runs: ${cli.session.commandLine("participant approve FILE")}`,
  );
});

const approveRegistrationCommand = taskCommand(approveRegistration, {
  async run(cli, entries) {
    const { result, report } = await performTask(cli.client, approveRegistration, entries);
    const fund = cli.session.keys.isDevnet
      ? [suggest("devnet.fund", idToText("acct", result.participant))]
      : [];
    await cli.report({ ...report, next: [...(report.next ?? []), ...fund] });
  },
});

export const addParticipantCommands = commands(requestCommand, approveRegistrationCommand);
