/**
 * N-460: an organisation's request to take part in a channel. It holds no secret. It carries the signatures for a
 * genesis and those for a `member.add` proposal, so one file serves founders and later members.
 */

import { InputError, inputErrorFrom } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import {
  binary,
  bytesToHex,
  encode,
  equalBytes,
  fromJson,
  type Id,
  idSchema,
  idToText,
  isRejection,
  type Json,
  optional,
  portableHasher,
  portableVerifier,
  SIGNATURE_BYTES,
  text,
  toJson,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  chainDigest,
  chainName,
  channelLink,
  encryptionKeySchema,
  type GenesisParticipant,
  genesisEntryDigest,
  genesisParticipant,
  hasRole,
  type MemberRequest,
  memberRequestDigest,
  participants,
  ROLES,
  type Role,
  SINGLETON_KEY,
} from "@touchmark/state";
import { peerAddress } from "../../records/node-access.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { requireSafeRoles, SAFE_ROLES } from "./safe-settings.ts";

const KEY_BYTES = 32;
const HASHING = { hasher: portableHasher };

/**
 * Members certify and arbitrate for each other, so that they can produce and trade without outside offices.
 * The ledger's independence rules still stop a member from doing either for itself.
 */
const MEMBER_ROLES: readonly Role[] = ["standards", "certifier", "auditor", "arbiter"];

const signature = binary(SIGNATURE_BYTES);

const requestNode = tuple({
  key: binary(KEY_BYTES),
  encryptionKey: encryptionKeySchema,
  address: peerAddress,
  /** L-20: the node's signature of its genesis entry. */
  entryProof: signature,
  /** H-4: the organisation's and the node's signatures of the `member.add` request. */
  memberProof: signature,
  validatorProof: signature,
});
type RequestNode = ValueOf<typeof requestNode>;

const requestBody = tuple({
  channel: chainName,
  mainChain: text(1, 64),
  account: idSchema("acct"),
  participant: genesisParticipant,
  entryProof: signature,
  /** Absent for a guest, which runs no node. */
  node: optional(requestNode),
});
export type ChannelRequest = ValueOf<typeof requestBody>;
export const requestFile = tuple({ request: requestBody, signature });

export interface ChannelRequestInput {
  readonly channel: string;
  /** Roles to ask for beyond the default ones. */
  readonly roles?: readonly Role[] | undefined;
  /** Omit it for a guest. */
  readonly node?:
    | (Pick<RequestNode, "encryptionKey" | "address"> & { readonly signer: AsyncSigner })
    | undefined;
}

export function requireChannelName(name: string): void {
  if (!isRejection(fromJson(chainName, name))) return;
  throw new InputError(
    `invalid channel name ${JSON.stringify(name)}`,
    "Use 3 to 32 lowercase letters, digits and hyphens, starting with a letter.",
  );
}

export function memberRequestOf(
  { account, participant }: Pick<ChannelRequest, "account" | "participant">,
  node: Pick<RequestNode, "key" | "encryptionKey">,
): MemberRequest {
  const { key, legalDigest, name, country, roles } = participant;
  const { key: validatorKey, encryptionKey } = node;
  return { account, key, legalDigest, name, country, roles, validatorKey, encryptionKey };
}

function fileDigest(request: ChannelRequest): Uint8Array {
  const chain = { ...HASHING, chainId: request.mainChain };
  return chainDigest(chain, "channel-request", encode(requestBody, request));
}

function participantDigest(channel: string, value: GenesisParticipant): Uint8Array {
  return genesisEntryDigest(HASHING, channel, { kind: "participant", value });
}

function nodeDigests(
  request: Pick<ChannelRequest, "channel" | "account" | "participant">,
  node: Pick<RequestNode, "key" | "encryptionKey">,
) {
  const value = { key: node.key, participant: request.participant.key, encryptionKey: node.encryptionKey };
  return {
    entry: genesisEntryDigest(HASHING, request.channel, { kind: "validator", value }),
    member: memberRequestDigest(portableHasher, request.channel, memberRequestOf(request, node)),
  };
}

/** Throws unless the client's chain is a main chain. */
export async function requireChannelHost(main: TaskClient): Promise<void> {
  if ((await main.get(channelLink, SINGLETON_KEY)) !== undefined) {
    throw new InputError(
      `${main.chainId} is a channel, and cannot have channels of its own`,
      "Choose the network of the main chain.",
      "MAIN_CHAIN_ONLY",
    );
  }
}

