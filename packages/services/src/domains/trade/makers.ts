/**
 * Finds makers. The index narrows and orders the candidates. Roles, certificates and reputation depend
 * on the time and on other records, so the current state decides them.
 */

import { type FoundMachine, type FoundMaker, MAKER_MACHINES_MAX, type Page } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import {
  type Bidder,
  type BidResources,
  BPS,
  bidderOf,
  hasReputation,
  hasRole,
  machines,
  meetsStandard,
  type Participant,
  participants,
  reputationOf,
} from "@touchmark/state";
import { allOf, type Condition, marks, queryEach, type Sql, textIn } from "../../indexer/database.ts";
import { storedId } from "../../indexer/ids.ts";
import { matches, patternsOf, type Tolerance } from "../../indexer/matching.ts";
import type { Present } from "../../indexer/records.ts";

/** The member states of the European Union, as ISO 3166-1 codes. */
const EU = "AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IT LT LU LV MT NL PL PT RO SE SI SK".split(" ");
/** The candidates that one request examines. A page can therefore be short and still have a `next`. */
const CANDIDATES_MAX = 250;
/** The machines, and the qualifications, that are examined for one maker. */
const RESOURCES_MAX = 500;

/** `region` is EU or a country code, in upper case. */
export function countriesOf(region: string): readonly string[] {
  return region === "EU" ? [region, ...EU] : [region];
}

type Qualification = BidResources["qualifications"][number];

/** A verified participant with the role `maker`. */
export interface Candidate {
  readonly bidder: Bidder;
  readonly participant: Participant;
  /** Its active machines that meet the conditions. */
  readonly machines: readonly Id<"mach">[];
  /** Its programmes and the certificates of that machine under a standard, which may have expired. */
  qualifications(standard: Id<"stnd">, machine: Id<"mach"> | undefined): readonly Qualification[];
}

interface CandidateQuery {
  /** Conditions on `makers k`. */
  readonly maker: readonly Condition[];
  /** Conditions on `machines m`. If there are any, a maker needs a machine that meets them. */
  readonly machine: readonly Condition[];
  /** The number of candidates that earlier pages examined. */
  readonly after: number;
  readonly limit: number;
}

export function hasTag(tag: string): Condition {
  return ["EXISTS (SELECT 1 FROM machine_tags WHERE machine = m.id AND tag = ?)", tag.toLowerCase()];
}

/** Examines makers in order of track record until `limit` of them have a result. */
export async function examineMakers<T>(
  sql: Sql,
  { state, now }: Present,
  { after, limit, ...query }: CandidateQuery,
  examine: (candidate: Candidate) => T | undefined,
): Promise<Page<T>> {
  const [ofMachine, ...machineParameters] = allOf([["m.status = 'ACTIVE'"], ...query.machine]);
  const withMachine: Condition = [
    `EXISTS (SELECT 1 FROM machines m WHERE m.owner = k.id AND ${ofMachine})`,
    ...machineParameters,
  ];
  const [ofMaker, ...parameters] = allOf([
    ...query.maker,
    ...(query.machine.length > 0 ? [withMachine] : []),
  ]);
  const rows = await sql.query(
    `SELECT k.id FROM makers k WHERE ${ofMaker} ORDER BY k.completed DESC, k.disputed, k.late, k.id LIMIT ? OFFSET ?`,
    [...parameters, CANDIDATES_MAX + 1, after],
  );
  const ids = rows.slice(0, CANDIDATES_MAX).map((it) => textIn(it, "id"));
  const budget = new ReadBudget();
  const items: T[] = [];
  let examined = 0;
  for (const text of ids) {
    if (items.length === limit || budget.isSpent) break;
    examined++;
    const id = storedId("acct", text);
    const participant = state.get(participants, id);
    if (participant?.status !== "VERIFIED" || !hasRole(participant, "maker", now)) continue;
    const resources = await readResources(sql, text, [ofMachine, ...machineParameters]);
    const result = budget.spend(() =>
      examine({ bidder: bidderOf(state, id, now), participant, ...resources }),
    );
    if (result !== undefined) items.push(result);
  }
  return { items, next: examined < rows.length ? `${after + examined}` : undefined };
}

