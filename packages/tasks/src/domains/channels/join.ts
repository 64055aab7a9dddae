/** N-464: checks a channel's genesis against the proven main chain, and joins the channel there. */

import { type ChannelGenesis, InputError, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { LightClient } from "@touchmark/client/light";
import { formatParameter, shortId } from "@touchmark/client/text";
import { concatBytes, durationToText, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type Channel,
  catalog,
  chainSpace,
  channelAnchors,
  channelJoinDigest,
  channels,
  channelValidators,
  type GenesisParticipant,
  includesId,
  keys,
  type Op,
  SINGLETON_KEY,
} from "@touchmark/state";
import type { ResultKinds } from "../../declarations/output-kinds.ts";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import type { PeerList } from "../../records/node-access.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import type { Summary } from "../../runtime/summary.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { requireChannelHost, requireMainChainIdentity } from "./request.ts";
import { checkChannelSettings } from "./safe-settings.ts";

/** C-2: with fewer validators, every block needs the lanes of all of them. */
export const FAULT_TOLERANT_MEMBERS_MIN = 4;
/** H-16: a buyer, a maker and an arbiter. */
const ORDER_PARTIES_MIN = 3;

interface JoinInput {
  readonly genesis: ChannelGenesis;
  /** The key of the caller's node. A guest has none, and sends no transaction. */
  readonly validator?: AsyncSigner | undefined;
  /** Set by the channel's creator. Otherwise the channel must be registered already. */
  readonly registers?: boolean | undefined;
}

interface Founder {
  readonly entry: GenesisParticipant;
  readonly account: Id<"acct">;
  /** Undefined for a guest. */
  readonly validator: Uint8Array | undefined;
}

function invalid(problem: string): InputError {
  const advice = "Do not join. Ask the sender for a new invitation.";
  return new InputError(`the invitation is invalid: ${problem}`, advice, "INVITATION_INVALID");
}

const genesisField = field.provided<ChannelGenesis>("Genesis", (it) => it.id);
const validatorField = field.provided<AsyncSigner>("Key of your node", (it) => it.publicKey);

export const createChannel = task({
  name: "channel.create",
  localReason: "channel",
  operations: ["channel.register", "channel.join"],
  title: "Create a channel",
  summary: "Create a channel from the other organisations' requests",
  details:
    "Registers the channel on the main chain. Only the command line does this, because it needs your node.",
  examples: ["parts --member parts-request-max.json --arbiter arbiter --currency EUR --as mia"],
  input: { genesis: genesisField, validator: validatorField },
  execute: (main, input, run) => join(main, { ...input, registers: true }, run),
  report: ({ result }) => `Created ${result.name}.`,
  output: (out) => joinOutput(out),
});

export const joinChannel = task({
  name: "channel.join",
  localReason: "channel",
  operations: ["channel.join", "channel.register"],
  title: "Join a channel",
  summary: "Ask to join a channel, or accept an invitation",
  details:
    "Checks the invitation against the main chain, and signs the terms there. If the channel has run without you, you must also accept its founders and former members. Only the command line does this, because it needs your node.",
  examples: ["parts --invitation parts-invitation.json --as max", "parts --as max"],
  input: { genesis: genesisField, validator: validatorField.optional() },
  execute: join,
  report: ({ input, result }) =>
    `Joined ${result.name}${input.validator === undefined ? " as a guest" : ""}.`,
  output: (out) => joinOutput(out),
});

function joinOutput<T extends { readonly input: JoinInput; readonly result: Channel }>(out: ResultKinds<T>) {
  return {
    channel: out.id("Channel", "chan", (it) => it.input.genesis.id),
    status: out.text("Status", (it) => it.result.status),
    waitingFor: out.list(
      (it) => missingMembers(it.input.genesis, it.result),
      (item) => item.participant("Waiting for", (id) => id),
    ),
  };
}

function missingMembers({ terms }: ChannelGenesis, { status, members }: Channel) {
  const missing = terms.members.filter(
    ({ account }) => !members.some((it) => equalBytes(it.account, account)),
  );
  return status === "PROPOSED" ? missing.map((it) => it.account) : [];
}

/** Does nothing if the caller has joined with this key already. Returns the main chain's record of the channel. */
async function join(main: TaskClient, input: JoinInput, run: Run): Promise<Channel> {
  const { genesis, validator, registers = false } = input;
  const { id, registration } = genesis;
  await requireChannelHost(main);
  await requirePinnedMainChain(main, genesis);
  const record = await main.get(channels, id);
  if (record === undefined && !registers) throw invalid("the main chain has no channel with its genesis");
  if (record?.status === "CLOSED" || record?.status === "SETTLED") {
    throw new InputError(`the channel ${record.name} is closed`, "Create a new channel.", "WRONG_STATUS");
  }
  const isOpen = record !== undefined && record.status !== "PROPOSED";
  const founders = await verifyFounders(main, genesis, isOpen);
  requireArbiterList(genesis, founders, isOpen);
  await requireOwnEntry(main, founders, validator?.publicKey, isOpen);

  const me = await main.me();
  const hasJoinedBefore = record?.accounts.some((it) => equalBytes(it, me)) === true;
  await checkChannelSettings(main, genesis, { isOpen, hasJoinedBefore });

  const confirm = async () => {
    if (!isOpen) warnOfSmallSet(main, genesis);
    const summary = await summaryOf(main, input, founders, record);

    // A guest cannot deposit, and a current member only brings a new node.
    const isLaterMember =
      isOpen && validator !== undefined && !record.members.some((it) => equalBytes(it.account, me));
    await main.confirmNow(isLaterMember ? await withPastAsTerms(main, summary, founders, record) : summary);
  };
  if (validator === undefined) {
    await confirm();
  } else {
    if (isOpen) await warnOfRetiredKey(main, genesis, validator.publicKey);
    await claim(main, run, id, validator, async () => {
      await confirm();
      return record === undefined ? [op("channel.register", { registration })] : [];
    });
  }
  return await main.require(channels, id);
}

/** Not a refusal, because a returning member's new key looks the same until the channel has anchored it. */
async function warnOfRetiredKey(
  main: TaskClient,
  { id, body }: ChannelGenesis,
  key: Uint8Array,
): Promise<void> {
  if (!(await isRetiredChannelKey(main, id, key))) return;

  const { name } = body;
  main.warn(
    `You are not a member of ${name} now. If you were removed while you had this node key, it cannot be used again. Give the channel's node a new key, and ask to join again.`,
  );
}

/** H-3: claims a new validator key of a current or former member, unless it is claimed already. */
export async function claimChannelValidator(
  main: TaskClient,
  genesis: ChannelGenesis,
  validator: AsyncSigner,
): Promise<void> {
  const { id } = genesis;
  const record = await main.require(channels, id);
  const me = await main.me();

  // H-22: the claim would make a guest a member, without the checks of `channel join`.
  if (!includesId(record.accounts, me)) {
    throw new InputError(
      `you have never been a member of the channel ${record.name}`,
      "To become one, join the channel with an invitation.",
      "NOT_YOURS",
    );
  }

  await main.run("channel.claimValidator", [id, validator.publicKey], (run) =>
    claim(main, run, id, validator, async () => {
      // H-22: not a refusal, because an honest member is also missing if its rotation was anchored before its claim.
      if (!record.members.some((it) => equalBytes(it.account, me))) {
        const founders = await verifyFounders(main, genesis, true);
        const summary = await summaryOf(main, { genesis, validator }, founders, record);
        await main.confirmNow(await withPastAsTerms(main, summary, founders, record));
      }
      return [];
    }),
  );
}

async function claim(
  main: TaskClient,
  run: Run,
  channel: Id<"chan">,
  signer: AsyncSigner,
  firstOps: () => Promise<readonly Op[]>,
): Promise<void> {
  const key = { channel, validator: signer.publicKey };
  const me = await main.me();
  const claimant = await main.get(channelValidators, key);
  if (claimant !== undefined && !equalBytes(claimant, me)) {
    const message = `${await participantName(main, claimant)} has claimed this node's key`;
    throw new InputError(message, "Sign with that account's key.", "NOT_YOURS");
  }
  if (claimant !== undefined && !(await run.isSigned("join"))) return;
  await run.submit("join", async () => {
    const proof = await signer.sign(channelJoinDigest(main.light.chain, channel, me));
    return [...(await firstOps()), op("channel.join", { ...key, proof })];
  });
}

/** H-1: the channel mints deposits on the word of the pinned validators, so a false set could mint without limit. */
async function requirePinnedMainChain(main: TaskClient, genesis: ChannelGenesis): Promise<void> {
  const pinned = genesis.terms.main;
  const chain = await main.get(chainSpace, SINGLETON_KEY);
  const isSameChain =
    chain !== undefined && genesis.mainChainId === main.chainId && equalBytes(chain.genesis, pinned.genesis);
  if (!isSameChain) {
    throw new InputError(
      `the channel belongs to the main chain ${genesis.mainChainId}, not ${main.chainId}`,
      "Choose the network of that chain.",
      "WRONG_CHAIN",
    );
  }

  // The stored set may be newer than the one to check. `formerValidatorWarnings` reports that case.
  const start =
    main.light.trusted.epoch > pinned.epoch
      ? { ...main.options.trusted, store: undefined, expiry: undefined }
      : main.light.trusted;
  const light = new LightClient(main.api, start, main.options.crypto);
  if (light.trusted.epoch < pinned.epoch) await light.followSet(pinned.epoch);

  const { epoch, validators } = light.trusted;
  const isSameSet =
    epoch === pinned.epoch && equalBytes(concatBytes(...validators), concatBytes(...pinned.validators));
  if (!isSameSet) {
    throw invalid(`it does not name the main chain's validators of epoch ${pinned.epoch}`);
  }
}

/** The participants in the genesis, with their proven accounts. */
async function verifyFounders(
  main: TaskClient,
  { id, body, terms }: ChannelGenesis,
  isOpen: boolean,
): Promise<readonly Founder[]> {
  const founders: Founder[] = [];
  for (const entry of body.participants.filter((it) => !equalBytes(it.key, body.fund))) {
    const holder = await main.get(keys, entry.key);
    const name = entry.name ?? "a participant";
    if (holder?.kind !== "participant") throw invalid(`the key of ${name} is unknown on the main chain`);
    const { id: account } = holder;
    // After the channel has opened, a founder may have replaced its key or been suspended.
    if (!isOpen) await requireMainChainIdentity(main, account, entry);
    const listed = terms.members.find((it) => equalBytes(it.key, entry.key))?.account ?? account;
    const validator = body.validators.find((it) => equalBytes(it.participant, entry.key))?.key;
    const claimant = validator && (await main.get(channelValidators, { channel: id, validator }));
    if (!equalBytes(listed, account) || !equalBytes(claimant ?? account, account)) {
      throw invalid(`${name} is linked to another organisation's account`);
    }
    founders.push({ entry, account, validator });
  }
  return founders;
}

function isListedArbiter({ body }: ChannelGenesis, { entry }: Founder): boolean {
  return body.arbiters.some((it) => equalBytes(it, entry.key));
}

/** No founder's signature covers the list, so the creator could leave only arbiters that it controls. */
function requireArbiterList(genesis: ChannelGenesis, founders: readonly Founder[], isOpen: boolean): void {
  if (founders.filter((it) => isListedArbiter(genesis, it)).length !== genesis.body.arbiters.length) {
    throw invalid("its list of arbiters has a key that belongs to no founder or guest");
  }
  const omitted = founders.find((it) => it.entry.roles.includes("arbiter") && !isListedArbiter(genesis, it));
  if (!isOpen && omitted !== undefined) {
    throw invalid(`its list of arbiters leaves out ${omitted.entry.name ?? "a participant"}`);
  }
}

async function requireOwnEntry(
  main: TaskClient,
  founders: readonly Founder[],
  validator: Uint8Array | undefined,
  isOpen: boolean,
): Promise<void> {
  const me = await main.me();
  const own = founders.find((it) => equalBytes(it.account, me));
  if (validator === undefined) {
    if (own === undefined || own.validator !== undefined) throw invalid("it does not list you as a guest");
    return;
  }
  const operator = founders.find((it) => it.validator !== undefined && equalBytes(it.validator, validator));
  // A later member, or a founder with a new node, is not in the genesis.
  if (operator === undefined ? !isOpen : operator !== own) {
    throw invalid("it does not list your node as yours");
  }
}

async function accountLabel(main: TaskClient, account: Id<"acct">): Promise<string> {
  return `${await participantName(main, account)} (${shortId("acct", account)})`;
}

async function accountList(main: TaskClient, accounts: readonly Id<"acct">[]): Promise<string> {
  const labels = await Promise.all(accounts.map((it) => accountLabel(main, it)));
  return labels.join(", ") || "none";
}

async function summaryOf(
  main: TaskClient,
  { genesis, validator, registers }: JoinInput,
  founders: readonly Founder[],
  record: Channel | undefined,
): Promise<Summary> {
  const { id, body, terms } = genesis;
  const label = (account: Id<"acct">) => accountLabel(main, account);

  const lines = [
    { label: "Arbiter", value: await label(terms.arbiter) },
    { label: "Currencies", value: terms.currencies.map((it) => it.code).join(", ") || "none" },
    { label: "Anchor timeout", value: durationToText(terms.anchorTimeout) },
  ];
  const describe = async ({ entry, account, validator: key }: Founder) =>
    `${key === undefined ? "Guest" : "Founder"} ${await label(account)}: ${entry.roles.join(", ") || "no roles"}`;
  const current = record === undefined || record.status === "PROPOSED" ? undefined : record.members;
  const arbiters = founders.filter((it) => isListedArbiter(genesis, it)).map((it) => it.account);
  const members = current?.map((it) => it.account);
  const founderNotes = await Promise.all(founders.map(describe));

  const notes = [
    "",
    `Channel id: ${idToText("chan", id)}`,
    ...founderNotes,
    `Arbiters for orders, at genesis: ${await accountList(main, arbiters)}`,
    ...(members ? [`Members now: ${await accountList(main, members)}`] : []),
    ...body.currencies.map(({ code }) => `Currency ${code} is issued inside the channel.`),
    `Ledger version at genesis: ${body.ledgerVersion}`,
    `Optional domains: ${body.domains.join(", ")}`,
    ...parameterNotes(genesis),
    ...terms.modules.map(
      (it) => `Your node will run the module ${it.name}@${it.version}, without a sandbox.`,
    ),
    ...(current ? [] : [...arbiterWarnings(genesis), ...formerValidatorWarnings(main, genesis)]),
    ...(validator ? ["A quorum of the members can take all the money deposited in the channel."] : []),
  ];
  return { title: `${registers === true ? "Create" : "Join"} the channel ${body.name}`, lines, notes };
}

/**
 * H-22: an earlier quorum can have taken deposits that are yet to be made, and no record shows it. The caller can
 * only decide whether it trusts the earlier members, so a script must not accept them unseen.
 */
async function withPastAsTerms(
  main: TaskClient,
  summary: Summary,
  participants: readonly Founder[],
  { genesis, accounts, members }: Channel,
): Promise<Summary> {
  const founders = participants.filter((it) => it.validator !== undefined).map((it) => it.account);
  const current = members.map((it) => it.account);
  const former = accounts.filter((it) => !includesId(current, it));

  const notes = [
    ...(summary.notes ?? []),
    "",
    `Founded by: ${await accountList(main, founders)}`,
    `Former members: ${await accountList(main, former)}`,
    "WARNING: this channel has run without you. Its founders, or any later quorum, could have emptied the pool or prepared to take your deposits, and no check shows that. Deposit only if you trust its founders and its former and current members. If you expected to be a founder, do not join, and ask for a new channel.",
  ];
  return { ...summary, notes, terms: termsDigest(genesis, founders, current, former) };
}

function parameterNotes({ body }: ChannelGenesis): readonly string[] {
  const texts = body.parameters.map(
    (it) => `${catalog.parameterLabel(it.number)}=${formatParameter(it.value.value)}`,
  );
  return texts.length === 0 ? [] : [`Parameters: ${texts.join(", ")}`];
}

/** Not a refusal, because the set can change between `channel create` and the last founder's join. */
function formerValidatorWarnings({ light }: TaskClient, { terms }: ChannelGenesis): readonly string[] {
  const { epoch, validators } = terms.main;
  const former = validators.filter((key) => !light.trusted.validators.some((it) => equalBytes(it, key)));
  if (former.length === 0) return [];
  return [
    `WARNING: the channel trusts the main chain's validators of epoch ${epoch}, and ${former.length} of those ${validators.length} keys are no longer in use. An attacker that holds a quorum of these keys can forge deposits. Unless they were replaced after the channel was created, ask for a new channel.`,
  ];
}

/** A warning rather than a note in the summary, because a script that confirms in advance gets no summary. */
function warnOfSmallSet(main: TaskClient, { body }: ChannelGenesis): void {
  const count = body.validators.length;
  if (count >= FAULT_TOLERANT_MEMBERS_MIN) return;
  main.warn(
    `A channel of fewer than four validators tolerates no failure, and this one has ${count}. It stops while any node is down, and for good if one loses its disk. Use at least four members if you can.`,
  );
}

function arbiterWarnings({ body }: ChannelGenesis): readonly string[] {
  if (body.arbiters.length >= ORDER_PARTIES_MIN) return [];
  return [
    "An order needs an arbiter besides its buyer and its maker. Add a third member, or an arbiter as a guest.",
  ];
}

/**
 * N-462: a node serves each configured peer until the channel removes it as a validator. A claim with
 * `channel.join` is not enough, because a removed member can claim any key and can write an invitation.
 */
export async function provenPeers(
  main: TaskClient,
  { id }: ChannelGenesis,
  peers: PeerList,
): Promise<PeerList> {
  const anchored = (await main.get(channelAnchors, id))?.validators ?? [];
  return peers.filter(({ key }) => anchored.some((it) => equalBytes(it, key)));
}

/** Whether the main chain shows that the member with this key was removed. It then needs a new key (G-4). */
export async function isRetiredChannelKey(
  main: TaskClient,
  id: Id<"chan">,
  validator: Uint8Array,
): Promise<boolean> {
  const claimant = await main.get(channelValidators, { channel: id, validator });
  if (claimant === undefined) return false;
  const { accounts, members } = await main.require(channels, id);
  const isClaimant = (it: Id<"acct">) => equalBytes(it, claimant);
  return accounts.some(isClaimant) && !members.some((it) => isClaimant(it.account));
}
