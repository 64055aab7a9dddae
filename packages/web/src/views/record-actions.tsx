import { DOMAINS, type DomainName, loadTasks } from "@touchmark/importer/internal/catalog";
import type { AnyTask, TaskClient } from "@touchmark/tasks";
import { tasksForRecord } from "@touchmark/tasks/internal/views";
import { useState } from "preact/hooks";
import { provideNewKey } from "../account/machine-keys.ts";
import { useLiveRead } from "../account/reads.tsx";
import type { RecordView } from "../declarations/record-view.ts";
import { declaredKind, isEnabled } from "../declarations/registry.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { useIsPermitted } from "../tasks/permission.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Button } from "../ui/button.tsx";
import { Loaded } from "../ui/states.tsx";

interface ActionProps {
  readonly id: string;
  readonly domains: readonly DomainName[];
  readonly view: RecordView;
}

async function enabledTasks(domains: readonly DomainName[]): Promise<readonly AnyTask[]> {
  return (await Promise.all(domains.filter(isEnabled).map((it) => loadTasks(DOMAINS[it])))).flat();
}

/** The tasks that correct one kind of event in the record's history. */
export function Corrections({ id, kind }: { readonly id: string; readonly kind: string }) {
  const isPermitted = useIsPermitted();
  const load = useLiveRead(async (client: TaskClient) => {
    const tasks = (await enabledTasks(declaredKind(id)?.tasksOf ?? [])).filter((it) =>
      it.corrects?.includes(kind),
    );
    return tasks.length === 0 ? [] : await tasksForRecord(client, id, tasks);
  });
  const offered = (valueOfLoad(load) ?? []).filter((it) => isPermitted(it.task));
  if (offered.length === 0) return null;
  return (
    <div class="row disclosed">
      {offered.map((it) => (
        <TaskButton {...it} key={it.task.name} small />
      ))}
    </div>
  );
}

export function RecordActions({ id, domains, view }: ActionProps) {
  const { primaryTasks = [], frequentTasks, hiddenTasks = [] } = view;
  const [showsAll, setShowsAll] = useState(false);
  const isPermitted = useIsPermitted();
  const read = async (client: TaskClient) => tasksForRecord(client, id, await enabledTasks(domains));
  const load = useLiveRead(read);

  const groupOf = ({ task }: { readonly task: AnyTask }) => {
    if (hiddenTasks.includes(task) || !isPermitted(task)) return "hidden";
    if (primaryTasks.includes(task)) return "primary";
    return (frequentTasks?.includes(task) ?? true) ? "frequent" : "rare";
  };

  const button = (offer: Awaited<ReturnType<typeof read>>[number]) => (
    <TaskButton
      {...offer}
      key={offer.task.name}
      variant={groupOf(offer) === "primary" ? "primary" : undefined}
      provide={provideNewKey}
    />
  );

  return (
    <Loaded load={load} inline>
      {(tasks) => {
        const { primary = [], frequent = [], rare = [] } = Object.groupBy(tasks, groupOf);
        return (
          <>
            {[...primary, ...frequent].map(button)}
            {rare.length > 0 && (
              <Button variant="quiet" onClick={() => setShowsAll(!showsAll)}>
                {showsAll ? "Fewer actions" : "More actions"}
              </Button>
            )}
            {showsAll && rare.map(button)}
          </>
        );
      }}
    </Loaded>
  );
}
