/** What pickers offer. The node only suggests records: the form proves the name of the one that is chosen. */

import {
  dealOf,
  type FoundRecord,
  NAME_CHARACTERS_MAX,
  type RecordSearch,
  searchDesigns,
  searchNames,
  searchRecords,
} from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import {
  decimalQuantity,
  entityOfId,
  entityOfKind,
  OUTSIDE_SUFFIX,
  partLabel,
  quantityText,
  shortIdText,
} from "@touchmark/client/text";
import { type IdKind, idToText, must, propertiesOf, toId } from "@touchmark/core";
import {
  designs,
  designVersions,
  hasRole,
  isRecordOf,
  type Lot,
  lots,
  participants,
  type Role,
  unitOfVersion,
} from "@touchmark/state";
import { MEMBER_SUFFIX } from "../domains/files/partner-field.ts";
import { totalsOf } from "../domains/production/lists.ts";
import { readWholeBatch, reportedBatchesOf } from "../domains/production/whole-batch.ts";
import { describeSteps } from "../domains/purchasing/subcontracted-steps.ts";
import { DOMAINS } from "../domains.ts";
import { candidates, kindOf, participantName } from "../records/names.ts";
import { findPart } from "../records/part-lookup.ts";
import { namedLots, namedUnits } from "../records/production-names.ts";
import { isNamedKind, recordName } from "../records/record-names.ts";
import { readWarnings, WARNING_LABELS, warningsOf } from "../records/warnings.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { ControlOption, RecordControl } from "../runtime/field.ts";
import { viewerOf } from "../runtime/input.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { formatDay } from "../runtime/summary.ts";
import { PartnerList } from "../shared/files/partner-list.ts";
import { dealFacts } from "../views/inbox-text.ts";
import { recordTitle } from "../views/record-text.ts";
import { bestMatches, exactFirst, isExactName } from "./matching.ts";

export interface PickerOption extends ControlOption {
  /** Tells apart options that have the same label. */
  readonly detail?: string;
  /** The part of `detail` that is proven. The label and the rest come from the node. */
  readonly facts?: readonly string[];
}

const OPTIONS_MAX = 8;
/** Each candidate costs a proof. The user types more to find a record beyond these. */
const CANDIDATES_MAX = 40;
const PARTICIPANTS_MAX = 200;

type Row = Pick<FoundRecord, "id"> & Partial<FoundRecord>;

function queryOf(text: string): string | undefined {
  return text.trim().slice(0, NAME_CHARACTERS_MAX) || undefined;
}

function optionOf({ id, name, title, status, createdAt }: Row, facts: readonly string[]): PickerOption {
  const label = name || title || shortIdText(id);
  const day = createdAt && formatDay(createdAt);
  const details = [title !== label && title, ...facts, status?.toLowerCase().replaceAll("_", " "), day];
  return { value: id, label, facts, detail: [...new Set(details)].filter(Boolean).join(" · ") };
}

/** What is left of a lot, and the money and other party of a record. A rival can copy a title, but not its owner's name. */
async function factsOf(client: TaskClient, kind: string, record: unknown): Promise<readonly string[]> {
  const own = propertiesOf(record);
  const { terms, design: designId } = own;
  const design =
    designId instanceof Uint8Array
      ? await client.get(designs, toId("dsgn", designId)).catch(ignoreDenial)
      : undefined;
  const fields: Readonly<Record<string, unknown>> = { owner: design?.owner, ...propertiesOf(terms), ...own };
  const { left, unit } = fields;
  const { isMe } = await viewerOf(client);
  const deal = dealOf(kind, fields, isMe, await client.businessTime());
  const part = isRecordOf(designVersions, kind, record) ? record.part : undefined;
  return [
    part?.name || undefined,
    typeof left === "number" && typeof unit === "string" ? quantityText(left, unit) : undefined,
    ...(await dealFacts(client, kind, deal)),
  ].filter((it) => it !== undefined);
}

/** A lot with the stock of its whole batch, which is absent if the node lists only some of it. */
async function asWholeBatch(client: TaskClient, id: Uint8Array, lot: object): Promise<unknown> {
  const batch = await readWholeBatch(client, await client.me(), toId("lot", id));
  const left = batch?.isComplete ? totalsOf(batch.stock.map((it) => it.record)).left : undefined;
  return { ...lot, left };
}

async function goodsWithNumber(client: TaskClient, text: string) {
  const q = queryOf(text);
  if (q === undefined) return undefined;
  const found =
    (await exactPart(client, q))[0] ?? (await client.api.call(searchNames, { kind: "lot", q })).items[0];
  return found && entityOfId(found.id);
}

