/** One declaration per read. It yields the SDK function, the command, the HTTP route and the content of a page. */
import type { Suggestion } from "@touchmark/client";
import type { TaskClient } from "../runtime/client.ts";
import type { Domain } from "../runtime/domain.ts";
import type { Field, Fields, Input, Values } from "../runtime/field.ts";
import { type Entries, TaskInput } from "../runtime/input.ts";
import type { AnyTask } from "../runtime/task-runner.ts";
import type { Outputs } from "./output.ts";
import { OutputKinds } from "./output-kinds.ts";

interface Description<Data> extends Pick<AnyTask, "name" | "summary" | "details" | "examples"> {
  /** A server must not serve the read, because it shows a secret, needs the participant's own key or has no bound. */
  readonly isLocal?: boolean;
  /** Follows "Verified." or "Not verified". It names the exceptions, or a read that has proofs. */
  readonly proofNote?: string;
  /** The source of an unproven result, such as "the issuer". The default is the node. */
  readonly reporter?: string;
  /** The title of the record's page. */
  title?(data: Data): string;
  description?(data: Data): string;
  /** A terminal suggests these commands. */
  hints?(data: Data): readonly Suggestion[];
}

interface Declaration<F, Data> extends Description<NoInfer<Data>> {
  readonly input: F;
  /** Declare it before the functions that take its result, so that their types are inferred. */
  load(client: TaskClient, input: Values<F>): Promise<Data>;
  readonly isProven: boolean | ((data: NoInfer<Data>) => boolean);
  /** A table named `items` makes the read a list, of which --json prints one row per line. */
  output(out: OutputKinds<NoInfer<Data>>): Outputs<NoInfer<Data>>;
}

/** The parts of a declaration that user interfaces use. */
export interface AnyRead<Data = unknown> extends Description<Data> {
  readonly input: Fields;
  readonly outputs: Outputs<Data>;
  isProven(data: Data): boolean;
  /** Loads the data for what a user entered. `given` has the values that the caller supplies itself. */
  perform(client: TaskClient, entries: Entries, given?: object): Promise<Data>;
}

export interface Read<F, Data> extends AnyRead<Data> {
  (client: TaskClient, input: Input<F>): Promise<Data>;
}

type Untyped = Declaration<Record<string, Field<unknown, boolean>>, unknown>;

const reads = new WeakSet<object>();

export function read<const F extends Fields, Data>(declaration: Declaration<F, Data>): Read<F, Data>;
export function read({ load, output, isProven: proven, ...described }: Untyped): object {
  const run = async (client: TaskClient, source: { readonly given: object; readonly entries?: Entries }) =>
    await load(client, await new TaskInput(client, described.input, source).all());
  const isProven = typeof proven === "boolean" ? () => proven : proven;
  const out = new OutputKinds<unknown>();
  const properties: AnyRead = {
    ...described,
    isProven,
    outputs: {
      ...output(out),
      isProven: out.required.flag("Proven", isProven).only("json"),
      proofNote: out.text("Proof note", () => described.proofNote).only("json"),
    },
    perform: (client, entries, given = {}) => run(client, { given, entries }),
  };
  const call = (client: TaskClient, given: object) => run(client, { given });
  reads.add(call);
  // A function's name is read-only, so it cannot be assigned.
  return Object.defineProperties(call, Object.getOwnPropertyDescriptors(properties));
}

export async function readsOf(domain: Domain): Promise<readonly AnyRead[]> {
  return readsIn((await domain.reads?.()) ?? {});
}

export function readsIn(module: object): readonly AnyRead[] {
  const found: AnyRead[] = Object.values(module).filter((it) => reads.has(it));
  return found.sort((a, b) => (a.name < b.name ? -1 : 1));
}
