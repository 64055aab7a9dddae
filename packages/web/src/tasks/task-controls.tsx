/** The ways to start a task: its form, a button, and the buttons of all tasks that fit a record. */

import { toJson } from "@touchmark/core";
import type { Entity } from "@touchmark/state";
import {
  type AnyTask,
  applies,
  currencyOfRecord,
  type Entries,
  performTask,
  recordFieldOf,
  type TaskClient,
  type TaskResult,
  viewerOf,
} from "@touchmark/tasks/internal";
import { changedEntries, isFormNeeded, recordCaption } from "@touchmark/tasks/internal/forms";
import type { ComponentChildren, VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { useClient, useMe } from "../account/account.ts";
import { type Action, useAction } from "../account/action.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { Button, type ButtonStyle } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { RadioGroup } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";
import { ErrorNotice, Loading } from "../ui/states.tsx";
import { useIsPermitted } from "./permission.ts";
import { isShown, type TaskFieldsOptions, useTaskFields } from "./task-fields.tsx";

interface StartOptions {
  /** Supplies the values that users do not enter, such as a new key. */
  readonly provide?: ((client: TaskClient) => object | Promise<object>) | undefined;
  /** Replaces one run of the task, as an action on several records does. */
  readonly perform?: ((client: TaskClient, entries: Entries) => Promise<TaskResult>) | undefined;
  readonly onDone?: ((report: TaskResult) => void) | undefined;
  readonly onRequested?: Action<TaskResult>["onRequested"];
  readonly onError?: Action<TaskResult>["onError"];
}

/** Returns the function that starts a task. The action dialog shows its review, its progress and any error. */
export function useStartTask(): (task: AnyTask, entries: Entries, options?: StartOptions) => Promise<void> {
  const start = useAction();
  return (task, entries, { provide, perform, onError, onDone, onRequested } = {}) =>
    start({
      title: task.title,
      run: async (client) =>
        (await perform?.(client, entries)) ??
        (await performTask(client, task, entries, await provide?.(client))).report,
      success: (report) => report.message,
      onDone,
      onRequested,
      onError,
    });
}

interface TaskProps extends TaskFieldsOptions, StartOptions {
  readonly task: AnyTask;
}

/** A form has no control for the record that its button has chosen, so this names the record. */
function FixedRecord({ id, task }: { readonly id: string; readonly task: AnyTask }) {
  const client = useClient();
  const caption = valueOfLoad(
    useLoad(() => recordCaption(client, id, recordFieldOf(task)?.control), [client, id]),
  );
  return caption ? (
    <p>
      <strong>
        <bdi>{caption}</bdi>
      </strong>
    </p>
  ) : null;
}

/** The default form of a task. With `onCancel`, it has the buttons of a dialog. */
export function TaskForm(
  props: TaskProps & { readonly onCancel?: () => void; readonly children?: ComponentChildren },
) {
  const { task, onCancel, children } = props;
  const fields = useTaskFields(task, props);
  const start = useStartTask();
  const record = props.fixed?.[recordFieldOf(task)?.name ?? ""];

  const { current } = fields;
  // A dialog has opened before its fields, so the browser could not focus the first one.
  useEffect(() => {
    if (!current.isLoading) return undefined;
    return () =>
      document.querySelector("dialog[open]")?.querySelector<HTMLElement>("input, select, textarea")?.focus();
  }, [current.isLoading]);

  const submitLabel = onCancel ? "Continue" : task.title;
  const submit = async (): Promise<void> => {
    try {
      const entries = changedEntries(task, fields.entries, current.entries);
      await start(task, entries, { ...props, onError: fields.showError });
    } catch (error) {
      if (!fields.showError(error)) throw error;
    }
  };

  if (current.isLoading) return <Loading />;
  return (
    <Form submitLabel={submitLabel} onCancel={onCancel} onSubmit={submit}>
      {onCancel && typeof record === "string" && <FixedRecord id={record} task={task} />}
      {children}
      {current.error !== undefined && <ErrorNotice error={current.error} />}
      {fields.renderRest()}
    </Form>
  );
}

interface TaskButtonProps extends Omit<TaskProps, "task">, ButtonStyle {
  /** With several tasks, the form lets the user choose one, and the children are the button's text. */
  readonly task: AnyTask | readonly [AnyTask, ...AnyTask[]];
  /** Shown above the fields, such as the money that is available or the page's own controls. */
  readonly note?: ComponentChildren;
  /** Replaces the task's title and summary in the form, if the fixed values give the task another purpose. */
  readonly purpose?: Pick<AnyTask, "title" | "summary">;
}

/** A task ignores an entry with an unknown name, so the compiler checks the names. */
type EntriesOf<T extends AnyTask> = { readonly [Name in keyof T["input"]]?: Entries[string] };

interface CheckedProps<T extends AnyTask> extends Omit<TaskButtonProps, "task" | "fixed" | "initial"> {
  readonly task: T | readonly [T, ...AnyTask[]];
  readonly fixed?: EntriesOf<T> | undefined;
  readonly initial?: EntriesOf<T> | undefined;
}

/** Opens the task's form in a dialog, or starts the task if the form would be empty. It is hidden unless the task is permitted. */
export function TaskButton<T extends AnyTask>(props: CheckedProps<T>): VNode | null;
export function TaskButton({ task: offered, children, note, purpose, ...props }: TaskButtonProps) {
  const tasks = "name" in offered ? ([offered] as const) : offered;
  const [openName, setOpenName] = useState<string>();
  const client = useClient();
  const start = useStartTask();

  const { fixed = {} } = props;
  const [first] = tasks;
  const isPermitted = useIsPermitted();
  if (!tasks.some((it) => it.operations.length === 0 || isPermitted(it))) return null;

  // The dialog stays open if one of the page's own controls replaces the task.
  const open = openName === undefined ? undefined : (tasks.find((it) => it.name === openName) ?? first);
  const hasForm = Object.entries(first.input).some(
    ([name, it]) =>
      isShown(first, name, fixed) && applies(first.input, name, fixed) && it.kind.control.kind !== "provided",
  );
  const hasOwnControls = note !== undefined || tasks.length > 1;
  const isForOneRecord = props.perform === undefined;

  const needsDialog = async (): Promise<boolean> => {
    if (hasOwnControls) return true;
    // If the record cannot be read, the task reports that after the form.
    return hasForm && isForOneRecord ? await isFormNeeded(client, first, fixed).catch(() => true) : hasForm;
  };
  const begin = async () =>
    (await needsDialog()) ? setOpenName(first.name) : await start(first, fixed, props);

  const close = () => setOpenName(undefined);
  const onDone = (report: TaskResult): void => {
    close();
    props.onDone?.(report);
  };

  const options = tasks.map((it) => ({ value: it.name, label: it.title, hint: `${it.summary}.` }));
  return (
    <>
      <Button {...props} onClick={begin}>
        {children ?? (purpose ?? first).title}
      </Button>
      {open && (
        <Dialog title={(purpose ?? open).title} onClose={close}>
          <TaskForm {...props} task={open} onDone={onDone} onRequested={close} onCancel={close}>
            {tasks.length > 1 ? (
              <RadioGroup label="Purpose" options={options} value={open.name} onChange={setOpenName} />
            ) : (
              <p class="muted">{(purpose ?? open).summary}.</p>
            )}
            {note}
          </TaskForm>
        </Dialog>
      )}
    </>
  );
}

interface RecordTasksProps<K, V> extends StartOptions, Pick<TaskFieldsOptions, "choices"> {
  /** The candidates, usually `tasksIn(DOMAIN)` of one or more domains. */
  readonly tasks: readonly AnyTask[];
  readonly entity: Entity<K, V>;
  readonly id: K;
  readonly record: V;
  readonly small?: boolean;
  /** The tasks whose buttons are emphasised. */
  readonly primary?: readonly AnyTask[];
}

/** A button for each task that the viewer can run on a record. */
export function RecordTasks<K, V>({
  tasks,
  entity,
  id,
  record,
  primary = [],
  ...props
}: RecordTasksProps<K, V>) {
  const client = useClient();
  const me = useMe();
  const idText = `${toJson(entity.key, id)}`;

  // The page reads its record again after each block. The buttons stay while their tasks are checked again.
  const latest = useRef(record);
  latest.current = record;

  const read = async () => {
    if (me === undefined || !(id instanceof Uint8Array)) return [];
    const viewer = await viewerOf(client);
    const fitting = tasks.map(async (task) => {
      const field = recordFieldOf(task);
      const fits =
        field?.control.entity.name === entity.name && (await field.control.fits(latest.current, viewer, id));
      return fits ? [{ task, fixed: { [field.name]: idText } }] : [];
    });
    return (await Promise.all(fitting)).flat();
  };

  const load = useLoad(read, [client, idText]);
  useEffect(load.reload, [record]);

  const isPermitted = useIsPermitted();
  const available = valueOfLoad(load)?.filter((it) => isPermitted(it.task)) ?? [];
  const primaryFirst = available.toSorted(
    (a, b) => Number(primary.includes(b.task)) - Number(primary.includes(a.task)),
  );

  return (
    <>
      {primaryFirst.map(({ task, fixed }) => (
        <TaskButton
          {...props}
          key={task.name}
          task={task}
          fixed={fixed}
          currency={currencyOfRecord(record)}
          variant={primary.includes(task) ? "primary" : undefined}
        />
      ))}
    </>
  );
}
