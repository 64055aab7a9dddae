/** N-233: joining a network, and a registrar's commands. */

import { shortId, timeToText } from "@touchmark/client/text";
import { type Digest, idToText, portableHasher } from "@touchmark/core";
import { TRADING_ROLES } from "@touchmark/state";
import { participantName } from "@touchmark/tasks";
import {
  approveRegistration,
  closeAccount,
  describeLedgerStorage,
  grantRoles,
  parseKeyRequest,
  readLedgerStorage,
  reinstateParticipant,
  requestRegistration,
  setAffiliation,
  suspendParticipant,
  verifyParticipant,
  withdrawRoles,
} from "@touchmark/tasks/identity";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onRead, onWrite, parsePeriod } from "../session/invocation.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../session/new-keys.ts";
import { parseRole } from "../session/roles.ts";
import type { SessionOf } from "../session/session.ts";
import { readFileOrInput, readJson } from "../terminal/files.ts";
import { collect, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { printKeyRequest } from "./key-request-output.ts";

const ROLE_CHOICES = [...TRADING_ROLES].join(", ");
const FALLBACK_KEY_NAME = "me";

/** Turns "Dana Müller" into `dana-muller`. */
function keyNameOf(name: string): string {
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

function addRequest(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "request", {
    summary: "Create a key and print a request to join the network",
    details:
      "Send the output to a registrar. It contains no secret, and cannot be used to register anything else.",
    examples: ['participant request --name "Dana" --country DE > dana.json'],
  })
    .addOption(requiredOption("--name <name>", "Your public name, which stays on the ledger permanently"))
    .addOption(requiredOption("--country <code>", "Your two-letter country code, such as DE"))
    .option(
      "--legal-id <number>",
      "Your number in a commercial or tax register. Only its digest goes on the ledger (default: your name)",
    )
    .addOption(
      new Option(
        "--legal <file>",
        "Identify your legal entity by the document that it used in the genesis",
      ).conflicts("legalId"),
    )
    .option(
      "--registrar <participant>",
      "The registrar that will approve the request (default: the only one)",
    )
    .option(
      "--key <name>",
      "Name of the key, which is created if necessary (default: your name in lowercase)",
    )
    .option(...PLAIN_KEYS_FLAG);
  onRead(command, sessionOf, async (cli, flags: RequestFlags) => {
    const { name, country, key = keyNameOf(name) } = flags;
    const request = await requestRegistration(cli.client, {
      name,
      country,
      legal: (await documentDigest(cli, flags.legal)) ?? flags.legalId,
      registrar: flags.registrar === undefined ? undefined : await cli.participant(flags.registrar),
      signer: () => openOrCreateKey(cli, key, flags),
    });
    printKeyRequest(
      cli,
      request,
      `Your key is ${cli.session.keys.path(key)}. Once you are approved, use it with --as ${key}.`,
      `Send the request to ${await participantName(cli.client, request.registrar)}, who runs: ${cli.session.commandLine("participant approve FILE")}`,
    );
  });
}

interface ApproveFlags {
  readonly role?: readonly string[];
  readonly legal?: string;
  readonly allowSameName?: boolean;
}

function addApprove(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "approve <request-file>", {
    summary: "Register and verify an applicant, as a registrar",
    examples: ["participant approve dana.json --role designer --as registrar"],
  })
    .option("--role <role>", `Role to grant, repeatable: ${ROLE_CHOICES}. A customer needs none`, collect)
    .option("--legal <file>", "The applicant's legal document, if the request was made with one")
    .option("--allow-same-name", "Approve even if another participant has this name");
  onWrite(command, sessionOf, async (cli, file: string, flags: ApproveFlags) => {
    const request = parseKeyRequest("registration", await readJson(cli.session.io, file));
    const roles = (flags.role ?? []).map(parseRole);
    const legalDigest = await documentDigest(cli, flags.legal);
    const { participant } = await approveRegistration(cli.client, {
      request,
      roles,
      legalDigest,
      allowsSameName: flags.allowSameName,
    });
    const id = shortId("acct", participant);
    cli.done({
      message: `Registered ${request.name}${roles.length === 0 ? "" : ` as ${roles.join(", ")}`}.`,
      fields: { participant: idToText("acct", participant) },
      next: [`participant show ${id}`, ...(cli.session.keys.isDevnet ? [`devnet fund ${id}`] : [])],
    });
  });
}

