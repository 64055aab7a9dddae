/** One chain in memory: the real engine, Merkle tree and finality certificates, without consensus or a network. */

import { type ProofResponse, SET_CHANGES_PAGE, type SetChangesResponse } from "@touchmark/api";
import { type GenesisPlan, op } from "@touchmark/client";
import { keyFromSeed } from "@touchmark/client/keys";
import type { LightSource } from "@touchmark/client/light";
import {
  certificateVerifier,
  LightClient,
  type LightOptions,
  type TrustPoint,
} from "@touchmark/client/light";
import { type FinalityCertificate, isValidatorKey, type SetChange } from "@touchmark/consensus";
import {
  addNanos,
  bytesToKey,
  Epoch,
  encode,
  equalBytes,
  fromJson,
  Height,
  HOUR,
  type Id,
  isRejection,
  type Json,
  MILLISECOND,
  MINUTE,
  must,
  Nanos,
  type SecretKey,
  SIGNATURE_BYTES,
  type Signer,
  toTxid,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeSigner, nativeVerifier } from "@touchmark/core/native";
import {
  type Action,
  type AppliedBlock,
  balances,
  type CertificateVerifier,
  envelopeSchema,
  genesisSchema,
  type InitialState,
  initialStateOf,
  isEvent,
  type Keyspace,
  keys,
  type LedgerSecret,
  MemoryStore,
  manufacturingLedger,
  type Op,
  participants,
  possessionDigest,
  proposals,
  proveEntry,
  type Receipt,
  type Registry,
  type Role,
  readAll,
  registry,
  viewOf,
  votersOf,
  ZERO_SECRET,
} from "@touchmark/state";
import { certify, type TestValidator } from "../../packages/light/test/signed-chain.ts";
import { MerkleLedger } from "../../packages/state/test/support/merkle-ledger.ts";

export const NATIVE_CRYPTO = { hasher: nativeHasher, verifier: nativeVerifier };

const signersByName = new Map<string, Signer>();
const namesByKey = new Map<string, string>();

export function keyNamed(name: string): SecretKey {
  return keyFromSeed(nativeHasher.sha256(utf8ToBytes(name)));
}

/** The same name always gives the same key. */
export function signerNamed(name: string): Signer {
  const known = signersByName.get(name);
  if (known !== undefined) return known;
  const signer = nativeSigner(keyNamed(name));
  signersByName.set(name, signer);
  namesByKey.set(bytesToKey(signer.publicKey), name);
  return signer;
}

export function participant(name: string, ...roles: readonly Role[]): GenesisPlan["participants"][number] {
  return { signer: signerNamed(name), name, roles };
}

export function nameOfKey(key: Uint8Array): string {
  return must(namesByKey.get(bytesToKey(key)), "a key from signerNamed");
}

/** A validator set with its signers, in ascending key order. */
export function signingSet(publicKeys: readonly Uint8Array[]): readonly TestValidator[] {
  const sorted = publicKeys.filter(isValidatorKey).sort(Buffer.compare);
  return sorted.map((key) => ({ key, signer: signerNamed(nameOfKey(key)) }));
}

/** The time that the chains of one test share. Every transaction advances it by a millisecond. */
export class TestClock {
  now: Nanos = Nanos.of(1_800_000_000_000n * MILLISECOND);

  get nowMs(): number {
    return Number(this.now / MILLISECOND);
  }

  advance(duration: bigint): void {
    this.now = Nanos.of(this.now + duration);
  }
}

export interface Sent {
  /** The name of the signing key. */
  readonly by: string;
  readonly ops: readonly Op[];
}

export interface MemoryChainOptions {
  /** The contents of genesis.json. Its validator keys must come from `signerNamed`. */
  readonly genesis: Json;
  readonly clock: TestClock;
  readonly secret?: LedgerSecret | undefined;
  readonly registry?: Registry | undefined;
  readonly certificates?: CertificateVerifier | undefined;
  /** Called after every block. `sent` is its transaction, if that came from `send` or `run`. */
  readonly onBlock?: ((chain: MemoryChain, block: AppliedBlock, sent: Sent | undefined) => void) | undefined;
}

/** A final state that can prove its entries. */
export interface ProvableState {
  prove(key: Uint8Array): ProofResponse;
}

interface FinalBlock extends Pick<AppliedBlock, "stateRoot" | "validators"> {
  readonly epoch: Epoch;
  readonly next: readonly Uint8Array[] | undefined;
  certificate?: FinalityCertificate;
}

/** Longer than the time for which a joining validator's lane must run (E-2). */
const JOINING_WAIT = 6n * MINUTE;

