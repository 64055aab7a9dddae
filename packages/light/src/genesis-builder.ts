/** N-85: builds a genesis in one call when all keys are available, as in tests and demos. */
import {
  bytesToKey,
  deriveId,
  type Id,
  type Json,
  must,
  type Nanos,
  portableHasher,
  type Signer,
  toJson,
  utf8ToBytes,
} from "@touchmark/core";
import {
  CHAIN_FORMAT,
  chainIdOf,
  type GenesisBody,
  type GenesisParticipant,
  genesisDigest,
  genesisEntryDigest,
  genesisSchema,
  LEDGER_VERSION,
  type LedgerSecret,
  ledgerSecretDigest,
} from "@touchmark/engine";

export interface PlannedParticipant {
  readonly signer: Signer;
  readonly name: string;
  readonly roles: GenesisParticipant["roles"];
}

export interface GenesisPlan {
  readonly name: string;
  readonly time: Nanos;
  /** Each is registered as a separate legal entity. */
  readonly participants: readonly PlannedParticipant[];
  readonly validators: readonly {
    readonly signer: Signer;
    readonly participant: Signer;
    /** F-4: without one, the node registers its key when it starts. */
    readonly encryptionKey?: Uint8Array;
  }[];
  readonly currencies: readonly {
    readonly code: string;
    readonly decimals: number;
    readonly issuer: Signer;
    readonly attestor: Signer;
  }[];
  readonly fund: Signer;
  /** The first arbiters. */
  readonly arbiters?: readonly Signer[];
  /** The parameters that differ from their defaults. */
  readonly parameters?: GenesisBody["parameters"];
  /** L-30: the ledger secret, from `newLedgerSecret`. Omit it for a public chain. */
  readonly secret?: LedgerSecret;
  /** L-60: the optional domains that the chain has. */
  readonly domains?: readonly string[] | undefined;
  /** H-1: makes the chain a channel. */
  readonly channel?: GenesisBody["channel"];
}

export interface BuiltGenesis {
  /** The contents of genesis.json. */
  readonly json: Json;
  readonly chainId: string;
  /** The account id of a participant in the plan. */
  idOf(signer: Signer): Id<"acct">;
}

const hashing = { hasher: portableHasher };

function bodyOf(plan: GenesisPlan): GenesisBody {
  return {
    name: plan.name,
    time: plan.time,
    participants: plan.participants.map(({ signer, name, roles }) => ({
      key: signer.publicKey,
      recoveryKey: undefined,
      legalDigest: portableHasher.sha256(utf8ToBytes(`legal person ${name} of ${plan.name}`)),
      name,
      country: "DE",
      roles,
    })),
    validators: plan.validators.map((it) => ({
      key: it.signer.publicKey,
      participant: it.participant.publicKey,
      encryptionKey: it.encryptionKey,
    })),
    currencies: plan.currencies.map(({ code, decimals, issuer, attestor }) => ({
      code,
      decimals,
      issuer: issuer.publicKey,
      attestor: attestor.publicKey,
    })),
    fund: plan.fund.publicKey,
    arbiters: (plan.arbiters ?? []).map((it) => it.publicKey),
    parameters: plan.parameters ?? [],
    secretDigest: plan.secret && ledgerSecretDigest(portableHasher, plan.name, plan.secret),
    ledgerVersion: LEDGER_VERSION,
    domains: plan.domains ?? [],
    channel: plan.channel,
  };
}

export function buildGenesis(plan: GenesisPlan): BuiltGenesis {
  const body = bodyOf(plan);
  const digest = genesisDigest(hashing, body);

  const indexByKey = new Map(body.participants.map(({ key }, at) => [bytesToKey(key), at]));
  const idOf = ({ publicKey }: Signer) => {
    const index = must(indexByKey.get(bytesToKey(publicKey)), "participant in the genesis plan");
    return deriveId(portableHasher, "acct", digest, 0, index);
  };

  const genesis = { format: CHAIN_FORMAT, body, proofs: signEntries(plan, body) };
  return { json: toJson(genesisSchema, genesis), chainId: chainIdOf(body.name, digest), idOf };
}

function signEntries(
  { participants, validators, name }: GenesisPlan,
  body: GenesisBody,
): readonly Uint8Array[] {
  const participantProofs = participants.map(({ signer }, at) => {
    const value = must(body.participants[at], "genesis entry");
    return signer.sign(genesisEntryDigest(hashing, name, { kind: "participant", value }));
  });
  const validatorProofs = validators.map(({ signer }, at) => {
    const value = must(body.validators[at], "genesis entry");
    return signer.sign(genesisEntryDigest(hashing, name, { kind: "validator", value }));
  });
  return [...participantProofs, ...validatorProofs];
}