async function readResources(
  sql: Sql,
  maker: string,
  [ofMachine, ...parameters]: Condition,
): Promise<Pick<Candidate, "machines" | "qualifications">> {
  const owned = await sql.query(
    `SELECT m.id FROM machines m WHERE m.owner = ? AND ${ofMachine} ORDER BY m.id LIMIT ${RESOURCES_MAX}`,
    [maker, ...parameters],
  );
  const ids = owned.map((it) => textIn(it, "id"));
  const select = `SELECT * FROM qualifications WHERE holder IN (?) ORDER BY holder, id LIMIT ${RESOURCES_MAX}`;
  const rows = await queryEach(sql, select, [maker, ...ids]);
  const held = Map.groupBy(rows, (it) => `${it["holder"]} ${it["standard"]}`);
  return {
    machines: ids.map((it) => storedId("mach", it)),
    qualifications: (standard, machine) =>
      [maker, ...(machine === undefined ? [] : [idToText("mach", machine)])]
        .flatMap((holder) => held.get(`${holder} ${idToText("stnd", standard)}`) ?? [])
        .map((it) => toQualification(textIn(it, "id"))),
  };
}

function toQualification(id: string): Qualification {
  return id.startsWith("prog")
    ? { kind: "programme", id: storedId("prog", id) }
    : { kind: "certificate", id: storedId("cert", id) };
}

export function resourcesOf(
  machine: Id<"mach"> | undefined,
  qualifications: readonly Qualification[],
): BidResources {
  return { machine, qualifications, kit: undefined, licence: undefined };
}

export function describeMaker({ bidder, participant: { name, country } }: Candidate) {
  const { completed, late, disputed } = reputationOf(bidder, bidder.acting, "maker");
  return { maker: bidder.acting, name, country, completed, late, disputed };
}

export function describeMachine(bidder: Bidder, id: Id<"mach">): FoundMachine {
  const { model, region, tags } = bidder.require(machines, id);
  return { id, model, region, tags };
}

export interface MakerQuery extends Pick<CandidateQuery, "after" | "limit"> {
  readonly q?: string | undefined;
  readonly process?: string | undefined;
  readonly material?: string | undefined;
  readonly region?: string | undefined;
  readonly standard?: Id<"stnd"> | undefined;
  readonly minCompleted?: number | undefined;
  readonly maxDisputedBps?: number | undefined;
}

function inRegion(name: string): Condition {
  const region = name.toUpperCase();
  if (region.includes("-")) return ["m.region = ?", region];
  const countries = countriesOf(region);
  return [`m.country IN (${marks(countries)})`, ...countries];
}

/** Typos count only if no maker has the name as it was typed. */
async function hasName(sql: Sql, typed: string): Promise<Condition> {
  const named = (tolerance: Tolerance) =>
    allOf(patternsOf(typed, tolerance).map((it) => matches(sql.dialect, "k.words", it)));
  const [where, ...parameters] = named("prefixes");
  const found = await sql.query(`SELECT 1 FROM makers k WHERE ${where} LIMIT 1`, parameters);
  return named(found.length > 0 ? "prefixes" : "typos");
}

export async function findMakers(sql: Sql, present: Present, query: MakerQuery): Promise<Page<FoundMaker>> {
  const { process, material, region, standard, minCompleted = 0, maxDisputedBps = BPS, after, limit } = query;
  const machine: Condition[] = [["m.kind = 'fabricator'"]];
  if (process !== undefined) machine.push(hasTag(`process:${process}`));
  if (material !== undefined) machine.push(hasTag(`material:${material}`));
  if (region !== undefined) machine.push(inRegion(region));
  if (standard !== undefined) {
    machine.push([
      "EXISTS (SELECT 1 FROM qualifications WHERE holder IN (m.id, m.owner) AND standard = ?)",
      idToText("stnd", standard),
    ]);
  }
  const maker: Condition[] = [["k.completed >= ?", minCompleted]];
  if (query.q !== undefined) maker.push(await hasName(sql, query.q));
  return await examineMakers(sql, present, { maker, machine, after, limit }, (candidate) => {
    const { bidder, qualifications } = candidate;
    const fits = (it: Id<"mach">) =>
      standard === undefined ||
      meetsStandard(bidder, standard, resourcesOf(it, qualifications(standard, it)));
    const fitting: Id<"mach">[] = [];
    for (const it of new ReadBudget().take(candidate.machines)) if (fits(it)) fitting.push(it);
    // Undecided disputes alone exceed every rate, so the rate counts only if the query sets one.
    const hasRecord =
      query.maxDisputedBps === undefined || hasReputation(bidder, { minCompleted, maxDisputedBps });
    if (fitting.length === 0 || !hasRecord) return undefined;
    const shown = fitting.slice(0, MAKER_MACHINES_MAX).map((it) => describeMachine(bidder, it));
    return { ...describeMaker(candidate), machines: shown };
  });
}
