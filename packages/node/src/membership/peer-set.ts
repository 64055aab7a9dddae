import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import {
  channelLink,
  followerRoster,
  keys,
  SINGLETON_KEY,
  type StateView,
  validatorSet,
} from "@touchmark/engine";
import type { ConfiguredPeer } from "../config/config.ts";
import { toValidatorKeys } from "../execution/chain-genesis.ts";
import type { PeerAddress, Transport } from "../p2p/transport.ts";
import type { AddressBook } from "./address-book.ts";

/** A former member stays connected for this long, so that it learns how its last epoch ended. */
const GRACE_PERIOD_MS = 30_000;
/** Interval of the periodic address exchange. */
const EXCHANGE_EVERY_MS = 30_000;
const EXCHANGE_TIMEOUT_MS = 5_000;
/** A member can sign new records without limit, so changes are passed on at most this often. */
const FORWARD_EVERY_MS = 1_000;

/** N-63: the request in which two nodes exchange all their address records. */
export const ADDRESSES_REQUEST = "addresses";

export interface PeerSetOptions {
  readonly ownKey: PeerKey;
  /** The latest executed state. */
  readonly view: StateView;
  /** N-148: from the genesis. */
  readonly isPrivate: boolean;
  configured(): readonly ConfiguredPeer[];
  /** N-64: the validators of a later set than that of the state, if peers have proved one. */
  laterValidators(): readonly PeerKey[];
  /** N-422: whether a follower dials the members that are not configured. A member always does. */
  readonly dialsValidators: boolean;
  readonly transport: Pick<Transport, "admit" | "request" | "peers">;
  readonly addresses: Pick<AddressBook, "addressesOf" | "merge" | "toBytes">;
  /** Called when this node's key becomes a member or stops being one. */
  onMembershipChange(isMember: boolean): void;
  /** Called when the followers on the ledger may have changed. */
  onFollowersChange(): void;
}

/** L-19: the keys of the active, joining and leaving validators. */
export function membersIn(view: StateView): readonly PeerKey[] {
  return toValidatorKeys(view.get(validatorSet, SINGLETON_KEY)?.members ?? []);
}

type KeySet = ReadonlySet<string> | ReadonlyMap<string, PeerKey>;

function hasSameKeys(a: KeySet, b: KeySet): boolean {
  return a.size === b.size && [...a.keys()].every((name) => b.has(name));
}

/** N-55: decides which peers may connect: members, and configured peers other than former validators. */
export class PeerSet {
  private readonly options: PeerSetOptions;
  /** As of the latest executed block. */
  members: ReadonlyMap<string, PeerKey> = new Map();
  private followers: ReadonlySet<string>;
  private admitted: ReadonlySet<string> = new Set();
  private discovered: readonly PeerAddress[] = [];
  private readonly leaving = new Map<string, { readonly key: PeerKey; readonly timer: NodeJS.Timeout }>();
  private readonly exchangeTimer: NodeJS.Timeout;
  /** Set while further changes must wait. */
  private forwardTimer: NodeJS.Timeout | undefined;
  private hasUnforwardedChange = false;
  private turn = 0;
  private isClosed = false;

  constructor(options: PeerSetOptions) {
    this.options = options;
    this.members = this.readMembers();
    this.followers = this.readFollowers();
    this.exchangeTimer = setInterval(() => this.exchangeInTurn(), EXCHANGE_EVERY_MS);
    this.admit();
  }

  close(): void {
    this.isClosed = true;
    clearInterval(this.exchangeTimer);
    clearTimeout(this.forwardTimer);
    for (const { timer } of this.leaving.values()) clearTimeout(timer);
  }

  get isMember(): boolean {
    return this.members.has(bytesToKey(this.options.ownKey));
  }

  /** Whether the key is a member or a configured peer. A follower (N-65) is neither. */
  isAdmitted(key: PeerKey): boolean {
    return this.admitted.has(bytesToKey(key));
  }

  /** N-421: whether a vote has admitted the key as a follower. */
  isFollower(key: PeerKey): boolean {
    return this.followers.has(bytesToKey(key));
  }

  /** N-494: whether the key must not connect even as a listed follower. */
  isExcluded(key: PeerKey): boolean {
    return this.isChannel && this.hasLeft(key);
  }

  /** Call after each executed block. */
  update(): void {
    // The executor closes last, and finishes its blocks first. A grace period would outlast the database.
    if (this.isClosed) return;

    const before = this.members;
    const current = this.readMembers();
    const followers = this.readFollowers();
    if (hasSameKeys(current, before) && hasSameKeys(followers, this.followers)) return;

    const wasMember = this.isMember;
    this.members = current;
    this.followers = followers;
    // N-494: during a grace period, a removed member could fetch the channel's later blocks and files.
    if (!this.isChannel) {
      for (const [name, key] of before) if (!current.has(name)) this.startGracePeriod(name, key);
    }

    this.options.onFollowersChange();
    this.admit();
    if (this.isMember !== wasMember) this.options.onMembershipChange(this.isMember);
    // Address records of the new members may have arrived too early and been ignored.
    this.exchangeWithAll();
  }

