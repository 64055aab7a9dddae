/** Runs a task for a user interface, and renders the outputs that it declares. */
import { formatTimestamp } from "@touchmark/client/text";
import { must } from "@touchmark/core";
import type { TaskClient } from "../runtime/client.ts";
import type { Fields } from "../runtime/field.ts";
import { type Entries, TaskInput } from "../runtime/input.ts";
import { withSavedNames } from "../runtime/saved-names.ts";
import {
  type AnyTask,
  recordFieldOf,
  recordIdOf,
  runTask,
  signingClient,
  type Task,
  type TaskReport,
} from "../runtime/task-runner.ts";
import { jsonOf, type Outputs, partsIn, valueText } from "./output.ts";
import { OutputKinds } from "./output-kinds.ts";
import { declarationOf } from "./task.ts";

/** A report with the values of the task's outputs. */
export interface TaskResult extends TaskReport {
  /** The outputs as JSON, with amounts in minor units. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** The outputs other than tables, as text by label. */
  readonly details: Readonly<Record<string, string | readonly string[]>>;
}

function recordOutput(declared: AnyTask): Outputs {
  const name = recordFieldOf(declared)?.name;
  if (name === undefined) return {};
  const { isRequired, isList, condition } = must(declared.input[name], "the record's field").options;
  if (isList) return {};
  const out = new OutputKinds<{ readonly input: Readonly<Record<string, unknown>> }>(
    isRequired && !condition,
  );
  return { [name]: out.text(name, (it) => recordIdOf(declared, it.input)) };
}

export function outputsOf(declared: AnyTask & Pick<ReturnType<typeof declarationOf>, "output">): Outputs {
  // A command can pass a copy of a task under another name, which `declarationOf` does not know.
  const { output } = declared;
  return { ...recordOutput(declared), ...output?.(new OutputKinds(true)) };
}

async function detailsOf(
  client: TaskClient,
  outputs: Outputs,
  data: unknown,
): Promise<TaskResult["details"]> {
  const details: Record<string, string | readonly string[]> = {};
  for (const { label, part, note } of partsIn(outputs, "text", data)) {
    const name = label.toLowerCase();
    if (part.kind === "time") {
      details[name] = formatTimestamp(part.time);
    } else if (part.kind === "list" && part.items.every((it) => it.kind === "text")) {
      details[name] = await Promise.all(part.items.map((it) => it.text({ client })));
    } else if ("text" in part) {
      details[name] = await valueText(part, note, { client });
    } else if ("lines" in part) {
      details[name] = part.lines;
    } else if (part.kind === "summaries") {
      for (const line of part.summaries.flatMap((it) => it.lines)) details[line.label] = line.value;
    }
  }
  return details;
}

export interface Performed<Result> {
  readonly result: Result;
  readonly report: TaskResult;
  /** What the outputs select from. */
  readonly data: unknown;
}

/** Runs a task on what a user entered. `given` has the values that the caller supplies itself. */
export function performTask<F extends Fields, Result>(
  client: TaskClient,
  declared: Task<F, Result>,
  entries: Entries,
  given?: object,
): Promise<Performed<Result>>;
export function performTask(
  client: TaskClient,
  declared: AnyTask,
  entries: Entries,
  given?: object,
): Promise<Performed<unknown>>;
export async function performTask(
  client: TaskClient,
  declared: AnyTask,
  entries: Entries,
  given: object = {},
): Promise<Performed<unknown>> {
  const declaration = declarationOf(declared);
  const inputWith = (names: Map<string, string>) =>
    new TaskInput(client, declared.input, { given, entries, names });
  const isUnfinished = async (input: TaskInput) => {
    const signer = await signingClient(declaration, input);
    return await signer.hasEffects(await signer.runId(declared.name, await input.identity()));
  };

  const request = { task: declared.name, entries, inputWith, isUnfinished };
  const performed = await withSavedNames(client, request, (input) =>
    runTask(declaration, input, async (result, values) => {
      const { report: write } = declaration;
      const outcome = { client, input: values, result };
      const written =
        typeof write === "string" ? write : await write({ ...outcome, shown: await input.displayed() });
      const report: TaskReport = typeof written === "string" ? { message: written } : written;
      const { message, next = [], failure } = report;

      const outputs = outputsOf(declared);
      const data = { ...outcome, report: written };
      const fields = jsonOf(outputs, data);
      const details = await detailsOf(client, outputs, data);
      return { result, data, report: { message, next, failure, fields, details } };
    }),
  );

  if (performed.report.failure !== undefined) throw performed.report.failure;
  return performed;
}
