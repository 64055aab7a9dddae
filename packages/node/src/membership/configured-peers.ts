import { readFileSync } from "node:fs";
import { type PeerKey, validatorKey } from "@touchmark/consensus";
import {
  decode,
  type Epoch,
  encode,
  equalBytes,
  isRejection,
  list,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  followSetChanges,
  SET_CHANGES_PAGE,
  setChangesResponse,
  TrustedSet,
  type TrustPoint,
} from "@touchmark/light";
import { NATIVE_CRYPTO } from "@touchmark/light/native";
import { type ConfiguredPeer, PEERS_MAX } from "../config/config.ts";
import type { ChainReader } from "../execution/chain-reader.ts";
import { writePrivateFile } from "../runtime/durable-file.ts";

const newKeys = list(tuple({ configured: validatorKey, key: validatorKey }), 0, PEERS_MAX);
type NewKeys = ValueOf<typeof newKeys>;

interface ConfiguredPeersOptions {
  /** From config.toml. */
  readonly peers: readonly ConfiguredPeer[];
  /** The file in which the new keys survive a restart, such as the one after state sync. */
  readonly path: string;
  readonly chain: Pick<ChainReader, "setChanges">;
  /** The validators of the latest executed state. */
  trusted(): TrustPoint;
  onNewKey(peer: ConfiguredPeer): void;
}

function readNewKeys(path: string): NewKeys {
  try {
    const stored = decode(newKeys, readFileSync(path));
    return isRejection(stored) ? [] : stored;
  } catch {
    // No peer has changed its key yet.
    return [];
  }
}

/**
 * K-8: the configured peers, and the validator keys that have since taken over their addresses. A recovery
 * replaces every key at once, so a node with older data could otherwise connect to nobody.
 */
export class ConfiguredPeers {
  private readonly options: ConfiguredPeersOptions;
  private peers: readonly ConfiguredPeer[] = [];
  /** Without the entries whose address a later one repeats, as it does after a recovery (K-7). */
  private distinct: readonly ConfiguredPeer[] = [];
  private newKeys: NewKeys;
  /** The set after each peer's last full page. A handshake permits one request, so the next dial continues here. */
  private readonly traced = new WeakMap<ConfiguredPeer, TrustPoint>();

  constructor(options: ConfiguredPeersOptions) {
    this.options = options;
    this.newKeys = readNewKeys(options.path);
    this.replace(options.peers);
  }

  replace(peers: readonly ConfiguredPeer[]): void {
    this.peers = peers;
    this.distinct = peers.filter(
      (peer, index) =>
        !peers.slice(index + 1).some((later) => later.addresses.some((it) => peer.addresses.includes(it))),
    );
    this.newKeys = this.newKeys.filter((it) => this.find(it.configured) && !this.find(it.key));
  }

  get all(): readonly ConfiguredPeer[] {
    const added = this.newKeys.map((it) => ({
      key: it.key,
      addresses: this.find(it.configured)?.addresses ?? [],
    }));
    return [...this.peers, ...added];
  }

  /** N-47: one key for each configured peer. A peer still holds its earlier key, and must not count twice. */
  get newestKeys(): readonly PeerKey[] {
    return this.distinct.map(
      ({ key }) => this.newKeys.find((it) => equalBytes(it.configured, key))?.key ?? key,
    );
  }

  async serve(from: Epoch): Promise<Uint8Array> {
    const items = (await this.options.chain.setChanges(from, SET_CHANGES_PAGE)) ?? [];
    return encode(setChangesResponse, { items });
  }

  async examine(
    dialled: PeerKey,
    found: PeerKey,
    fetch: (from: Epoch) => Promise<Uint8Array>,
  ): Promise<void> {
    const peer = this.find(this.newKeys.find((it) => equalBytes(it.key, dialled))?.configured ?? dialled);
    if (peer === undefined || this.all.some((it) => equalBytes(it.key, found))) return;

    const own = this.options.trusted();
    const traced = this.traced.get(peer);
    const set = new TrustedSet(traced && traced.epoch > own.epoch ? traced : own, NATIVE_CRYPTO);
    const changes = decode(setChangesResponse, await fetch(set.trusted.epoch));
    if (isRejection(changes) || isRejection(followSetChanges(set, changes.items))) return;
    if (changes.items.length === SET_CHANGES_PAGE) this.traced.set(peer, set.trusted);

    const isValidator = (key: PeerKey) => set.trusted.validators.some((it) => equalBytes(it, key));
    if (!isValidator(found) || isValidator(dialled)) return;

    const others = this.newKeys.filter((it) => !equalBytes(it.configured, peer.key));
    this.newKeys = [...others, { configured: peer.key, key: found }];
    this.options.onNewKey({ key: found, addresses: peer.addresses });
    writePrivateFile(this.options.path, encode(newKeys, this.newKeys));
  }

  private find(key: PeerKey): ConfiguredPeer | undefined {
    return this.distinct.find((it) => equalBytes(it.key, key));
  }
}
