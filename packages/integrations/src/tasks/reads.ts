/** Renders the ledger's entities, and the node's lists for one company, as endpoints. */
import {
  BYTES_TYPE,
  choiceParameter,
  type Endpoint,
  type JsonResponse,
  listRecords,
  type Parameters,
  pascalCase,
  recordOf,
  requiredText,
  searchLimit,
  textParameter,
} from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { entityOfKind } from "@touchmark/client/text";
import {
  fromJson,
  type Id,
  type IdKind,
  idToText,
  isRejection,
  optional,
  propertiesOf,
  toId,
  toJson,
  tuple,
} from "@touchmark/core";
import { DOMAINS, type DomainName } from "@touchmark/importer/internal/catalog";
import {
  catalog,
  choice,
  designVersions,
  type Entity,
  hasColumns,
  isLinked,
  type Keyspace,
  partSchema,
  purchaseOrders,
} from "@touchmark/state";
import { participantName, recordName, resolveVersion, TaskClient } from "@touchmark/tasks/internal";
import { revealPrices } from "@touchmark/tasks/internal/purchasing";
import {
  type EntityList,
  needsSearch,
  type RecordFilter,
  rolesOf,
  searchPage,
  statusesOf,
} from "@touchmark/tasks/internal/reads";
import { resolveAnyReference, resolveReference } from "@touchmark/tasks/internal/views";
import { printLabels } from "@touchmark/tasks/labels";
import type { FilePool } from "./file-parsers.ts";
import { arrayOf, BYTES, LINE, type Operation, operation, scopesOf, TEXT } from "./operation.ts";
import { outputOf } from "./output.ts";

/** A domain needs a declaration only for reads other than those of its entities. */
export interface Domain {
  readonly name: DomainName;
  reads(): readonly Operation[];
}

const NAMED_ID = /(?<=")(?:acct|lot|pord|ship|unit)1[a-z0-9]+(?=")/g;
const NAMES_MAX = 100;
const NAMES = {
  type: "object",
  additionalProperties: TEXT,
  description: `The names, batch numbers and references of up to ${NAMES_MAX} ids in the record.`,
};

const LOCKED_FILES = {
  ...arrayOf(TEXT),
  description: "The documents of hidden prices that the server cannot open. file/download requests a key.",
};

export function reading(domain: string, path: string, id: string, summary: string) {
  return {
    method: "GET",
    path: `/v1/${path}`,
    id,
    tag: domain,
    summary,
    scopes: scopesOf(domain, "read"),
  } as const;
}

function hasIds(entity: Entity): entity is Entity<Id<IdKind>> {
  return entity.idKind !== undefined;
}

async function resolveKey(client: TaskClient, entity: Entity, reference: string): Promise<unknown> {
  const kind = entity.idKind;
  return kind ? await resolveReference(client, kind, reference) : (await client.currency(reference)).code;
}

async function lookUpName(client: TaskClient, text: string): Promise<string | undefined> {
  // In Bech32m, a "1" separates the prefix, which names the kind, from the data.
  const kind = text.slice(0, text.indexOf("1"));
  const entity = entityOfKind(kind);
  const id = entity && hasIds(entity) ? fromJson(entity.key, text) : undefined;
  if (entity === undefined || id === undefined || isRejection(id)) return undefined;

  if (kind === "acct") return await participantName(client, toId("acct", id));
  // A lot of another company is private, but its batch number can still be readable.
  return await recordName(client, kind, id, await client.get(entity, id).catch(ignoreDenial));
}

async function readRecord(client: TaskClient, entity: Entity, id: unknown) {
  if (entity.idKind !== "pord" || !(id instanceof Uint8Array)) {
    return { record: await client.require(entity, id) };
  }
  // Concurrent reads must not share an entry of the spool on disk.
  const reader = new TaskClient({ ...client.options, spool: undefined, localKey: undefined });
  const order = await client.require(purchaseOrders, toId("pord", id));
  const { record, lockedFiles } = await revealPrices(reader, order);
  return { record, lockedFiles: lockedFiles.map((it) => idToText("file", it)) };
}

/** The other fields of a version, such as its royalties, apply only to designs. */
const PART = tuple({
  id: designVersions.key,
  record: tuple({
    part: optional(partSchema),
    previous: optional(designVersions.key),
    status: choice(statusesOf(designVersions)),
  }),
});

