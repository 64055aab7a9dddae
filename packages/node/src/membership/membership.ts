/**
 * Decides which peers this node connects to, and tracks their addresses. On a validator, it also checks with
 * peers at startup that the WAL lacks no signed batch (the "signing check"), and submits the validator's own
 * transactions, such as evidence of equivocation.
 */
import { join } from "node:path";
import { type Chain, isValidatorKey, type MessageOf, type PeerKey } from "@touchmark/consensus";
import {
  assert,
  bytesToHex,
  decode,
  Epoch,
  encode,
  equalBytes,
  type Hasher,
  type Height,
  hexToBytes,
  isRejection,
  must,
  type Signer,
} from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { laterSecretDigest, SINGLETON_KEY, type StateView, validatorSet } from "@touchmark/engine";
import type { TrustPoint } from "@touchmark/light";
import type { Clock } from "../clock/clock.ts";
import type { ConfiguredPeer } from "../config/config.ts";
import { type OpenedHome, readForks } from "../config/home.ts";
import { toValidatorKeys } from "../execution/chain-genesis.ts";
import type { ExecutorThread } from "../execution/executor-thread.ts";
import { DIAL_BACK_REQUEST, DialBackServer } from "../p2p/dial-back.ts";
import type { KeyChangeHandler } from "../p2p/handshake.ts";
import type { Libp2pTransport } from "../p2p/libp2p-transport.ts";
import type { PeerAddress, TransportHandlers } from "../p2p/transport.ts";
import type { SigningGuard } from "../signer/signing-guard.ts";
import { AddressBook } from "./address-book.ts";
import { ConfiguredPeers } from "./configured-peers.ts";
import { FollowerSet, type FollowerSetOptions } from "./follower-set.ts";
import { CHANGES_REQUEST, MissedChanges } from "./missed-changes.ts";
import { DIRECTORY_REQUEST } from "./peer-directory.ts";
import {
  LAST_SIGNED_REQUEST,
  PeerResults,
  type PeerResultsOptions,
  RESULTS_REQUEST,
} from "./peer-results.ts";
import { ADDRESSES_REQUEST, membersIn, PeerSet } from "./peer-set.ts";
import { OWN_VERSION, type PeerVersion, PeerVersions, VERSION_REQUEST } from "./peer-versions.ts";
import { ReplacementKeys } from "./replacement-keys.ts";
import { encodeLaneResponse, LANE_REQUEST, SigningCheck } from "./signing-check.ts";
import { ValidatorDuties } from "./validator-duties.ts";
import { CONFIRM_REQUEST, Witnesses } from "./witnesses.ts";

/** The request names that `Membership` serves. */
export const MEMBER_REQUESTS: readonly string[] = [
  ADDRESSES_REQUEST,
  CHANGES_REQUEST,
  CONFIRM_REQUEST,
  DIAL_BACK_REQUEST,
  DIRECTORY_REQUEST,
  LANE_REQUEST,
  LAST_SIGNED_REQUEST,
  RESULTS_REQUEST,
  VERSION_REQUEST,
];

const CHANGES_TIMEOUT_MS = 2_000;
const CHANGES_FAILURES_MAX = 3;
const SLOW_CHECK_MS = 60_000;
const STILL_WAITING =
  "this validator is not signing yet: too few validators have reported how much of its lane they know. Run `touchmark node doctor` to see which ones it cannot reach";

export interface MembershipOptions extends Pick<FollowerSetOptions, "isBanned" | "fault" | "isCutOff"> {
  readonly home: OpenedHome;
  readonly signer: Signer;
  readonly executor: Pick<ExecutorThread, "ledger" | "reader" | "chainId" | "height" | "rotationPercent">;
  /** N-102: the hasher for everything that is signed. */
  readonly hasher: Hasher;
  readonly transport: Libp2pTransport;
  /** Sets the peers to accept and dial, unless they are banned (N-56). */
  admit(peers: readonly PeerAddress[]): void;
  readonly guard: SigningGuard;
  readonly clock: Clock;
  readonly certificates: Pick<PeerResultsOptions, "contradictingFinality" | "lastSignedHeight" | "isValid">;
  /** Called when this node's key becomes that of a joining or active validator. */
  onBecameMember(): void;
  /** Whether this node would adopt a snapshot of this height. */
  canSkipTo(height: Height): boolean;
  isCaughtUp(): boolean;
  submit(transaction: Uint8Array): void;
  log(message: string): void;
}

