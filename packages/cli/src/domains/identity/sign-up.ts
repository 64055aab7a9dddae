/** I-18: signing up on a registrar's server, and a participant's own data. */

import { bytesToHex, hexToBytes, idToText } from "@touchmark/core";
import { TRADING_ROLES } from "@touchmark/state";
import { participantName, TaskClient } from "@touchmark/tasks/internal";
import {
  BUSINESS_CODE_ADVICE,
  checkSignUp,
  chooseRegistrarServer,
  confirmEmail,
  enableNotifications,
  exportPersonalData,
  newRecoveryCode,
  parseEmail,
  type RegistrarServer,
  type SentCode,
  type SignUpProfile,
  sendEmailCode,
  signUp,
  TICKET_BYTES,
} from "@touchmark/tasks/internal/identity";
import { command, commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../../session/new-keys.ts";
import { usageError } from "../../terminal/errors.ts";
import { collect, requiredOption } from "../../terminal/flags.ts";
import { keyNameOf } from "./participant.ts";

interface SignUpFlags extends NewKeyFlags {
  readonly name: string;
  readonly email: string;
  readonly country: string;
  readonly role?: readonly string[];
  readonly legalId?: string;
  readonly registrar?: string;
  readonly key?: string;
  readonly ticket?: string;
  readonly code?: string;
}

function profileOf({ name, country, role = [], legalId }: SignUpFlags): SignUpProfile {
  const roles = [...TRADING_ROLES].filter((it) => role.includes(it));
  const unknown = role.find((it) => !roles.some((known) => known === it));
  if (unknown !== undefined) {
    throw usageError(
      `you cannot apply for the role ${unknown}`,
      `Choose from ${[...TRADING_ROLES].join(", ")}.`,
    );
  }
  return {
    name,
    country,
    business: roles.length > 0 || legalId !== undefined ? { legalId, roles } : undefined,
  };
}

async function sendOrResumeCode(
  cli: Invocation,
  server: RegistrarServer,
  flags: SignUpFlags,
): Promise<SentCode> {
  if (flags.ticket === undefined && flags.code === undefined) {
    return await sendEmailCode(cli.client, server, flags.email);
  }
  const ticket = hexToBytes(flags.ticket ?? "");
  if (ticket?.length === TICKET_BYTES) return { email: parseEmail(flags.email), ticket };
  throw usageError(
    "the ticket is missing or invalid",
    "Run the command without --ticket and --code to get both.",
  );
}

const signUpCommand = command("participant sign-up", {
  summary: "Create an account, with a code that a registrar sends by email",
  details:
    "A customer is admitted at once, and only the registrar's server holds the name and the address. With --role or --legal-id, you apply as a business: the name becomes public, and the registrar reviews the application.",
  examples: [
    'participant sign-up --name "Dana" --email dana@example.org --country DE',
    'participant sign-up --name "Dana Tools" --email dana@example.org --country DE --role maker --legal-id "HRB 12345"',
  ],
  flags: [
    requiredOption("--name <name>", "Your name, or your business's"),
    requiredOption("--email <address>", "Your email address"),
    requiredOption("--country <code>", "Your two-letter country code, such as DE. It is public"),
    ["--role <role>", "A role to apply for, repeatable", collect],
    ["--legal-id <number>", "Your business's number in a commercial or tax register"],
    ["--registrar <participant>", "The registrar to apply to (default: the first that takes applications)"],
    ["--key <name>", "Name of the key, which is created if necessary (default: your name in lowercase)"],
    ["--ticket <ticket>", "Continue a sign-up that had no terminal to ask for the code"],
    ["--code <code>", "The code from the email, together with --ticket"],
    PLAIN_KEYS_FLAG,
  ],
}).onRead(async (cli, flags: SignUpFlags) => {
  const { client } = cli;
  const profile = profileOf(flags);
  const { key = keyNameOf(flags.name) } = flags;
  await checkSignUp(client, profile);

  const registrar = flags.registrar === undefined ? undefined : await cli.participant(flags.registrar);
  const server = await chooseRegistrarServer(client, profile.business ? "business" : "customer", registrar);

  const sent = await sendOrResumeCode(cli, server, flags);
  const sender = await participantName(client, server.participant);
  const code = flags.code ?? (await cli.session.io.promptHidden(`Code sent to ${sent.email} by ${sender}: `));
  if (code === undefined) {
    const ticket = bytesToHex(sent.ticket);
    const message = `Sent a code to ${sent.email} from ${sender}. Repeat the command with --ticket ${ticket} --code CODE.`;
    return cli.done({ message, fields: { ticket } });
  }
  const confirmation = await confirmEmail(client, server, sent, code);

  const signer = await openOrCreateKey(cli, key, flags);
  const recoveryCode = newRecoveryCode();
  // Shown first, because the account can exist even if the command fails.
  client.warn(`Write down your recovery code, and do not email it: ${recoveryCode}`);
  if (profile.business) client.warn(BUSINESS_CODE_ADVICE);

  const account = await signUp(client, { ...profile, server, confirmation, signer, recoveryCode });
  cli.session.readAccess.prefer(key);
  if (account !== undefined) {
    await enableNotifications(new TaskClient({ ...client.options, key: signer }), {});
  }

  const outcome =
    account === undefined
      ? `${sender} has your application, and will answer by email.`
      : "Created your account.";
  cli.done({
    message: `${outcome} Use it with --as ${key}, and keep a copy of ${cli.session.keys.path(key)}.`,
    fields: { participant: account && idToText("acct", account), key, recoveryCode },
  });
});

const exportCommand = command("participant export", {
  summary: "Print the personal data that the registrars' servers hold about you, as JSON",
  examples: ["participant export --as dana > my-data.json"],
}).onRead(async ({ client, session }) => {
  const data = await exportPersonalData(client);
  session.io.out(`${JSON.stringify(data, undefined, session.isJson ? undefined : 2)}\n`);
});

export const addSignUpCommands = commands(signUpCommand, exportCommand);
