/** N-510: an organisation's request to found a main chain, or to operate one of its validators. It holds no secret. */

import { InputError } from "@touchmark/client";
import {
  binary,
  encode,
  fromJson,
  integer,
  isRejection,
  type Json,
  list,
  optional,
  portableHasher,
  portableVerifier,
  SIGNATURE_BYTES,
  type Signer,
  text,
  toJson,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  type Action,
  chainDigest,
  chainName,
  currencies,
  encryptionKeySchema,
  type GenesisParticipant,
  genesisEntryDigest,
  newOperatorDigest,
  roleSchema,
} from "@touchmark/state";
import { checkProfile, legalDigestOf } from "../identity/registration.ts";
import { peerAddress } from "../records/node-access.ts";

const FORMAT_VERSION = 1;
const KEY_BYTES = 32;
const ROLES_MAX = 16;
const CURRENCIES_MAX = 64;
const CHAIN_ID = /^(.+)-[0-9a-f]{16}$/;
const ADVICE = "Ask the organisation for its request file.";
const HASHING = { hasher: portableHasher };

const publicKey = binary(KEY_BYTES);
const signature = binary(SIGNATURE_BYTES);
const currencyCodes = list(currencies.key, 0, CURRENCIES_MAX);

const founderFields = {
  /** The name of a new network, or the chain id of a running one. */
  network: text(3, 64),
  name: text(1, 64),
  country: text(2, 2),
  legalId: text(1, 128),
  roles: list(roleSchema, 0, ROLES_MAX),
  issues: currencyCodes,
  attests: currencyCodes,
  /** I-6: the account's recovery key in the genesis. A request to join a running network has none. */
  accountRecoveryKey: optional(publicKey),
} as const;
const founderBody = tuple({ ...founderFields, accountKey: publicKey });
type FounderTerms = ValueOf<typeof founderBody>;

/** The request of a founder that operates no validator. */
export const founderFile = tuple({
  version: integer(FORMAT_VERSION, FORMAT_VERSION),
  request: founderBody,
  proofs: tuple({ account: signature, accountRecovery: optional(signature) }),
  signatures: tuple({ account: signature }),
});
/** Every `OperatorRequest` is also one of these. */
export type FounderRequest = FounderTerms & Pick<ValueOf<typeof founderFile>, "proofs">;

const requestFields = {
  ...founderFields,
  address: peerAddress,
  accountKey: publicKey,
  validatorKey: publicKey,
  /** K-1: the key that signs for the validator after the loss of a quorum. */
  recoveryKey: publicKey,
  encryptionKey: encryptionKeySchema,
} as const;
const requestBody = tuple(requestFields);
export type OperatorTerms = ValueOf<typeof requestBody>;

export const requestFile = tuple({
  version: integer(FORMAT_VERSION, FORMAT_VERSION),
  request: requestBody,
  /** The signatures that the ledger verifies: of the genesis entries (L-20), or of `operator.add` (G-7). */
  proofs: tuple({ account: signature, accountRecovery: optional(signature), validator: signature }),
  /** Each key's signature of the whole request. */
  signatures: tuple({ account: signature, validator: signature, recovery: signature }),
});
export type OperatorRequest = OperatorTerms & Pick<ValueOf<typeof requestFile>, "proofs">;

export function hasValidator(request: FounderRequest): request is OperatorRequest {
  return "validatorKey" in request;
}

export function isJoining({ network }: Pick<OperatorTerms, "network">): boolean {
  return CHAIN_ID.test(network);
}

export function networkNameOf({ network }: Pick<OperatorTerms, "network">): string {
  return CHAIN_ID.exec(network)?.[1] ?? network;
}

export function participantEntryOf(request: FounderTerms): GenesisParticipant {
  const { accountKey: key, accountRecoveryKey: recoveryKey, name, country, roles, legalId } = request;
  return { key, recoveryKey, legalDigest: legalDigestOf(country, legalId), name, country, roles };
}

export function validatorEntryOf({ validatorKey, accountKey, encryptionKey }: OperatorTerms) {
  return { key: validatorKey, participant: accountKey, encryptionKey };
}

function newOperatorOf({ accountKey: key, name, country, legalId, validatorKey }: OperatorTerms) {
  return { key, legalDigest: legalDigestOf(country, legalId), name, country, validatorKey };
}

export function operatorActionOf(request: OperatorRequest): Action {
  const { account: proof, validator: validatorProof } = request.proofs;
  return { kind: "operator.add", operator: newOperatorOf(request), proof, validatorProof };
}

function digestsOf(request: OperatorTerms) {
  const { network } = request;
  const chain = { ...HASHING, chainId: network };
  const whole = chainDigest(chain, "operator-request", encode(requestBody, request));
  if (isJoining(request)) {
    const digest = newOperatorDigest(chain, newOperatorOf(request));
    return { whole, account: digest, validator: digest };
  }
  return {
    whole,
    account: participantDigestOf(request),
    validator: genesisEntryDigest(HASHING, network, { kind: "validator", value: validatorEntryOf(request) }),
  };
}

function participantDigestOf(request: FounderTerms) {
  return genesisEntryDigest(HASHING, request.network, {
    kind: "participant",
    value: participantEntryOf(request),
  });
}

function founderDigestOf(request: FounderTerms) {
  return chainDigest(
    { ...HASHING, chainId: request.network },
    "founder-request",
    encode(founderBody, request),
  );
}

