/** N-511: the public file from which an organisation sets up its node. A newcomer's invitation has the same format. */

import {
  ClientError,
  type DraftPlan,
  fundEntryOf,
  GenesisDraft,
  InputError,
  requireGenesisFormat,
} from "@touchmark/client";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { trustGenesis } from "@touchmark/client/light";
import {
  binary,
  bytesToHex,
  compareBytes,
  encode,
  equalBytes,
  fromJson,
  integer,
  isRejection,
  type Json,
  portableHasher,
  propertiesOf,
  toJson,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  chainDigest,
  type GenesisParticipant,
  genesisParticipant,
  genesisSchema,
  genesisValidator,
  LEDGER_SECRET_BYTES,
  type LedgerSecret,
  nameKey,
} from "@touchmark/state";
import {
  envelopeList,
  openEnvelope,
  type PeerList,
  peerList,
  sealEnvelopes,
} from "../../records/node-access.ts";
import { nameDefectOf } from "../identity/registration.ts";
import {
  type FounderRequest,
  hasValidator,
  isJoining,
  type OperatorRequest,
  participantEntryOf,
  validatorEntryOf,
} from "./operator-request.ts";

const FORMAT_VERSION = 1;
const ADVICE = "Do not use this file. Tell the other members, and ask its author for a correct one.";

const envelopeContent = tuple({ secret: binary(LEDGER_SECRET_BYTES) });
export const networkSchema = tuple({
  version: integer(FORMAT_VERSION, FORMAT_VERSION),
  genesis: genesisSchema,
  peers: peerList,
  /** Empty on a public chain. */
  envelopes: envelopeList,
});

export interface NetworkFile extends ValueOf<typeof networkSchema> {
  readonly json: Json;
  /** The contents of genesis.json. */
  readonly genesisJson: Json;
  readonly chainId: string;
  /** The digest of the whole file, in hex. */
  readonly fingerprint: string;
}

function invalid(message: string): InputError {
  return new InputError(message, ADVICE, "INVITATION_INVALID");
}

function validatedChainId(genesisJson: Json): string {
  try {
    return trustGenesis(genesisJson).chainId;
  } catch (error) {
    if (!(error instanceof ClientError) || !error.message.includes("GENESIS_PROOF")) throw error;
    throw invalid("an entry in the file differs from the request that its owner signed (GENESIS_PROOF)");
  }
}

/** Parses the file, and validates its genesis. */
export function parseNetworkFile(json: unknown): NetworkFile {
  requireGenesisFormat(propertiesOf(json)["genesis"]);
  const file = fromJson(networkSchema, json);
  if (isRejection(file)) {
    throw new InputError(
      `this is not a network file (${file})`,
      "Use the file that was combined from all requests, or your invitation. A request is not a network file.",
    );
  }
  if (file.genesis.body.channel !== undefined) throw invalid("the file holds the genesis of a channel");

  const genesisJson = toJson(genesisSchema, file.genesis);
  const chainId = validatedChainId(genesisJson);
  const digest = chainDigest(
    { hasher: portableHasher, chainId },
    "network-file",
    encode(networkSchema, file),
  );
  return {
    ...file,
    json: toJson(networkSchema, file),
    genesisJson,
    chainId,
    fingerprint: bytesToHex(digest),
  };
}

interface NetworkContents {
  readonly genesis: Json;
  readonly peers: PeerList;
  /** Undefined on a public chain. */
  readonly secret: LedgerSecret | undefined;
}

export async function sealNetworkFile(
  { genesis, peers, secret }: NetworkContents,
  recipients: readonly OperatorRequest[],
): Promise<NetworkFile> {
  const keys = recipients.map((it) => it.encryptionKey);
  const envelopes = secret === undefined ? [] : await sealEnvelopes(envelopeContent, { secret }, keys);
  const lists = { peers: toJson(peerList, peers), envelopes: toJson(envelopeList, envelopes) };
  return parseNetworkFile({ version: FORMAT_VERSION, genesis, ...lists });
}

function firstDuplicate(values: readonly string[]): string | undefined {
  return values.find((it, at) => values.indexOf(it) < at);
}

function requireCompatible(requests: readonly FounderRequest[], network: string): void {
  for (const request of requests) {
    if (request.network !== network || isJoining(request)) {
      throw new InputError(
        `the request of ${request.name} is for ${isJoining(request) ? "the running network" : "the network"} ${request.network}`,
        "All founders must name the same new network in their requests.",
        "WRONG_CHAIN",
      );
    }
  }
  const claims = requests.flatMap((it) => [
    `the name ${it.name.toLowerCase()}`,
    ...(hasValidator(it) ? [`the address ${it.address}`] : []),
    ...[it.accountKey, ...(hasValidator(it) ? [it.recoveryKey, it.encryptionKey] : [])].map(
      (key) => `the key ${bytesToHex(key)}`,
    ),
    ...it.issues.map((code) => `the issuer of ${code}`),
    ...it.attests.map((code) => `the attestor of ${code}`),
  ]);
  const duplicate = firstDuplicate(claims);
  if (duplicate !== undefined) {
    throw new InputError(`the requests have ${duplicate} twice`, "Pass one request from each organisation.");
  }
}

