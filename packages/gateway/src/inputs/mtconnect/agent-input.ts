/** Follows an MTConnect agent by its sequence numbers, and reports the observations that it cannot get. */
import { setTimeout as sleep } from "node:timers/promises";
import type { InputContext, Item } from "../../machine-data/input.ts";
import { now } from "../../machine-data/time.ts";
import { AgentClient, OutOfRangeError, type Page } from "./agent-client.ts";
import { MachineState } from "./machine-state.ts";
import { decodePosition, encodePosition } from "./position.ts";

export interface AgentOptions {
  readonly url: string;
  readonly deviceName: string | undefined;
  readonly intervalMs: number;
}

type Cursor = Pick<Page, "instanceId" | "next">;

/** Why the agent's buffer does not continue at the cursor. Undefined if it does. */
function gapReason(cursor: Cursor, { instanceId, first, last }: Page): string | undefined {
  if (instanceId !== cursor.instanceId) {
    return `the MTConnect agent restarted (instance ${cursor.instanceId} is now ${instanceId}), so observations from sequence ${cursor.next} may be lost`;
  }
  if (first > cursor.next) {
    return `the MTConnect agent's buffer overran, so sequences ${cursor.next} to ${first - 1n} are lost`;
  }
  if (last + 1n < cursor.next) {
    return `the MTConnect agent's sequence went back from ${cursor.next - 1n} to ${last}, so observations may be lost`;
  }
  return undefined;
}

/** The page at the cursor. Undefined if the agent no longer has it. */
async function nextPage(agent: AgentClient, cursor: Cursor): Promise<Page | undefined> {
  try {
    const page = await agent.sample(cursor.next);
    if (gapReason(cursor, page) !== undefined) return undefined;
    const next = page.next > cursor.next ? page.next : cursor.next;
    // Anything outside this range has been read, or comes again with the next page.
    return {
      ...page,
      next,
      readings: page.readings.filter((it) => it.sequence >= cursor.next && it.sequence < next),
    };
  } catch (error) {
    if (!(error instanceof OutOfRangeError)) throw error;
    const current = await agent.current();
    if (gapReason(cursor, current) !== undefined) return undefined;
    // Some agents reject the sequence number that follows their newest one.
    return { ...current, next: cursor.next, readings: [] };
  }
}

/**
 * The oldest page of the agent's buffer. A value that was last set during the gap is not in the buffer, so it
 * comes from `current`. Otherwise an alarm or the end of a cycle could stay unnoticed.
 */
async function pageAfterGap(agent: AgentClient, cursor: Cursor): Promise<Page & { readonly gap: string }> {
  // A busy agent's oldest sequence number changes between two requests, so this one does not name it.
  const page = await agent.sample();
  const current = await agent.current();
  const gap = gapReason(cursor, page);
  if (gap === undefined || current.instanceId !== page.instanceId) {
    throw new Error("the MTConnect agent's answers contradict each other");
  }
  const lostFrom = page.instanceId === cursor.instanceId && page.first > cursor.next ? cursor.next : 0n;
  const missed = current.readings.filter((it) => it.sequence >= lostFrom && it.sequence < page.first);
  return { ...page, gap, readings: [...missed, ...page.readings.filter((it) => it.sequence < page.next)] };
}

export async function readAgent(
  { url, deviceName, intervalMs }: AgentOptions,
  context: InputContext,
): Promise<void> {
  const { signal } = context;
  const position = decodePosition(context.position);
  const machine = new MachineState(position.machine);
  const commit = async ({ instanceId, next, readings }: Page, gap?: string): Promise<Cursor> => {
    const items = machine.apply(readings.map((it) => it.reading));
    const time = items.find((it) => it.kind === "observation")?.time ?? now();
    const gaps: readonly Item[] = gap === undefined ? [] : [{ kind: "gap", time, reason: gap }];
    const saved = { machine: machine.save(), agent: { instanceId, next: `${next}` } };
    await context.commit({ items: [...gaps, ...items], position: encodePosition(saved) });
    return { instanceId, next };
  };
  let agent = await AgentClient.probe(url, deviceName, signal);
  // The first run starts at the present. The cycles in the agent's buffer may belong to earlier jobs.
  let cursor =
    position.agent === undefined
      ? await commit(await agent.current())
      : { instanceId: position.agent.instanceId, next: BigInt(position.agent.next) };
  while (!signal.aborted) {
    const page = await nextPage(agent, cursor);
    if (page === undefined) {
      // A restarted agent may have other data items.
      agent = await AgentClient.probe(url, deviceName, signal);
      const resumed = await pageAfterGap(agent, cursor);
      cursor = await commit(resumed, resumed.gap);
      continue;
    }
    const hasAdvanced = page.next > cursor.next;
    if (hasAdvanced) cursor = await commit(page);
    if (!hasAdvanced || page.next > page.last) {
      await sleep(intervalMs, undefined, { signal }).catch(() => undefined);
    }
  }
}
