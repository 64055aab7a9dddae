import { isRecordOf } from "@touchmark/state";
import { contracts } from "@touchmark/state/contracts";
import type { RecordFacts } from "../record-facts.ts";

export function contractFacts(kind: string, record: unknown): RecordFacts | undefined {
  return isRecordOf(contracts, kind, record) ? { currency: record.terms.currency } : undefined;
}
