/**
 * Finds a request that an integration server accepts, for any task or read route.
 * It starts from the examples of the route's command, and replaces their records with records on the chain.
 */
import { randomBytes } from "node:crypto";
import { ignoreDenial } from "@touchmark/client";
import { idToText, toJson } from "@touchmark/core";
import type { Actors } from "@touchmark/devnet";
import { DOMAINS, loadAllTasks } from "@touchmark/importer/internal/catalog";
import type { taskAndReadRoutes } from "@touchmark/integrations";
import { catalog, hasColumns, isLinked, lots } from "@touchmark/state";
import {
  type AnyField,
  type AnyTask,
  type Control,
  type TaskClient,
  viewerOf,
} from "@touchmark/tasks/internal";
import { readsIn, readsOf } from "@touchmark/tasks/internal/reads";
import { loadSharedReads } from "@touchmark/tasks/internal/views";
import { stl } from "./guides/sample-files.ts";
import { valueAt } from "./unknown-values.ts";
import { wordsOf } from "./words.ts";

export type Route = Awaited<ReturnType<typeof taskAndReadRoutes>>[number];
/** The fields of a task's body, or the parameters of a read. */
export type Values = Readonly<Record<string, unknown>>;
type RecordControl = Extract<Control, { kind: "record" }>;
/** Without `fits`, every record fits, and its key need not be an id. */
type Records = Pick<RecordControl, "entity"> & Partial<Pick<RecordControl, "fits">>;
type Declaration = Pick<AnyTask, "input"> & { readonly examples: readonly string[] };

const CALLERS_MAX = 5;
const RECORDS_FOR_EACH_CALLER = 3;
/** The words of the examples that name nothing on the chain of `World`, and their replacements. */
const RENAMED: Readonly<Record<string, string>> = {
  dana: "dave",
  "R100K=5000 at 0.0042": "sue/SHIM=5",
  "operator-3": "operator-0",
  NODE_KEY: "3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de243a63ac048a18b59da29",
};
/** These fields name a new record, and the ledger refuses a name that is in use. */
const NEW_NAME = /^(?:reference|number|batchNumber|serial|title)$/;

const reads = [
  ...(await Promise.all(Object.values(DOMAINS).map(readsOf))).flat(),
  ...readsIn(await loadSharedReads()),
];
const DECLARATIONS = new Map<string, Declaration>([
  ...(await loadAllTasks()).map((it) => [`/v1/tasks/${it.name.replaceAll(".", "/")}`, it] as const),
  ...reads.map((it) => [`/v1/reads/${it.name.replaceAll(".", "/")}`, it] as const),
]);

/** The texts of an example by field, and its participant in `as`. */
function textsOf({ input }: Declaration, example: string): Map<string, string[]> {
  const fields = Object.entries(input);
  const positional = fields.filter(([, it]) => it.options.isPositional);
  const texts = new Map<string, string[]>();
  const add = (name: string, text = "") =>
    texts.set(name, [...(texts.get(name) ?? []), RENAMED[text] ?? text]);
  const words = wordsOf(example);
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const flag = /^--(.+)/.exec(word)?.[1];
    if (flag === undefined) {
      const [name] = positional.find(([it, { options }]) => options.isList || !texts.has(it)) ?? [""];
      add(name, word);
      continue;
    }
    const camelCase = flag.replaceAll(/-(.)/g, (_, letter) => letter.toUpperCase());
    const [chosen] = fields.find(([, it]) => offersChoice(it.kind.control, flag)) ?? [];
    const [name, field] = fields.find(([it, { options }]) => options.flag === flag || it === camelCase) ?? [
      flag,
    ];
    if (field === undefined && chosen !== undefined) add(chosen, flag);
    else add(name, field?.kind.control.kind === "flag" ? "true" : words.shift());
  }
  return texts;
}

function offersChoice(control: Control, choice: string): boolean {
  return control.kind === "choice" && control.choices.includes(choice);
}

/** The JSON form of a value on the command line. */
function jsonOf(name: string, { kind, options }: AnyField, type: unknown, text: string): unknown {
  const tag = randomBytes(3).toString("hex").toUpperCase();
  if (kind.control.kind === "file" && kind.control.presets?.includes(text)) return { preset: text };
  if (kind.control.kind === "file") return { name: text, text: text.endsWith(".stl") ? stl(tag) : tag };
  if (type === "boolean") return text !== "no" && text !== "false";
  if (type === "integer") return Number.parseInt(text, 10);
  if (options.structure === undefined)
    return NEW_NAME.test(name) && kind.control.kind === "text" ? text + tag : text;
  const members = Object.entries(options.structure.members).filter(([, it]) => !it.isOptional);
  const parts = text.replace(/ .*/, "").split("=");
  return Object.fromEntries(members.map(([member], at) => [member, parts[at]]));
}

