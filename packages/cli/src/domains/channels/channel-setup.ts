/** N-460 to N-464: `channel create` and `channel join`. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { Api, ClientError } from "@touchmark/client";
import { readPublicKey } from "@touchmark/client/native";
import { shellQuote } from "@touchmark/client/text";
import { equalBytes, type Json } from "@touchmark/core";
import type { Channel } from "@touchmark/state";
import { parseRole, performTask, storageName, type TaskResult } from "@touchmark/tasks/internal";
import {
  type ChannelGenesis,
  type ChannelInvitation,
  type ChannelPlan,
  type ChannelRequest,
  createChannel,
  isRetiredChannelKey,
  joinChannel,
  openInvitation,
  parseInvitation,
  planChannel,
  provenPeers,
  readChannelRequest,
  requestChannelMembership,
  requireChannelName,
} from "@touchmark/tasks/internal/channels";
import { Argument } from "commander";
import { commands } from "../../session/command.ts";
import { type Invocation, parsePeriod } from "../../session/invocation.ts";
import { modulesForJoin, saveChannelModules } from "../../session/modules.ts";
import { PLAIN_KEYS_FLAG } from "../../session/new-keys.ts";
import { readNewModules } from "../../session/new-modules.ts";
import { readSavedGenesis } from "../../session/saved-genesis.ts";
import type { Session } from "../../session/session.ts";
import { taskCommand } from "../../session/task-command.ts";
import { CliError, EXIT, usageError } from "../../terminal/errors.ts";
import { readJson, readText, writeJson } from "../../terminal/files.ts";
import { collect, type Flag, requiredOption } from "../../terminal/flags.ts";
import { objectOf } from "../../terminal/output.ts";
import { ChannelNode, type ChannelNodeFlags } from "./channel-node.ts";
import { onMainChain } from "./find-channel.ts";

interface RequestFlags extends ChannelNodeFlags {
  readonly role?: readonly string[];
  readonly out?: string;
  readonly module?: readonly string[];
}

interface JoinFlags extends RequestFlags {
  readonly invitation?: string;
  readonly guest?: boolean;
  readonly api?: string;
}

interface CreateFlags extends RequestFlags {
  readonly member?: readonly string[];
  readonly arbiter: string;
  readonly currency?: readonly string[];
  readonly anchorTimeout?: string;
  readonly parameter?: readonly string[];
}

/** For example `supply-request-bolt.json`. The participant's name comes from another organisation. */
export function channelFileName(
  kind: "request" | "invitation",
  { channel, participant }: ChannelRequest,
): string {
  const words = (participant.name ?? "").toLowerCase().match(/[a-z0-9]+/g) ?? [];
  return `${[channel, kind, ...words].join("-")}.json`;
}

function savedGenesis({ channels }: Session, name: string): ChannelGenesis | undefined {
  return channels.names.includes(name) ? readSavedGenesis(channels, name) : undefined;
}

function nameTaken({ channels }: Session, name: string): Error {
  return usageError(
    `you already have a different channel named ${name}`,
    `Choose another name. If that channel never opened, delete ${channels.directoryOf(name)} and start again.`,
  );
}

async function makeRequest(cli: Invocation, channel: string, flags: JoinFlags) {
  requireChannelName(channel);
  const roles = (flags.role ?? []).map(parseRole);
  // An unknown key is reported before the node's keys are created.
  await cli.client.me();
  cli.client.stopDryRunBefore("write the keys and files of the channel");
  const node = flags.guest === true ? undefined : await new ChannelNode(cli.session, channel).describe(flags);
  return await requestChannelMembership(cli.client, { channel, roles, node });
}

function alteredInvitation(cause: ClientError): CliError {
  const message = `the invitation has been altered or damaged (${cause.message})`;
  const advice = "Ask the member that invited you to send the file again.";
  return new CliError("INVITATION_INVALID", EXIT.refused, message, advice, cause);
}

async function readInvitation({ io }: Session, file: string): Promise<ChannelInvitation> {
  try {
    return parseInvitation(await readJson(io, file));
  } catch (error) {
    throw error instanceof ClientError && error.code === "GENESIS_INVALID" ? alteredInvitation(error) : error;
  }
}

