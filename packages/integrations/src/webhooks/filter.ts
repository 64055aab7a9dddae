/** Selects the events of a webhook. */

import type { FeedEvent } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { closestMatch, fromBech32m, isRejection, toJson } from "@touchmark/core";
import { registry } from "@touchmark/state";

export interface Filter {
  /** Event names, or prefixes such as `order.*`. An empty list selects every event. */
  readonly events: readonly string[];
  /** If there are any, the event must contain one of these ids. */
  readonly about: readonly string[];
}

export const ITEMS_MAX = 100;

/** The types of message that are not ledger events. */
export const NOTICE_TYPES = ["order.notice", "inbox.notice"] as const;
export type NoticeType = (typeof NOTICE_TYPES)[number];

function matchesName(pattern: string, name: string): boolean {
  return pattern.endsWith(".*") ? name.startsWith(pattern.slice(0, -1)) : pattern === name;
}

function contains(json: unknown, ids: readonly string[]): boolean {
  if (typeof json === "string") return ids.includes(json);
  return typeof json === "object" && json !== null && Object.values(json).some((it) => contains(it, ids));
}

/** A misspelt filter would silently deliver nothing. */
export function checkFilter({ events, about }: Filter): void {
  if (events.length > ITEMS_MAX || about.length > ITEMS_MAX) {
    throw new InputError(`a filter has more than ${ITEMS_MAX} items`, "Use prefixes such as order.*.");
  }
  const names = [...registry.events.map((it) => it.name), ...NOTICE_TYPES];
  for (const pattern of events.filter((it) => !names.some((name) => matchesName(it, name)))) {
    const match = closestMatch(pattern, [...names, ...names.map((it) => it.replace(/\..*/, ".*"))]);
    throw new InputError(
      `no event matches ${JSON.stringify(pattern)}`,
      match === undefined ? "See docs/reference/operations.md for the events." : `Did you mean ${match}?`,
    );
  }
  const invalid = about.find((it) => isRejection(fromBech32m(it)));
  if (invalid !== undefined) {
    throw new InputError(`${JSON.stringify(invalid)} is not an id`, "Give a complete id, such as unit1….");
  }
}

export function selects({ events }: Filter, type: string): boolean {
  return events.length === 0 || events.some((it) => matchesName(it, type));
}

export function matches(filter: Filter, { event }: FeedEvent): boolean {
  const { about } = filter;
  return (
    selects(filter, event.kind) &&
    (about.length === 0 || contains(toJson(registry.eventSchema, event), about))
  );
}

export function matchesNotice(filter: Filter, type: NoticeType, record: string): boolean {
  return selects(filter, type) && (filter.about.length === 0 || filter.about.includes(record));
}
