import {
  ApiError,
  bestPriceResponse,
  describeEntry,
  designOffers,
  ENTITIES,
  isListed,
  type LightClient,
  type ListedEntity,
  MANIFESTS,
  pageOf,
  parseEntryKey,
  projectionKeyOf,
  publicSeals,
  publicUnits,
  recordOf,
  storeKey,
  toJson,
  verifyAuthenticity,
} from "@touchmark/client";
import type { Command } from "commander";
import { authenticityJson, authenticityLines, parseSubject } from "../common/authenticity-output.ts";
import { CliError, EXIT, usageError } from "../common/errors.ts";
import { parseId, parseInteger, subcommand, withExample } from "../common/flags.ts";
import { objectOf, type Row, rowsOf } from "../common/output.ts";
import type { Session, SessionOf } from "../common/session.ts";

/** N-126: the help text for each noun, which is the first word of a command such as `order place`. */
const NOUNS = new Map(MANIFESTS.flatMap((it) => Object.entries(it.commands)));

export function describeNoun(name: string): string {
  return NOUNS.get(name) ?? "";
}

export function addNouns(program: Command): void {
  for (const [name, description] of NOUNS) program.command(name).description(description);
}

/** Adds `show` and `list` to each noun that has no task command of that name. */
export function addReadCommands(program: Command, sessionOf: SessionOf): void {
  for (const name of NOUNS.keys()) {
    const noun = subcommand(program, name);
    const lacks = (verb: string) => !noun.commands.some((it) => it.name() === verb);
    const entity = ENTITIES.find((it) => it.noun === name);
    if (entity === undefined) continue;
    const sample = entity.idKind === undefined ? "EUR" : `${entity.idKind}1…`;
    // `participant show` is defined separately because it also accepts keys.
    if (name !== "participant" && lacks("show")) addShow(noun, { name, sample }, sessionOf);
    if (isListed(entity) && lacks("list")) addList(noun, entity, sessionOf);
    if (name === "rfq") addBestPrice(noun, sessionOf);
    if (name === "design") addShowOffer(noun, sessionOf);
  }
}

function addBestPrice(noun: Command, sessionOf: SessionOf): void {
  const command = noun
    .command("best-price <id>")
    .description("Show the lowest open bid, without the bidder")
    .action(async (id: string, _: object, self: Command) => {
      const { api, out } = sessionOf(self);
      const best = await api.bestPrice(parseId("rfq", id));
      out.record(objectOf(toJson(bestPriceResponse, best)));
      if (best.unitPrice === undefined)
        out.note("No price: there is no bid yet, bids are sealed, or bidding has closed.");
      else out.unproven("Only the RFQ's buyer can verify other participants' bids.");
    });
  withExample(command, "rfq best-price rfq1…");
}

function addShowOffer(noun: Command, sessionOf: SessionOf): void {
  const command = noun
    .command("show-offer <id>")
    .description("Show the pending offer to transfer a design")
    .action((id: string, _: object, self: Command) =>
      showEntry(
        sessionOf(self),
        id,
        storeKey(designOffers, parseId("dsgn", id)),
        `${id} has no pending offer`,
      ),
    );
  withExample(command, "design show-offer dsgn1…");
}

function addShow(
  noun: Command,
  { name, sample }: { readonly name: string; readonly sample: string },
  sessionOf: SessionOf,
): void {
  const command = noun
    .command("show <id>")
    .summary(`Show one ${name}`)
    .description("Show the current record. It is verified if a genesis is known (see --trust).")
    .action(async (id: string, _: object, self: Command) => {
      const prefix = sample.endsWith("…") ? sample.slice(0, -1) : "";
      const key = parseEntryKey(id);
      if (key === undefined || !id.startsWith(prefix))
        throw usageError(`invalid ${name} id ${id}`, `Expected a value like ${sample}.`);
      await showEntry(sessionOf(self), id, key);
    });
  withExample(command, `${name} show ${sample}`);
}

