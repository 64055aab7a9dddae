/** Prints findings and coverage as Markdown. */
import { DAY } from "@touchmark/core";
import { catalog } from "@touchmark/state";
import { KINDS } from "./attacker.ts";
import type { Deal } from "./deal.ts";
import { type Move, replay } from "./episode.ts";
import { DOCUMENT, NETWORK } from "./network.ts";
import { type Finding, kindsOf, type Search } from "./search.ts";
import { isFields, sum, textsIn } from "./values.ts";
import type { Step } from "./world.ts";

const OMITTED = ["kind", "siblings", "signature", "reason", "currency", "seed", "root", "key", "limits"];
const NEW_GOODS_SHOWN_MAX = 4;

function show(value: unknown): string {
  if (typeof value === "bigint")
    return value > NETWORK.world.now / 2n ? `day ${(value - NETWORK.world.now) / DAY}` : `${value / DAY}d`;
  if (Array.isArray(value)) return `[${value.map(show).join(", ")}]`;
  if (!isFields(value)) return String(value);
  const fields = Object.entries(value).filter(
    ([name, it]) => it !== undefined && it !== false && it !== DOCUMENT && !OMITTED.includes(name),
  );
  return `{${[value["kind"] ?? [], ...fields.map(([name, it]) => `${name}=${show(it)}`)].flat().join(" ")}}`;
}

function namesOf({ world, product }: Deal): ReadonlyMap<unknown, string> {
  const numbered = catalog.entities.flatMap((it) =>
    world.view.state.all(it).map(([id], index) => [id, `${it.idKind}${index + 1}`] as const),
  );
  return new Map<unknown, string>([
    ...numbered,
    [product, "product"],
    ...[...NETWORK.workshops].map(([company, it]) => [it.part, `partOf${company}`] as const),
  ]);
}

function lineOf({ request, accepted, before, after }: Step, moves: readonly Move[]): string[] {
  if (request === undefined)
    return after.now - before.now >= DAY ? [`  ${show(after.now - before.now)} pass`] : [];
  const move = moves.find((it) => it.label === request.label);
  if (move === undefined && accepted.length === 0) return [];
  if (move === undefined && request.isMove) return [];
  const created = [...after.goods.values()]
    .filter((it) => !before.goods.has(it.id))
    .slice(0, NEW_GOODS_SHOWN_MAX);
  const result =
    created.length === 0 ? "" : ` -> ${created.map((it) => `${it.id} (${it.quantity})`).join(", ")}`;
  if (move === undefined) {
    const subjects = [...textsIn(accepted)].filter(
      (it) => after.goods.has(it) || it === "PASS" || it === "FAIL",
    );
    return [`  ${request.by}: ${[accepted[0]?.kind, ...subjects].join(" ")}${result}`];
  }
  const signer = request.for === undefined ? request.by : `${request.by} for ${request.for}`;
  const notes = `${move.times > 1 ? ` (sent up to ${move.times} times)` : ""}${accepted.length === 0 ? " (refused)" : ""}${move.pause === 0n ? " (no pause)" : ""}`;
  return [`! ${signer}: ${request.ops.map((it) => show(it).slice(1, -1)).join(" AND ")}${result}${notes}`];
}

/** Hostile moves start with an exclamation mark. */
export function describeFinding({ scenario, moves, failure, seed, episode }: Finding): string {
  const deal = replay(scenario, moves);
  const names = namesOf(deal);
  return [
    `### Guarantee ${failure.guarantee}: ${failure.outcome} [${kindsOf(moves).join(", ")}]`,
    `Seed ${seed}, episode ${episode}: ${show(scenario)}`,
    "```",
    ...deal.world.steps.flatMap((it) => lineOf(it, moves)),
    `=> ${failure.isLate ? "two years later: " : ""}${failure.details}`,
    "```\n",
  ]
    .join("\n")
    .replaceAll(/0x[0-9a-f]+/g, (id) => names.get(id) ?? id.slice(0, 8));
}

export function describeSearch({ episodes, moves, findings, coverage }: Search, listsPairs: boolean): string {
  const missed = KINDS.filter((it) => !coverage.operations.has(it));
  const pairs = [...coverage.pairs].map(
    ([first, followers]) => `- ${first}, then: ${[...followers].toSorted().join(" ")}`,
  );
  return [
    ...(listsPairs ? pairs.toSorted() : []),
    `${episodes} episodes, ${moves} hostile moves, ${findings.size} findings.`,
    `${sum([...coverage.pairs.values()], (it) => it.size)} ordered pairs of ${pairs.length} operations succeeded on the same goods.`,
    `${KINDS.length - missed.length} of ${KINDS.length} operations succeeded. The others: ${missed.join(" ")}`,
  ].join("\n");
}