  /** N-422: sets the followers to dial. Also disconnects the followers that are no longer permitted. */
  setDiscovered(peers: readonly PeerAddress[]): void {
    this.discovered = peers;
    this.admit();
  }

  peerUp(key: PeerKey): void {
    void this.exchange(key);
  }

  /** Serves an address exchange. */
  serveExchange(from: PeerKey, body: Uint8Array): Uint8Array {
    this.mergeAddresses(from, body);
    return this.options.addresses.toBytes();
  }

  private get isChannel(): boolean {
    return this.options.view.get(channelLink, SINGLETON_KEY) !== undefined;
  }

  private readMembers(): ReadonlyMap<string, PeerKey> {
    return new Map(membersIn(this.options.view).map((key) => [bytesToKey(key), key]));
  }

  private readFollowers(): ReadonlySet<string> {
    return new Set(this.options.view.get(followerRoster, SINGLETON_KEY)?.map((it) => bytesToKey(it.key)));
  }

  private startGracePeriod(name: string, key: PeerKey): void {
    const timer = setTimeout(() => {
      this.leaving.delete(name);
      this.admit();
    }, GRACE_PERIOD_MS);
    this.leaving.set(name, { key, timer });
  }

  /**
   * Gives the transport the full list of peers: members, configured and discovered peers, and leaving and later
   * validators. Call it when the configured peers or the later validators have changed.
   */
  admit(): void {
    const { addresses, transport } = this.options;
    const configured = this.options.configured();
    const configuredAddresses = new Map(configured.map((it) => [bytesToKey(it.key), it.addresses]));

    const configuredKeys = configured.filter(({ key }) => !this.hasLeft(key)).map(({ key }) => key);
    const leaving = [...this.leaving.values()].map(({ key }) => key);
    const later = this.options.laterValidators();
    const wanted = new Map(
      [...this.members.values(), ...configuredKeys, ...leaving, ...later].map((key) => [
        bytesToKey(key),
        key,
      ]),
    );

    const dialsAll = this.options.dialsValidators || this.isMember;
    const peers = [...wanted].map(([name, key]): PeerAddress => {
      if (!dialsAll && !configuredAddresses.has(name)) return { key, addresses: [] };
      const all = new Set([...addresses.addressesOf(key), ...(configuredAddresses.get(name) ?? [])]);
      // N-148: a node that is behind needs peers that its state does not name yet.
      const isOnLedger = this.members.has(name) || this.leaving.has(name) || this.followers.has(name);
      return { key, addresses: [...all], isSource: this.options.isPrivate && !isOnLedger };
    });

    this.admitted = new Set(wanted.keys());
    transport.admit([...peers, ...this.discovered.filter(({ key }) => !wanted.has(bytesToKey(key)))]);
  }

  /** Keys are never reused (G-4), so a validator key that is not a member has left for good. */
  private hasLeft(key: PeerKey): boolean {
    const isKnown = this.options.view.get(keys, key)?.kind === "validator";
    return isKnown && !this.members.has(bytesToKey(key));
  }

  private mergeAddresses(from: PeerKey, bytes: Uint8Array): void {
    if (this.options.addresses.merge(bytes) !== true) return;
    this.admit();
    if (this.forwardTimer === undefined) this.forward(from);
    else this.hasUnforwardedChange = true;
  }

  /** Each exchange uses one of a connection's request slots, which fetching transactions also needs. */
  private forward(except?: PeerKey): void {
    this.hasUnforwardedChange = false;
    this.forwardTimer = setTimeout(() => {
      this.forwardTimer = undefined;
      if (this.hasUnforwardedChange) this.forward();
    }, FORWARD_EVERY_MS).unref();
    this.exchangeWithAll(except);
  }

  exchangeWithAll(except?: PeerKey): void {
    const name = except === undefined ? "" : bytesToKey(except);
    for (const { key } of this.options.transport.peers) if (bytesToKey(key) !== name) void this.exchange(key);
  }

  /** Exchanges addresses with the next peer in rotation, in case an earlier update was lost. */
  private exchangeInTurn(): void {
    const { peers } = this.options.transport;
    this.turn += 1;
    const peer = peers[this.turn % Math.max(1, peers.length)];
    if (peer !== undefined) void this.exchange(peer.key);
  }

  private async exchange(key: PeerKey): Promise<void> {
    const { transport, addresses } = this.options;
    const request = transport.request(key, ADDRESSES_REQUEST, addresses.toBytes(), EXCHANGE_TIMEOUT_MS);
    const response = await request.catch(() => undefined);
    if (response !== undefined) this.mergeAddresses(key, response);
  }
}