function addRoles(noun: Command, sessionOf: SessionOf): void {
  const grant = defineCommand(noun, "grant <participant> <role...>", {
    summary: "Grant roles, as a registrar",
    details: `A registrar can grant ${ROLE_CHOICES}. Other roles need a proposal.`,
    examples: ["participant grant-role cy designer --as registrar"],
  }).option("--expires <duration>", "How long the roles last, such as 365d (default: no expiry)");
  onWrite(
    grant,
    sessionOf,
    async (cli, name: string, roles: readonly string[], { expires }: { readonly expires?: string }) => {
      const validFor = expires === undefined ? undefined : parsePeriod("--expires", expires);
      const participant = await cli.participant(name);
      await grantRoles(cli.client, { participant, roles: roles.map(parseRole), validFor });
      const id = idToText("acct", participant);
      cli.done({
        message: `Granted ${name}: ${roles.join(", ")}.`,
        fields: { participant: id },
        next: [`participant show ${shortId("acct", participant)}`],
      });
    },
  );
  const withdraw = defineCommand(noun, "withdraw <participant> <role...>", {
    summary: "Withdraw roles, as a registrar",
    examples: ["participant revoke-role cy designer --as registrar"],
  });
  onWrite(withdraw, sessionOf, async (cli, name: string, roles: readonly string[], _: object) => {
    const participant = await cli.participant(name);
    await withdrawRoles(cli.client, { participant, roles: roles.map(parseRole) });
    cli.done({
      message: `Withdrew from ${name}: ${roles.join(", ")}.`,
      fields: { participant: idToText("acct", participant) },
    });
  });
}

function addStanding(noun: Command, sessionOf: SessionOf): void {
  const suspend = defineCommand(noun, "suspend <participant>", {
    summary: "Suspend a participant that you registered",
    details: "The suspension lasts for the period in the parameter suspensionTerm.",
    examples: ["participant suspend dana --as registrar"],
  });
  onWrite(suspend, sessionOf, async (cli, name: string, _: object) => {
    const participant = await cli.participant(name);
    const { until } = await suspendParticipant(cli.client, { participant });
    const fields = {
      participant: idToText("acct", participant),
      until: until === undefined ? undefined : timeToText(until),
    };
    cli.done({
      message: `Suspended ${name}.`,
      fields,
      next: [`participant reinstate ${shortId("acct", participant)}`],
    });
  });
  const simple = [
    ["reinstate", "End a suspension that you imposed", "Reinstated", reinstateParticipant],
    ["verify", "Verify a participant that registered itself, as a registrar", "Verified", verifyParticipant],
  ] as const;
  for (const [verb, summary, done, workflow] of simple) {
    const command = defineCommand(noun, `${verb} <participant>`, {
      summary,
      examples: [`participant ${verb} dana --as registrar`],
    });
    onWrite(command, sessionOf, async (cli, name: string, _: object) => {
      const participant = await cli.participant(name);
      await workflow(cli.client, { participant });
      cli.done({ message: `${done} ${name}.`, fields: { participant: idToText("acct", participant) } });
    });
  }
  const close = defineCommand(noun, "close", {
    summary: "Close your account permanently",
    details: "The account must have no money and no unfinished records.",
    examples: ["participant close --as dana"],
  });
  onWrite(close, sessionOf, async (cli, _: object) => {
    await closeAccount(cli.client);
    cli.done({
      message: "Closed the account.",
      fields: { participant: idToText("acct", await cli.client.me()) },
    });
  });
}

function addAffiliation(noun: Command, sessionOf: SessionOf): void {
  const verbs = [
    ["affiliate", "Record that two participants are not independent, as a registrar", true],
    ["separate", "End the affiliation of two participants, as a registrar", false],
  ] as const;
  for (const [verb, summary, areAffiliated] of verbs) {
    const command = defineCommand(noun, `${verb} <participant> <other>`, {
      summary,
      examples: [`participant ${verb} alice bob --as registrar`],
    });
    onWrite(command, sessionOf, async (cli, first: string, second: string, _: object) => {
      const [participant, other] = [await cli.participant(first), await cli.participant(second)];
      await setAffiliation(cli.client, { participant, other, areAffiliated });
      const fields = { participant: idToText("acct", participant), other: idToText("acct", other) };
      cli.done({
        message: `${first} and ${second} are ${areAffiliated ? "now" : "no longer"} affiliates.`,
        fields,
      });
    });
  }
}

function addStorage(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "storage", {
    summary: "Show your state quota and your daily storage budgets",
    details:
      "Each budget allows a burst of one hour's share. At 100%, validators accept transactions only as fast as it refills.",
    examples: ["participant storage --as mia"],
  });
  onRead(command, sessionOf, async (cli, _: object) => {
    cli.out.record(describeLedgerStorage(await readLedgerStorage(cli.client, await cli.client.me())));
    cli.out.verification(true);
  });
}

export function addParticipantCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "participant");
  for (const add of [addRequest, addApprove, addRoles, addStanding, addAffiliation, addStorage])
    add(noun, sessionOf);
}
