/**
 * MS-5: replicates the mailboxes among the validators, on the API thread. Messages are signed and encrypted by clients,
 * and never enter a block. Anyone can run a follower, so a follower gets no copies and only relays its clients'
 * requests. `mailboxes.ts` decides whether one validator accepts a message.
 *
 * There is no consensus on messages. They reach the other validators in two ways:
 * - copy: the validator that accepts a client's message sends it to the connected validators at once. The response
 *   counts the copies. It can have fewer than the required f + 1, so the client must check the count.
 * - sync: each validator periodically asks each other one for the messages after a cursor. The cursor is a sequence
 *   number in that peer's store, so there is one for each peer. This repairs lost copies.
 *
 * Validators can therefore hold different messages for a while, or for good if a quota refuses one. A query is answered
 * from one validator's store.
 *
 * What must stay true:
 * - A validator checks every message itself, also one from another validator, which may be Byzantine.
 * - An accepted message is on disk before it counts as a copy, and before a cursor passes it.
 * - A cursor never returns to a message, so it must not pass one that was refused for a temporary reason: a ledger that
 *   is behind the peer's, a full disk, or a time that is still in the future here.
 */
import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import type { Envelope } from "@touchmark/api";
import type { PeerKey } from "@touchmark/consensus";
import { DAY, Duration, decode, encode, equalBytes, isRejection, type Nanos } from "@touchmark/core";
import type { OpenedHome } from "@touchmark/node/config/home";
import { fileReserveOf, hasReserve, isOutOfSpace } from "@touchmark/node/storage/disk-space";
import type { ChainHasher, StateView } from "@touchmark/state";
import { PeerQueues } from "../files/peer-queues.ts";
import type { FileLedger, FileLog, FileNetwork } from "../files/ports.ts";
import { Mailboxes } from "./mailboxes.ts";
import {
  type ClientRequest,
  type MessageRequest,
  type MessageResponse,
  messageRequest,
  messageResponse,
  RELAYS_MAX,
  SYNC_PAGE_MAX,
} from "./message-protocol.ts";
import type { Arrival, Refusal } from "./message-rules.ts";
import { MessageStore } from "./message-store.ts";

export interface MessageSettings {
  /** The SQLite database. It is created on first use. */
  readonly path: string;
  readonly retention: Duration;
  readonly freeBytesMin: number;
}

export function messageSettingsOf({ paths, config }: Pick<OpenedHome, "paths" | "config">): MessageSettings {
  return {
    path: paths.messages,
    retention: Duration.of(BigInt(config["messages.retention-days"]) * DAY),
    freeBytesMin: fileReserveOf(config),
  };
}

export interface MessageServiceOptions {
  readonly settings: MessageSettings;
  readonly chain: ChainHasher & { readonly state: StateView };
  readonly ledger: Pick<FileLedger, "finalHeight" | "waitForHeight" | "validators">;
  readonly network: FileNetwork;
  readonly now: () => Nanos;
  readonly log: FileLog;
}

/** The delay doubles after each round, so a node that has just started catches up quickly. */
const SYNC_DELAY_MIN_MS = 1_000;
const SYNC_DELAY_MAX_MS = 15_000;
/** Per peer and round, so that a faulty peer cannot delay the others for long. */
const SYNC_PAGES_MAX = 16;
/** Once enough validators have a copy, slower ones get this long, so that a read from any of them finds it. */
const GRACE_MS = 250;
const RELAY_ATTEMPTS = 2;

const UNAVAILABLE: MessageResponse = { kind: "refused", code: "MAILBOX_UNAVAILABLE" };

export class MessageService {
  private readonly options: MessageServiceOptions;
  private readonly queues: PeerQueues;
  private readonly closing = new AbortController();
  private readonly running: Promise<void>;
  private opened: Mailboxes | undefined;

  constructor(options: MessageServiceOptions) {
    this.options = options;
    this.queues = new PeerQueues(options.network);
    this.running = this.maintainForever();
  }

  /** Serves a client's request here, or through a peer. */
  async serve(request: ClientRequest, relays = 0, from?: PeerKey): Promise<MessageResponse> {
    if (!(await this.options.network.status()).isValidator) {
      return await this.relay(request, relays + 1, from);
    }
    if (request.kind === "store") return await this.store(request.message);
    const items = this.mailboxes().list(request.signed);
    return typeof items === "string" ? { kind: "refused", code: items } : { kind: "listed", page: { items } };
  }

  /** Answers a peer's request. Undefined fails it. */
  async servePeer(from: PeerKey, body: Uint8Array): Promise<Uint8Array | undefined> {
    const request = decode(messageRequest, body);
    const response = isRejection(request) ? undefined : await this.respond(from, request);
    return response && encode(messageResponse, response);
  }

  /** Copies the messages that this validator has missed, and deletes the expired ones. */
  async maintain(): Promise<void> {
    const { isValidator } = await this.options.network.status();
    if (isValidator) {
      const peers = await this.validatorPeers();
      await Promise.all(peers.map((it) => this.syncWith(it)));
    }

    while (!this.closing.signal.aborted && this.existing()?.expire() === true) await setImmediate();
  }

  async close(): Promise<void> {
    this.closing.abort();
    await this.running;
    this.opened?.store.close();
  }

  private mailboxes(): Mailboxes {
    const { settings, chain, now } = this.options;
    const context = () => ({ ...chain, now: now(), retention: settings.retention });
    this.opened ??= new Mailboxes(new MessageStore(settings.path), context);
    return this.opened;
  }

