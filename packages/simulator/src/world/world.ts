import {
  type Chain,
  Committee,
  type DigestSigner,
  type Election,
  findElectionDefect,
  type Genesis,
  type Message,
  type MessageVerifier,
  message as messageSchema,
  type Params,
  type Rules,
  roundRobin,
  rulesAt,
  type ValidatorKey,
  type Verified,
  type VerifyCode,
  viewsToCorrectLeader,
} from "@touchmark/consensus";
import {
  AssertionFailed,
  bytesToKey,
  compareBytes,
  DIGEST_BYTES,
  decode,
  type Epoch,
  encode,
  isRejection,
  must,
  type Nanos,
  Prng,
  type Result,
  type SignatureVerifier,
  type Txid,
  toDigest,
} from "@touchmark/core";
import type { BodyOrigin } from "./body-store.ts";
import { Cores } from "./cores.ts";
import { SimSignatures, simHasher } from "./crypto.ts";
import { EventBus, NO_HOST } from "./events.ts";
import { inLeaderOrder } from "./leader-order.ts";
import { ModelLedger, type SettingsChange } from "./model-state.ts";
import { type LinkQuality, Network, type Traffic } from "./network.ts";
import { type Hardware, lengthOf, Resources } from "./resources.ts";
import { RUN_EPOCH, Scheduler } from "./time.ts";
import { accusedKey, readyJoiner, type SimTransaction, TransactionRegistry } from "./transactions.ts";

type KnownCommittees = ReadonlyMap<number, Committee>;

interface CachedVerification {
  readonly result: Result<Verified, VerifyCode>;
  readonly signatures: number;
  /** The committees that verification looked up. */
  readonly committeesUsed: ReadonlyMap<Epoch, Committee | undefined>;
}

/**
 * Verifies each message once instead of once per recipient. A result can be reused by any recipient that
 * knows the same committees, which are compared by identity.
 */
class VerificationCache {
  private readonly cache = new WeakMap<Message, CachedVerification>();
  private readonly verifier: MessageVerifier;
  private known: KnownCommittees = new Map();
  private committeesUsed = new Map<Epoch, Committee | undefined>();
  private signatureCount = 0;
  private readonly rejectionCounts = new Map<string, number>();

  constructor(chain: Chain, signatures: SignatureVerifier, Verifier: typeof MessageVerifier) {
    const committeeOf = (epoch: Epoch): Committee | undefined => {
      const committee = this.known.get(epoch);
      this.committeesUsed.set(epoch, committee);
      return committee;
    };
    this.verifier = new Verifier(chain, committeeOf, {
      verify: (item) => {
        this.signatureCount = 1;
        return signatures.verify(item);
      },
      verifyBatch: (items) => {
        this.signatureCount += items.length;
        return signatures.verifyBatch(items);
      },
    });
  }

  /** The number of rejected messages, by code. */
  get rejections(): ReadonlyMap<string, number> {
    return this.rejectionCounts;
  }

  verifyCached(message: Message, known: KnownCommittees): Result<Verified, VerifyCode> {
    const cache = this.cache.get(message);
    const result =
      cache !== undefined && isReusable(cache, known) ? cache.result : this.verify(message, known);
    if (isRejection(result)) {
      this.rejectionCounts.set(result.code, (this.rejectionCounts.get(result.code) ?? 0) + 1);
    }
    return result;
  }

  /** The number of signatures that a recipient of the message checks. */
  signaturesIn(message: Message, known: KnownCommittees): number {
    if (!this.cache.has(message)) this.verify(message, known);
    return this.cache.get(message)?.signatures ?? 0;
  }

  private verify(message: Message, known: KnownCommittees): Result<Verified, VerifyCode> {
    this.known = known;
    this.committeesUsed = new Map();
    this.signatureCount = 0;
    const result = this.verifier.verify(message);
    this.cache.set(message, { result, signatures: this.signatureCount, committeesUsed: this.committeesUsed });
    return result;
  }
}

