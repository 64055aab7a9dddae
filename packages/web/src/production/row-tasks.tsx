import type { Entity } from "@touchmark/state";
import { type AnyTask, tasksIn } from "@touchmark/tasks";
import * as production from "@touchmark/tasks/production";
import type { ComponentChildren } from "preact";
import { newMachineKey } from "../account/machine-keys.ts";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { Disclosure } from "../ui/disclosure.tsx";

interface RowTasksProps<K, V> {
  readonly entity: Entity<K, V>;
  readonly id: K;
  readonly record: V;
  /** The tasks whose buttons are always shown. The others are in a collapsed section. */
  readonly main: readonly AnyTask[];
  readonly children?: ComponentChildren;
}

export const provideNewKey = () => ({ newKey: newMachineKey });

/** The tasks for a machine or a lot in a table. */
export function RowTasks<K, V>({ main, children, ...props }: RowTasksProps<K, V>) {
  const others = tasksIn(production).filter((it) => !main.includes(it));
  return (
    <div class="stack-tight">
      <div class="row">
        {children}
        <RecordTasks {...props} small tasks={main} provide={provideNewKey} />
      </div>
      <Disclosure summary="More">
        <div class="row">
          <RecordTasks {...props} small tasks={others} provide={provideNewKey} />
        </div>
      </Disclosure>
    </div>
  );
}
