import { advances, isRecordOf } from "@touchmark/state";
import type { RecordFacts } from "../record-facts.ts";

export function advanceFacts(kind: string, record: unknown): RecordFacts | undefined {
  return isRecordOf(advances, kind, record) ? { maker: record.maker, currency: record.currency } : undefined;
}
