/**
 * N-47: a state that this node doesn't have, fetched from peers.
 *
 * upon an adopted height whose state isn't here: peers are asked where its chunks begin (a hint, which nobody has to
 *   believe), and several of them for chunks at once
 * upon a chunk: the importer judges it under the root that q validators signed; who gave a false one is asked no more
 * upon "making": that peer is asked again in a while; upon "unknown": no more
 * upon the last piece: the state is whole
 */
import type { PeerKey } from "@touchmark/consensus";
import { byteAt, bytesToKey, compareBytes, decode, encode, type Height, isRejection } from "@touchmark/core";
import type { ImportChunk, ImportWants } from "../execution/state-import.ts";
import { type StateAnswer, type StateAsk, stateAnswer, stateAsk } from "./state-wire.ts";

/** So many chunks are asked for at once, and so many lists of each peer: a connection takes twice as many requests. */
const AHEAD = 8;
const AGAIN_AFTER_MS = 500;
/** A peer copies a large state for minutes before it gives any of it; but one that is silent must hold up nobody for ever. */
const PATIENCE_MS = 900_000;

export interface StateFetchParts {
  /** Who is there now. */
  readonly peers: () => readonly PeerKey[];
  /** Fails where the peer doesn't answer in time. */
  readonly ask: (peer: PeerKey, body: Uint8Array) => Promise<Uint8Array>;
  /** The importer's verdict on a piece: why it is refused, and what is wanted next; nothing where all is there. */
  readonly give: (chunk: ImportChunk) => Promise<{
    readonly refusal: string | undefined;
    readonly wants: ImportWants | undefined;
  }>;
  readonly listener: {
    /** How much is here, between 0 and 1. */
    progress(share: number): void;
    refused(from: PeerKey, code: string): void;
  };
  readonly pause: (ms: number) => Promise<void>;
}

interface Found {
  readonly from: PeerKey;
  readonly bytes: Uint8Array;
}

/** Nobody who is there has the state of that height any more. */
export class StateGone extends Error {}

export class StateFetch {
  private readonly height: Height;
  private readonly parts: StateFetchParts;
  /** Those that lied, or don't have it. */
  private readonly useless = new Set<string>();
  private readonly ahead = new Map<string, Promise<Found>>();
  private hints: readonly Uint8Array[] = [];
  private turn = 0;
  private isStopped = false;

  constructor(height: Height, parts: StateFetchParts) {
    this.height = height;
    this.parts = parts;
  }

  stop(): void {
    this.isStopped = true;
  }

  async run(first: ImportWants): Promise<void> {
    let wants: ImportWants | undefined = first;
    while (wants !== undefined && !this.isStopped) wants = await this.next(wants);
  }

  private async next({ chunk, lists }: ImportWants): Promise<ImportWants | undefined> {
    const [of] = lists;
    const { from, bytes } = chunk === undefined ? await this.list(lists) : await this.chunk(chunk);
    const received: ImportChunk =
      chunk === undefined && of !== undefined ? { kind: "list", of, bytes } : { kind: "chunk", bytes };
    const { refusal, wants } = await this.parts.give(received);
    if (refusal === undefined) return wants;
    this.useless.add(bytesToKey(from));
    this.parts.listener.refused(from, refusal);
    return wants ?? { chunk, lists };
  }

  /** There is one for each height of the last minutes, so each on its own would take as long as those heights did. */
  private list(lists: readonly Height[]): Promise<Found> {
    const { height } = this;
    const peers = this.parts.peers().length - this.useless.size;
    const near = lists.slice(0, AHEAD * Math.max(peers, 1));
    return this.first(near.map((of) => ({ kind: "list", height, of })));
  }

  private async chunk(at: Uint8Array): Promise<Found> {
    // Key hashes are even, so where a chunk begins is how much stands before it.
    this.parts.listener.progress((byteAt(at, 0) * 256 + byteAt(at, 1)) / 65_536);
    if (!this.hints.some((it) => compareBytes(it, at) > 0)) await this.lookAhead(at);
    const near = [at, ...this.hints.filter((it) => compareBytes(it, at) > 0)].slice(0, AHEAD);
    const { height } = this;
    return this.first(near.map((it) => ({ kind: "chunk", height, at: it })));
  }

  /** The first of these pieces; the others are on their way meanwhile. */
  private first(asks: readonly StateAsk[]): Promise<Found> {
    const near = new Map(asks.map((ask) => [bytesToKey(encode(stateAsk, ask)), ask]));
    for (const name of this.ahead.keys()) if (!near.has(name)) this.ahead.delete(name);
    for (const [name, ask] of near) {
      if (this.ahead.has(name)) continue;
      const found = this.ask(ask);
      // It is waited for when it is its turn; until then its failure is nobody's.
      found.catch(() => undefined);
      this.ahead.set(name, found);
    }
    const [name] = near.keys();
    const found = name && this.ahead.get(name);
    if (!found) throw new StateGone("nothing is wanted, and the state isn't whole");
    this.ahead.delete(name);
    return found;
  }

  private async lookAhead(from: Uint8Array): Promise<void> {
    const answer = await this.answer({ kind: "beginnings", height: this.height, from }, "beginnings");
    this.hints = answer.at;
  }

  private async ask(ask: StateAsk): Promise<Found> {
    const { from, bytes } = await this.answer(ask, "chunk");
    return { from, bytes };
  }

  /** The first peer's, in turn, that has it. */
  private async answer<Kind extends "chunk" | "beginnings">(
    ask: StateAsk,
    wanted: Kind,
  ): Promise<Extract<StateAnswer, { kind: Kind }> & { readonly from: PeerKey }> {
    const body = encode(stateAsk, ask);
    const since = performance.now();
    while (!this.isStopped) {
      if (performance.now() - since > PATIENCE_MS) throw new StateGone("nobody gives any more of it");
      const peers = this.parts.peers();
      const useful = peers.filter((it) => !this.useless.has(bytesToKey(it)));
      if (peers.length > 0 && useful.length === 0)
        throw new StateGone(`no peer has the state of ${this.height}`);
      const from = useful[this.turn++ % Math.max(useful.length, 1)];
      const answer = from && (await this.answerOf(from, body));
      if (from === undefined || answer === undefined || answer.kind === "making")
        await this.parts.pause(AGAIN_AFTER_MS);
      else if (isKind(answer, wanted)) return { ...answer, from };
      else this.useless.add(bytesToKey(from));
    }
    throw new StateGone("the node stops");
  }

  /** What comes late, or is no answer, is none. */
  private async answerOf(peer: PeerKey, body: Uint8Array): Promise<StateAnswer | undefined> {
    try {
      const answer = decode(stateAnswer, await this.parts.ask(peer, body));
      if (!isRejection(answer)) return answer;
      this.useless.add(bytesToKey(peer));
      this.parts.listener.refused(peer, answer.code);
    } catch {
      // The next one is asked.
    }
    return undefined;
  }
}

function isKind<Kind extends StateAnswer["kind"]>(
  answer: StateAnswer,
  kind: Kind,
): answer is Extract<StateAnswer, { kind: Kind }> {
  return answer.kind === kind;
}