export class Membership {
  private readonly options: MembershipOptions;
  private readonly addresses: AddressBook;
  readonly configured: ConfiguredPeers;
  readonly missed: MissedChanges;
  readonly witnesses: Witnesses;
  readonly results: PeerResults;
  private readonly members: PeerSet;
  private readonly followers: FollowerSet;
  private readonly versions: PeerVersions;
  private readonly dialBack: DialBackServer;
  readonly replacements = new ReplacementKeys(() => this.currentMembers);
  private readonly check: SigningCheck | undefined;
  private readonly slowCheckTimer: NodeJS.Timeout | undefined;
  readonly duties: ValidatorDuties | undefined;

  constructor(options: MembershipOptions) {
    const { home, signer, hasher, executor, transport } = options;
    const { publicKey: key } = signer;
    assert(isValidatorKey(key), "a validator key must be an Ed25519 key");
    this.options = options;

    this.versions = new PeerVersions(executor.ledger, (...request) => transport.request(...request));
    this.dialBack = new DialBackServer(transport);
    this.results = new PeerResults({
      ...options.certificates,
      ownKey: key,
      reader: executor.reader,
      request: (...request) => transport.request(...request),
    });

    const { view } = executor.reader;
    const keys = { chainId: executor.chainId, hasher, verifier: nativeVerifier, signer };
    const forks = readForks(home.paths);
    const trusted = (): TrustPoint => {
      const { epoch, current } = must(view.get(validatorSet, SINGLETON_KEY), "L-19: the validator set");
      return { chainId: executor.chainId, forks, epoch, validators: toValidatorKeys(current) };
    };
    this.missed = new MissedChanges({
      trusted,
      witnesses: () => this.configured.newestKeys,
      onChange: () => {
        this.members.admit();
        this.members.exchangeWithAll();
      },
    });

    const laterValidators = () => (this.missed.exist ? this.missed.committee.keys : []);
    this.followers = new FollowerSet({
      ...options,
      ...keys,
      path: join(home.paths.data, "followers"),
      target: home.config["p2p.gossip-peers"],
      isPermitted: (peer) => this.members.isFollower(peer),
      dial: (peers) => this.members.setDiscovered(peers),
    });
    this.addresses = new AddressBook({
      ...keys,
      path: join(home.paths.data, "addresses"),
      isMember: (peer) => [...membersIn(view), ...laterValidators()].some((it) => equalBytes(it, peer)),
    });

    this.configured = this.createConfiguredPeers(trusted);
    this.members = new PeerSet({
      ownKey: key,
      view,
      configured: () => this.configured.all,
      laterValidators,
      isPrivate: home.genesis.isPrivate,
      dialsValidators: home.config["p2p.dial-validators"],
      transport: {
        admit: (peers) => options.admit(peers),
        request: (to, name, body, timeoutMs) => transport.request(to, name, body, timeoutMs),
        get peers() {
          return transport.peers;
        },
      },
      addresses: this.addresses,
      onFollowersChange: () => this.followers.prune(),
      onMembershipChange: (isMember) => {
        if (isMember) options.onBecameMember();
      },
    });

    const isUp = (peer: PeerKey): boolean => transport.peers.some((it) => equalBytes(it.key, peer));
    this.witnesses = this.createWitnesses({ ...keys, forks }, isUp);

    // A follower signs no batches or votes, so it needs no signing check. On becoming a member, it restarts.
    if (!this.members.isMember) return;

    this.check = this.createSigningCheck(key, isUp);
    const { log } = options;
    this.slowCheckTimer = setTimeout(() => log(STILL_WAITING), SLOW_CHECK_MS);
    const cancelWarning = () => clearTimeout(this.slowCheckTimer);
    void this.check.passed.then(cancelWarning, cancelWarning);

    this.duties = this.createDuties(view);
  }

