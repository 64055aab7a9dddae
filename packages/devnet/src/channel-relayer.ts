import { systemTimer } from "@touchmark/client";
import type { Id } from "@touchmark/core";
import { Relayer } from "@touchmark/tasks/channels";
import type { Actors } from "./actors.ts";

const ROUND_INTERVAL_MS = 1_000;

/** Relays as Mia until the signal is aborted. A round reports a node's failures without throwing. */
export async function relay(main: Actors, channel: Actors, id: Id<"chan">): Promise<void> {
  const { signal } = channel;
  const relayer = Relayer.connect({ main: await main.as("mia"), channel: await channel.as("mia") }, id);
  while (!signal.aborted) {
    const { executed } = await relayer.round();
    if (executed.length === 0) await systemTimer.sleep(ROUND_INTERVAL_MS, signal);
  }
}