async function writeRequest(cli: Invocation, name: string, flags: JoinFlags): Promise<void> {
  if (flags.module !== undefined) {
    throw usageError("--module belongs to the invitation", "Pass it later, together with --invitation.");
  }

  const saved = savedGenesis(cli.session, name);
  const node = new ChannelNode(cli.session, name);
  const hasNodeKey = saved !== undefined && node.isPrepared;
  if (hasNodeKey && (await isRetiredChannelKey(cli.client, saved.id, await readPublicKey(node.keyFile)))) {
    throw usageError(
      `you were removed from ${name}, and your node's key cannot be used again`,
      `Stop the node, run \`touchmark node recover key --channel ${name}\`, and repeat this command.`,
    );
  }

  const { request, json } = await makeRequest(cli, name, flags);
  const file = flags.out ?? channelFileName("request", request);
  writeJson(file, json);
  cli.done({
    message: `Wrote your request. It holds no secret. Send it to the creator of ${name}, or to its members if it exists.`,
    fields: { file, address: request.node?.address, roles: cli.out.items(request.participant.roles) },
    next: [`channel join ${name} --invitation FILE${request.node === undefined ? " --api URL" : ""}`],
  });
}

/**
 * Registers or joins the channel on the main chain, prepares the member's node and saves the channel. Every step
 * is skipped if it has been done, so the command can be repeated after a crash.
 */
async function joinAsMember(
  { client, session }: Invocation,
  invitation: ChannelInvitation,
  registers: boolean,
): Promise<TaskResult & { readonly record: Channel }> {
  const { genesis } = invitation;
  const { name } = genesis.body;
  const node = new ChannelNode(session, name);
  const { secret, peers } = await openInvitation(invitation, await node.encryptionKeys());

  const given = { genesis, validator: await node.signer() };
  const { report, result: record } = await (registers
    ? performTask(client, createChannel, {}, given)
    : performTask(client, joinChannel, {}, given));

  client.stopDryRunBefore("prepare the channel's node");
  const url = await node.prepare(genesis, { secret, peers: await provenPeers(client, genesis, peers) });
  if (savedGenesis(session, name) === undefined) {
    session.channels.put(name, { nodes: [url], genesis: objectOf(genesis.json) });
  }
  return { ...report, fields: session.isJson ? report.fields : report.details, record };
}

async function joinAsGuest(
  { client, session }: Invocation,
  genesis: ChannelGenesis,
  url: string,
): Promise<TaskResult> {
  const nodes = [new Api({ url }).url];
  const { report } = await performTask(client, joinChannel, {}, { genesis });
  client.stopDryRunBefore("save the channel");
  session.channels.put(genesis.body.name, { nodes, genesis: objectOf(genesis.json) });
  return { ...report, fields: session.isJson ? report.fields : report.details };
}

async function acceptInvitation(
  cli: Invocation,
  name: string,
  file: string,
  flags: JoinFlags,
): Promise<void> {
  const { session, client } = cli;
  const invitation = await readInvitation(session, file);
  const { genesis } = invitation;
  if (genesis.body.name !== name) {
    throw usageError(
      `${file} is an invitation to ${genesis.body.name}, not ${name}`,
      "Check the name and the file.",
    );
  }

  const saved = savedGenesis(session, name);
  if (saved !== undefined && !equalBytes(saved.id, genesis.id)) throw nameTaken(session, name);
  const hasRequestFlags =
    flags.host !== undefined || flags.portBase !== undefined || flags.role !== undefined;
  if (hasRequestFlags) {
    throw usageError(
      "--host, --port-base and --role belong to the request",
      "Omit them, or omit --invitation.",
    );
  }

  const modules = modulesForJoin(session, name, genesis.terms.modules, flags.module ?? []);
  if (flags.api !== undefined) {
    const { message, fields } = await joinAsGuest(cli, genesis, flags.api);
    await saveChannelModules(session, name, modules);
    return cli.done({ message, fields, next: [`inbox --channel ${name}`] });
  }

  const node = new ChannelNode(session, name);
  if (!existsSync(node.keyFile)) {
    throw usageError(
      `there is no request for ${name} in ${session.home}`,
      `A member first runs \`touchmark channel join ${name}\`. A guest passes the URL of a member's node with --api.`,
    );
  }

  const { message, fields, record } = await joinAsMember(cli, invitation, false);
  await saveChannelModules(session, name, modules);

  const me = await client.me();
  const key = await readPublicKey(node.keyFile);
  const isReplacement = record.members.some(
    (it) => equalBytes(it.account, me) && !equalBytes(it.validator, key),
  );
  cli.done({
    message,
    fields: { ...fields, nodeHome: node.home },
    next: [
      `node start --channel ${name}`,
      ...(isReplacement ? [`node validator replace --channel ${name}`] : []),
    ],
  });
}

function parseParameters(pairs: readonly string[]): Readonly<Record<string, string>> {
  const entries = pairs.map((pair) => {
    const [, name, value] = /^(\w+)=(.+)$/.exec(pair) ?? [];
    if (name !== undefined && value !== undefined) return [name, value] as const;
    throw usageError(`invalid --parameter ${JSON.stringify(pair)}`, "Use NAME=VALUE, such as windowMin=24h.");
  });
  return Object.fromEntries(entries);
}

