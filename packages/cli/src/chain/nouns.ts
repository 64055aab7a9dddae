import { recordOf } from "@touchmark/api";
import { eachPage, isReadDenied } from "@touchmark/client";
import { type LightClient, parseSubject, verifyAuthenticity } from "@touchmark/client/light";
import {
  describeEntry,
  entityOfId,
  parseEntryKey,
  projectionKeyOf,
  shapeOfEntry,
  shortIdText,
  shownJson,
} from "@touchmark/client/text";
import { fromJson, isRejection, type Json, type Shape, toJson } from "@touchmark/core";
import {
  catalog,
  type Entity,
  hasColumns,
  isCurrencyCode,
  type ListedEntity,
  optionalDomainOf,
  publicSeals,
  publicUnits,
} from "@touchmark/state";
import { warningLines } from "@touchmark/tasks/internal";
import { findStateRule } from "@touchmark/tasks/internal/domains";
import {
  type Columns,
  type EntityList,
  needsSearch,
  PERIOD_FIELDS,
  parsePeriodEnd,
  rolesOf,
  searchPage,
  stateText,
  statusesOf,
  tableText,
} from "@touchmark/tasks/internal/reads";
import { type Command, Option } from "commander";
import { authenticityJson, authenticityLines } from "../domains/units/authenticity-output.ts";
import { listPieces, PIECES_CURSOR } from "../domains/units/listed-pieces.ts";
import { type AddCommands, command } from "../session/command.ts";
import { fullId, fullIdOfAnyKind } from "../session/ids.ts";
import { provenReader, withInvocation } from "../session/invocation.ts";
import { RecordFormatter } from "../session/record-formatter.ts";
import type { Session, SessionOf } from "../session/session.ts";
import { withWarnings } from "../session/warnings.ts";
import { parseLimit } from "../terminal/csv.ts";
import { notFoundError, usageError } from "../terminal/errors.ts";
import { type Flag, parseInteger } from "../terminal/flags.ts";
import { group, groupOfNoun } from "../terminal/groups.ts";
import { inDomain } from "../terminal/hidden.ts";
import { type JsonObject, objectOf, type Row } from "../terminal/output.ts";
import { COUNTER_COLUMNS, readCounters } from "./counters.ts";
import { printRecordsAsCsv } from "./list-csv.ts";

/** Adds `show` and `list` for each kind of record under a top-level command, unless a domain has its own. */
export function addRecordCommands(
  program: Command,
  sessionOf: SessionOf,
  topLevel: string,
  nouns: readonly string[],
  lists: readonly EntityList[],
): void {
  for (const entity of catalog.entities) {
    const path = groupOfNoun(entity.noun, nouns);
    if (path === undefined || path.split(" ")[0] !== topLevel) continue;
    const noun = inDomain(optionalDomainOf("keyspace", entity.name), group(program, path));
    const lacks = (verb: string) => !noun.commands.some((it) => it.name() === verb);
    if (lacks("show")) showCommand(path, entity)(program, sessionOf);
    const list = lists.find((it) => it.entity.path === entity.path);
    if (hasColumns(entity) && lacks("list")) listCommand(path, entity, list)(program, sessionOf);
  }
}

/** Names that exist on the devnet, or after the tutorial. */
const SAMPLE_NAMES: ReadonlyMap<string, string> = new Map([
  ["currency", "EUR"],
  ["standard", "DEV-1"],
  ["machine", "mia-printer"],
  ["programme", "PLA"],
  ...["kit", "licence", "offer", "bid", "job"].map((noun) => [noun, '"Wheel hub"'] as const),
]);

function showCommand(path: string, { noun: name, idKind }: Entity): AddCommands {
  const sample = SAMPLE_NAMES.get(name) ?? `${idKind}1k3v9`;
  return command(`${path} show <${name}>`, {
    summary: `Show one ${name}`,
    details: "Give its name, id or id prefix. The current record is verified if a genesis is known.",
    examples: [`${path} show ${sample} --as mia`],
  }).onSession(async (session, text: string) => {
    const id = idKind === undefined ? text.toUpperCase() : await fullId(session, idKind, text);
    const key = parseEntryKey(id);
    if (key === undefined) throw usageError(`invalid ${name} ${text}`, `Expected a value like ${sample}.`);
    await showEntry(session, id, key);
  });
}

/** Formats JSON of this shape for text output. Without a genesis there are no proven names, so ids remain. */
async function readable(
  session: Session,
  shape: Shape | undefined,
  json: Json,
  currency?: string,
): Promise<Json> {
  if (shape === undefined) return json;
  if ((await session.trusted()) === undefined) return shownJson(shape, json, "text");
  return await withInvocation(session, {}, async (cli) =>
    shownJson(shape, await new RecordFormatter(cli.client).format(shape, json, { currency }), "text"),
  );
}