/** The records that a field takes. The participants of the examples exist, so they need no replacement. */
function recordsOf({ kind: { control, argument } }: AnyField): Records | undefined {
  // A read's subject has no record control, but its argument names the kind of record.
  const subject = catalog.entities.find((it) => it.noun === argument);
  const records = control.kind === "record" ? control : subject && { entity: subject };
  return records?.entity.idKind === "acct" ? undefined : records;
}

/** The ids that the caller can use in a field. Its own records come first. */
async function idsFor(client: TaskClient, { entity, fits }: Records): Promise<string[]> {
  const listed = catalog.entities.filter(hasColumns).find((it) => it.idKind === entity.idKind);
  if (listed === undefined) return [];
  const [viewer, of] = [await viewerOf(client), idToText("acct", await client.me())];
  const ids = new Set<string>();
  for (const query of isLinked(listed) ? [{ of }, {}] : [{}]) {
    for (const { id, record } of (await client.api.list(listed, query).catch(ignoreDenial))?.items ?? []) {
      // Some fields take only the public part of a record, which is another entity.
      const value = listed.name === entity.name ? record : await client.get(entity, id).catch(ignoreDenial);
      if (value === undefined) continue;

      const isFit = fits === undefined || (id instanceof Uint8Array && (await fits(value, viewer, id)));
      if (isFit) ids.add(`${toJson(listed.key, id)}`);
      if (ids.size === RECORDS_FOR_EACH_CALLER) return [...ids];
    }
  }
  return [...ids];
}

/** One request for each record that fits. Yields nothing if a field has none. */
async function* requestsFrom(
  client: TaskClient,
  route: Route,
  { input }: Declaration,
  texts: Map<string, string[]>,
) {
  const choices = new Map<string, readonly unknown[]>();
  for (const [name, field] of Object.entries(input)) {
    const schema = route.query[name]?.schema ?? valueAt(route.body?.schema, "properties", name);
    const given = texts.get(name);
    if (schema === undefined || given === undefined) continue;
    const records = recordsOf(field);
    const isList = valueAt(schema, "type") === "array";
    const type = isList ? valueAt(schema, "items", "type") : valueAt(schema, "type");
    const values = given.map((it) => jsonOf(name, field, type, it));
    const lists = records ? (await idsFor(client, records)).map((it) => [it]) : [values];
    choices.set(name, isList ? lists : lists.map(([it]) => it));
  }
  const counts = [...choices.values()].map((it) => it.length);
  for (let at = 0; !counts.includes(0) && at < Math.max(1, ...counts); at++)
    yield Object.fromEntries([...choices].map(([name, all]) => [name, all[at % all.length]]));
}

/** The routes without a command take one record. It is a lot, unless the path names its kind. */
async function* recordRequests(client: TaskClient, { path, query }: Route): AsyncGenerator<Values> {
  const name = path.endsWith("}") ? "reference" : Object.keys(query).find((it) => query[it]?.isRequired);
  if (name === undefined) return yield {};
  const kind = path.split("/")[3]?.replace("parts", "versions");
  const entity = catalog.entities.find((it) => it.path === kind) ?? lots;
  for (const id of await idsFor(client, { entity })) yield { [name]: id };
}

/** The request that has these values. A task gets a dry run. */
export function requestOf({ path, body }: Route, values: Values): { path: string; json?: Values } {
  if (body !== undefined) return { path: `${path}?dryRun=true`, json: values };
  if (path.endsWith("}")) return { path: path.replace("{reference}", `${values["reference"]}`) };
  const query = Object.entries(values).map(([name, value]): [string, string] => [name, `${value}`]);
  return { path: `${path}?${new URLSearchParams(query)}` };
}

/** The likeliest requests come first. The participant of an example is tried first, if it is in `callers`. */
export async function* exampleRequests(
  actors: Actors,
  route: Route,
  callers: readonly string[],
): AsyncGenerator<{ readonly caller: string; readonly values: Values }> {
  const declaration = DECLARATIONS.get(route.path);
  if (declaration === undefined) {
    for (const caller of callers)
      for await (const values of recordRequests(await actors.as(caller), route)) yield { caller, values };
    return;
  }
  for (const example of declaration.examples) {
    const texts = textsOf(declaration, example);
    const named = callers.filter((it) => texts.get("as")?.includes(it));
    // Without a record that is theirs, other participants would only repeat the first refusal.
    const hasRecord = Object.entries(declaration.input).some(
      ([name, it]) => texts.has(name) && recordsOf(it),
    );
    for (const caller of [...new Set([...named, ...callers])].slice(0, hasRecord ? CALLERS_MAX : 1))
      for await (const values of requestsFrom(await actors.as(caller), route, declaration, texts))
        yield { caller, values };
  }
}