function isReusable(cache: CachedVerification, known: KnownCommittees): boolean {
  for (const [epoch, committee] of cache.committeesUsed) if (known.get(epoch) !== committee) return false;
  return true;
}

/** The network-facing side of a host. */
export interface Endpoint {
  readonly number: number;
  readonly key: ValidatorKey;
  readonly resources: Resources | undefined;
  receive(from: Endpoint, message: Message): void;
  receiveForgery(from: Endpoint, message: Message, epoch: Epoch): void;
  receiveBodies(from: Endpoint, bodies: readonly SimTransaction[], origin: BodyOrigin): void;
  onBodyRequest(by: Endpoint, bodies: readonly SimTransaction[]): void;
}

interface Frame {
  readonly traffic: Traffic;
  readonly bytes: number;
  readonly message?: Message;
}

/** A failure of a correct host that the simulator observes directly, without the checker. */
export interface Failure {
  readonly host: number;
  readonly property: string;
  readonly detail: string;
  /** The error that was thrown, if any. */
  readonly cause?: unknown;
}

/** E-1: a `SetChange` that identifies keys by their index. */
export interface PlannedSetChange {
  readonly height: number;
  readonly joiner: number | undefined;
  readonly leaver: number | undefined;
  readonly suspends: boolean;
}

export interface WorldSetup {
  readonly seed: number;
  readonly params: Params;
  readonly rules: Rules;
  /** The size of the initial validator set. Its keys are in leader order, and the joiners' keys follow them. */
  readonly validators: number;
  readonly joiners: number;
  readonly hosts: number;
  readonly links: LinkQuality;
  readonly setChanges: readonly PlannedSetChange[];
  readonly settingsChanges?: readonly SettingsChange[];
  /** Encodes and decodes every message, so that hosts share only bytes. Slower, but closer to a real node. */
  readonly encodes: boolean;
  /** The number of signatures that a certificate needs. A planted fault can lower it. */
  readonly quorum: (committee: Committee) => number;
  readonly verifier: typeof MessageVerifier;
  readonly hardware?: Hardware;
}

/** A committee with an overridden quorum size, for planted faults. */
export class CommitteeWithQuorum extends Committee {
  override readonly quorum: number;

  constructor(epoch: Epoch, keys: readonly ValidatorKey[], election: Election, quorum: number) {
    super(epoch, keys, election);
    this.quorum = quorum;
  }
}

const ROOT_BYTES = 32;
const NO_SENDER = new Uint8Array(0);

/** The environment shared by all hosts of a run: scheduler, network, keys and transactions. */
export class World {
  readonly scheduler = new Scheduler();
  readonly signatures = new SimSignatures();
  readonly pool = new TransactionRegistry();
  readonly chain: Chain = { chainId: "simulation", hasher: simHasher };
  readonly prng: Prng;
  readonly params: Params;
  readonly rules: Rules;
  /** P-20: how many more views than round robin the election needs to reach a correct leader. */
  extraViews = 0;
  readonly genesis: Genesis;
  readonly keys: readonly ValidatorKey[];
  readonly network: Network;
  readonly events: EventBus;
  readonly verification: VerificationCache;
  /** Separate from `prng`, so that forgeries do not shift the other draws of a run. */
  readonly forgeryPrng: Prng;
  readonly ledger: ModelLedger;
  readonly failures: Failure[] = [];
  readonly colluders = new Set<ValidatorKey>();
  readonly colluderTransactions: SimTransaction[] = [];
  /** S-5: submits evidence against a validator to the chain. */
  accuse: (by: number, accused: ValidatorKey) => void = () => undefined;
  private readonly encodes: boolean;
  private readonly hardware: Hardware | undefined;
  private cores: Cores | undefined;
  private readonly quorumOf: WorldSetup["quorum"];
  private readonly committees = new Map<string, readonly Committee[]>();
  private readonly defectiveElections = new Set<Election>();
  private readonly endpoints: Endpoint[] = [];
  private readonly shared = new Map<string, Map<string, string>>();
  private readonly endpointsByKey = new Map<string, readonly Endpoint[]>();
  /** Caches `endpointsByKey` by key object, because every message needs the lookup. */
  private endpointsByObject = new WeakMap<ValidatorKey, readonly Endpoint[]>();

