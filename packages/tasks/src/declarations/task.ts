/**
 * A task is one action of a user, such as placing an order, and is declared once with `task({...})`. The declaration
 * yields the SDK function, the command with its help and completion, the form and the buttons in the web app, the
 * choices in the inbox and, for most tasks, an HTTP route on a company's server. The value that `task` returns is both
 * the SDK function and the declaration's properties.
 *
 * A call passes through these parts of the declaration:
 *
 *   input     The fields, which turn a user's text into typed values. An SDK caller passes values itself.
 *   execute   Reads the ledger and submits the steps. A step is one transaction. It returns the result.
 *   report    Turns the result into a message, and suggests the next tasks.
 *   output    Selects the values to show with that message, such as new ids.
 *
 * The SDK function returns the result of `execute`. User interfaces call `performTask`, which also runs the last two.
 *
 * The task's name and input identify a request. If a request is repeated after an interruption, `execute` runs again
 * from its start, and each step that has already executed returns its receipt (see `runtime/run.ts`). So `execute` must
 * sign only through its `run`, or a repeat could pay twice. It must check a step's preconditions inside the function
 * that builds the step. Outside it, a repeat would fail a check that the step's own effect has made false.
 *
 * Every declared task also gets the check for recalled, failed and expired goods in `records/used-goods.ts`.
 */
import { must } from "@touchmark/core";
import { guardGoods } from "../records/used-goods.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Entry, Field, Fields, Values } from "../runtime/field.ts";
import { TaskInput } from "../runtime/input.ts";
import { type AnyTask, runTask, type Steps, type Task, type TaskReport } from "../runtime/task-runner.ts";
import type { Outputs } from "./output.ts";
import type { ResultKinds } from "./output-kinds.ts";

interface TaskOutcome<F, Result> {
  readonly client: TaskClient;
  readonly input: Values<F>;
  /** Each input as text, such as a participant's name or "2.50 EUR". */
  readonly shown: Readonly<Record<keyof F, string>>;
  readonly result: Result;
}

type FieldName<F> = keyof F & string;

/** How the form of a task that edits or continues a record starts. Commands and the SDK do not use it. */
interface InitialValues<F, From extends FieldName<F>> {
  /** The field that names the record. Leave it out if the record is the caller's own. */
  readonly from?: From;
  /** The task only changes the record, so the form refuses to send it unchanged. */
  readonly isEdit?: boolean;
  /** The task replaces these fields as a whole, so the form sends all of them if one has changed. */
  readonly together?: readonly NoInfer<FieldName<F>>[];
  /** The task has another default for these fields, so the form sends them even if they are unchanged. */
  readonly alwaysSent?: readonly NoInfer<FieldName<F>>[];
  /** Like a currency, these fields change the meaning of the amounts, so the form then sends those too. */
  readonly priceTerms?: readonly NoInfer<FieldName<F>>[];
  /** What to do instead of emptying a field whose value the task would keep. */
  readonly removalAdvice?: NoInfer<{ readonly [Name in keyof F]?: string }>;
  /** The entry that tells the task to remove the row with this first cell. */
  removedRow?(firstCell: string): string;
  /** The fields whose initial values do not apply to these entries. The form empties them. */
  omitted?(entriesOf: (name: NoInfer<FieldName<F>>) => readonly Entry[]): readonly NoInfer<FieldName<F>>[];
  /** The text of each field. An optional field must have this same value if it is left out. */
  read(
    client: TaskClient,
    subject: NoInfer<NonNullable<Values<F>[From]>>,
  ): Promise<NoInfer<{ readonly [Name in keyof F]?: string | readonly string[] | undefined }>>;
}

interface Declaration<F extends Fields, Result, Report, From extends FieldName<F> = FieldName<F>>
  extends Steps<F, Result> {
  readonly initial?: InitialValues<F, From>;
  /** Whether the optional fields make a difference for this record. If not, its button skips the form. */
  needsForm?(client: TaskClient, input: NoInfer<Values<F>>): Promise<boolean>;
  /** A report can have further properties for `output`, such as a record that it has read. */
  readonly report: string | ((outcome: TaskOutcome<F, Result>) => Report | Promise<Report>);
  /** New ids and other results, from which the result's schema is derived. The id of the task's record is added. */
  output?(
    out: ResultKinds<NoInfer<Reported<F, Result, Report>>>,
  ): Outputs<NoInfer<Reported<F, Result, Report>>>;
}

interface Reported<F, Result, Report> extends Omit<TaskOutcome<F, Result>, "shown"> {
  readonly report: Report;
}

type Untyped = Declaration<Record<string, Field<unknown, boolean>>, unknown, TaskReport | string>;

const declarations = new WeakMap<object, Untyped>();

export function task<
  const F extends Fields,
  Result,
  Report extends TaskReport | string,
  From extends FieldName<F>,
>(declaration: Declaration<F, Result, Report, From>): Task<F, Result>;
export function task(declared: Untyped): object {
  const declaration: Untyped = {
    ...declared,
    execute(client, input, run) {
      guardGoods(client, run, input["acknowledgeWarnings"] === true);
      return declared.execute(client, input, run);
    },
  };
  const call = (client: TaskClient, given: object) =>
    runTask(declaration, new TaskInput(client, declaration.input, { given }), async (result) => result);
  declarations.set(call, declaration);
  // A function's name is read-only, so it cannot be assigned.
  return Object.defineProperties(call, Object.getOwnPropertyDescriptors(declaration));
}

export function declarationOf(declared: AnyTask): Untyped {
  return must(declarations.get(declared), `the declaration of ${declared.name}`);
}

/** The tasks that a module exports, in the order of their names. */
export function tasksIn(module: object): readonly AnyTask[] {
  const tasks: AnyTask[] = Object.values(module).filter((it) => declarations.has(it));
  return tasks.sort((a, b) => (a.name < b.name ? -1 : 1));
}