async function assemblePlan(cli: Invocation, name: string, flags: CreateFlags): Promise<ChannelPlan> {
  const others: ChannelRequest[] = [];
  for (const file of flags.member ?? []) {
    others.push(await readChannelRequest(cli.client, name, file, await readText(cli.session.io, file)));
  }
  return {
    name,
    arbiter: await cli.participant(flags.arbiter),
    currencies: flags.currency ?? [],
    anchorTimeout:
      flags.anchorTimeout === undefined ? undefined : parsePeriod("--anchor-timeout", flags.anchorTimeout),
    parameters: parseParameters(flags.parameter ?? []),
    requests: [(await makeRequest(cli, name, flags)).request, ...others],
  };
}

/**
 * Returns the stored invitation for this plan, or creates one. It is stored before it is registered, so that a
 * repeated command continues with it.
 */
async function invitationFor({ client, session }: Invocation, plan: ChannelPlan): Promise<Json> {
  const path = join(session.channels.directoryOf(plan.name), "creation.json");
  const fingerprint = storageName(plan);
  const stored = existsSync(path) ? objectOf(await readJson(session.io, path)) : {};
  if (stored["fingerprint"] === fingerprint && stored["invitation"] !== undefined) {
    return stored["invitation"];
  }

  if (new ChannelNode(session, plan.name).isPrepared || savedGenesis(session, plan.name) !== undefined) {
    throw nameTaken(session, plan.name);
  }

  const invitation = await planChannel(client, plan);
  // An invalid genesis is reported here, and not stored.
  parseInvitation(invitation);
  writeJson(path, { fingerprint, invitation });
  return invitation;
}

async function create(cli: Invocation, name: string, flags: CreateFlags): Promise<void> {
  const modules = readNewModules(flags.module ?? []);
  const entries = modules.map(({ code: _, ...entry }) => entry);
  const plan = await assemblePlan(cli, name, flags);
  const json = await invitationFor(cli, { ...plan, modules: entries });
  const { message, fields } = await joinAsMember(cli, parseInvitation(json), true);
  await saveChannelModules(cli.session, name, modules);
  const file = flags.out ?? `${name}-invitation.json`;
  writeJson(file, json);
  const { home: nodeHome } = new ChannelNode(cli.session, name);
  cli.done({
    message: `${message} Send the invitation to the others, who run: touchmark channel join ${name} --invitation ${shellQuote(file)}${" --module PACKAGE".repeat(modules.length)}`,
    fields: { ...fields, invitation: file, nodeHome },
    next: [`node start --channel ${name}`, `channel relay ${name}`],
  });
}

const REQUEST_FLAGS: readonly Flag[] = [
  ["--host <host>", "Name or IP address at which the other members reach your node (default: 127.0.0.1)"],
  ["--port-base <port>", "Your node's ports: peers +1, API +2, metrics +3 (default: free ones)"],
  ["--role <role>", "A further role to hold in the channel (repeatable)", collect],
  [
    "--module <package>",
    "Custom module that the channel runs: a tarball, directory or installed package (repeatable)",
    collect,
  ],
  ["--out <file>", "File to write"],
  PLAIN_KEYS_FLAG,
];

const createCommand = taskCommand(createChannel, {
  note: "It also prepares that node, and writes one invitation file for the others.",
  argument: new Argument("<name>", "A name for the channel"),
  flags: [
    ["--member <file>", "Request of a member or guest, from `channel join` (repeatable)", collect],
    requiredOption("--arbiter <participant>", "Main-chain arbiter that divides the pool in a dispute"),
    ["--currency <code>", "Main-chain currency that members can deposit (repeatable)", collect],
    ["--anchor-timeout <duration>", "Time without an anchor after which it can be closed (default: 7d)"],
    ["--parameter <name=value>", "Override a ledger parameter of the channel (repeatable)", collect],
    ...REQUEST_FLAGS,
  ],
  run: (cli, _, flags: CreateFlags, { args: [name = ""] }) => create(cli, name, flags),
});

const joinCommand = taskCommand(joinChannel, {
  note: "Without --invitation, it only creates that node's keys and writes a request file.",
  argument: new Argument("<name>", "The channel's name"),
  flags: [
    ["--invitation <file>", "Invitation from `channel create` or `channel add`"],
    ["--guest", "Ask to take part without a node or deposits, for example as an arbiter"],
    ["--api <url>", "With --invitation, the member's node that you use as a guest"],
    ...REQUEST_FLAGS,
  ],
  run: (cli, _, flags: JoinFlags, { args: [name = ""] }) =>
    flags.invitation === undefined
      ? writeRequest(cli, name, flags)
      : acceptInvitation(cli, name, flags.invitation, flags),
});

export const addChannelSetupCommands = onMainChain(commands(createCommand, joinCommand));
