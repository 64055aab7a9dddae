/** The parameters and schemas that lists, searches and historical reads share. */
import { type IdKind, list, optional, type Schema, text, tuple, where } from "@touchmark/core";
import type { Keyspace } from "@touchmark/state";
import { type JsonResponse, jsonResponse } from "./endpoint.ts";
import { integerParameter, optionalHeight, optionalId, textParameter, writtenAs } from "./parameters.ts";

export const PAGE_MAX = 1_000;
export const SEARCH_PAGE_MAX = 100;
export const NAME_CHARACTERS_MAX = 256;

export const INDEX_PROBLEMS = [
  "INDEX_DISABLED",
  "INDEX_BEHIND",
  "INDEX_UNAVAILABLE",
  "QUERY_TOO_LARGE",
] as const;

export const PERIOD_PROBLEMS = [...INDEX_PROBLEMS, "BLOCK_PRUNED"] as const;

/** N-115: the `height` parameter of endpoints that return a single record. */
export const AS_OF_QUERY = {
  height: optionalHeight("Return the state after this height. Defaults to the latest state."),
};
export const AS_OF_PROBLEMS = ["HEIGHT_NOT_FOUND", "STATE_PRUNED"] as const;

export interface Page<T> {
  readonly items: readonly T[];
  /** Pass this as `after` to fetch the next page. Absent on the last page. */
  readonly next: string | undefined;
}

export const nextCursor = optional(text(1, 1_024));

export function pageOf<T>(item: Schema<T>) {
  return tuple({ items: list(item, 0, PAGE_MAX), next: nextCursor });
}

export function recordOf<K, V>({ key, value }: Keyspace<K, V>) {
  return tuple({ id: key, record: value });
}

export function pageResponse<T>(page: Schema<T>): JsonResponse<T> {
  return jsonResponse("A page of results.", page);
}

/** Ids end up in commands that people paste into a shell, so a node must not be able to send other text. */
export function idText() {
  return where(text(1, 90), (it) => /^[a-z]+1[a-z0-9]+$/.test(it));
}

export function limitParameter(max: number, defaultValue: number) {
  const description = `Maximum number of items to return, from 1 to ${max}.`;
  return integerParameter(description, { min: 1, max, defaultValue });
}

const AFTER = "The `next` value of the previous page.";
/** It names no parameter, because commands and other servers pass the value on under their own names. */
const CURSOR = { invalidText: "Invalid page cursor. Use the `next` value of the previous page." };

export function afterText(pattern: RegExp) {
  return { ...textParameter(AFTER, pattern), ...CURSOR };
}

export function afterId<Kind extends IdKind>(kind: Kind) {
  return { ...writtenAs(optionalId(kind, AFTER), (next: string) => next), ...CURSOR };
}

/** The starts of the ids that lead to a unit, such as those of its lot, its job and itself. */
export const afterUnit = afterText(/^[a-z0-9-]{1,90}$/);

export const afterOffset = {
  ...writtenAs(integerParameter(AFTER, { defaultValue: 0 }), (next: string) => next),
  ...CURSOR,
};

/** A height and an index in its block. */
export const CURSOR_PATTERN = /^(0|[1-9][0-9]{0,15})\.(0|[1-9][0-9]{0,15})$/;

export const pageLimit = limitParameter(PAGE_MAX, 100);
/** One page of a keyspace. */
export const PAGE_QUERY = { after: afterText(/^(?:[0-9a-f]{2}){1,256}$/), limit: pageLimit };

export const searchLimit = limitParameter(SEARCH_PAGE_MAX, 20);
export const SEARCH_TEXT = new RegExp(`^[\\s\\S]{1,${NAME_CHARACTERS_MAX}}$`);
export const searchLine = text(0, 1_024);

export function searchPageOf<T>(item: Schema<T>) {
  return tuple({ items: list(item, 0, SEARCH_PAGE_MAX), next: optional(searchLine) });
}

export const afterEncrypted = afterText(/^(?:[0-9a-f]{2}){1,512}$/);