type FounderDetails = Omit<FounderTerms, `${string}Key`>;
export type OperatorDetails = Omit<OperatorTerms, `${string}Key`>;

/** Returns the details in their stored form. Call it before any key is created. */
export function checkOperatorDetails<T extends FounderDetails & { readonly address?: string | undefined }>(
  input: T,
): T {
  if (isRejection(fromJson(chainName, networkNameOf(input)))) {
    throw new InputError(
      `invalid network ${JSON.stringify(input.network)}`,
      "Name a new network with 3 to 32 lowercase letters, digits and hyphens, or a running one with its chain id.",
    );
  }
  for (const field of ["legalId", "roles", "issues", "attests", "address"] as const) {
    if (input[field] !== undefined && isRejection(fromJson<unknown>(requestFields[field], input[field]))) {
      throw new InputError(`invalid ${field} ${JSON.stringify(input[field])}`, "Check the value.");
    }
  }
  if (isJoining(input) && input.address === undefined) {
    throw new InputError(
      "a request to join a running network needs a validator",
      "To take part without one, apply to one of its registrars.",
    );
  }
  if (isJoining(input) && input.roles.length + input.issues.length + input.attests.length > 0) {
    throw new InputError(
      "a request to join a running network cannot ask for roles or currencies",
      "Leave them out. A registrar or a proposal can grant them after you have joined.",
    );
  }
  const selfAttested = input.issues.find((it) => input.attests.includes(it));
  if (selfAttested !== undefined) {
    throw new InputError(
      `${input.name} cannot both issue and attest ${selfAttested}`,
      "Keep one of the two offices. A founder that is another legal entity must hold the other.",
    );
  }
  return { ...input, ...checkProfile(input) };
}

interface FounderKeys {
  readonly account: Signer;
  readonly accountRecovery?: Signer | undefined;
}

export interface OperatorKeys extends FounderKeys {
  readonly validator: Signer;
  readonly recovery: Signer;
  readonly encryptionKey: Uint8Array;
}

/** Returns the contents of the request file. */
export function signOperatorRequest(details: OperatorDetails, keys: OperatorKeys): Json {
  const { account, accountRecovery, validator, recovery, encryptionKey } = keys;
  const request = {
    ...details,
    accountKey: account.publicKey,
    accountRecoveryKey: accountRecovery?.publicKey,
    validatorKey: validator.publicKey,
    recoveryKey: recovery.publicKey,
    encryptionKey,
  };
  const { whole, ...entries } = digestsOf(request);
  return toJson(requestFile, {
    version: FORMAT_VERSION,
    request,
    proofs: {
      account: account.sign(entries.account),
      accountRecovery: accountRecovery?.sign(entries.account),
      validator: validator.sign(entries.validator),
    },
    signatures: {
      account: account.sign(whole),
      validator: validator.sign(whole),
      recovery: recovery.sign(whole),
    },
  });
}

/** Returns the contents of the request file of a founder that operates no validator. */
export function signFounderRequest(details: FounderDetails, { account, accountRecovery }: FounderKeys): Json {
  const request = {
    ...details,
    accountKey: account.publicKey,
    accountRecoveryKey: accountRecovery?.publicKey,
  };
  const entry = participantDigestOf(request);
  return toJson(founderFile, {
    version: FORMAT_VERSION,
    request,
    proofs: { account: account.sign(entry), accountRecovery: accountRecovery?.sign(entry) },
    signatures: { account: account.sign(founderDigestOf(request)) },
  });
}

/** An optional key that is absent needs no signature. */
type Signed = readonly [key: Uint8Array | undefined, message: Uint8Array, signature: Uint8Array | undefined];

function requireSigned(source: string, signed: readonly Signed[]): void {
  for (const [key, message, proof] of signed) {
    if (key === undefined) continue;
    if (
      proof === undefined ||
      !portableVerifier.verify({ algorithm: "ed25519", publicKey: key, message, signature: proof })
    ) {
      throw new InputError(`${source} was changed after it was signed`, ADVICE, "POSSESSION_UNPROVEN");
    }
  }
}

/** Like `parseOperatorRequest`, but also accepts a founder that operates no validator. */
export function parseFounderRequest(json: unknown, source: string): FounderRequest {
  const file = fromJson(founderFile, json);
  if (isRejection(file)) return parseOperatorRequest(json, source);
  const { request, proofs, signatures } = file;
  requireSigned(source, [
    [request.accountKey, founderDigestOf(request), signatures.account],
    [request.accountKey, participantDigestOf(request), proofs.account],
    [request.accountRecoveryKey, participantDigestOf(request), proofs.accountRecovery],
  ]);
  checkOperatorDetails(request);
  return { ...request, proofs };
}

/** Parses a request, and verifies its signatures. `source` names the file in errors. */
export function parseOperatorRequest(json: unknown, source: string): OperatorRequest {
  const file = fromJson(requestFile, json);
  if (isRejection(file)) throw new InputError(`${source} is not an operator's request (${file})`, ADVICE);
  const { request, proofs, signatures } = file;
  const digests = digestsOf(request);
  requireSigned(source, [
    [request.accountKey, digests.whole, signatures.account],
    [request.validatorKey, digests.whole, signatures.validator],
    [request.recoveryKey, digests.whole, signatures.recovery],
    [request.accountKey, digests.account, proofs.account],
    [request.accountRecoveryKey, digests.account, proofs.accountRecovery],
    [request.validatorKey, digests.validator, proofs.validator],
  ]);
  checkOperatorDetails(request);
  return { ...request, proofs };
}