/** Reads a record, or only its public part if the reader may not see all of it. */
async function readPermittedEntry(session: Session, light: LightClient | undefined, key: Uint8Array) {
  const { api } = session;
  const read = async (at: Uint8Array) => {
    const entry = await (light === undefined ? api.proof(at) : light.readEntry(at));
    return {
      height: entry.height,
      record: describeEntry(at, entry.value).record,
      shape: shapeOfEntry(at),
      isPublicPart: at !== key,
    };
  };

  return await read(key).catch((error: unknown) => {
    const publicPart = isReadDenied(error) ? projectionKeyOf(key) : undefined;
    if (publicPart === undefined) throw error;
    return read(publicPart);
  });
}

/** Undefined for a kind of record that has no status. */
async function statusText(session: Session, id: string, json: Json): Promise<string | undefined> {
  const entity = entityOfId(id)?.entity;
  const rule = entity && (await findStateRule(entity));
  if (entity === undefined || rule === undefined) return undefined;

  const record = fromJson(entity.value, json);
  if (isRejection(record)) return undefined;

  // Only a client with a genesis can read the other records on which a state depends.
  const { read } = rule;
  if (read === undefined || (await session.trusted()) === undefined) return stateText(rule.of(record));
  return stateText(await withInvocation(session, {}, ({ client }) => read(client, record, id)));
}

async function showEntry(session: Session, id: string, key: Uint8Array): Promise<void> {
  const { api, out, isJson } = session;
  const light = await session.light();
  const { height, record, shape, isPublicPart } = await readPermittedEntry(session, light, key);
  if (record === undefined) throw notFoundError(`${id} not found`);

  const isProven = light !== undefined;
  const subject = parseSubject(id);
  const authenticity = subject && (await verifyAuthenticity(await provenReader(session), subject));
  const warnings = (await warningLines(api, [id])).join("; ") || undefined;
  const counters = await readCounters(session, id, objectOf(record));

  if (isJson) {
    return out.record({
      warnings,
      authenticity: authenticity && authenticityJson(authenticity),
      id,
      height,
      isProven,
      isPublicPart,
      ...counters,
      record: shape ? shownJson(shape, record) : record,
    });
  }

  if (authenticity !== undefined) out.note(...authenticityLines(authenticity));
  out.record({ id, ...counters, warnings });
  const fields = await readable(session, shape, record, isCurrencyCode(id) ? id : undefined);
  const status = isPublicPart ? undefined : await statusText(session, id, record);
  out.details(status === undefined ? fields : { ...objectOf(fields), status });

  if (isPublicPart) {
    out.note("Only the public fields are shown. A party to the record can see the rest with --as NAME.");
  }
  out.note(
    isProven
      ? `Record verified at height ${height}.`
      : "Not verified. Pass --trust GENESIS to verify the node's response.",
  );
  if (isProven && counters !== undefined) out.note("The used and remaining amounts are not verified.");
}

/**
 * Puts the authenticity result first in the row of a unit or seal. The proven fields replace the node's,
 * which could pair the id of a genuine unit with the serial number of a fake.
 */
async function withAuthenticity(session: Session, row: JsonObject, record: unknown) {
  const subject = parseSubject(`${row["id"]}`);
  if (subject === undefined) return { row, record };
  const reader = await provenReader(session);
  const { result, unitRecord, sealRecord } = await verifyAuthenticity(reader, subject);
  const proven =
    "seal" in subject
      ? sealRecord && toJson(publicSeals.value, sealRecord)
      : unitRecord && toJson(publicUnits.value, unitRecord);
  return {
    row: { authenticity: result, ...row, ...objectOf(proven) },
    record: Object.assign({}, record, "seal" in subject ? sealRecord : unitRecord),
  };
}

interface ListOptions {
  readonly as?: string;
  readonly role?: string;
  readonly of?: string;
  readonly status?: string;
  readonly since?: string;
  readonly until?: string;
  readonly after?: string;
  readonly limit: string;
}

const LIMIT_MAX = 1_000;

