/**
 * N-120: a genesis that several organisations build together without sharing keys. They pass one file around,
 * and each adds and signs its own entries.
 *
 * A draft has the same format as genesis.json, with unset fields omitted and missing signatures as zeros. A
 * complete draft is therefore the genesis, and nodes reject an incomplete one.
 */
import {
  binary,
  bytesToKey,
  type Digest,
  digestSchema,
  encode,
  equalBytes,
  fromJson,
  type Id,
  integer,
  isRegistrableKey,
  isRejection,
  type Json,
  list,
  MILLISECOND,
  MINUTE,
  Nanos,
  optional,
  portableHasher,
  portableVerifier,
  type Result,
  reject,
  SIGNATURE_BYTES,
  type Signer,
  toJson,
  trailing,
  tuple,
  utf8ToBytes,
  type ValueOf,
} from "@touchmark/core";
import { newKey, requireGenesisFormat, signerOf } from "@touchmark/light";
import {
  CHAIN_FORMAT,
  chainName,
  currencies,
  domainListSchema,
  findTradeGaps,
  type GenesisChannel,
  type GenesisCode,
  type GenesisParticipant,
  genesisChannel,
  genesisEntryDigest,
  genesisParticipant,
  genesisSchema,
  genesisValidator,
  type InitialState,
  initialStateOf,
  isPrivateChain,
  LEDGER_VERSION,
  type LedgerSecret,
  ledgerSecretDigest,
  MemoryStore,
  manufacturingLedger,
  type Participant,
  parameterOf,
  parameterValueSchema,
  participants,
  readAll,
  type TradeGap,
  viewOf,
} from "@touchmark/state";
import { ClientError } from "../errors.ts";
import { parseParameter } from "../text/parameter-text.ts";
import { requireChosenDomains } from "./genesis-domains.ts";

/** A loose bound for drafts. The real limits are checked when the genesis is complete. */
const ENTRIES_MAX = 1_024;
const KEY_BYTES = 32;
const FUND = "Community fund";
/** An ISO 3166 code that belongs to no country, for the community fund. */
const NO_COUNTRY = "ZZ";
const key = binary(KEY_BYTES);

export function fundEntryOf(network: string, fundKey: Uint8Array): GenesisParticipant {
  const legalDigest = portableHasher.sha256(utf8ToBytes(`community fund of ${network}`));
  return { key: fundKey, name: FUND, country: NO_COUNTRY, legalDigest, recoveryKey: undefined, roles: [] };
}

const draftSchema = tuple({
  format: integer(CHAIN_FORMAT, CHAIN_FORMAT),
  body: tuple({
    name: chainName,
    time: Nanos.schema,
    participants: list(genesisParticipant, 0, ENTRIES_MAX),
    validators: list(genesisValidator, 0, ENTRIES_MAX),
    currencies: list(
      tuple({
        code: currencies.key,
        decimals: integer(0, 9),
        issuer: optional(key),
        attestor: optional(key),
      }),
      0,
      ENTRIES_MAX,
    ),
    fund: key,
    arbiters: list(key, 0, ENTRIES_MAX),
    parameters: list(tuple({ number: integer(1, 65_535), value: parameterValueSchema }), 0, ENTRIES_MAX),
    secretDigest: optional(digestSchema),
    ledgerVersion: integer(1, LEDGER_VERSION),
    domains: domainListSchema,
    channel: trailing(genesisChannel),
  }),
  proofs: list(binary(SIGNATURE_BYTES), 0, 3 * ENTRIES_MAX),
});
type DraftBody = ValueOf<typeof draftSchema>["body"];

const UNSIGNED = new Uint8Array(SIGNATURE_BYTES);
const CRYPTO = { hasher: portableHasher, verifier: portableVerifier, isRegistrableKey };

/** A signature that the genesis requires, from a participant's key, its recovery key or a validator's key. */
export interface DraftSignature {
  readonly kind: "participant" | "recovery key" | "validator";
  /** The participant's name. */
  readonly name: string;
  readonly key: Uint8Array;
  /** WRONG means that the entry changed after it was signed. */
  readonly state: "signed" | "missing" | "WRONG";
}

/**
 * The currencies that a participant is responsible for. Its signature does not cover these, so it must check
 * them in the finished genesis, whose hash determines the chain id.
 */
export interface CurrencyDuties {
  /** Currencies that the participant issues, and currencies whose reserves it attests. */
  readonly issues?: readonly string[];
  readonly attests?: readonly string[];
}

