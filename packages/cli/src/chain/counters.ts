/** L-38: an offer's sales and a programme's used capacity are separate entries, which only their parties can read. */
import { isReadDenied, withinRateLimit } from "@touchmark/client";
import { describeEntry, formatMeasurement } from "@touchmark/client/text";
import { idFromText, isRejection } from "@touchmark/core";
import { offerSales, storeKey, usedCapacity } from "@touchmark/state";
import type { Session } from "../session/session.ts";
import type { JsonObject } from "../terminal/output.ts";

export const COUNTER_COLUMNS = ["used", "remaining"];

function counterOf(id: string) {
  const offer = idFromText("offr", id);
  const programme = idFromText("prog", id);
  if (!isRejection(offer)) return { key: storeKey(offerSales, offer), totalField: "quantity" };
  if (!isRejection(programme)) return { key: storeKey(usedCapacity, programme), totalField: "capacity" };
  return undefined;
}

/**
 * Reads how much of a record's total is used, and how much remains. Returns undefined if the record has no
 * counter, or the reader is not a party. The amounts are the node's word, because zero has no proof (T-19).
 */
export async function readCounters({ api, isJson }: Session, id: string, record: JsonObject) {
  const counter = counterOf(id);
  if (counter === undefined) return undefined;
  const { key, totalField } = counter;
  const { unit } = record;
  const format = (it: number) => (isJson || typeof unit !== "string" ? it : formatMeasurement(it, unit));
  try {
    const { value } = await withinRateLimit(() => api.proof(key));
    const used = Number(describeEntry(key, value).record ?? 0);
    return { used: format(used), remaining: format(Number(record[totalField]) - used) };
  } catch (error) {
    if (isReadDenied(error)) return undefined;
    throw error;
  }
}