  constructor(setup: WorldSetup) {
    this.prng = new Prng(setup.seed);
    this.forgeryPrng = new Prng(setup.seed).fork("forgeries");
    this.verification = new VerificationCache(this.chain, this.signatures, setup.verifier);
    this.params = setup.params;
    this.rules = setup.rules;
    this.encodes = setup.encodes;
    this.hardware = setup.hardware;
    this.quorumOf = setup.quorum;

    const prng = this.prng.fork("keys");
    const createKey = (): ValidatorKey => this.signatures.createKey(prng);
    const validators = Array.from({ length: setup.validators }, createKey).sort(compareBytes);
    this.keys = [
      ...inLeaderOrder(validators, setup.rules.election),
      ...Array.from({ length: setup.joiners }, createKey),
    ];
    const digest = toDigest(prng.bytes(ROOT_BYTES));
    this.genesis = { digest, time: RUN_EPOCH, stateRoot: toDigest(prng.bytes(ROOT_BYTES)), validators };

    this.ledger = this.createLedger(setup);
    this.network = new Network(this.scheduler, this.prng.fork("network"), setup.hosts, setup.links);
    this.events = new EventBus(this.scheduler);
  }

  private createLedger({ setChanges, params, settingsChanges }: WorldSetup): ModelLedger {
    const keyOf = (number: number | undefined) => (number === undefined ? undefined : this.keyAt(number));
    const changes = setChanges.map((it) => ({ ...it, joiner: keyOf(it.joiner), leaver: keyOf(it.leaver) }));

    const senderOf = (txid: Txid): Uint8Array => this.pool.find(txid)?.metadata.sender ?? NO_SENDER;
    const transactions = {
      readyBy: (txid: Txid) => keyOf(readyJoiner(senderOf(txid))),
      accusedBy: (txid: Txid) => keyOf(accusedKey(senderOf(txid))),
    };
    return new ModelLedger(this.genesis, changes, params.ttl, transactions, settingsChanges);
  }

  keyAt(number: number): ValidatorKey {
    return must(this.keys[number], "a key with this index");
  }

  signerOf(key: ValidatorKey): DigestSigner {
    return this.signatures.signerOf(key);
  }

  /** The threads and the link of a new host, if the run models them. */
  createResources(): Resources | undefined {
    const { scheduler, hardware } = this;
    if (hardware === undefined) return undefined;
    if (this.cores === undefined || !hardware.isShared) this.cores = new Cores(scheduler, hardware.cores);
    return new Resources(scheduler, this.cores, hardware);
  }

  register(endpoint: Endpoint): void {
    this.endpoints.push(endpoint);
    const key = bytesToKey(endpoint.key);
    this.endpointsByKey.set(key, [...(this.endpointsByKey.get(key) ?? []), endpoint]);
    this.endpointsByObject = new WeakMap();
  }

  endpoint(number: number): Endpoint {
    return must(this.endpoints[number], "a host with this number");
  }

  /** The hosts that run a key. There are two if the key has twins. */
  endpointsOf(key: ValidatorKey): readonly Endpoint[] {
    const known = this.endpointsByObject.get(key);
    if (known !== undefined) return known;
    const endpoints = this.endpointsByKey.get(bytesToKey(key)) ?? [];
    this.endpointsByObject.set(key, endpoints);
    return endpoints;
  }

