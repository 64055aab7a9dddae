/** Finds tasks and pages by the words that people know from other systems. */
import type { AnyTask } from "../runtime/task-runner.ts";
import { COMMON_TASKS } from "./common-tasks.ts";
import { bestMatches, wordsOf } from "./matching.ts";

/** By the words of a title, what people say instead. A word in several lists finds the earlier title first. */
const EVERYDAY_WORDS: Readonly<Record<string, readonly string[]>> = {
  bill: ["bom", "bill of material", "recipe", "parts list"],
  "confirm purchase order": ["sales order", "customer order"],
  despatch: ["ship", "shipping", "dispatch", "deliver", "delivery note", "goods out", "sell", "sales order"],
  "purchase order": ["po", "buy", "sales order", "customer order"],
  receive: ["goods in", "goods receipt", "grn", "receiving", "book in"],
  return: ["rma", "send back"],
  "record batch": ["make", "produce", "manufacture", "build", "work order", "production order"],
  "count stock": ["stocktake", "stock take", "cycle count", "adjust", "adjustment"],
  stock: ["inventory"],
  "write off": ["scrap", "waste"],
  correct: ["fix", "mistake", "edit"],
  reverse: ["undo", "void", "mistake"],
  quarantine: ["hold", "ncr"],
  inspect: ["qc", "qa"],
  part: ["sku", "item", "article"],
  partner: ["supplier", "vendor", "customer", "subcontractor"],
  import: ["csv", "excel", "spreadsheet", "upload"],
  staff: ["user", "employee", "colleague"],
  dispute: ["complaint", "problem"],
  quote: ["rfq", "tender"],
};

/** The query with an everyday word, or its plural, replaced by the words of a title. */
function meaningsOf(query: string): readonly string[] {
  const text = wordsOf(query).join(" ");
  return Object.entries(EVERYDAY_WORDS).flatMap(([meaning, words]) => {
    const pattern = new RegExp(`\\b(?:${words.join("|")})s?\\b`);
    return pattern.test(text) ? [text.replace(pattern, meaning)] : [];
  });
}

/** Like `bestMatches`. The first text is the title, and a title with what the words mean comes first. */
export function findByWords<T>(
  items: readonly T[],
  query: string,
  textsOf: (item: T) => readonly string[],
): readonly T[] {
  const meaning = (select: (item: T) => readonly string[]) =>
    meaningsOf(query).flatMap((it) => bestMatches(items, it, select, { acceptsTypos: false }));
  const byTitle = meaning((it) => textsOf(it).slice(0, 1));
  const acceptsTypos = meaningsOf(query).length === 0;
  return [
    ...new Set([...byTitle, ...bestMatches(items, query, textsOf, { acceptsTypos }), ...meaning(textsOf)]),
  ];
}

/** Among equal matches, the common tasks come first. */
export function findTasks(tasks: readonly AnyTask[], query: string): readonly AnyTask[] {
  const common = COMMON_TASKS.flatMap((it) => it.tasks).flatMap((name) =>
    tasks.filter((it) => it.name === name),
  );
  return findByWords([...new Set([...common, ...tasks])], query, (it) => [it.title, it.name, it.summary]);
}