export class MemoryChain extends MerkleLedger implements LightSource, ProvableState {
  readonly url: string;
  readonly genesis: Json;
  readonly start: InitialState;
  readonly clock: TestClock;
  readonly view = viewOf(this.store);
  /** Every validator set change so far, oldest first. */
  readonly changes: SetChange[] = [];
  /** How far this chain's consensus time is ahead of the clock. Consensus time never goes back. */
  skew = 0n;
  private readonly options: MemoryChainOptions;
  private readonly envelope: ReturnType<typeof envelopeSchema>;
  private last: AppliedBlock;
  private readonly finalBlocks: FinalBlock[] = [];
  private lastTime: Nanos;

  constructor(options: MemoryChainOptions) {
    const ports = { ...NATIVE_CRYPTO, isRegistrableKey: nativeIsRegistrableKey };
    const genesis = fromJson(genesisSchema, options.genesis);
    const start = isRejection(genesis)
      ? genesis
      : initialStateOf(manufacturingLedger, ports, encode(genesisSchema, genesis));
    if (isRejection(start)) throw new Error(`invalid genesis: ${start}`);
    const { secret = ZERO_SECRET, certificates = certificateVerifier(NATIVE_CRYPTO) } = options;
    const modules = options.registry ?? registry;
    const chain = { ...ports, chainId: start.chainId, secret, certificates };
    super({ chain, store: new MemoryStore(), writes: start.writes, registry: modules });
    this.options = options;
    this.genesis = options.genesis;
    this.clock = options.clock;
    this.start = start;
    this.url = `memory://${start.name}`;
    this.envelope = envelopeSchema(modules);
    this.lastTime = start.time;
    // The genesis state has no certificate.
    this.last = this.applyNext([]);
  }

  get chainId(): string {
    return this.chain.chainId;
  }

  /** The epoch of the next block. */
  get epoch(): Epoch {
    return Epoch.of(this.changes.length);
  }

  /** The time of the next block. */
  get now(): Nanos {
    const time = this.clock.now + this.skew;
    return Nanos.of(time > this.lastTime ? time : this.lastTime + 1n);
  }

  /** The validators of the next block. */
  get validators(): readonly TestValidator[] {
    return signingSet(this.last.nextValidators ?? this.last.validators);
  }

  /** The trust point of the genesis. */
  get trusted(): TrustPoint {
    const validators = this.start.validators.filter(isValidatorKey);
    return { chainId: this.chainId, epoch: Epoch.of(0), validators };
  }

  /** The certificate of the latest block. */
  get certificate(): FinalityCertificate {
    return must(this.certificateAt(this.height), "the latest certificate");
  }

  /** Signed on demand, because most blocks need no certificate. */
  certificateAt(height: number): FinalityCertificate | undefined {
    const block = this.finalBlocks[height - 1];
    if (block === undefined) return undefined;
    const { epoch, stateRoot, validators, next } = block;
    const chain = { chainId: this.chainId, hasher: nativeHasher };
    block.certificate ??= certify({
      epoch,
      validatorsSince: epoch,
      height,
      stateRoot,
      chain,
      by: signingSet(validators),
      ...(next && { next: signingSet(next) }),
    });
    return block.certificate;
  }

  /** A light client that uses the test's clock. Call `block` after a long wait, or its reads are stale. */
  lightClient(options: LightOptions = {}): LightClient {
    return new LightClient(this, this.trusted, { ...NATIVE_CRYPTO, now: () => this.clock.nowMs, ...options });
  }

  prove(key: Uint8Array): ProofResponse {
    const { height, stateRoot } = this.last;
    const { value, proof } = proveEntry(this.state.commitment, this.store, key);
    return { height, stateRoot, key, value, proof, finality: this.certificate };
  }

  proof(key: Uint8Array): Promise<ProofResponse> {
    return Promise.resolve(this.prove(key));
  }

  proofs(entryKeys: readonly Uint8Array[]): Promise<readonly ProofResponse[]> {
    return Promise.resolve(entryKeys.map((key) => this.prove(key)));
  }

  finality(height: Height): Promise<FinalityCertificate | undefined> {
    return Promise.resolve(this.certificateAt(height));
  }

  setChanges(from: Epoch): Promise<SetChangesResponse> {
    return Promise.resolve({ items: this.changes.slice(from, from + SET_CHANGES_PAGE) });
  }

  get<K, V>(space: Keyspace<K, V>, key: K): V | undefined {
    return this.view.get(space, key);
  }

  require<K, V>(space: Keyspace<K, V>, key: K): V {
    return must(this.get(space, key), `an entry in ${space.name}`);
  }

  all<K, V>(space: Keyspace<K, V>): readonly (readonly [key: K, value: V])[] {
    return [...readAll(this.store, space)];
  }

  /** The participant that has the named key. */
  id(name: string): Id<"acct"> {
    const record = this.get(keys, signerNamed(name).publicKey);
    if (record?.kind !== "participant") throw new Error(`${name} is not a participant of ${this.start.name}`);
    return record.id;
  }

  /** The named participant's free balance. */
  balance(name: string, currency = "EUR"): number {
    return this.get(balances, { account: this.id(name), currency })?.free ?? 0;
  }

  /** Makes a block without transactions, which runs the timers that are due. */
  block(): AppliedBlock {
    return this.commit([]);
  }