export interface DraftPlan extends Pick<DraftBody, "name" | "time" | "parameters"> {
  readonly currencies: readonly { readonly code: string; readonly decimals: number }[];
  /** L-30: the ledger secret, from `newLedgerSecret`. The draft holds only its digest. Omit it for a public chain. */
  readonly secret?: LedgerSecret | undefined;
  /** L-60: the optional domains, from `genesisDomains`. A vote can add more, but cannot remove one. */
  readonly domains: readonly string[];
  /** H-1: makes the chain a channel. */
  readonly channel?: GenesisChannel | undefined;
}

interface GenesisSummary {
  readonly chainId: string;
  readonly accounts: readonly { readonly id: Id<"acct">; readonly record: Participant }[];
  /** Undefined for a genesis of an earlier ledger version, whose first state this release cannot build. */
  readonly tradeGaps: readonly TradeGap[] | undefined;
}

interface RequiredSignature {
  readonly kind: DraftSignature["kind"];
  readonly key: Uint8Array;
  readonly participant: Uint8Array;
  readonly digest: Digest;
}

function invalid(detail: string): ClientError {
  return new ClientError("GENESIS_INVALID", "draft", detail);
}

export class GenesisDraft {
  private body: DraftBody;
  private readonly proofs = new Map<string, Uint8Array>();

  private constructor(body: DraftBody) {
    this.body = body;
  }

  /**
   * Starts a draft that contains the community fund, an account that receives a share of each order. The
   * fund's key signs its entry and is then discarded, because the fund never signs transactions (I-13).
   */
  static create({
    name,
    time,
    parameters,
    currencies: currencyList,
    secret,
    domains,
    channel,
  }: DraftPlan): GenesisDraft {
    const fund = signerOf(newKey());
    const body = {
      ...{ name, time, parameters, participants: [], validators: [], arbiters: [], fund: fund.publicKey },
      currencies: currencyList.map((it) => ({ ...it, issuer: undefined, attestor: undefined })),
      secretDigest: secret && ledgerSecretDigest(portableHasher, name, secret),
      ledgerVersion: LEDGER_VERSION,
      domains: requireChosenDomains(domains),
      channel,
    };
    const draft = GenesisDraft.parse(toJson(draftSchema, { format: CHAIN_FORMAT, body, proofs: [] }));
    draft.putParticipant(fundEntryOf(name, fund.publicKey));
    draft.sign(fund);
    return draft;
  }

  static parse(json: unknown): GenesisDraft {
    requireGenesisFormat(json);
    const parsed = fromJson(draftSchema, json);
    if (isRejection(parsed)) throw invalid(`${parsed}`);
    const draft = new GenesisDraft(parsed.body);
    const required = draft.requiredSignatures();
    if (required.length !== parsed.proofs.length) {
      throw invalid(`expected ${required.length} signatures, found ${parsed.proofs.length}`);
    }
    for (const [at, { key: of }] of required.entries()) {
      draft.proofs.set(bytesToKey(of), parsed.proofs[at] ?? UNSIGNED);
    }
    return draft;
  }

  get json(): Json {
    const proofs = this.requiredSignatures().map((it) => this.proofs.get(bytesToKey(it.key)) ?? UNSIGNED);
    return toJson(draftSchema, { format: CHAIN_FORMAT, body: this.body, proofs });
  }

  /** N-148: whether nodes may serve every record to anyone. */
  get isPublic(): boolean {
    return !isPrivateChain(this.body);
  }

  /** L-30: whether nodes need a ledger secret. */
  get hasSecret(): boolean {
    return this.body.secretDigest !== undefined;
  }

  get ledgerVersion(): number {
    return this.body.ledgerVersion;
  }

  get domains(): readonly string[] {
    return this.body.domains;
  }

  /** Adds a participant, or replaces the entry that has the same key. */
  putParticipant(entry: GenesisParticipant, { issues = [], attests = [] }: CurrencyDuties = {}): void {
    const { body } = this;
    const unknown = [...issues, ...attests].find((code) => !body.currencies.some((it) => it.code === code));
    if (unknown !== undefined) throw invalid(`unknown currency ${unknown}`);
    const others = body.arbiters.filter((it) => !equalBytes(it, entry.key));
    this.body = {
      ...body,
      participants: upsert(body.participants, entry),
      arbiters: entry.roles.includes("arbiter") ? [...others, entry.key] : others,
      currencies: body.currencies.map((it) => ({
        ...it,
        issuer: issues.includes(it.code) ? entry.key : it.issuer,
        attestor: attests.includes(it.code) ? entry.key : it.attestor,
      })),
    };
  }

  putValidator(validatorKey: Uint8Array, participant: Uint8Array, encryptionKey?: Uint8Array): void {
    if (!this.body.participants.some((it) => equalBytes(it.key, participant))) {
      throw invalid("add the participant before adding its validator");
    }
    this.body = {
      ...this.body,
      validators: upsert(this.body.validators, { key: validatorKey, participant, encryptionKey }),
    };
  }