  private createSigningCheck(key: PeerKey, isUp: (peer: PeerKey) => boolean): SigningCheck {
    const { guard, transport } = this.options;
    return new SigningCheck({
      ownSeq: guard.latestSeqOf(key),
      ownKey: key,
      committee: () => this.missed.committee,
      isCommitteeConfirmed: () => this.witnesses.support((peer) => this.missed.agreesWith(peer)),
      followChanges: (peer) => this.followChanges(peer),
      request: (peer, name, timeoutMs) => transport.request(peer, name, new Uint8Array(0), timeoutMs),
      isUp,
    });
  }

  private createDuties(view: StateView): ValidatorDuties {
    const { options } = this;
    const { home, signer, hasher, executor, clock, isCaughtUp, submit, log } = options;
    const { chainId } = executor;
    const signing = { chainId, hasher, signer, view, clock };
    const recoveryKey =
      home.config["recovery.key"] === "" ? undefined : hexToBytes(home.config["recovery.key"]);
    const newestSecret = home.secrets.laterSecrets.at(-1);
    const secretDigest = newestSecret && laterSecretDigest(signing, newestSecret);

    return new ValidatorDuties({
      ...signing,
      ledger: executor.ledger,
      recoveryKey,
      preparedSecret: () => (options.executor.rotationPercent === 100 ? secretDigest : undefined),
      isCaughtUp,
      submit,
      log,
    });
  }

  private createWitnesses(chain: Chain, isUp: (peer: PeerKey) => boolean): Witnesses {
    const { executor, transport, canSkipTo } = this.options;
    return new Witnesses({
      chain,
      reader: executor.reader,
      height: () => executor.height,
      keys: () => this.configured.newestKeys.filter((it) => !equalBytes(it, this.options.signer.publicKey)),
      isUp,
      request: (...request) => transport.request(...request),
      isRetired: (epoch) => this.missed.firstFrom(epoch) !== undefined,
      canSkipTo,
    });
  }

  private createConfiguredPeers(trusted: () => TrustPoint): ConfiguredPeers {
    const { home, executor, log } = this.options;
    return new ConfiguredPeers({
      peers: home.config.peers,
      path: join(home.paths.data, "peer-keys"),
      chain: executor.reader,
      trusted,
      onNewKey: ({ key, addresses }) => {
        log(`the peer at ${addresses.join(", ")} has proved its new validator key ${bytesToHex(key)}`);
        this.members.admit();
      },
    });
  }

  readonly keyChanges: KeyChangeHandler = {
    serve: (from) => this.configured.serve(from),
    examine: (...keys) => this.configured.examine(...keys),
    examineUnknown: async (fetch) => {
      // Anyone can dial, so a node that has other ways to learn of a change does no work for an unknown key.
      if (this.isChecking || this.options.transport.peers.length === 0) await this.missed.follow(fetch);
    },
  };

  private get isChecking(): boolean {
    return this.check?.isDone === false;
  }

  private async followChanges(peer: PeerKey): Promise<void> {
    const fetch = (from: Epoch) =>
      this.options.transport.request(peer, CHANGES_REQUEST, encode(Epoch.schema, from), CHANGES_TIMEOUT_MS);
    for (let failures = 0; failures < CHANGES_FAILURES_MAX;) {
      const hasMore = await this.missed.follow(fetch, peer).catch(() => undefined);
      if (hasMore === false) return this.witnesses.changesReceived(peer);
      if (hasMore === undefined) failures++;
    }
  }

  private serveChanges(body: Uint8Array): Promise<Uint8Array> {
    const from = decode(Epoch.schema, body);
    return isRejection(from) ? Promise.reject(new Error("malformed request")) : this.configured.serve(from);
  }

  /** N-538: followers see only final results. */
  private async serveResults(from: PeerKey, name: string, body: Uint8Array): Promise<Uint8Array> {
    const isMember = this.currentMembers.some((it) => equalBytes(it, from));
    if (!isMember) throw new Error("the peer is not a member");

    return name === LAST_SIGNED_REQUEST ? this.results.serveLastSigned() : await this.results.serve(body);
  }

