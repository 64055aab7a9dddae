/** What user interfaces know about a task, and how its steps run. */
import type { InboxAction } from "@touchmark/api";
import { InputError, inputErrorFrom, type Suggestion, TransactionError } from "@touchmark/client";
import { propertiesOf } from "@touchmark/core";
import { type Op, Refusal, type Role } from "@touchmark/state";
import type { TaskClient } from "./client.ts";
import { DryRunStop } from "./dry-run.ts";
import type { Field, Fields, Input, RecordControl, Values } from "./field.ts";
import { keyText, nounOf, shortIdText } from "./ids.ts";
import { type TaskInput, unwrapId } from "./input.ts";
import { unlessUnreadable } from "./refusals.ts";
import type { Run } from "./run.ts";

/** The report that a user sees when a task has finished. */
export interface TaskReport {
  /** One or two sentences, such as "Sent 2.50 EUR to ben." */
  readonly message: string;
  readonly next?: readonly Suggestion[];
  /** The task has ended without its intended effect. The error is thrown after the run, so a repeat is a new request. */
  readonly failure?: InputError | undefined;
}

/** The parts of a declaration that user interfaces read. */
export interface AnyTask {
  /** The words of the command, such as "finance.receivable.sell". */
  readonly name: string;
  /**
   * The operations that it can submit, the main one first. The list omits the steps that many tasks share: storing,
   * sharing and opening files, message keys, approvals and relaying. Tests verify it, and it never restricts signing.
   */
  readonly operations: readonly Op["kind"][];
  /** Staff are offered the task if they may send this operation. The default is the main operation. */
  readonly offeredWith?: Op["kind"];
  /**
   * Who is offered the task. The default is every business that trades. An operator votes in governance, a business is
   * verified, and a participant may be a customer.
   */
  readonly audience?: readonly (Role | "operator" | "verified" | "participant")[];
  /** The label of its button and the title of its form, such as "Sell the receivable". */
  readonly title: string;
  /** One line of help, without a full stop. */
  readonly summary: string;
  readonly details?: string;
  /** The arguments of the command. A test runs the first example. */
  readonly examples: readonly [string, ...string[]];
  /** The first record field is the task's record. Its page shows a button if the record fits the field. */
  readonly input: Fields;
  /** The task reads `client.chips()`, so its command has a flag for chip files. */
  readonly usesChips?: boolean;
  /** Why a company's server cannot finish the task, which then has no HTTP route. */
  readonly localReason?:
    | "newKey"
    | "secret"
    | "fileKey"
    | "deviceKey"
    | "chip"
    | "outsideLedger"
    | "severalSteps"
    | "messages"
    | "channel";
  /** The inbox items that the task deals with. */
  readonly inbox?: readonly InboxAction[];
  /** The kinds of event that the task corrects. A history offers it beside them, if its record fits the task. */
  readonly corrects?: readonly string[];
  /** By error code, the task or command that fixes the error for the same record. `by` names another signer. */
  readonly fixes?: Readonly<Record<string, string | Pick<Suggestion, "task" | "by">>>;
}

export interface Steps<F extends Fields, Result> extends AnyTask {
  readonly input: F;
  /** The client of the chain on which `run` signs, if that need not be the caller's. `execute` receives this client. */
  signsOn?(client: TaskClient, input: Values<F>): Promise<TaskClient>;
  /** Signs only through `run`. A call with the same input as an unfinished one then resumes it. */
  execute(client: TaskClient, input: Values<F>, run: Run): Promise<Result>;
}

export interface Task<F extends Fields, Result> extends Steps<F, Result> {
  (client: TaskClient, input: Input<F>): Promise<Result>;
}

type Untyped = Steps<Record<string, Field<unknown, boolean>>, unknown>;
type UntypedValues = Readonly<Record<string, unknown>>;