function recordOperation(domain: string, entity: Entity): Operation {
  const name = pascalCase(entity.noun);
  const item = recordOf(entity);
  const { schema, write } = outputOf(entity.noun === "part" ? PART.shape : item.shape, `${name}Response`);
  const added = { names: NAMES, ...(entity.idKind === "pord" && { lockedFiles: LOCKED_FILES }) };
  return operation({
    ...reading(domain, `records/${entity.path}/{reference}`, `get${name}`, `Get one ${entity.noun}`),
    description: "The record is verified against the validators' signatures.",
    query: {},
    response: { ...schema, properties: { ...propertiesOf(schema["properties"]), ...added } },
    async handle({ client, param }) {
      const id = await resolveKey(client, entity, param("reference"));
      const { record, lockedFiles } = await readRecord(client, entity, id);
      const json = toJson(item, { id, record });
      const names: Record<string, string | undefined> = {};
      for (const idText of [...new Set(JSON.stringify(json).match(NAMED_ID))].slice(0, NAMES_MAX)) {
        names[idText] = await lookUpName(client, idText).catch(ignoreDenial);
      }
      return { ...propertiesOf(await write(json, { client, reads: new Map() })), names, lockedFiles };
    },
  });
}

type ListEndpoint<T> = Endpoint<
  Parameters,
  Parameters,
  undefined,
  JsonResponse<{ readonly items: readonly T[] }>
>;

interface List<T> {
  /** The parameters of the node's endpoint that the caller cannot set. */
  readonly omit?: readonly string[];
  /** Replaces parameters of the node's endpoint with stricter ones. */
  readonly stricter?: Parameters;
  /** The parameter that receives the company's id. */
  readonly company?: string;
  /** Returns the parameters in which it has replaced the company's own numbers. */
  resolve?(client: TaskClient, query: URLSearchParams): Promise<Readonly<Record<string, unknown>>>;
  /** Reads a page from another endpoint, if the filter needs that. */
  search?(client: TaskClient, filter: RecordFilter): Promise<{ readonly items: readonly T[] }> | undefined;
  /** Replaces the node's items with proven ones. */
  prove?(client: TaskClient, items: readonly T[]): Promise<readonly T[]>;
}

export function listOperation<T>(
  route: ReturnType<typeof reading>,
  title: string,
  endpoint: ListEndpoint<T>,
  { omit = [], stricter, company, search, prove, resolve }: List<T> = {},
): Operation {
  const { schema, write } = outputOf(endpoint.response.schema.shape, `${title}Page`);
  const { after, limit, part, ...filters } = endpoint.query ?? {};
  return operation<Parameters>({
    ...route,
    description: prove
      ? "Each record is verified, but the node could leave some out."
      : "The list is not verified.",
    query: {
      ...(part && { part: textParameter("Only this part, by number or id.", LINE) }),
      ...Object.fromEntries(
        Object.entries({ ...filters, ...stricter }).filter(([it]) => it !== company && !omit.includes(it)),
      ),
      ...(limit && { limit: searchLimit }),
      ...(after && {
        cursor: after.schema["type"] === "integer" ? { ...after, schema: { type: "string" } } : after,
      }),
    },
    response: schema,
    async handle(call, { cursor: _, part: number, ...query }) {
      const { client } = call;
      const cursor = call.query.get("cursor") ?? undefined;
      const page =
        (await search?.(client, { ...query, after: cursor, limit: Number(query["limit"]) })) ??
        (await client.api.call(endpoint, {
          ...query,
          ...(company && { [company]: await client.me() }),
          after: cursor,
          part: number && (await resolveVersion(client, `${number}`)).id,
          ...(await resolve?.(client, call.query)),
        }));
      const items = (await prove?.(client, page.items)) ?? page.items;
      return await write(toJson(endpoint.response.schema, { ...page, items }), { client, reads: new Map() });
    },
  });
}

export function provenIn<K, V>(space: Keyspace<K, V>) {
  return async <T extends { readonly id: K; readonly record: V }>(
    client: TaskClient,
    items: readonly T[],
  ) => {
    const records = await client.getMany(
      space,
      items.map((it) => it.id),
    );
    return items.flatMap((it, at) => (records[at] === undefined ? [] : [{ ...it, record: records[at] }]));
  };
}