  /** Signs every entry that needs this key and returns how many there were. */
  sign(signer: Signer): number {
    const required = this.requiredSignatures().filter((it) => equalBytes(it.key, signer.publicKey));
    for (const { digest } of required) this.proofs.set(bytesToKey(signer.publicKey), signer.sign(digest));
    return required.length;
  }

  /** Adds a signature that the key's holder made elsewhere. `signatures` shows whether it is valid. */
  putSignature(publicKey: Uint8Array, signature: Uint8Array): void {
    this.proofs.set(bytesToKey(publicKey), signature);
  }

  get signatures(): readonly DraftSignature[] {
    return this.requiredSignatures().map(({ kind, key: publicKey, participant, digest }) => {
      const signature = this.proofs.get(bytesToKey(publicKey)) ?? UNSIGNED;
      const isValid = portableVerifier.verify({
        algorithm: "ed25519",
        publicKey,
        message: digest,
        signature,
      });

      const name = this.body.participants.find((it) => equalBytes(it.key, participant))?.name ?? "";
      const invalidState = equalBytes(signature, UNSIGNED) ? "missing" : "WRONG";
      return { kind, name, key: publicKey, state: isValid ? "signed" : invalidState };
    });
  }

  /** The chain id, or the reason why the draft is not yet a valid genesis. */
  get chainId(): Result<string, GenesisCode> {
    const state = this.initialState();
    return isRejection<GenesisCode>(state) ? state : state.chainId;
  }

  /** Reads the state with which the chain starts. Throws unless the draft is a valid genesis. */
  inspect(): GenesisSummary {
    const initial = this.initialState();
    if (isRejection<GenesisCode>(initial)) throw invalid(`${initial}`);
    if (initial.isEarlierVersion) return { chainId: initial.chainId, accounts: [], tradeGaps: undefined };

    const store = new MemoryStore();
    store.write(initial.writes);
    const accounts = [...readAll(store, participants)].map(([id, record]) => ({ id, record }));
    const tradeGaps = findTradeGaps({
      state: viewOf(store),
      now: initial.time,
      currencies: [...readAll(store, currencies)].map(([, record]) => record),
      accounts: accounts.map((it) => it.id),
    });
    return { chainId: initial.chainId, accounts, tradeGaps };
  }

  private initialState(): Result<InitialState, GenesisCode> {
    const genesis = fromJson(genesisSchema, this.json);
    if (isRejection(genesis)) return reject("GENESIS_MALFORMED", { detail: `${genesis}` });
    return initialStateOf(manufacturingLedger, CRYPTO, encode(genesisSchema, genesis));
  }

  /** The required signatures, in the order in which the genesis file lists them under `proofs` (L-20). */
  private requiredSignatures(): readonly RequiredSignature[] {
    const { name, validators } = this.body;
    const entries = this.body.participants.map((value) => {
      const digest = genesisEntryDigest(CRYPTO, name, { kind: "participant", value });
      return { participant: value.key, recoveryKey: value.recoveryKey, digest };
    });
    return [
      ...entries.map(({ participant, digest }) => {
        return { kind: "participant" as const, key: participant, participant, digest };
      }),
      ...entries.flatMap(({ participant, recoveryKey, digest }) =>
        recoveryKey === undefined
          ? []
          : [{ kind: "recovery key" as const, key: recoveryKey, participant, digest }],
      ),
      ...validators.map((value) => {
        const digest = genesisEntryDigest(CRYPTO, name, { kind: "validator", value });
        return { kind: "validator" as const, key: value.key, participant: value.participant, digest };
      }),
    ];
  }
}

function upsert<T extends { readonly key: Uint8Array }>(all: readonly T[], entry: T): readonly T[] {
  const at = all.findIndex((it) => equalBytes(it.key, entry.key));
  return at < 0 ? [...all, entry] : all.with(at, entry);
}

/** V-3: one idle interval ago, so that the first block is due at once. Nothing can be proven before that block. */
export function defaultGenesisTime(now = BigInt(Date.now()) * MILLISECOND): Nanos {
  return Nanos.of(now - MINUTE);
}

/** Parses a parameter override for a genesis. `isFast` is `fastPeriods` (L-39). */
export function genesisParameter(
  name: string,
  text: string,
  isFast = false,
): DraftBody["parameters"][number] {
  const parsed = parseParameter(name, text, isFast);
  if (typeof parsed === "string") throw invalid(parsed);
  return { number: parameterOf(parsed.name).number, value: parsed.value };
}