/** Formats only the columns that a table shows, because each name takes a request. */
async function readableRows(
  session: Session,
  entity: ListedEntity,
  rows: readonly JsonObject[],
): Promise<readonly Row[]> {
  const { idKind, columns, value } = entity;
  if (session.isJson) return rows.map((it) => objectOf(shownJson(value.shape, it)));
  if ((await session.trusted()) === undefined) return rows;
  const needed = ["currency", "unit", ...columns];
  return await withInvocation(session, {}, async ({ client }) => {
    const formatter = new RecordFormatter(client);
    const formatted: Row[] = [];
    for (const row of rows) {
      const { id, terms, agreement } = row;
      const fields = Object.fromEntries(Object.entries(row).filter(([name]) => needed.includes(name)));
      const currency = idKind === undefined ? id : objectOf(terms ?? agreement)["currency"];
      const units = { currency: typeof currency === "string" ? currency : undefined };
      const cells = objectOf(await formatter.format(value.shape, fields, units));
      const label = await formatter.ownLabel(idKind ?? "", `${id}`);
      formatted.push({ ...row, ...cells, id: label });
    }
    return formatted;
  });
}

const PAGE_FLAGS: readonly Flag[] = [
  ["--after <next>", "Start at the next page, using the value printed with the previous page"],
  ["--limit <count>", "Page size, or with --csv the number of rows", "50"],
];

function filterFlags(entity: Entity): readonly Flag[] {
  const choices = statusesOf(entity).join(", ");
  const flags: Flag[] = [];
  if (entity.linkIndex !== undefined) {
    flags.push(["--of <record>", "Only records related to this participant, design or other record"]);
  }
  if (choices !== "") flags.push(["--status <status>", `Only records with this status: ${choices}`]);
  if (entity.idKind !== undefined) {
    for (const [name, { options }] of Object.entries(PERIOD_FIELDS)) {
      flags.push([`--${name} <date>`, options.hint ?? ""]);
    }
  }
  return flags;
}

function parseStatus(entity: Entity, text: string): string {
  const statuses = statusesOf(entity);
  const status = statuses.find((it) => it.toUpperCase() === text.toUpperCase());
  if (status !== undefined) return status;
  throw usageError(`invalid --status ${text}`, `Choose one of: ${statuses.join(", ")}.`);
}

/** The text of a list's declared columns. `rows` has the further cells of each record. */
async function declaredTable(
  session: Session,
  columns: Columns<unknown>,
  records: readonly unknown[],
  rows: readonly JsonObject[],
) {
  const table = { columns, rows: records };
  const isTrusted = (await session.trusted()) !== undefined;
  const text = isTrusted
    ? await withInvocation(session, {}, ({ client }) => tableText(table, { client }))
    : await tableText(table, { client: undefined });
  // Only a client with a genesis can resolve a short id.
  const idOf = ({ id }: JsonObject) => (isTrusted ? shortIdText(`${id}`) : id);
  return { ...text, rows: rows.map((it, at): Row => ({ ...it, ...text.rows[at], id: idOf(it) })) };
}

function counterColumnsOf(rows: readonly JsonObject[]): readonly string[] {
  return rows.some((row) => COUNTER_COLUMNS.every((it) => it in row)) ? COUNTER_COLUMNS : [];
}

function periodOf(query: Pick<ListOptions, "since" | "until">) {
  return {
    since: query.since === undefined ? undefined : parsePeriodEnd("since", query.since),
    until: query.until === undefined ? undefined : parsePeriodEnd("until", query.until),
  };
}

/** The rows of a list without declared columns, with the state that their kind's rule gives. */
async function withStates(entity: Entity, rows: readonly Row[], records: readonly unknown[]) {
  const rule = await findStateRule(entity);
  return rows.map((row, at): Row => {
    const item = records[at];
    const state = item instanceof Object && "record" in item ? rule?.of(item.record) : undefined;
    return state?.isException ? { ...row, status: stateText(state) } : row;
  });
}

async function printPage(
  session: Session,
  entity: ListedEntity,
  list: EntityList | undefined,
  leading: readonly string[],
  page: { readonly items: readonly JsonObject[]; readonly records: readonly unknown[] },
) {
  const { out, isJson } = session;
  const { noun: name, path, columns } = entity;
  const ids = page.items.map((it) => `${it[name === "design" ? "head" : "id"]}`);
  const { headers, rows } =
    list && !isJson
      ? await declaredTable(session, list.columns, page.records, page.items)
      : { headers: columns, rows: await readableRows(session, entity, page.items) };
  const shown = list || isJson ? rows : await withStates(entity, rows, page.records);

  const table = await withWarnings(session, shown, ids);
  const counted = counterColumnsOf(page.items);
  out.list([...leading, ...headers, ...counted, ...table.columns], table.rows, `No ${path} found.`);
}

