import { bytesToHex, encode, Height, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { stateAnswer } from "../../src/sync/state-wire.ts";
import { processClock } from "../consensus/fakes.ts";
import { giveAll, hasAll, pay, type Seat, startAll, until } from "./seats.ts";

const TIMEOUT_MS = 120_000;
/** So few that a short absence is too long for blocks to lead back. */
const PARAMS = { snapshotEvery: 4, keptHeights: 8, archives: false };

const NOTHING = { kind: "chunk", bytes: Uint8Array.of(0x90) } as const;

function rootAt(seat: Seat, height: number): string {
  const outcome = seat.thread?.reader.outcome(Height.of(height));
  return outcome === undefined ? "none" : bytesToHex(outcome.stateRoot);
}

test("N-46 N-47 who was away for longer than blocks are kept fetches a state, whoever lies about it, and goes on to the same roots", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { seats, maker } = await startAll(PARAMS);
  for (const transaction of maker.funding(processClock.now())) {
    const txids = giveAll(seats, [transaction]);
    await until(() => seats.every((seat) => hasAll(seat, txids)));
  }
  const [away, ...others] = seats.toReversed();
  if (away === undefined) throw new Error("four seats");
  const records = await away.crash();
  const left = must(others[0], "a seat").height;
  while (must(others[0], "a seat").height < left + 2 * PARAMS.keptHeights + PARAMS.snapshotEvery)
    await pay(others, maker, 2);
  // Two of them give nothing for a chunk.
  for (const liar of others.slice(1)) {
    const { serve } = liar;
    liar.serve = (ask) =>
      ask.kind === "chunk" ? Promise.resolve(encode(stateAnswer, NOTHING)) : serve.call(liar, ask);
  }
  await away.start(records);
  await until(() => away.fetched.length > 0);
  const txids = await pay(seats, maker, 4);
  await until(() => hasAll(away, txids));
  expect(away.fetched[0]).toBeGreaterThan(left);
  for (const code of away.wrongChunks) expect(code).toBe("CHUNK_MALFORMED");
  const height = Math.min(...seats.map((it) => it.height));
  for (const seat of seats) expect(rootAt(seat, height)).toBe(rootAt(away, height));
  // What happened before is elsewhere, and isn't taken for nothing.
  expect(away.thread?.reader.outcome(Height.of(must(away.fetched[0], "a height")))).toBe(undefined);
});