/** The field that takes the task's record or, given an id as text, the first field that takes that kind of record. */
export function recordFieldOf(
  { input }: AnyTask,
  id?: string,
): { readonly name: string; readonly control: RecordControl } | undefined {
  for (const [name, { kind, options }] of Object.entries(input)) {
    const { control } = kind;
    // A field in a section is a detail, such as the machine of a job.
    if (id === undefined && options.section !== undefined) continue;
    if (control.kind === "record" && (id?.startsWith(`${control.entity.idKind}1`) ?? true)) {
      return { name, control };
    }
  }
  return undefined;
}

/** The id of the task's record, as text. */
export function recordIdOf(declaration: AnyTask, values: UntypedValues): string | undefined {
  const field = recordFieldOf(declaration);
  const id = field && unwrapId(values[field.name]);
  return field && id instanceof Uint8Array ? keyText(field.control.entity, id) : undefined;
}

/** The ledger often names only the status that it expected, so this names the status that the task's record has. */
async function statusAdvice(
  client: TaskClient,
  declaration: AnyTask,
  values: UntypedValues,
): Promise<string | undefined> {
  const field = recordFieldOf(declaration);
  const id = field && values[field.name];
  if (field === undefined || !(id instanceof Uint8Array)) return undefined;
  const { entity } = field.control;
  const { status } = propertiesOf(await client.get(entity, id));
  return typeof status === "string"
    ? `The ${nounOf(entity)} ${shortIdText(keyText(entity, id))} is ${status}.`
    : undefined;
}

export async function signingClient(declaration: Untyped, input: TaskInput): Promise<TaskClient> {
  return (await declaration.signsOn?.(input.client, await input.all())) ?? input.client;
}

/** `finish` is part of the run. If it fails, a retry resumes the run instead of repeating it. */
export async function runTask<T>(
  declaration: Untyped,
  input: TaskInput,
  finish: (result: unknown, values: UntypedValues) => Promise<T>,
): Promise<T> {
  const values = await input.all();
  const client = await signingClient(declaration, input);
  try {
    return await client.run(declaration.name, await input.identity(), async (run) => {
      const confirmations = client.confirmations;
      // A node can hide currencies from its list, so the user must see the one that the amounts were read in.
      run.afterBuild = async () => {
        const amounts = client.confirmations === confirmations ? await input.amountsInListedCurrency() : [];
        const lines = [...input.choices.splice(0), ...amounts];
        if (lines.length > 0) await client.confirm({ title: declaration.title, lines });
      };
      return await finish(await declaration.execute(client, values, run), values);
    });
  } catch (error) {
    // Tasks add up their summaries with the ledger's arithmetic, before any preview.
    if (error instanceof Refusal && error.code === "OVERFLOW") {
      throw inputErrorFrom(
        error,
        "the total is too large for the ledger",
        "Use a smaller amount or quantity.",
        error.code,
      );
    }
    const failure = error instanceof DryRunStop ? error.refusal : error;
    if (failure instanceof TransactionError && failure.code === "WRONG_STATUS") {
      failure.advice = (await unlessUnreadable(statusAdvice(client, declaration, values))) ?? failure.advice;
    }
    if (failure instanceof InputError || failure instanceof TransactionError) {
      const declared = declaration.fixes?.[failure.code];
      const named = typeof declared === "string" ? { task: declared } : declared;
      const fix = named && { ...named, record: recordIdOf(declaration, values) };
      // The task's own fix is more specific than the one that explains a refusal of the ledger.
      failure.fix = failure instanceof InputError ? (failure.fix ?? fix) : (fix ?? failure.fix);
    }
    throw error;
  }
}

/** Names a task or a command that the user can run next. `record` is an id as text, and `values` are by field name. */
export function suggest(name: string, record?: string, values?: Suggestion["values"]): Suggestion {
  return { task: name, record, values };
}

/** The texts that a suggestion gives to the fields of its task. */
export function suggestedEntries(declared: AnyTask, { record, values }: Suggestion): Record<string, string> {
  const name = recordFieldOf(declared, record)?.name ?? Object.keys(declared.input)[0];
  return { ...(name !== undefined && record !== undefined && { [name]: record }), ...values };
}
