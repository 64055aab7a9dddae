import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import { assert, bytesToKey } from "@touchmark/core";
import { keys, ONLY_KEY, type StateView, validatorSet } from "@touchmark/state";
import type { ConfiguredPeer } from "../config/config.ts";
import type { PeerAddress, Transport } from "../p2p/transport.ts";
import type { AddressBook } from "./address-book.ts";

/** So long a member that has left still hears how its last epoch ended. */
const FAREWELL_MS = 30_000;
/** Between two exchanges of addresses that nothing else brings about. */
const EXCHANGE_EVERY_MS = 30_000;
const EXCHANGE_WITHIN_MS = 5_000;

/** N-63: by this request two nodes tell each other all addresses that they know. */
export const ADDRESSES_REQUEST = "addresses";

export interface MembersParts {
  readonly own: PeerKey;
  /** The newest executed state. */
  readonly view: StateView;
  readonly configured: readonly ConfiguredPeer[];
  readonly transport: Pick<Transport, "admit" | "request" | "peers">;
  readonly addresses: Pick<AddressBook, "addressesOf" | "learn" | "toBytes">;
  /** The own key has got a place among the members, or lost it. */
  onSeat(hasSeat: boolean): void;
}

/** Whoever has a record among the chain's validators: in the set, on the way into it, or out of it (L-19). */
export function membersIn(view: StateView): readonly PeerKey[] {
  return (view.get(validatorSet, ONLY_KEY)?.members ?? []).map((key) => {
    assert(isValidatorKey(key), "L-19: a member's key is an Ed25519 key");
    return key;
  });
}

/**
 * N-55: who is a peer. The chain decides it: its members are, whatever the configuration says; who was one is not any
 * more. The configuration says where to begin, and whom to hear beside them.
 */
export class Members {
  private readonly parts: MembersParts;
  private members: ReadonlyMap<string, PeerKey> = new Map();
  private admitted: ReadonlySet<string> = new Set();
  private readonly leaving = new Map<string, { readonly key: PeerKey; readonly timer: NodeJS.Timeout }>();
  private readonly exchanges: NodeJS.Timeout;
  private turn = 0;

  constructor(parts: MembersParts) {
    this.parts = parts;
    this.members = this.read();
    this.exchanges = setInterval(() => this.exchangeInTurn(), EXCHANGE_EVERY_MS);
    this.admit();
  }

  close(): void {
    clearInterval(this.exchanges);
    for (const { timer } of this.leaving.values()) clearTimeout(timer);
  }

  get hasSeat(): boolean {
    return this.members.has(bytesToKey(this.parts.own));
  }

  /** Whether the chain or the configuration names it; a follower (N-65) is heard and named by neither. */
  isAdmitted(key: PeerKey): boolean {
    return this.admitted.has(bytesToKey(key));
  }

  /** A height was executed. */
  update(): void {
    const before = this.members;
    const now = this.read();
    if (now.size === before.size && [...now.keys()].every((name) => before.has(name))) return;
    const hadSeat = this.hasSeat;
    this.members = now;
    for (const [name, key] of before) if (!now.has(name)) this.letGo(name, key);
    this.admit();
    if (this.hasSeat !== hadSeat) this.parts.onSeat(this.hasSeat);
    // What was said of those who are new may have come too early.
    this.exchangeWithAll();
  }

  peerUp(key: PeerKey): void {
    void this.exchange(key);
  }

  /** A peer tells what it knows, and hears what is known here. */
  answer(from: PeerKey, body: Uint8Array): Uint8Array {
    this.learn(from, body);
    return this.parts.addresses.toBytes();
  }

  private read(): ReadonlyMap<string, PeerKey> {
    return new Map(membersIn(this.parts.view).map((key) => [bytesToKey(key), key]));
  }

  private letGo(name: string, key: PeerKey): void {
    const timer = setTimeout(() => {
      this.leaving.delete(name);
      this.admit();
    }, FAREWELL_MS);
    this.leaving.set(name, { key, timer });
  }

  private admit(): void {
    const { configured, addresses, transport } = this.parts;
    const named = new Map(configured.map((it) => [bytesToKey(it.key), it.addresses]));
    const heard = configured.filter(({ key }) => !this.hasLeft(key)).map(({ key }) => key);
    const leaving = [...this.leaving.values()].map(({ key }) => key);
    const wanted = new Map(
      [...this.members.values(), ...heard, ...leaving].map((key) => [bytesToKey(key), key]),
    );
    const peers = [...wanted].map(([name, key]): PeerAddress => {
      const all = new Set([...addresses.addressesOf(key), ...(named.get(name) ?? [])]);
      return { key, addresses: [...all] };
    });
    this.admitted = new Set(wanted.keys());
    transport.admit(peers);
  }

  /** No key comes twice (G-4): the chain has known it as a validator's, and it is none any more. */
  private hasLeft(key: PeerKey): boolean {
    const isKnown = this.parts.view.get(keys, key)?.kind === "validator";
    return isKnown && !this.members.has(bytesToKey(key));
  }

  private learn(from: PeerKey, bytes: Uint8Array): void {
    if (this.parts.addresses.learn(bytes) !== true) return;
    this.admit();
    this.exchangeWithAll(from);
  }

  private exchangeWithAll(except?: PeerKey): void {
    const name = except === undefined ? "" : bytesToKey(except);
    for (const { key } of this.parts.transport.peers) if (bytesToKey(key) !== name) void this.exchange(key);
  }

  /** What was lost on its way comes with one of these. */
  private exchangeInTurn(): void {
    const { peers } = this.parts.transport;
    this.turn += 1;
    const peer = peers[this.turn % Math.max(1, peers.length)];
    if (peer !== undefined) void this.exchange(peer.key);
  }

  private async exchange(key: PeerKey): Promise<void> {
    const { transport, addresses } = this.parts;
    const ask = transport.request(key, ADDRESSES_REQUEST, addresses.toBytes(), EXCHANGE_WITHIN_MS);
    const answer = await ask.catch(() => undefined);
    if (answer !== undefined) this.learn(key, answer);
  }
}
