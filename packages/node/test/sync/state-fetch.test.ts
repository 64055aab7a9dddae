import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import { bytesToKey, decode, encode, Height, isRejection, must } from "@touchmark/core";
import { expect, test } from "vitest";
import type { ImportChunk, ImportWants } from "../../src/execution/state-import.ts";
import { StateFetch, StateGone } from "../../src/sync/state-fetch.ts";
import { type StateAnswer, type StateAsk, stateAnswer, stateAsk } from "../../src/sync/state-wire.ts";

const HEIGHT = Height.of(4_000);
const LISTS = Array.from({ length: 60 }, (_, i) => Height.of(3_941 + i));
const CHUNKS = 40;
const BEGINNINGS = Array.from({ length: CHUNKS }, (_, i) =>
  new Uint8Array(32).fill((i * 256) / CHUNKS, 0, 1),
);

function peer(name: number): PeerKey {
  const key = new Uint8Array(32).fill(name);
  return must(isValidatorKey(key) ? key : undefined, "a key");
}

type Answers = (ask: StateAsk, times: number) => StateAnswer | undefined;

/** What a peer with the whole state says: a chunk's bytes are where it begins. */
function honest(ask: StateAsk): StateAnswer {
  if (ask.kind === "beginnings")
    return { kind: "beginnings", at: BEGINNINGS.filter((it) => Buffer.compare(it, ask.from) >= 0) };
  if (ask.kind === "list") return { kind: "chunk", bytes: Uint8Array.of(ask.of % 256) };
  return { kind: "chunk", bytes: ask.at };
}

/** An import that takes the chunks in their order, and then the lists. */
class Importer {
  private next = 0;
  private readonly lists = [...LISTS];
  readonly refused: PeerKey[] = [];

  get wants(): ImportWants | undefined {
    const chunk = BEGINNINGS[this.next];
    if (chunk !== undefined) return { chunk, lists: [] };
    return this.lists.length === 0 ? undefined : { chunk: undefined, lists: this.lists.slice(0, 20) };
  }

  give(chunk: ImportChunk) {
    const wanted =
      chunk.kind === "chunk" ? BEGINNINGS[this.next] : Uint8Array.of(must(this.lists[0], "a list") % 256);
    if (wanted === undefined || Buffer.compare(chunk.bytes, wanted) !== 0)
      return Promise.resolve({ refusal: "CHUNK_PROOF", wants: this.wants });
    if (chunk.kind === "chunk") this.next++;
    else this.lists.shift();
    return Promise.resolve({ refusal: undefined, wants: this.wants });
  }
}

function fetching(peers: readonly Answers[]) {
  const importer = new Importer();
  const asked = peers.map((): StateAsk[] => []);
  let underWay = 0;
  let most = 0;
  const fetch = new StateFetch(HEIGHT, {
    peers: () => peers.map((_, i) => peer(i)),
    async ask(to, body) {
      const ask = decode(stateAsk, body);
      if (isRejection(ask)) throw new Error(ask.code);
      const at = must(to[0], "a peer");
      const log = must(asked[at], "a peer's log");
      log.push(ask);
      most = Math.max(most, ++underWay);
      await new Promise(setImmediate);
      underWay--;
      const answer = must(peers[at], "a peer")(ask, log.length);
      if (answer === undefined) throw new Error("late");
      return encode(stateAnswer, answer);
    },
    give: (chunk) => importer.give(chunk),
    pause: () => new Promise(setImmediate),
    listener: { progress: () => undefined, refused: (from) => importer.refused.push(from) },
  });
  const run = () => fetch.run(must(importer.wants, "a state that isn't here"));
  return { run, importer, asked, mostAtOnce: () => most };
}

test("N-47 a state comes from several peers at once, each piece in its turn", async () => {
  const { run, importer, asked, mostAtOnce } = fetching([honest, honest, honest]);
  await run();
  expect(importer.wants).toBe(undefined);
  // The lists: what stands in a turn of its own would take as long as the heights did.
  expect(mostAtOnce()).toBe(20);
  for (const asks of asked) expect(asks.length).toBeGreaterThan(CHUNKS / 6);
  expect(asked.flat().length).toBeLessThan(CHUNKS + LISTS.length + 5);
});

test("N-47 who gives a false piece is told of and asked no more; the rest leads on", async () => {
  const liar: Answers = (ask) =>
    ask.kind === "chunk" ? { kind: "chunk", bytes: Uint8Array.of(9) } : honest(ask);
  const { run, importer, asked } = fetching([liar, honest]);
  await run();
  expect(importer.wants).toBe(undefined);
  expect(new Set(importer.refused.map(bytesToKey))).toEqual(new Set([bytesToKey(peer(0))]));
  expect(must(asked[0], "asks").length).toBeLessThan(10);
});

test("N-47 a false hint of where chunks begin costs questions, and no piece", async () => {
  const guide: Answers = (ask) =>
    ask.kind === "beginnings" ? { kind: "beginnings", at: [new Uint8Array(32).fill(255)] } : honest(ask);
  const { run, importer } = fetching([guide, guide]);
  await run();
  expect(importer.wants).toBe(undefined);
});

test("N-47 who is making the copy, or comes late, is asked again", async () => {
  const slow: Answers = (ask, times) => (times < 4 ? { kind: "making" } : honest(ask));
  const late: Answers = (ask, times) => (times % 3 === 0 ? undefined : honest(ask));
  const { run, importer } = fetching([slow, late]);
  await run();
  expect(importer.wants).toBe(undefined);
  expect(importer.refused).toEqual([]);
});

test("N-47 where nobody has the state any more, that is said", async () => {
  const { run } = fetching([() => ({ kind: "unknown" }), () => ({ kind: "unknown" })]);
  await expect(run()).rejects.toThrow(StateGone);
});
