/**
 * U-1: verifies a unit's digital thread. The unit's state entry holds a running hash (`head`) of all its
 * events, so a proof of that entry authenticates the whole list.
 */

import type { ThreadEntry, ThreadResponse } from "@touchmark/api";
import {
  encode,
  equalBytes,
  type Hasher,
  type Id,
  isRejection,
  portableHasher,
  validate,
} from "@touchmark/core";
import {
  appendToThread,
  EMPTY_THREAD,
  type EventOf,
  eventDigest,
  isEvent,
  isPassportEvent,
  type Thread,
  type ThreadEventName,
  threadEventSchema,
  type UnitDetails,
  unitDetails,
} from "@touchmark/state";
import { ClientError, ContentError } from "../errors.ts";
import type { LightClient } from "./light-client.ts";

/** INCOMPLETE: there are fewer events than the unit has. ALTERED: the events do not match its hash. */
export type ThreadMismatch = "INCOMPLETE" | "ALTERED";

interface ChainContext {
  readonly chainId: string;
  readonly hasher?: Hasher;
}

/**
 * Checks a unit's events, oldest first, against the count and hash in `expected`. Extra events are ignored.
 * `needsFields` selects the kinds of events whose fields must be disclosed.
 */
export function verifyThread(
  { chainId, hasher = portableHasher }: ChainContext,
  expected: Thread & Partial<Pick<UnitDetails, "passport">>,
  entries: readonly ThreadEntry[],
  needsFields = (kind: string) => isPassportEvent(kind, expected.passport),
): ThreadMismatch | undefined {
  if (entries.length < expected.seq) return "INCOMPLETE";
  let thread = EMPTY_THREAD;
  for (const entry of entries.slice(0, expected.seq)) {
    // N-160: otherwise a node could hide a failed inspection by calling it private.
    if (entry.disclosed === undefined && needsFields(entry.kind)) return "ALTERED";
    if (!matchesDigest({ chainId, hasher }, entry)) return "ALTERED";
    thread = appendToThread({ chainId, hasher }, thread, entry);
  }
  return equalBytes(thread.head, expected.head) ? undefined : "ALTERED";
}

/** A Byzantine channel can commit to an event under the wrong kind, so the kinds are also compared. */
function matchesDigest(chain: Required<ChainContext>, { kind, digest, disclosed }: ThreadEntry): boolean {
  if (disclosed === undefined) return true;
  const event = validate(threadEventSchema, disclosed.event);
  if (isRejection(event) || event.kind !== kind) return false;
  return equalBytes(eventDigest(chain, disclosed.salt, encode(threadEventSchema, event)), digest);
}

/** The disclosed events with these names in a verified digital thread, oldest first. */
export function threadEvents<Name extends ThreadEventName>(
  entries: readonly ThreadEntry[],
  ...names: readonly Name[]
): readonly (EventOf<Name> & Pick<ThreadEntry, "time">)[] {
  return entries.flatMap(({ time, disclosed }) => {
    const event = disclosed?.event;
    return isEvent(event, ...names) ? [{ ...event, time }] : [];
  });
}

/** The part of `Api` that `readThread` uses. */
export interface ThreadSource {
  readonly url: string;
  thread(unit: Id<"unit">, page: { readonly after: string; readonly limit: number }): Promise<ThreadResponse>;
}

export interface ProvenThread {
  readonly unit: UnitDetails;
  /** The height at which the unit's entry was proven. */
  readonly height: number;
  /** Every event of the unit, in order. */
  readonly items: readonly ThreadEntry[];
}

const PAGE_SIZE = 1_000;
/** A unit can gain events while its thread is read. This limits how often the new ones are fetched. */
const ROUNDS_MAX = 8;
/** Stops a malicious node from serving events forever. */
const EVENTS_MAX = 1_000_000;

/**
 * N-123: reads and verifies a unit's digital thread through an untrusted node. The events are read before the
 * unit's entry, so an honest node never returns more events than the entry counts. Any surplus is therefore
 * forged.
 */
export async function readThread(
  source: ThreadSource,
  light: Pick<LightClient, "chain" | "read">,
  unit: Id<"unit">,
): Promise<ProvenThread> {
  const unproven = (detail: string) => new ClientError("UNPROVEN", source.url, detail);
  const items: ThreadEntry[] = [];
  for (let round = 1; ; round++) {
    await readRemaining(source, unit, items);
    const { value, height } = await light.read(unitDetails, unit);
    if (value === undefined) throw unproven("the unit does not exist");
    if (items.length > value.seq) throw unproven(`got ${items.length} events, but the unit has ${value.seq}`);
    if (items.length < value.seq && round < ROUNDS_MAX) continue;
    const fault = verifyThread(light.chain, value, items);
    if (fault === undefined) return { unit: value, height, items };
    if (fault === "ALTERED") throw unproven("the events do not match the unit's hash");
    throw new ContentError("THREAD_UNAVAILABLE", source.url, `got ${items.length} of ${value.seq} events`);
  }
}

async function readRemaining(source: ThreadSource, unit: Id<"unit">, items: ThreadEntry[]): Promise<void> {
  while (items.length < EVENTS_MAX) {
    const page = await source.thread(unit, { after: `${items.length}`, limit: PAGE_SIZE });
    items.push(...page.items);
    if (page.next === undefined || page.items.length === 0) return;
  }
}