function statusFilter(entity: Entity): Parameters {
  const names = statusesOf(entity);
  if (names.length === 0) return {};
  return { status: textParameter(`One of: ${names.join(", ")}.`, new RegExp(`^(?:${names.join("|")})$`)) };
}

function unsupportedFilters(entity: Entity): string[] {
  return [
    ...(isLinked(entity) ? [] : ["of"]),
    ...(statusesOf(entity).length > 0 ? [] : ["status"]),
    ...(entity.idKind === undefined ? ["since", "until"] : []),
  ];
}

function entityOperations(entity: Entity, declared: readonly EntityList[]): readonly Operation[] {
  const { path, noun } = entity;
  // The entities of custom modules need `tasks:read`.
  const domain = Object.values(DOMAINS).find((it) => it.entities?.includes(path))?.name ?? "tasks";
  const route = reading(domain, `records/${path}`, `list${pascalCase(path)}`, `List ${path}`);

  const roles = rolesOf(declared.find((it) => it.entity.path === path));
  const role = textParameter(
    `The company's role: ${roles.join(", ")}.`,
    new RegExp(`^(?:${roles.join("|")})$`),
  );
  const options = {
    omit: unsupportedFilters(entity),
    async resolve(client: TaskClient, query: URLSearchParams) {
      const of = query.get("of");
      return of ? { of: await resolveAnyReference(client, of) } : {};
    },
    stricter: {
      of: textParameter("Only records related to this one: a name, one of your numbers, or an id.", LINE),
      ...statusFilter(entity),
      ...(roles.length > 0 && { role }),
    },
    search: (client: TaskClient, filter: RecordFilter) =>
      needsSearch(entity, filter) ? searchPage(client, entity, filter) : undefined,
    prove: provenIn(entity),
  };

  const lists = hasColumns(entity)
    ? [listOperation(route, pascalCase(noun), listRecords(entity), options)]
    : [];
  // The ledger stores a part as a version.
  const parts =
    entity.idKind === "vers" ? [recordOperation(domain, { ...entity, noun: "part", path: "parts" })] : [];
  return [recordOperation(domain, entity), ...parts, ...lists];
}

export function companyList<T>(
  domain: string,
  path: string,
  name: string,
  endpoint: ListEndpoint<T>,
  options?: List<T>,
): Operation {
  const title = pascalCase(name);
  const route = reading(domain, path, `list${title}`, `List the company's ${name}`);
  return listOperation(route, title, endpoint, options);
}

/** Drawing barcodes blocks the server's other requests. */
const LABELS_MAX = 500;

/** Labels link to the passports at `url`. */
export function labelsOperation(url: string, pool: FilePool): Operation {
  return operation({
    ...reading("labels", "labels", "getLabels", "Download labels to print"),
    query: {
      goods: requiredText("A batch number, a lot, a unit or a shipment.", LINE),
      serials: textParameter("Only this piece, or a range such as SN-001..SN-500.", LINE),
      format: choiceParameter("pdf for A4 sheets, or zpl for a label printer.", ["pdf", "zpl"], "pdf"),
      barcode: choiceParameter("qr or datamatrix.", ["qr", "datamatrix"], "qr"),
      dpi: choiceParameter("The ZPL printer's resolution: 203, 300 or 600.", ["203", "300", "600"], "203"),
    },
    response: BYTES,
    async handle({ client, reply }, { goods, serials, dpi, ...rest }, caller) {
      const request = { ...rest, url, goods: [goods], serials: serials ? [serials] : [], dpi: Number(dpi) };
      const { bytes } = await printLabels(client, request, LABELS_MAX, (labels) =>
        pool.run(caller.name, "labelsToPdf", labels),
      );
      reply.type(BYTES_TYPE).header("content-disposition", `attachment; filename=labels.${rest.format}`);
      return bytes;
    },
  });
}

export function readOperations(
  domains: readonly Domain[],
  lists: readonly EntityList[],
): readonly Operation[] {
  return [
    ...catalog.entities.flatMap((it) => entityOperations(it, lists)),
    ...domains.flatMap((it) => it.reads()),
  ];
}