  private existing(): Mailboxes | undefined {
    return this.opened ?? (existsSync(this.options.settings.path) ? this.mailboxes() : undefined);
  }

  private async respond(from: PeerKey, request: MessageRequest): Promise<MessageResponse | undefined> {
    const { ledger, network } = this.options;
    if (request.kind !== "relay" && !(this.isValidator(from) && (await network.status()).isValidator)) {
      return undefined;
    }
    if (request.kind !== "sync") await ledger.waitForHeight(request.height);
    if (this.closing.signal.aborted) return undefined;
    switch (request.kind) {
      case "relay":
        return await this.serve(request.request, request.relays, from);
      case "copy": {
        const [code] = await this.keep([request.message], "new");
        return code === undefined ? { kind: "copied" } : { kind: "refused", code };
      }
      case "sync": {
        const items = this.existing()?.store.after(request.after, SYNC_PAGE_MAX) ?? [];
        return { kind: "synced", items, height: ledger.finalHeight };
      }
    }
  }

  /** Resolves once the accepted messages are durable. */
  private async keep(
    messages: readonly Envelope[],
    arrival: Arrival,
  ): Promise<readonly (Refusal | undefined)[]> {
    const { path, freeBytesMin } = this.options.settings;
    const unavailable = messages.map((): Refusal => "MAILBOX_UNAVAILABLE");
    if (this.closing.signal.aborted) return unavailable;
    try {
      const mailboxes = this.mailboxes();
      if (!hasReserve(path, freeBytesMin)) return unavailable;
      const refusals = messages.map((it) => mailboxes.add(it, arrival));
      if (refusals.includes(undefined)) await mailboxes.store.flush();
      return refusals;
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
      return unavailable;
    }
  }

  private async store(message: Envelope): Promise<MessageResponse> {
    const { ledger } = this.options;
    const [code] = await this.keep([message], "new");
    if (code !== undefined) return { kind: "refused", code };
    const required = Math.floor((ledger.validators().length - 1) / 3) + 1;
    const enough = Promise.withResolvers<void>();
    let copies = 1;
    const answers = (await this.validatorPeers()).map(async (peer) => {
      const response = await this.request(peer, { kind: "copy", message, height: ledger.finalHeight });
      if (response?.kind === "copied" && ++copies >= required) enough.resolve();
    });
    await Promise.race([Promise.all(answers), enough.promise.then(() => sleep(GRACE_MS))]);
    return { kind: "stored", copies: { copies, required } };
  }

  /** Prefers validators, in random order, so that no faulty peer is always chosen. */
  private async relay(
    request: ClientRequest,
    relays: number,
    from: PeerKey | undefined,
  ): Promise<MessageResponse> {
    if (relays > RELAYS_MAX) return UNAVAILABLE;
    const peers: PeerKey[] = [];
    for (const peer of await this.options.network.peers()) {
      if (from === undefined || !equalBytes(peer, from)) peers.splice(randomInt(peers.length + 1), 0, peer);
    }
    peers.sort((a, b) => Number(this.isValidator(b)) - Number(this.isValidator(a)));
    const height = this.options.ledger.finalHeight;
    for (const peer of peers.slice(0, RELAY_ATTEMPTS)) {
      const response = await this.request(peer, { kind: "relay", request, relays, height });
      const isUnavailable = response?.kind === "refused" && response.code === "MAILBOX_UNAVAILABLE";
      if (response !== undefined && !isUnavailable) return response;
    }
    return UNAVAILABLE;
  }

  private async syncWith(peer: PeerKey): Promise<void> {
    const { ledger } = this.options;
    for (let page = 0; page < SYNC_PAGES_MAX && !this.closing.signal.aborted; page++) {
      const response = await this.request(peer, {
        kind: "sync",
        after: this.existing()?.store.cursor(peer) ?? 0,
      });
      if (response?.kind !== "synced" || response.items.length === 0) return;
      const { items, height } = response;
      await ledger.waitForHeight(height);
      // A ledger that is behind lacks the keys and orders of these messages, and would refuse them for good.
      if (ledger.finalHeight < height) return;
      const refusals = await this.keep(
        items.map((it) => it.envelope),
        "copied",
      );
      if (refusals.includes("MAILBOX_UNAVAILABLE") || refusals.includes("MESSAGE_TIME")) return;
      this.mailboxes().store.setCursor(peer, Math.max(...items.map((it) => it.seq)));
      if (items.length < SYNC_PAGE_MAX) return;
    }
  }

  private async maintainForever(): Promise<void> {
    const { signal } = this.closing;
    for (
      let delayMs = SYNC_DELAY_MIN_MS;
      !signal.aborted;
      delayMs = Math.min(2 * delayMs, SYNC_DELAY_MAX_MS)
    ) {
      try {
        await sleep(delayMs, undefined, { signal });
        await this.maintain();
      } catch (error) {
        if (!signal.aborted) this.options.log("warn", "mailbox maintenance failed", { error: `${error}` });
      }
    }
  }

  private isValidator(peer: PeerKey): boolean {
    return this.options.ledger.validators().some((it) => equalBytes(it, peer));
  }

  private async validatorPeers(): Promise<readonly PeerKey[]> {
    return (await this.options.network.peers()).filter((it) => this.isValidator(it));
  }

  /** Undefined on any failure. */
  private async request(peer: PeerKey, request: MessageRequest): Promise<MessageResponse | undefined> {
    const body = await this.queues.request(peer, encode(messageRequest, request));
    const response = body && decode(messageResponse, body);
    return response === undefined || isRejection(response) ? undefined : response;
  }
}