  /** Advances the clock until this chain's time has advanced by `duration`. */
  wait(duration: bigint): void {
    this.clock.advance(this.now + duration - (this.clock.now + this.skew));
  }

  /** Executes one transaction in its own block. It has no signature, because the engine verifies none. */
  send(by: string, ...ops: readonly Op[]): Receipt {
    const at = this.now;
    const header = { chainId: this.chainId, sender: signerNamed(by).publicKey, for: undefined };
    const validity = { at, validUntil: addNanos(at, MINUTE) };
    const signature = new Uint8Array(SIGNATURE_BYTES);
    return this.execute(encode(this.envelope, { ...header, ...validity, ops, signature }), { by, ops });
  }

  /** Like `send`, but throws if the transaction is refused. */
  run(by: string, ...ops: readonly Op[]): Receipt {
    const receipt = this.send(by, ...ops);
    if (receipt.refusal === undefined) return receipt;
    const names = ops.map((it) => it.kind).join(", ");
    throw new Error(`${this.start.name} refused ${names} by ${by} with ${receipt.refusal.code}`);
  }

  /** Executes an encoded transaction in its own block. */
  execute(bytes: Uint8Array, sent?: Sent): Receipt {
    const receipt = this.commit([bytes], sent).receipts.find((it) => it.kind === "transaction");
    this.clock.advance(MILLISECOND);
    return must(receipt, "the transaction's receipt");
  }

  /** Opens a proposal and votes until it passes. An action without a delay is executed on return. */
  pass(action: Action): void {
    const voters = votersOf(this.view).map((it) => nameOfKey(this.require(participants, it.participant).key));
    const [first = "", ...others] = voters;
    const receipt = this.run(first, op("proposal.open", { action, closesAt: addNanos(this.now, HOUR) }));
    const opened = receipt.events.find((it) => isEvent(it, "proposal.opened"));
    const { proposal } = must(opened, "the event of the new proposal");
    for (const voter of others)
      if (this.require(proposals, proposal).status === "OPEN")
        this.run(voter, op("proposal.vote", { proposal, approves: true }));
    this.block();
  }

  /** Waits out the joining period of an admitted validator key, and starts the epoch that includes it. */
  activateValidator(operator: string, keyName: string): void {
    this.wait(JOINING_WAIT);
    this.run(operator, op("validator.ready", { key: signerNamed(keyName).publicKey }));
    this.block();
  }

  /** The named key, with its proof of possession as a validator key of `operator`. */
  validatorKey(operator: string, keyName: string): { readonly key: Uint8Array; readonly proof: Uint8Array } {
    const signer = signerNamed(keyName);
    const key = signer.publicKey;
    return { key, proof: signer.sign(possessionDigest(this.chain, "validator", key, this.id(operator))) };
  }

  /** G-4: adds a validator by proposal. The operator must be a registrar or a certifier. */
  addValidator(operator: string, keyName: string): void {
    const key = this.validatorKey(operator, keyName);
    this.pass({ kind: "validator.add", participant: this.id(operator), ...key });
    this.activateValidator(operator, keyName);
  }

  removeValidator(operator: string): void {
    this.pass({ kind: "validator.remove", participant: this.id(operator) });
    this.block();
  }

  rotateValidator(operator: string, newKeyName: string): void {
    const id = this.id(operator);
    const current = votersOf(this.view).find((it) => equalBytes(it.participant, id));
    const { key: newKey, proof } = this.validatorKey(operator, newKeyName);
    this.run(operator, op("validator.rotate", { key: must(current, "a validator").key, newKey, proof }));
    this.activateValidator(operator, newKeyName);
  }

  /** A block after which the validator set changes ends its epoch. */
  private commit(bodies: readonly Uint8Array[], sent?: Sent): AppliedBlock {
    this.last = this.applyNext(bodies);
    if (this.last.nextValidators !== undefined)
      this.changes.push({ finality: this.certificate, validators: this.validators.map((it) => it.key) });
    this.options.onBlock?.(this, this.last, sent);
    return this.last;
  }

  private applyNext(bodies: readonly Uint8Array[]): AppliedBlock {
    const [height, time] = [Height.of(this.height + 1), this.now];
    const transactions = bodies.map((body) => ({ txid: toTxid(nativeHasher.sha256(body)), time, body }));
    const blockHash = nativeHasher.sha256(utf8ToBytes(`${this.chainId} ${height} ${time}`));
    const block = this.apply({
      height,
      epoch: this.epoch,
      blockHash,
      timersUntil: time,
      transactions,
    });
    this.lastTime = time;
    const { stateRoot, validators, nextValidators: next } = block;
    this.finalBlocks.push({ epoch: this.epoch, stateRoot, validators, next });
    return block;
  }
}

/** The refusal code, or "ok". */
export function codeOf(receipt: Receipt): string {
  return receipt.refusal?.code ?? "ok";
}
