import { coreDeposits, isRecordOf } from "@touchmark/state";
import type { RecordFacts } from "../record-facts.ts";

export function coreDepositFacts(kind: string, record: unknown): RecordFacts | undefined {
  return isRecordOf(coreDeposits, kind, record) ? { buyer: record.buyer } : undefined;
}
