/** The badge of a record of any kind. Its kind's state rule gives the label. */
import { readRecordState, stateOfStatus } from "@touchmark/tasks/internal/views";
import { useRead } from "../account/reads.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { StateBadge } from "../ui/badge.tsx";

/** Reads the record, and reads it again when `revision` changes. */
export function RecordState({ id, revision }: { readonly id: string; readonly revision: unknown }) {
  const load = useRead((client) => readRecordState(client, id), [id, revision]);
  return <StateBadge state={valueOfLoad(load)} />;
}

/** Shows nothing in the record's normal state. */
export function RecordException({ id }: { readonly id: string }) {
  const state = valueOfLoad(useRead((client) => readRecordState(client, id), [id]));
  return <StateBadge state={state?.isException ? state : undefined} />;
}

/** For a row that has only the status of its record, or of a whole batch. */
export function RecordStatus({ id, status }: { readonly id: string; readonly status: string }) {
  const load = useLoad(() => stateOfStatus(id, status), [id, status]);
  return <StateBadge state={valueOfLoad(load)} />;
}