/** The unit in which people enter a quantity of the batch or part with this id or number. */
export async function usualUnitOf(client: TaskClient, text: string): Promise<string | undefined> {
  const named = entityOfId(text) ?? (await goodsWithNumber(client, text));
  const lot = named?.kind === "lot" ? await getIfReadable(client, lots, toId("lot", named.id)) : undefined;
  const part =
    named?.kind === "vers" ? await getIfReadable(client, designVersions, toId("vers", named.id)) : undefined;
  const unit = part ? unitOfVersion(part) : lot?.unit;
  return unit && decimalQuantity(0, unit).unit;
}

/** The search leaves out the parts that other companies have shared with the caller. */
async function linkedParts(client: TaskClient, text: string): Promise<readonly Row[]> {
  const { items } = await client.api.list(designVersions, { of: idToText("acct", await client.me()) });
  const rows = items.flatMap(({ id, record: { part } }) =>
    part === undefined ? [] : [{ id: idToText("vers", id), name: partLabel(part), title: part.name }],
  );
  return bestMatches(rows, text, (it) => [it.name, it.title ?? ""]);
}

/** The part with exactly this number. The search has a part's number only as the start of its title. */
async function exactPart(client: TaskClient, text: string): Promise<readonly Row[]> {
  const find = (number: string) => findPart(client, number).catch(ignoreDenial);
  // The ledger's numbers are case-sensitive, but people type a search in lowercase.
  const id = text === "" ? undefined : ((await find(text)) ?? (await find(text.toUpperCase())));
  const part = id && (await client.get(designVersions, id))?.part;
  return id && part ? [{ id: idToText("vers", id), name: partLabel(part), title: part.name }] : [];
}

/** The first row of each record. An exact name or number comes first. */
function distinctRows(rows: readonly Row[], text: string): readonly Row[] {
  const distinct = [...Map.groupBy(rows, (it) => it.id).values()].flatMap((it) => it.slice(0, 1));
  return exactFirst(distinct, text, (it) => it.name);
}

async function findRows(
  client: TaskClient,
  kind: IdKind,
  text: string,
  prefersDesigns = false,
): Promise<readonly Row[]> {
  const query = { kinds: [kind], party: await client.me(), q: queryOf(text), limit: CANDIDATES_MAX };
  const search = async (more: RecordSearch) =>
    (await client.api.call(searchRecords, { ...query, sort: query.q ? "name" : "newest", ...more })).items;
  const listed = async () => {
    const { items } = await client.api.call(searchDesigns, { q: query.q, limit: OPTIONS_MAX });
    return items.map((it) => ({ id: idToText("vers", it.version), title: it.title }));
  };
  const first = prefersDesigns ? [search({ roles: ["designer"] }), listed()] : [search({})];
  const [exact, linked] =
    kind === "vers" ? [exactPart(client, text.trim()), linkedParts(client, text)] : [[], []];
  const rows = (await Promise.all([exact, ...first, linked, search({ scope: "all" })])).flat();
  return distinctRows(rows, text).slice(0, CANDIDATES_MAX);
}

/** The user must still choose between two deliveries of a batch, or between its open and its quarantined goods. */
function areInterchangeable(all: readonly Lot[]): boolean {
  return all.every((it) => it.batch) && new Set(all.map((it) => `${it.batch} ${it.status}`)).size === 1;
}