/** The draft is incomplete if, for example, a currency has no issuer. */
export function draftFromRequests(requests: readonly FounderRequest[], plan: DraftPlan): GenesisDraft {
  requireCompatible(requests, plan.name);
  const draft = GenesisDraft.create(plan);
  for (const request of requests.toSorted((a, b) => compareBytes(a.accountKey, b.accountKey))) {
    draft.putParticipant(participantEntryOf(request), request);
    draft.putSignature(request.accountKey, request.proofs.account);
    if (request.accountRecoveryKey && request.proofs.accountRecovery) {
      draft.putSignature(request.accountRecoveryKey, request.proofs.accountRecovery);
    }
    if (!hasValidator(request)) continue;
    draft.putValidator(request.validatorKey, request.accountKey, request.encryptionKey);
    draft.putSignature(request.validatorKey, request.proofs.validator);
  }
  return draft;
}

function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.toSorted().join() === b.toSorted().join();
}

function hasEntry(participants: readonly GenesisParticipant[], entry: GenesisParticipant): boolean {
  const expected = encode(genesisParticipant, entry);
  return participants.some((it) => equalBytes(encode(genesisParticipant, it), expected));
}

/** The founders can then account for every participant, peer and recipient by reading the list of members. */
function requireOnlyFounders({ genesis: { body }, peers, envelopes }: NetworkFile): void {
  const hex = (keys: readonly (Uint8Array | undefined)[]) => keys.map((it) => (it ? bytesToHex(it) : ""));
  const { participants, validators } = body;
  for (const { name } of participants) {
    if (name === undefined) throw invalid("a participant has no name");
    const defect = nameDefectOf(name);
    if (defect !== undefined) throw invalid(`the name ${JSON.stringify(name)} ${defect}`);
  }

  // The list omits the fund. Under another name, it would receive the payments that are sent to that name.
  if (!hasEntry(participants, fundEntryOf(body.name, body.fund))) {
    throw invalid("the name or the details of the community fund were changed");
  }
  const names = participants.map((it) => nameKey({ hasher: portableHasher }, it.name ?? ""));
  if (firstDuplicate(hex(names)) !== undefined) throw invalid("two participants have the same name");

  if (!isSameSet(hex(peers.map((it) => it.key)), hex(validators.map((it) => it.key)))) {
    throw invalid("the peers are not exactly the validators of the genesis");
  }
  const recipients = body.secretDigest === undefined ? [] : validators.map((it) => it.encryptionKey);
  if (!isSameSet(hex(envelopes.map((it) => it.recipient)), hex(recipients))) {
    throw invalid("the ledger secret is not encrypted to exactly the validators of the genesis");
  }
}

/** Only the validator's key signs its entry, so anyone can name this organisation as the operator of another. */
function requireOwnValidator({ genesis: { body }, peers }: NetworkFile, request: FounderRequest): void {
  if (!hasValidator(request)) {
    if (!body.validators.some((it) => equalBytes(it.participant, request.accountKey))) return;
    throw invalid(`the genesis has a validator in the name of ${request.name}, which requested none`);
  }
  const ownValidator = encode(genesisValidator, validatorEntryOf(request));
  if (!body.validators.some((it) => equalBytes(encode(genesisValidator, it), ownValidator))) {
    throw invalid(`the genesis lacks the validator key of ${request.name}`);
  }
  const addresses = peers.find((it) => equalBytes(it.key, request.validatorKey))?.addresses ?? [];
  if (!isSameSet(addresses, [request.address])) {
    throw invalid(
      `your address in the file is ${addresses.join(", ")}, but you requested ${request.address}`,
    );
  }
}

function requireOwnEntry({ genesis: { body } }: NetworkFile, request: FounderRequest): void {
  if (!hasEntry(body.participants, participantEntryOf(request))) {
    throw invalid(`the genesis lacks the account key and details that ${request.name} requested`);
  }
  for (const [office, requested] of [
    ["issuer", request.issues],
    ["attestor", request.attests],
  ] as const) {
    const held = body.currencies.filter((it) => equalBytes(it[office], request.accountKey));
    const codes = held.map((it) => it.code);
    if (!isSameSet(codes, requested)) {
      throw invalid(`you are the ${office} of [${codes}] in the genesis, but you requested [${requested}]`);
    }
  }
  const isArbiter = body.arbiters.some((it) => equalBytes(it, request.accountKey));
  if (isArbiter !== request.roles.includes("arbiter")) throw invalid("you are not on the list of arbiters");
}

/**
 * N-512: throws unless the file answers this request. A member can verify only its own entry. Comparing the
 * fingerprint extends every member's check to all the others.
 */
export function checkNetworkFile(file: NetworkFile, request: FounderRequest): void {
  const network = isJoining(request) ? file.chainId : file.genesis.body.name;
  if (network !== request.network) {
    throw new InputError(
      `the file is for the network ${network}, but your request is for ${request.network}`,
      ADVICE,
      "WRONG_CHAIN",
    );
  }
  if (isJoining(request)) return;
  requireOnlyFounders(file);
  requireOwnEntry(file, request);
  requireOwnValidator(file, request);
}

/** Undefined on a public chain. `keys` is called only if there is a secret to decrypt. */
export async function openLedgerSecret(
  { genesis: { body: genesis }, envelopes }: NetworkFile,
  keys: () => Promise<readonly EncryptionKeyPair[]>,
): Promise<LedgerSecret | undefined> {
  if (genesis.secretDigest === undefined) return undefined;
  const content = await openEnvelope(envelopeContent, { genesis, envelopes, advice: ADVICE }, await keys());
  if (content === undefined) throw invalid("the ledger secret is not encrypted to your node's key");
  return content.secret;
}