  /** Interns committees so that they can be compared by identity. */
  committee(epoch: Epoch, keys: readonly ValidatorKey[], election: Election): Committee {
    const name = `${epoch} ${keys.map(bytesToKey).join("")}`;
    const variants = this.committees.get(name) ?? [];
    const known = variants.find((it) => it.election === this.usable(election));
    if (known !== undefined) return known;
    const standard = new Committee(epoch, keys);
    this.checkElection(this.usable(election), standard);
    const committee = new CommitteeWithQuorum(epoch, keys, this.usable(election), this.quorumOf(standard));
    this.committees.set(name, [...variants, committee]);
    return committee;
  }

  /** Round robin replaces a defective election, so that the run can end and report the defect. */
  private usable(election: Election): Election {
    return this.defectiveElections.has(election) ? roundRobin : election;
  }

  electionAt(version: number): Election {
    return this.usable(rulesAt(this.rules, version).election);
  }

  private checkElection(election: Election, committee: Committee): void {
    const detail = findElectionDefect(election, committee);
    if (detail !== undefined) {
      this.failures.push({ host: NO_HOST, property: "election", detail });
      this.defectiveElections.add(election);
    }
    const views = viewsToCorrectLeader(this.usable(election), committee);
    this.extraViews = Math.max(this.extraViews, views - (committee.f + 1));
  }

  /** Memory shared by the hosts that run this key. */
  sharedBy(key: ValidatorKey): Map<string, string> {
    const name = bytesToKey(key);
    const shared = this.shared.get(name) ?? new Map<string, string>();
    this.shared.set(name, shared);
    return shared;
  }

  createColluderTransaction(
    prng: Prng,
    sender: Uint8Array,
    validUntil: Nanos,
    bytes: number,
  ): SimTransaction {
    const { events } = this;
    const transaction = this.pool.create(prng, sender, validUntil, bytes, false);
    events.emit({ at: events.at, host: NO_HOST, kind: "submitted", ...transaction.metadata });
    this.colluderTransactions.push(transaction);
    return transaction;
  }

  sendBodies(from: Endpoint, to: Endpoint, bodies: readonly SimTransaction[], origin: BodyOrigin): void {
    const bytes = bodies.reduce((sum, it) => sum + it.metadata.bytes, 0);
    this.sendFrame(from, to, { traffic: "body", bytes }, () => to.receiveBodies(from, bodies, origin));
  }

  requestBodies(from: Endpoint, peer: Endpoint, bodies: readonly SimTransaction[]): void {
    const bytes = bodies.length * DIGEST_BYTES;
    this.sendFrame(from, peer, { traffic: "getBody", bytes }, () => peer.onBodyRequest(from, bodies));
  }

  transmit(from: Endpoint, to: Endpoint, message: Message): void {
    const { events } = this;
    if (events.wants("sent")) {
      events.emit({ at: events.at, host: from.number, kind: "sent", message, to: to.number });
    }
    const arriving = this.encodes && from !== to ? this.roundTrip(from, message) : message;
    const bytes = from.resources === undefined ? 0 : lengthOf(message);
    this.sendFrame(from, to, { traffic: message.kind, bytes, message }, () => to.receive(from, arriving));
  }

  private sendFrame(from: Endpoint, to: Endpoint, frame: Frame, deliver: () => void): void {
    const { traffic, bytes, message } = frame;
    if (from.resources === undefined || from === to) {
      this.network.send(from.number, to.number, traffic, deliver, message);
      return;
    }
    const receive = (): void => {
      to.resources?.receive(from.number, bytes);
      deliver();
    };
    from.resources.send(to.number, bytes, () =>
      this.network.send(from.number, to.number, traffic, receive, message),
    );
  }

  private roundTrip(from: Endpoint, message: Message): Message {
    let reason: string;
    try {
      const decoded = decode(messageSchema, encode(messageSchema, message));
      if (!isRejection(decoded)) return decoded;
      reason = decoded.toString();
    } catch (thrown) {
      if (!(thrown instanceof AssertionFailed)) throw thrown;
      reason = thrown.message;
    }
    const detail = `a ${message.kind} message failed to round-trip through the codec: ${reason}`;
    this.failures.push({ host: from.number, property: "wire", detail });
    return message;
  }
}