async function showEntry(
  session: Session,
  id: string,
  key: Uint8Array,
  missing = `${id} not found`,
): Promise<void> {
  const { api, out, isJson } = session;
  const light = await session.light();
  const read = async (at: Uint8Array) => {
    const entry = await (light === undefined ? api.proof(at) : light.readEntry(at));
    return { height: entry.height, record: describeEntry(at, entry.value).record, isPublicPart: at !== key };
  };
  const { height, record, isPublicPart } = await read(key).catch((error: unknown) => {
    const publicPart = isDenial(error) ? projectionKeyOf(key) : undefined;
    if (publicPart === undefined) throw error;
    return read(publicPart);
  });
  if (record === undefined)
    throw new CliError(
      "RECORD_NOT_FOUND",
      EXIT.notFound,
      missing,
      "Check the id, and that you are using the right network.",
    );
  const isProven = light !== undefined;
  const subject = parseSubject(id);
  const authenticity = subject && (await verifyAuthenticity(light, subject));
  if (isJson)
    return out.record({
      authenticity: authenticity && authenticityJson(authenticity),
      id,
      height,
      isProven,
      isPublicPart,
      record,
    });
  if (authenticity !== undefined) out.note(...authenticityLines(authenticity));
  out.record({ id });
  out.details(record);
  if (isPublicPart)
    out.note("Only the public fields are shown. A party to the record can see the rest with --as NAME.");
  out.note(
    isProven
      ? `Record verified at height ${height}.`
      : "Not verified. Pass --trust GENESIS to verify the node's response.",
  );
}

function isDenial(error: unknown): boolean {
  if (error instanceof ApiError) return error.status === 401 || error.status === 403;
  return error instanceof CliError && error.code === "SIGN_IN_REQUIRED";
}

/**
 * N-163: puts the authenticity result first in the row of a unit or seal. The proven fields replace the node's,
 * which could pair the id of a genuine unit with the serial number of a fake.
 */
async function withAuthenticity(light: LightClient | undefined, row: Row): Promise<Row> {
  const subject = parseSubject(`${row["id"]}`);
  if (subject === undefined) return row;
  const { result, unitRecord, sealRecord } = await verifyAuthenticity(light, subject);
  const proven =
    "seal" in subject
      ? sealRecord && toJson(publicSeals.value, sealRecord)
      : unitRecord && toJson(publicUnits.value, unitRecord);
  return { authenticity: result, ...row, ...objectOf(proven) };
}

interface ListOptions {
  readonly as?: string;
  readonly of?: string;
  readonly status?: string;
  readonly after?: string;
  readonly limit: string;
}

const LIMIT_MAX = 1_000;

function addList(noun: Command, entity: ListedEntity, sessionOf: SessionOf): void {
  const { noun: name, path, columns } = entity;
  const hasFilters = entity.linkIndex !== undefined;
  const command = noun
    .command("list")
    .summary(`List ${path}`)
    .description(`List ${path}, one page at a time`)
    .option("--after <next>", "Start at the next page, using the value printed with the previous page")
    .option("--limit <count>", "Page size", "50");
  if (hasFilters)
    command
      .option("--of <id>", "Only records related to this id")
      .option("--status <status>", "Only records with this status");
  command.action(async ({ limit, as: _, ...query }: ListOptions, self: Command) => {
    const session = sessionOf(self);
    const { api, out, isJson } = session;
    const count = parseInteger("--limit", limit, 1, LIMIT_MAX);
    const page = toJson(pageOf(recordOf(entity)), await api.list(entity, { ...query, limit: count }));
    const hasAuthenticity = name === "unit" || name === "seal";
    const light = hasAuthenticity ? await session.light() : undefined;
    const rows: Row[] = [];
    for (const { id, record } of rowsOf(page))
      rows.push(await withAuthenticity(light, { id, ...objectOf(record) }));
    const { next } = objectOf(page);
    out.list([...(hasAuthenticity ? ["authenticity"] : []), "id", ...columns], rows, `No ${path} found.`);
    if (light !== undefined)
      out.note(
        "Only the authenticity and the public fields are verified. `touchmark unit verify ID` gives the reasons.",
      );
    else out.unproven(`\`touchmark ${name} show ID\` verifies a record.`);
    if (typeof next !== "string") return;
    if (isJson) out.record({ next });
    else out.note(`More results are available: --after ${next}`);
  });
  withExample(command, `${name} list${hasFilters ? " --of acct1…" : ""}`);
}