/** The records that match the text and fit the field. The caller's own come first. */
export async function recordOptions(
  client: TaskClient,
  { entity, fits, prefersDesigns, isWholeBatch, takesBatchNumber, onlyOptions, otherOptions }: RecordControl,
  text: string,
): Promise<readonly PickerOption[]> {
  if (onlyOptions) return bestMatches(await onlyOptions(client), text, (it) => [it.label, it.value]);
  if (entity.idKind === undefined) return [];

  const viewer = await viewerOf(client);
  const rows = await findRows(client, entity.idKind, text, prefersDesigns);
  const offer = async (row: Row) => {
    const id = entityOfId(row.id)?.id;
    const record = id && (await client.get(entity, id));
    if (!id || !record || !(await fits(record, viewer, id))) return undefined;
    const name = row.name ?? row.title ?? (await recordTitle(client, row.id));
    // Other fields can have only the public part of a lot.
    const lot = takesBatchNumber && isRecordOf(lots, entity.idKind, record) ? record : undefined;
    return { ...row, name, key: id, proven: record, lot };
  };

  let fitting: readonly NonNullable<Awaited<ReturnType<typeof offer>>>[] = [];
  for (const batch of batchesOf(rows, OPTIONS_MAX)) {
    const offered = await Promise.all(batch.map((it) => offer(it).catch(ignoreDenial)));
    fitting = [...fitting, ...offered.filter((it) => it !== undefined)];
    if (isWholeBatch) fitting = await oneLotPerBatch(client, fitting);
    if (fitting.length >= OPTIONS_MAX) break;
  }

  const warnings = await readWarnings(
    client.api,
    fitting.map((it) => it.id),
  );
  const steps = new Map<string, string | undefined>();
  if (takesBatchNumber) {
    for (const { id, key, lot } of fitting) {
      steps.set(id, lot && (await describeSteps(client, toId("lot", key), lot)));
    }
  }

  const optionsFor = async (row: (typeof fitting)[number]): Promise<readonly PickerOption[]> => {
    const namesakes =
      entity.idKind === "lot" && row.name ? fitting.filter((it) => it.name === row.name) : [row];
    const hasNamesakes = namesakes.length > 1;
    const isByNumber =
      hasNamesakes &&
      takesBatchNumber &&
      areInterchangeable(namesakes.flatMap(({ lot }) => lot ?? [])) &&
      namesakes.every(({ id }) => steps.get(id) === steps.get(row.id));
    if (isByNumber && row !== namesakes[0]) return [];

    const record = isWholeBatch || isByNumber ? await asWholeBatch(client, row.key, row.proven) : row.proven;
    const facts = await factsOf(client, entity.idKind ?? "", record).catch(ignoreDenial);
    const option = optionOf(row, facts ?? []);

    const ids = isByNumber ? namesakes.map(({ id }) => id) : [row.id];
    const labels = new Set(warningsOf(warnings, ids).map(({ kind }) => WARNING_LABELS[kind]));
    const detail = [...labels, steps.get(row.id), option.detail].filter(Boolean).join(" · ");
    if (isByNumber) return [{ ...option, detail, value: option.label }];

    const label = hasNamesakes ? `${option.label} (${shortIdText(row.id)})` : option.label;
    return [{ ...option, detail, label }];
  };

  const records = (await Promise.all(fitting.map(optionsFor))).flat();
  const others = (await otherOptions?.(client, text)) ?? [];
  return [...records, ...others.slice(0, OPTIONS_MAX)];
}

/** Proven. For example "Invoice for Wheel hub · 12.50 EUR · creditor mia". */
export async function recordCaption(
  client: TaskClient,
  text: string,
  control?: RecordControl,
): Promise<string | undefined> {
  const named = entityOfId(text);
  const record = named && (await client.get(named.entity, named.id).catch(ignoreDenial));
  if (!named || !record) return undefined;
  const shown = control?.isWholeBatch ? await asWholeBatch(client, named.id, record) : record;
  return [await recordTitle(client, text), ...(await factsOf(client, named.kind, shown))]
    .filter(Boolean)
    .join(" · ");
}

/** The values are names and not ids, so that the ledger proves who is meant. */
export async function participantOptions(
  client: TaskClient,
  role: Role | undefined,
  text: string,
): Promise<readonly PickerOption[]> {
  const limit = role === undefined ? OPTIONS_MAX : PARTICIPANTS_MAX;
  const { items } = await client.api.search(participants, {
    q: queryOf(text),
    statuses: ["VERIFIED"],
    sort: "name",
    limit,
  });
  return items
    .filter(({ record }) => role === undefined || hasRole(record, role, client.now()))
    .slice(0, OPTIONS_MAX)
    .flatMap(({ record: { name, country, roles } }) => {
      const words = roles.map((it) => it.role.replaceAll(/[A-Z]/g, " $&").toLowerCase());
      return name === undefined
        ? []
        : [{ value: name, label: name, detail: [...words, country].join(" · ") }];
    });
}

/** The caller's outside partners come first. The last option adds the typed name as a new one. */
export async function partnerOptions(client: TaskClient, typed: string): Promise<readonly PickerOption[]> {
  const text = typed.replace(OUTSIDE_SUFFIX, "").replace(MEMBER_SUFFIX, "").trim();
  const [list, members] = await Promise.all([
    PartnerList.read(client),
    participantOptions(client, undefined, text),
  ]);
  const isMember = (name: string) => members.some((it) => it.label.toLowerCase() === name.toLowerCase());
  const outside = (name: string, label: string) => ({
    value: isMember(name) ? name + OUTSIDE_SUFFIX : name,
    label,
    detail: "Outside the network",
  });
  const known = bestMatches(list.all, text, (it) => [it.name]).slice(0, OPTIONS_MAX);
  const isNew = text !== "" && !list.isLocked && !list.has(text) && !isMember(text);
  return [
    ...known.map((it) => outside(it.name, it.name)),
    ...members.map(({ value, label, detail }) => ({
      value: list.has(value) ? value + MEMBER_SUFFIX : value,
      label,
      detail: `Member · ${detail}`,
    })),
    ...(isNew ? [{ ...outside(text, `Add “${text}”`), value: text + OUTSIDE_SUFFIX }] : []),
  ];
}