  setConfiguredPeers(peers: readonly ConfiguredPeer[]): void {
    this.configured.replace(peers);
    this.members.admit();
  }

  /** Publishes this node's addresses to its peers. Call once the transport is listening. */
  announce(): void {
    const { home, transport } = this.options;
    const configured = home.config["p2p.announce"];
    const addresses = configured === "" ? publicAddresses(transport.addresses) : [configured];
    this.addresses.announce(addresses);
    if (!this.isMember) this.followers.start(addresses);
  }

  get isMember(): boolean {
    return this.members.isMember;
  }

  /** N-421: whether the key may connect as a follower. */
  isPermitted(key: PeerKey): boolean {
    if (this.members.isExcluded(key)) return false;
    return this.members.isFollower(key) || this.replacements.isAllowed(key);
  }

  /** N-63: the members whose addresses this node knows, including itself. */
  get memberAddresses(): readonly PeerAddress[] {
    const peers = this.currentMembers.map((key) => ({ key, addresses: this.addresses.addressesOf(key) }));
    return peers.filter((it) => it.addresses.length > 0);
  }

  get currentMembers(): readonly PeerKey[] {
    return [...this.members.members.values()];
  }

  /** N-64: resolves once this node may sign. Rejects if its WAL lacks something that it has signed. */
  get maySign(): Promise<void> {
    return this.check?.passed ?? Promise.resolve();
  }

  versionOf(key: PeerKey): PeerVersion | undefined {
    return equalBytes(key, this.options.signer.publicKey) ? OWN_VERSION : this.versions.versionOf(key);
  }

  executed(): void {
    this.members.update();
    this.missed.executed();
  }

  reportEvidence(against: PeerKey, evidence: MessageOf<"evidence">): void {
    this.duties?.reportEvidence(against, evidence);
  }

  /** Extends the given handlers with the membership requests. N-148: a source may make no other request. */
  handlers(handlers: TransportHandlers): TransportHandlers {
    return {
      ...handlers,
      request: (from, name, body) => {
        if (name === ADDRESSES_REQUEST) return Promise.resolve(this.members.serveExchange(from, body));
        if (name === CHANGES_REQUEST) return this.serveChanges(body);
        if (name === CONFIRM_REQUEST) return this.witnesses.serve(body);
        if (name === DIAL_BACK_REQUEST) return this.dialBack.serve(from);
        if (name === DIRECTORY_REQUEST) return this.followers.serve(from, body);
        if (name === VERSION_REQUEST) return Promise.resolve(this.versions.serve(body));
        if (name === RESULTS_REQUEST || name === LAST_SIGNED_REQUEST)
          return this.serveResults(from, name, body);
        if (name === LANE_REQUEST) {
          return Promise.resolve(encodeLaneResponse(this.options.guard.latestSeqOf(from)));
        }
        if (this.options.transport.isSource(from)) {
          return Promise.reject(new Error("no vote has admitted the peer"));
        }
        return handlers.request(from, name, body);
      },
      peerUp: (key) => {
        this.witnesses.peerUp();
        if (this.isChecking) this.check?.peerUp(key);
        else if (this.members.isAdmitted(key)) void this.followChanges(key);
        this.members.peerUp(key);
        void this.followers.exchange(key);
        this.versions.forget(key);
        handlers.peerUp(key);
      },
      peerDown: (key, ...rest) => {
        this.versions.forget(key);
        handlers.peerDown(key, ...rest);
      },
    };
  }

  close(): void {
    clearTimeout(this.slowCheckTimer);
    this.check?.stop();
    this.missed.close();
    this.duties?.close();
    this.members.close();
    this.followers.close();
  }
}

/** Strips the node id, which may change, and drops loopback addresses unless there are no others. */
function publicAddresses(addresses: readonly string[]): readonly string[] {
  const plain = addresses.map((it) => it.replace(/\/p2p\/.*$/, ""));
  const external = plain.filter((it) => !/^\/(?:ip4\/127\.|ip6\/::1\/)/.test(it));
  return external.length === 0 ? plain : external;
}
