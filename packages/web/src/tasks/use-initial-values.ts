import { entityOfId } from "@touchmark/client/text";
import type { AnyTask, Entries } from "@touchmark/tasks/internal";
import { initialValuesOf, readInitialValues } from "@touchmark/tasks/internal/forms";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { useAfterPause } from "../ui/use-after-pause.ts";

export interface RecordValues {
  readonly entries: Entries;
  /** The form was opened for a record, whose values have not arrived yet. */
  readonly isLoading: boolean;
  /** Why the values of the record for which the form was opened are missing. */
  readonly error: unknown;
}

/** Reads the initial values of the record that the page has given, or that the user has picked. */
export function useInitialValues(task: AnyTask, given: Entries, entered: Entries): RecordValues {
  const declared = initialValuesOf(task);
  const from = declared?.from;
  const isPicked = from !== undefined && from in entered;
  const subject = from === undefined ? "" : [(isPicked ? entered : given)[from] ?? []].flat().join("");

  // A picker enters a whole id. Other text is read after a pause in the typing.
  const paused = useAfterPause(subject);
  const isComplete = !isPicked || entityOfId(subject) !== undefined || paused === subject;
  const isNamed = from === undefined || subject !== "";
  // The network's only currency needs no entry.
  const isInferred = from !== undefined && task.input[from]?.options.isInferred === true;
  const isWanted = declared !== undefined && isComplete && (isNamed || isInferred);
  const load = useRead(
    async (client) => (isWanted ? await readInitialValues(client, task, subject) : {}),
    isWanted ? [task, subject] : [undefined, undefined],
  );

  const isOpenedForRecord = isWanted && isNamed && !isPicked;
  return {
    entries: valueOfLoad(load) ?? {},
    isLoading: isOpenedForRecord && load.status === "loading",
    error: isOpenedForRecord && load.status === "failed" ? load.error : undefined,
  };
}
