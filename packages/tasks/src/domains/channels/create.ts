/** Builds a channel's genesis from its founders' requests. `createChannel` then registers it. */

import { defaultGenesisTime, GenesisDraft, genesisParameter, InputError } from "@touchmark/client";
import { newLedgerSecret } from "@touchmark/client/keys";
import { formatParameter } from "@touchmark/client/text";
import { bytesToKey, DAY, Duration, durationToText, equalBytes, type Id, type Json } from "@touchmark/core";
import {
  ANCHOR_TIMEOUT_MAX,
  arbiterRoster,
  type CustomModuleEntry,
  chainSpace,
  enabledDomains,
  type GenesisBody,
  type GenesisChannel,
  isIndependent,
  PARAMETER_NAMES,
  parameterMin,
  parameterOf,
  SINGLETON_KEY,
} from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { disabledDomainError } from "../../runtime/disabled-domains.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { sealInvitation } from "./invitation.ts";
import type { ChannelRequest } from "./request.ts";

const DEFAULT_ANCHOR_TIMEOUT = Duration.of(7n * DAY);
const LOOPBACK = /^\/\w+\/(?:127\.[\d.]+|::1|localhost)\//;

export interface ChannelPlan {
  readonly name: string;
  /** From `verifyChannelRequest`, including the creator's own request. */
  readonly requests: readonly ChannelRequest[];
  readonly arbiter: Id<"acct">;
  /** The codes of the main-chain currencies that members can deposit. */
  readonly currencies: readonly string[];
  /** The default is 7 days, or the main chain's minimum if that is longer. */
  readonly anchorTimeout?: Duration | undefined;
  /** Ledger parameters of the channel, by name. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  readonly modules?: readonly CustomModuleEntry[] | undefined;
}

/** Returns the contents of the founders' invitation file. Each call makes a different channel. Nothing is sent. */
export async function planChannel(main: TaskClient, plan: ChannelPlan): Promise<Json> {
  const { name, requests } = plan;
  requireDistinct(requests);
  requireReachable(requests);
  // L-60: a channel starts with the domains of its main chain.
  const domains = (await main.get(enabledDomains, SINGLETON_KEY)) ?? [];
  if (!domains.includes("channels")) throw disabledDomainError("channels");

  const secret = newLedgerSecret();
  const draft = GenesisDraft.create({
    name,
    time: defaultGenesisTime(main.now()),
    secret,
    domains,
    currencies: [],
    parameters: await parametersOf(main, plan),
    channel: await termsOf(main, plan),
  });
  for (const { participant, entryProof, node } of requests) {
    draft.putParticipant(participant);
    draft.putSignature(participant.key, entryProof);
    if (node === undefined) continue;
    draft.putValidator(node.key, participant.key, node.encryptionKey);
    draft.putSignature(node.key, node.entryProof);
  }

  const nodes = requests.flatMap((it) => it.node ?? []);
  const peers = nodes.map(({ key, address }) => ({ key, addresses: [address] }));
  const recipients = nodes.map((it) => it.encryptionKey);
  return await sealInvitation(draft.json, { secret, peers }, recipients);
}

function requireDistinct(requests: readonly ChannelRequest[]): void {
  const requireUnique = (noun: string, advice: string, of: (it: ChannelRequest) => string | undefined) => {
    for (const request of requests) {
      const first = requests.find((it) => of(it) === of(request));
      if (of(request) === undefined || first === undefined || first === request) continue;
      const message = `the requests of ${nameOf(first)} and ${nameOf(request)} have the same ${noun}`;
      throw new InputError(message, advice, "DUPLICATE");
    }
  };

  const once = "Pass one request for each other organisation. Your own is added automatically.";
  requireUnique("account", once, (it) => bytesToKey(it.account));
  requireUnique("legal entity", once, (it) => it.node && bytesToKey(it.participant.legalDigest));
  requireUnique(
    "node key",
    "Each member needs its own home directory. Set TOUCHMARK_HOME, and make the request again.",
    (it) => it.node && bytesToKey(it.node.key),
  );
  requireUnique(
    "address",
    "One of them must make its request with another base port.",
    (it) => it.node?.address,
  );
}

function requireReachable(requests: readonly ChannelRequest[]): void {
  const members = requests.filter((it) => it.node !== undefined);
  const local = members.filter((it) => LOOPBACK.test(it.node?.address ?? ""));
  if (local.length > 0 && local.length < members.length) {
    throw new InputError(
      `members on other hosts cannot reach the loopback address of ${local.map(nameOf).join(", ")}`,
      "Each member must give a host name or address that the others can reach.",
    );
  }
}

function nameOf(request: ChannelRequest): string {
  return request.participant.name ?? "an unnamed participant";
}

async function termsOf(main: TaskClient, plan: ChannelPlan): Promise<GenesisChannel> {
  const { arbiter, modules = [] } = plan;
  const members = plan.requests.filter((it) => it.node !== undefined);
  await requireArbiter(main, arbiter, members);

  const chain = await main.get(chainSpace, SINGLETON_KEY);
  if (chain === undefined) throw main.light.unproven("the state has no chain record");

  const { epoch, validators } = main.light.trusted;
  const codes = new Set(plan.currencies.map((it) => it.toUpperCase()));
  return {
    main: { name: chain.name, genesis: chain.genesis, epoch, validators },
    arbiter,
    anchorTimeout: await chooseAnchorTimeout(main, plan),
    currencies: await Promise.all([...codes].map((it) => main.currency(it))),
    members: members.map(({ participant, account }) => ({ key: participant.key, account })),
    modules,
  };
}

/** H-2, H-3: the ledger would refuse only when that member joins, which would leave the channel unusable. */
async function requireArbiter(
  main: TaskClient,
  arbiter: Id<"acct">,
  members: readonly ChannelRequest[],
): Promise<void> {
  const roster = (await main.get(arbiterRoster, SINGLETON_KEY)) ?? [];
  const name = await participantName(main, arbiter);
  if (!roster.some((it) => equalBytes(it, arbiter))) {
    const names = await Promise.all(roster.map((it) => participantName(main, it)));
    const advice = `Choose one of these: ${names.join(", ")}.`;
    throw new InputError(`${name} is not on the main chain's list of arbiters`, advice, "ROLE_MISSING");
  }

  const now = main.now();
  const dependent = await withProvenState(
    main,
    (state) => members.find((it) => !isIndependent(state, it.account, arbiter, now)),
    { isDenialAbsent: true },
  );
  if (dependent === undefined) return;

  const message = `the arbiter ${name} is not independent of the member ${await participantName(main, dependent.account)}`;
  throw new InputError(message, "Choose another arbiter.", "NOT_INDEPENDENT");
}

async function chooseAnchorTimeout(main: TaskClient, { anchorTimeout }: ChannelPlan): Promise<Duration> {
  const min = await main.parameter("anchorTimeoutMin");
  if (anchorTimeout === undefined) return min > DEFAULT_ANCHOR_TIMEOUT ? min : DEFAULT_ANCHOR_TIMEOUT;
  if (anchorTimeout >= min && anchorTimeout <= ANCHOR_TIMEOUT_MAX) return anchorTimeout;
  throw new InputError(
    `invalid anchor timeout ${durationToText(anchorTimeout)}`,
    `Choose one from ${durationToText(min)} to ${durationToText(Duration.of(ANCHOR_TIMEOUT_MAX))}.`,
  );
}

/** A channel has no use for a community fund. A test chain's channel gets that chain's waiting periods (L-39). */
async function parametersOf(main: TaskClient, plan: ChannelPlan): Promise<GenesisBody["parameters"]> {
  const texts: Record<string, string> = { fundBps: "0" };
  const isFast = (await main.parameter("fastPeriods")) === 1;
  const periods = PARAMETER_NAMES.filter(
    (it) => parameterMin(parameterOf(it), isFast) !== parameterMin(parameterOf(it), false),
  );
  for (const name of isFast ? ["fastPeriods" as const, ...periods] : []) {
    const value = await main.parameter(name);
    if (value !== parameterOf(name).defaultValue) texts[name] = formatParameter(value);
  }
  return Object.entries({ ...texts, ...plan.parameters }).map(([name, it]) =>
    genesisParameter(name, it, isFast),
  );
}