/** What `list` reads. */
interface Listing {
  readonly entity: ListedEntity;
  readonly as: string | undefined;
  readonly role: string | undefined;
  /** The filters, with the full id for `of` and the exact name for `status`. */
  readonly query: Omit<ListOptions, "limit" | "as" | "role">;
  /** The number of rows of a page, or with --csv of the whole output. */
  readonly count: number;
  /** Whether the serial numbers of the reader's batches follow the last record. */
  readonly hasPieces: boolean;
}

/** Adds the counters and the authenticity result to each listed record. */
async function rowsOfPage(
  session: Session,
  entity: ListedEntity,
  listed: readonly { readonly id: unknown; readonly record: unknown }[],
): Promise<{ readonly items: JsonObject[]; readonly records: unknown[] }> {
  const items: JsonObject[] = [];
  const records: unknown[] = [];
  for (const item of listed) {
    const { id, record } = objectOf(toJson(recordOf(entity), item));
    const counters = session.isCsv ? undefined : await readCounters(session, `${id}`, objectOf(record));
    const row = { id: `${id}`, ...objectOf(record), ...counters };
    const checked = await withAuthenticity(session, row, item.record);
    items.push(checked.row);
    records.push({ ...item, record: checked.record });
  }
  return { items, records };
}

/** Returns the function that reads the page after a cursor. */
function pageReader(session: Session, { entity, as, role, query, count, hasPieces }: Listing) {
  const signingFlags = as ? { as } : {};
  return async (after: string | undefined) => {
    const filters = {
      ...query,
      ...periodOf(query),
      ...(after && { after }),
      limit: Math.min(count, LIMIT_MAX),
    };
    const readRecords = async () =>
      needsSearch(entity, { ...filters, role })
        ? await withInvocation(session, signingFlags, (cli) =>
            searchPage(cli.client, entity, { ...filters, role }),
          )
        : await session.api.list(entity, filters);

    const isPastUnits = hasPieces && PIECES_CURSOR.test(filters.after ?? "");
    const page = isPastUnits ? { items: [], next: undefined } : await readRecords();
    const { items, records } = await rowsOfPage(session, entity, page.items);
    if (!hasPieces || page.next !== undefined) return { items, records, next: page.next };

    const rest = await withInvocation(session, signingFlags, (cli) =>
      listPieces(cli, { ...filters, role }, filters.limit - items.length),
    );
    return {
      items: [...items, ...rest.pieces.map((it): JsonObject => it.row)],
      records: [...records, ...rest.pieces],
      next: rest.next,
    };
  };
}

function listCommand(parent: string, entity: ListedEntity, list: EntityList | undefined): AddCommands {
  const { noun: name, path } = entity;
  const hasFilters = entity.linkIndex !== undefined;
  const roles = rolesOf(list);
  const roleFlag = new Option("--role <role>", "Only records in which you have this role").choices(roles);
  return command(`${parent} list`, {
    summary: `List ${path}`,
    examples: [`${parent} list${hasFilters ? " --of mia" : ""} --as mia`],
    flags: [...PAGE_FLAGS, ...filterFlags(entity), ...(roles.length > 0 ? [roleFlag] : [])],
    csv: true,
  }).onSession(async (session, { limit, as, role, ...query }: ListOptions) => {
    const { out, isJson } = session;
    const count = session.isCsv
      ? parseLimit(limit, Number.MAX_SAFE_INTEGER)
      : parseInteger("--limit", limit, 1, LIMIT_MAX);
    const status = query.status === undefined ? {} : { status: parseStatus(entity, query.status) };
    const of = query.of === undefined ? {} : { of: await fullIdOfAnyKind(session, query.of) };
    const hasAuthenticity = name === "unit" || name === "seal";
    const light = hasAuthenticity ? await session.light() : undefined;

    const read = pageReader(session, {
      entity,
      as,
      role,
      query: { ...query, ...status, ...of },
      count,
      hasPieces: name === "unit" && light !== undefined,
    });
    const leading = [...(hasAuthenticity ? ["authenticity"] : []), "id"];
    const page = session.isCsv ? undefined : await read(undefined);
    if (page === undefined) await printRecordsAsCsv(session, entity, leading, eachPage(read, count));
    else await printPage(session, entity, list, leading, page);

    if (light !== undefined) {
      out.note(
        "Only the authenticity and the public fields of checked rows are verified. `touchmark unit verify ID` gives the reasons.",
      );
    } else {
      out.unproven(`\`touchmark ${parent} show ID\` verifies a record.`);
    }

    const next = page?.next;
    if (next === undefined) return;
    if (isJson) out.record({ next });
    else out.note(`More results are available: --after ${next}`);
  });
}
