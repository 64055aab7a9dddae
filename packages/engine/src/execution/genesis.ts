/**
 * L-20: the genesis file and the initial state built from it.
 *
 * The chain id includes the digest of the genesis body, so every signature on the chain commits to the whole
 * body. Each listed key signs its own entry to prove possession. Entries refer to participants by key,
 * because participant ids are derived from the body's digest.
 */
import {
  binary,
  bytesToHex,
  bytesToKey,
  compareBytes,
  copyBytes,
  type Digest,
  type Duration,
  deriveId,
  digestSchema,
  Epoch,
  encode,
  equalBytes,
  type Hasher,
  type Id,
  integer,
  list,
  must,
  Nanos,
  optional,
  type Result,
  reject,
  SIGNATURE_BYTES,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { type LedgerSecret, ZERO_SECRET } from "../merkle/ledger-secret.ts";
import type { Catalog } from "../records/catalog.ts";
import { channelAnchors, channelLink } from "../records/channel-link.ts";
import { domainListSchema, enabledDomains } from "../records/enabled-domains.ts";
import { ENGINE_KEYSPACES, VALIDATORS_MAX } from "../records/engine.ts";
import { chainName, currencyCode, encryptionKeySchema, isUsableEncryptionKey } from "../records/fields.ts";
import { arbiterRoster } from "../records/governance.ts";
import {
  accountUsage,
  acct,
  encryptionKeys,
  keys,
  NO_USAGE,
  newParticipant,
  type Participant,
  publicKey,
  roleSchema,
} from "../records/identity.ts";
import { parameterValueSchema } from "../records/parameter-definitions.ts";
import { CHAIN_PARAMETERS, parameters } from "../records/parameters.ts";
import { createAccount, createCurrency, newCurrency } from "../records/payments.ts";
import { keyspace, SINGLETON_KEY, SINGLETON_SCHEMA } from "../store/keyspace.ts";
import { Overlay } from "../store/overlay.ts";
import { MemoryStore, type Write } from "../store/store.ts";
import { CHAIN_FORMAT } from "./chain-format.ts";
import {
  channelIdOf,
  firstAnchor,
  type GenesisChannel,
  genesisChannel,
  isAscending,
  registrationOf,
} from "./channel-genesis.ts";
import { LEDGER_VERSION } from "./ledger-version.ts";
import type { ConsensusSettings } from "./limits/consensus-settings.ts";
import { settleParameters } from "./limits/settle-parameters.ts";
import { type Chain, chainDigest } from "./module.ts";
import { indexName } from "./participant-names.ts";
import { validatorSet, validators } from "./validators.ts";
import { INITIAL_VERSIONS, VERSION_MAX, versions } from "./versions-record.ts";

const PARTICIPANTS_MAX = 1_024;
const CURRENCIES_MAX = 64;
const ARBITERS_MAX = 64;
const PARAMETERS_MAX = 256;

export const genesisParticipant = tuple({
  key: publicKey,
  recoveryKey: optional(publicKey),
  legalDigest: digestSchema,
  name: optional(text(1, 64)),
  country: text(2, 2),
  roles: list(roleSchema, 0, 16),
});
export type GenesisParticipant = ValueOf<typeof genesisParticipant>;

/** A validator key, the key of the participant that operates it, and its key as a custodian (F-4). */
export const genesisValidator = tuple({
  key: publicKey,
  participant: publicKey,
  encryptionKey: optional(encryptionKeySchema),
});

const genesisBody = tuple({
  name: chainName,
  time: Nanos.schema,
  participants: list(genesisParticipant, 1, PARTICIPANTS_MAX),
  validators: list(genesisValidator, 1, VALIDATORS_MAX),
  currencies: list(
    tuple({ code: currencyCode, decimals: integer(0, 9), issuer: publicKey, attestor: publicKey }),
    0,
    CURRENCIES_MAX,
  ),
  /** The participant that holds the community fund. */
  fund: publicKey,
  arbiters: list(publicKey, 0, ARBITERS_MAX),
  /** Overrides by parameter number. Other parameters start at their defaults. */
  parameters: list(tuple({ number: integer(1, 65_535), value: parameterValueSchema }), 0, PARAMETERS_MAX),
  /** L-30: the digest of the ledger secret. A public chain has none. */
  secretDigest: optional(digestSchema),
  /** L-18: the ledger version at height 0. */
  ledgerVersion: integer(1, VERSION_MAX),
  /** L-60: the optional domains that the chain starts with. */
  domains: domainListSchema,
  /** H-1: present if the chain is a channel. */
  channel: trailing(genesisChannel),
});
export type GenesisBody = ValueOf<typeof genesisBody>;

/** The body and its proofs of possession, in order: participant keys, recovery keys, validator keys. */
export const genesisSchema = tuple({
  format: integer(CHAIN_FORMAT, CHAIN_FORMAT),
  body: genesisBody,
  proofs: list(binary(SIGNATURE_BYTES), 1, 2 * PARTICIPANTS_MAX + VALIDATORS_MAX),
});
export type Genesis = ValueOf<typeof genesisSchema>;

export type GenesisCode =
  | "GENESIS_MALFORMED"
  | "GENESIS_VERSION"
  | "GENESIS_DUPLICATE"
  | "GENESIS_KEY"
  | "GENESIS_PROOF"
  | "GENESIS_UNKNOWN_KEY"
  | "GENESIS_ROLE"
  | "GENESIS_SHARED_OPERATOR"
  | "GENESIS_PARAMETER"
  | "GENESIS_DOMAIN"
  | "GENESIS_CHANNEL";

/** The genesis details kept in the state. */
const chainRecord = tuple({ genesis: digestSchema, name: text(3, 32), time: Nanos.schema, fund: acct });
export const chainSpace = keyspace("chain", ENGINE_KEYSPACES.chain, SINGLETON_SCHEMA, chainRecord, "public");

/**
 * L-20: the digest that the holder of an entry's key signs. It is bound to the chain name, because the chain
 * id is not known yet.
 */
export function genesisEntryDigest(
  chain: Pick<Chain, "hasher">,
  name: string,
  entry:
    | { readonly kind: "participant"; readonly value: GenesisParticipant }
    | { readonly kind: "validator"; readonly value: ValueOf<typeof genesisValidator> },
): Digest {
  const bytes =
    entry.kind === "participant"
      ? encode(genesisParticipant, entry.value)
      : encode(genesisValidator, entry.value);
  return chainDigest({ hasher: chain.hasher, chainId: name }, `genesis-entry-${entry.kind}`, bytes);
}

export function genesisDigest(chain: Pick<Chain, "hasher">, body: GenesisBody): Digest {
  return chainDigest({ hasher: chain.hasher, chainId: body.name }, "genesis", encode(genesisBody, body));
}

/** L-30: bound to the chain name, because the chain id depends on this digest. */
export function ledgerSecretDigest(hasher: Hasher, name: string, secret: LedgerSecret): Digest {
  return chainDigest({ hasher, chainId: name }, "ledger-secret", secret);
}

/** L-30: whether this is the secret of the chain with this genesis. */
export function isSecretOf(
  hasher: Hasher,
  { name, secretDigest }: Pick<GenesisBody, "name" | "secretDigest">,
  secret: LedgerSecret,
): boolean {
  if (secretDigest === undefined) return equalBytes(secret, ZERO_SECRET);
  return equalBytes(ledgerSecretDigest(hasher, name, secret), secretDigest);
}

/** N-148: whether every node of the chain must restrict who reads the ledger. */
export function isPrivateChain({
  secretDigest,
  channel,
  parameters: overrides,
}: Pick<GenesisBody, "secretDigest" | "channel" | "parameters">): boolean {
  const isOpen = overrides.some(
    (it) => it.number === CHAIN_PARAMETERS.publicReads.number && it.value.value === 1,
  );
  return channel !== undefined || (secretDigest !== undefined && !isOpen);
}

/** L-20: the chain name followed by the first eight bytes of the genesis digest. */
export function chainIdOf(name: string, digest: Digest): string {
  return `${name}-${bytesToHex(copyBytes(digest, 0, 8))}`;
}

/** The identity and the first validators of a chain. */
export interface VerifiedGenesis extends Pick<GenesisBody, "name" | "secretDigest" | "channel"> {
  readonly chainId: string;
  readonly digest: Digest;
  readonly time: Nanos;
  readonly trustPeriod: Duration;
  readonly isPrivate: boolean;
  /** In ascending key order. */
  readonly validators: readonly Uint8Array[];
}

/** The state at height 0. */
export interface InitialState extends VerifiedGenesis {
  /** L-1020: only a release of the genesis's own ledger version can build this state, so `writes` is empty. */
  readonly isEarlierVersion: boolean;
  readonly writes: readonly Write[];
  /** Those of epoch 0. */
  readonly settings: ConsensusSettings;
}

export type GenesisPorts = Omit<Chain, "chainId" | "secret" | "certificates">;

/** The state entries at height 0. The body must be valid. */
export function genesisWrites(
  catalog: Catalog,
  ports: GenesisPorts,
  body: GenesisBody,
  digest: Digest,
): readonly Write[] {
  const overlay = new Overlay(new MemoryStore());
  writeState(catalog, ports, body, digest, overlay);
  overlay.commit();
  return overlay.takeChanges();
}

/**
 * Validates a genesis except for its domains and parameters, which `initialStateOf` checks. A light client can skip
 * those: it trusts the author of the file to choose the validators, and no node starts with an invalid value.
 * L-1020: it must accept every genesis that an earlier release accepted, so add new checks to `initialStateOf`.
 */
export function verifyGenesis(ports: GenesisPorts, genesis: Genesis): Result<VerifiedGenesis, GenesisCode> {
  const { body } = genesis;
  if (body.ledgerVersion > LEDGER_VERSION) {
    return reject("GENESIS_VERSION", { needed: body.ledgerVersion, supported: LEDGER_VERSION });
  }
  const code = validateGenesis(ports, genesis);
  if (code !== undefined) return reject(code);
  const digest = genesisDigest(ports, body);
  return {
    chainId: chainIdOf(body.name, digest),
    name: body.name,
    secretDigest: body.secretDigest,
    channel: body.channel,
    digest,
    time: body.time,
    trustPeriod: trustPeriodOf(body),
    isPrivate: isPrivateChain(body),
    validators: body.validators.map((it) => it.key).sort(compareBytes),
  };
}

function trustPeriodOf({ parameters: overrides }: GenesisBody): Duration {
  const { number, defaultValue } = CHAIN_PARAMETERS.trustPeriod;
  const stored = overrides.find((it) => it.number === number)?.value;
  return stored?.kind === "duration" ? stored.value : defaultValue;
}

function validateGenesis(ports: GenesisPorts, genesis: Genesis): GenesisCode | undefined {
  const { body } = genesis;
  const participantKeys = body.participants.flatMap((it) =>
    it.recoveryKey === undefined ? [it.key] : [it.key, it.recoveryKey],
  );
  const all = [...participantKeys, ...body.validators.map((it) => it.key)];
  if (!isUnique(all.map(bytesToKey))) return "GENESIS_DUPLICATE";
  // W-26: keys with a small-order component are never registered.
  if (!all.every((key) => ports.isRegistrableKey("ed25519", key))) return "GENESIS_KEY";
  const isUsable = (key: Uint8Array | undefined) => key === undefined || isUsableEncryptionKey(key);
  if (!body.validators.every((it) => isUsable(it.encryptionKey))) return "GENESIS_KEY";
  if (body.channel !== undefined && !isValidChannel(body, body.channel)) return "GENESIS_CHANNEL";
  return validateReferences(body) ?? validateProofs(ports, genesis);
}

function isUnique(names: readonly string[]): boolean {
  return new Set(names).size === names.length;
}

function validateReferences(body: GenesisBody): GenesisCode | undefined {
  const byKey = new Map(body.participants.map((it) => [bytesToKey(it.key), it]));
  const referenced = [
    body.fund,
    ...body.arbiters,
    ...body.validators.map((it) => it.participant),
    ...body.currencies.flatMap((it) => [it.issuer, it.attestor]),
  ].map(bytesToKey);
  if (!referenced.every((key) => byKey.has(key))) return "GENESIS_UNKNOWN_KEY";
  const codes = body.currencies.map((it) => it.code);
  if (!isUnique(codes) || !isUnique(body.arbiters.map(bytesToKey))) return "GENESIS_DUPLICATE";
  if (!body.participants.every((it) => isUnique(it.roles))) return "GENESIS_DUPLICATE";
  if (!isUnique(body.parameters.map((it) => `${it.number}`))) return "GENESIS_DUPLICATE";
  // A legal entity may operate only one validator.
  const legalEntityOf = (key: Uint8Array) =>
    bytesToKey(must(byKey.get(bytesToKey(key)), "a referenced participant").legalDigest);
  const operators = body.validators.map((it) => legalEntityOf(it.participant));
  if (!isUnique(operators)) return "GENESIS_SHARED_OPERATOR";
  const hasRole = (key: Uint8Array, role: GenesisParticipant["roles"][number]) =>
    byKey.get(bytesToKey(key))?.roles.includes(role) === true;
  const areLicensed = body.currencies.every(
    (it) =>
      hasRole(it.issuer, "issuer") &&
      hasRole(it.attestor, "attestor") &&
      legalEntityOf(it.issuer) !== legalEntityOf(it.attestor),
  );
  // I-13: the community fund cannot send transactions, so it cannot have roles or operate a validator.
  const isFundValidator = body.validators.some((it) => equalBytes(it.participant, body.fund));
  if (isFundValidator || byKey.get(bytesToKey(body.fund))?.roles.length !== 0) return "GENESIS_ROLE";
  return areLicensed && body.arbiters.every((key) => hasRole(key, "arbiter")) ? undefined : "GENESIS_ROLE";
}

/** H-1: each member operates one validator, the state is salted, and no issuer can mint a bridged currency. */
function isValidChannel(body: GenesisBody, channel: GenesisChannel): boolean {
  const { main, members, modules } = channel;
  const memberKeys = members.map((it) => bytesToKey(it.key));
  const operators = body.validators.map((it) => bytesToKey(it.participant));
  const areOperators =
    memberKeys.length === operators.length && memberKeys.every((it) => operators.includes(it));
  const lists = [
    memberKeys,
    members.map((it) => bytesToKey(it.account)),
    [...body.currencies, ...channel.currencies].map((it) => it.code),
    modules.map((it) => it.name),
  ];
  const isPrivate = body.secretDigest !== undefined;
  // L-60: without these operations, deposits could neither arrive nor return.
  const hasTransfers = body.domains.includes("channels");
  return isPrivate && hasTransfers && areOperators && lists.every(isUnique) && isAscending(main.validators);
}

function validateProofs(
  { hasher, verifier }: GenesisPorts,
  { body, proofs }: Genesis,
): GenesisCode | undefined {
  const signed = [
    ...body.participants.map((value) => ({ key: value.key, entry: { kind: "participant", value } as const })),
    ...body.participants.flatMap((value) =>
      value.recoveryKey === undefined
        ? []
        : [{ key: value.recoveryKey, entry: { kind: "participant", value } as const }],
    ),
    ...body.validators.map((value) => ({ key: value.key, entry: { kind: "validator", value } as const })),
  ];
  if (proofs.length !== signed.length) return "GENESIS_PROOF";
  const results = verifier.verifyBatch(
    signed.map(({ key, entry }, i) => ({
      algorithm: "ed25519",
      publicKey: key,
      message: genesisEntryDigest({ hasher }, body.name, entry),
      signature: must(proofs[i], "a genesis proof"),
    })),
  );
  return results.every((result) => result === 1) ? undefined : "GENESIS_PROOF";
}

function participantOf({ roles, ...entry }: GenesisParticipant, memberSince: Nanos): Participant {
  const granted = roles.map((role) => ({ role, by: undefined, until: undefined }));
  return newParticipant({ ...entry, roles: granted, status: "VERIFIED", memberSince });
}

function writeState(
  catalog: Catalog,
  { hasher }: GenesisPorts,
  body: GenesisBody,
  digest: Digest,
  overlay: Overlay,
): void {
  const ids = new Map<string, Id<"acct">>();
  const idOf = (key: Uint8Array) => must(ids.get(bytesToKey(key)), "a genesis participant");
  const officeHolders = [
    body.fund,
    ...body.arbiters,
    ...body.currencies.flatMap((it) => [it.issuer, it.attestor]),
  ];
  for (const [i, entry] of body.participants.entries()) {
    // W-10: there is no txid, so the ids are derived from the genesis digest.
    const id = deriveId(hasher, "acct", digest, 0, i);
    ids.set(bytesToKey(entry.key), id);
    // I-12: the fund, currency issuers, attestors and arbiters cannot close their accounts.
    const dependents = officeHolders.filter((key) => equalBytes(key, entry.key)).length;
    const status = equalBytes(entry.key, body.fund) ? "FUND" : "VERIFIED";
    createAccount(overlay, id, { ...participantOf(entry, body.time), status });
    indexName(overlay, { hasher }, id, entry.name);
    if (dependents > 0) overlay.put(accountUsage, id, { ...NO_USAGE, dependents });
    overlay.put(keys, entry.key, { kind: "participant", id });
    if (entry.recoveryKey !== undefined) overlay.put(keys, entry.recoveryKey, { kind: "participant", id });
  }
  for (const { code, issuer, attestor, decimals } of body.currencies) {
    createCurrency(overlay, code, newCurrency(idOf(issuer), idOf(attestor), decimals));
  }
  for (const { number, value } of body.parameters) overlay.put(parameters, number, value);
  settleParameters(catalog, overlay);
  overlay.put(enabledDomains, SINGLETON_KEY, body.domains);
  const modules = body.channel?.modules ?? [];
  if (body.ledgerVersion > 1 || modules.length > 0) {
    overlay.put(versions, SINGLETON_KEY, { ...INITIAL_VERSIONS, active: body.ledgerVersion, modules });
  }
  for (const { key, participant, encryptionKey } of body.validators) {
    const record = {
      participant: idOf(participant),
      since: body.time,
      runsSince: undefined,
      replaces: undefined,
      suspendedAt: undefined,
    };
    overlay.put(validators, key, { ...record, status: "ACTIVE" });
    if (encryptionKey !== undefined) overlay.put(encryptionKeys, idOf(participant), encryptionKey);
    // Registering the key prevents it from being reused for any other purpose.
    overlay.put(keys, key, { kind: "validator", id: idOf(participant) });
  }
  const current = body.validators.map((it) => it.key).sort(compareBytes);
  overlay.put(validatorSet, SINGLETON_KEY, { epoch: Epoch.of(0), current, members: current });
  if (body.arbiters.length > 0) {
    overlay.put(arbiterRoster, SINGLETON_KEY, body.arbiters.map(idOf).sort(compareBytes));
  }
  const { name, time, fund } = body;
  overlay.put(chainSpace, SINGLETON_KEY, { genesis: digest, name, time, fund: idOf(fund) });
  if (body.channel === undefined) return;
  const { main, members, currencies: bridged } = body.channel;
  const chainId = chainIdOf(main.name, main.genesis);
  const id = channelIdOf({ hasher, chainId }, registrationOf(body, body.channel, digest));
  for (const { code, decimals } of bridged) {
    createCurrency(overlay, code, { ...newCurrency(idOf(fund), idOf(fund), decimals), bridged: true });
  }
  overlay.put(channelAnchors, id, firstAnchor({ ...main, chainId }, time));
  overlay.put(channelLink, SINGLETON_KEY, {
    id,
    currencies: bridged.map((it) => it.code),
    members: members.map(({ key, account }) => ({ account, participant: idOf(key), isRemoved: false })),
    isClosed: false,
  });
}