function searchedKinds(): readonly IdKind[] {
  return Object.values(DOMAINS)
    .flatMap((it) => Object.entries(it.records ?? {}))
    .flatMap(([kind, { isSearched }]) => (isSearched ? [kind] : []));
}

/** The records of any common kind that match the text, among the caller's own and the shared ones. */
export async function searchOptions(client: TaskClient, text: string): Promise<readonly PickerOption[]> {
  const q = queryOf(text);
  if (q === undefined) return [];
  if (entityOfId(q) !== undefined) return [{ value: q, label: await withRecordNames(client, q) }];

  const query = { kinds: searchedKinds(), party: await client.me(), q, limit: CANDIDATES_MAX };
  const [part, { items, next }] = await Promise.all([
    exactPart(client, q),
    client.api.call(searchRecords, { ...query, scope: "all", sort: "name" }),
  ]);
  const isCutOff = next !== undefined && !items.some((it) => isExactName(it.name, q));
  const rows = distinctRows([...part, ...items, ...(isCutOff ? await numberedRows(client, q) : [])], q);

  // Otherwise the many units of a design would hide the design and its orders.
  const kinds = [
    ...Map.groupBy(await oneLotPerBatch(client, rows), (it) => entityOfId(it.id)?.kind).values(),
  ];
  return kinds
    .flatMap((it) => it.slice(0, Math.ceil(OPTIONS_MAX / kinds.length)))
    .map((it) => optionOf(it, []));
}

/** A batch's page lists its other lots. */
async function oneLotPerBatch<T extends Row>(client: TaskClient, rows: readonly T[]): Promise<readonly T[]> {
  const ids = rows.flatMap(({ id }) => {
    const found = entityOfId(id);
    return found?.kind === "lot" ? [toId("lot", found.id)] : [];
  });
  const keys = ids.length > 1 ? await reportedBatchesOf(client, ids) : [];
  const batches = new Map(ids.map((it, at) => [idToText("lot", it), keys[at]]));
  const groups = Map.groupBy(rows, (it) => batches.get(it.id) ?? it.id).values();
  return Array.from(groups, (all) => all.find((it) => it.status !== "EXHAUSTED") ?? must(all[0], "a row"));
}

/** The kinds of record, other than parts, that people know by a number. */
const NUMBERED_KINDS: readonly IdKind[] = ["lot", "pord", "ship"];

/** The newest record of each kind with exactly this number. A page that is sorted by name can end before it. */
async function numberedRows(client: TaskClient, q: string): Promise<readonly Row[]> {
  const found = NUMBERED_KINDS.map(async (kind) => {
    const [first] = (await client.api.call(searchNames, { kind, q })).items;
    const name = first && (await nameOf(client, kind, first.id));
    return first && isExactName(name, q) ? [{ id: first.id, name }] : [];
  });
  return (await Promise.all(found)).flat();
}

const ID_OR_PREFIX = /\b([a-z]{3,4})1(?:[02-9ac-hj-np-z]{8}|[02-9ac-hj-np-z]{38})\b/g;

async function nameOf(client: TaskClient, kind: string, text: string): Promise<string | undefined> {
  const entity = entityOfKind(kind);
  if (entity === undefined) return undefined;
  const full = entityOfId(text);
  const [only, ...others] = full ? [full] : await candidates(client, entity, text);
  if (only === undefined || others.length > 0) return undefined;
  const { id } = only;
  if (!isNamedKind(kind)) return await recordTitle(client, idToText(kindOf(entity), id));
  if (kind === "acct") return await participantName(client, toId(kind, id));
  if (kind === "unit") return (await client.get(namedUnits, toId(kind, id)))?.serial;
  const record =
    (await client.get(entity, id).catch(ignoreDenial)) ??
    (kind === "lot" ? await client.get(namedLots, toId(kind, id)) : undefined);
  return record === undefined ? undefined : await recordName(client, kind, id, record);
}

/** Replaces each id in a message with the record's proven name. An id stays if its name cannot be read. */
export async function withRecordNames(client: TaskClient, message: string): Promise<string> {
  const found = [...message.matchAll(ID_OR_PREFIX)].slice(0, OPTIONS_MAX);
  const names = await Promise.all(
    found.map(([id, kind = ""]) => nameOf(client, kind, id).catch(() => undefined)),
  );
  return message.replaceAll(ID_OR_PREFIX, (id) => names[found.findIndex(([it]) => it === id)] || id);
}
