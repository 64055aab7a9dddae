import { isRecordOf, rateCards } from "@touchmark/state";
import type { RecordFacts } from "../record-facts.ts";

export function rateCardFacts(kind: string, record: unknown): RecordFacts | undefined {
  return isRecordOf(rateCards, kind, record) ? { maker: record.maker, currency: record.currency } : undefined;
}