/** Signs a request with the organisation's main-chain key. Nothing is sent. */
export async function requestChannelMembership(
  main: TaskClient,
  { channel, roles: extra = [], node }: ChannelRequestInput,
): Promise<{ readonly request: ChannelRequest; readonly json: Json }> {
  requireChannelName(channel);
  await requireChannelHost(main);

  const account = await main.me();
  const record = await main.require(participants, account);
  const asked = [...extra, ...(node === undefined ? [] : MEMBER_ROLES)];
  const isKept = (role: Role) => hasRole(record, role, main.now()) && SAFE_ROLES.includes(role);
  const roles = ROLES.filter((it) => asked.includes(it) || isKept(it));

  const { legalDigest, name, country } = record;
  const participant = {
    key: await main.publicKey(),
    recoveryKey: undefined,
    legalDigest,
    name,
    country,
    roles,
  };
  requireSafeRoles(participant);
  await requireMainChainIdentity(main, account, participant);

  const signer = await main.signer();
  const base = { channel, mainChain: main.chainId, account, participant };
  const request = {
    ...base,
    entryProof: await signer.sign(participantDigest(channel, participant)),
    node: node && (await signNode(base, signer, node)),
  };

  const fileSignature = await signer.sign(fileDigest(request));
  return { request, json: toJson(requestFile, { request, signature: fileSignature }) };
}

async function signNode(
  request: Pick<ChannelRequest, "channel" | "account" | "participant">,
  organisation: AsyncSigner,
  { signer, encryptionKey, address }: NonNullable<ChannelRequestInput["node"]>,
): Promise<RequestNode> {
  const node = { key: signer.publicKey, encryptionKey, address };
  const { entry, member } = nodeDigests(request, node);
  return {
    ...node,
    entryProof: await signer.sign(entry),
    memberProof: await organisation.sign(member),
    validatorProof: await signer.sign(member),
  };
}

function isSigned(request: ChannelRequest, fileSignature: Uint8Array): boolean {
  const { channel, participant, node } = request;
  const verify = (publicKey: Uint8Array, message: Uint8Array, proof: Uint8Array) =>
    portableVerifier.verify({ algorithm: "ed25519", publicKey, message, signature: proof });
  if (!verify(participant.key, fileDigest(request), fileSignature)) return false;
  if (!verify(participant.key, participantDigest(channel, participant), request.entryProof)) return false;
  if (node === undefined) return true;
  const { entry, member } = nodeDigests(request, node);
  return (
    verify(node.key, entry, node.entryProof) &&
    verify(participant.key, member, node.memberProof) &&
    verify(node.key, member, node.validatorProof)
  );
}

/** Parses a request file, and checks it against the proven main chain. */
export async function verifyChannelRequest(
  main: TaskClient,
  channel: string,
  json: unknown,
): Promise<ChannelRequest> {
  const advice = `Ask the organisation for a new request to join ${channel}.`;
  const file = fromJson(requestFile, json);
  if (isRejection(file)) throw new InputError(`this is not a channel request (${file})`, advice);
  const { request } = file;

  if (!isSigned(request, file.signature)) {
    throw new InputError("the request was changed after it was signed", advice, "POSSESSION_UNPROVEN");
  }

  if (request.mainChain !== main.chainId) {
    const message = `the request is for the main chain ${request.mainChain}, not ${main.chainId}`;
    throw new InputError(message, advice, "WRONG_CHAIN");
  }
  if (request.channel !== channel) {
    throw new InputError(
      `the request is for the channel ${request.channel}, not ${channel}`,
      advice,
      "WRONG_CHAIN",
    );
  }

  requireSafeRoles(request.participant);
  await requireMainChainIdentity(main, request.account, request.participant);
  return request;
}

/** Like `verifyChannelRequest`, for the text of a file. An error names the file. */
export async function readChannelRequest(
  main: TaskClient,
  channel: string,
  file: string,
  contents: string,
): Promise<ChannelRequest> {
  try {
    return await verifyChannelRequest(main, channel, JSON.parse(contents));
  } catch (error) {
    if (error instanceof SyntaxError) {
      throw inputErrorFrom(error, `${file} is not valid JSON`, "Check that it is the right file.");
    }
    if (error instanceof InputError) {
      throw inputErrorFrom(error, `${file}: ${error.message}`, error.advice, error.code);
    }
    throw error;
  }
}

/** Throws unless the entry has the current key, name, country and legal digest of a verified account. */
export async function requireMainChainIdentity(
  main: TaskClient,
  account: Id<"acct">,
  entry: GenesisParticipant,
): Promise<void> {
  const record = await main.get(participants, account);
  const subject = `${entry.name ?? "the participant"} (${idToText("acct", account)})`;
  const mismatch = (problem: string) =>
    new InputError(
      `${subject} does not match the main chain: ${problem}`,
      "The organisation must be verified on the main chain, and sign its request with its account's current key.",
      "IDENTITY_MISMATCH",
    );

  if (record === undefined) throw mismatch("the account does not exist");
  if (record.status !== "VERIFIED") throw mismatch(`the account is ${record.status}`);
  if (!equalBytes(record.key, entry.key)) throw mismatch(`${bytesToHex(entry.key)} is not the account's key`);
  if (record.name !== entry.name) throw mismatch(`the account's name is ${record.name ?? "not set"}`);
  if (record.country !== entry.country || !equalBytes(record.legalDigest, entry.legalDigest)) {
    throw mismatch("the account belongs to another legal entity");
  }
}
