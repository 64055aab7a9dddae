import { Height, ID_BYTES, type Id, toId } from "@touchmark/core";
import { type Lot, lots, type Named } from "@touchmark/state";
import { digestOf, entry, type FakeChainReader, plantedBlock } from "./fake-chain-reader.ts";

const BLOCK_LOTS = 250;

/** Appends `count` changed copies of a lot, each with a copy of the event that registered it. */
export function plantLots(
  chain: FakeChainReader,
  count: number,
  change: (at: number) => Partial<Lot>,
): readonly Id<"lot">[] {
  const events = Array.from({ length: chain.height }, (_, at) => chain.events(Height.of(at + 1))).flat();
  const event = events.find((it) => it.event.kind === "lot.registered")?.event as Named;
  const original = chain.view.get(lots, event["lot"] as Id<"lot">) as Lot;
  const ids = Array.from({ length: count }, (_, at) =>
    toId("lot", digestOf(`lot ${chain.height} ${at}`).slice(0, ID_BYTES)),
  );
  for (let first = 0; first < count; first += BLOCK_LOTS) {
    const block = ids.slice(first, first + BLOCK_LOTS);
    const writes = block.map((id, at) => entry(lots, id, { ...original, ...change(first + at) }));
    chain.append(
      plantedBlock(
        writes,
        block.map((lot) => ({ ...event, lot })),
      ),
    );
  }
  return ids;
}
