/** Named parameters for SQL statements. The drivers still receive only `?`. */
import type { Row, Sql, SqlValue } from "./sql.ts";

/** SQL text with the value of each `?` in it, in order. */
export type SqlFragment = readonly [sql: string, ...parameters: SqlValue[]];
/** A value becomes one parameter. A fragment becomes part of the statement, with its own parameters. */
export type NamedValues = Readonly<Record<string, SqlValue | SqlFragment>>;

interface NameUse {
  /** The text since the previous use. */
  readonly before: string;
  readonly name: string;
}

interface ParsedStatement {
  readonly uses: readonly NameUse[];
  /** The text after the last use. */
  readonly end: string;
  readonly names: ReadonlySet<string>;
}

/** Quoted text, comments and casts match as a whole, so that a colon inside them starts no name. */
const TOKEN = /'[^']*'|"[^"]*"|--.*|\/\*[\s\S]*?\*\/|::|\?|:(?<name>[A-Za-z]\w*)/g;
/** Callers pass their variable parts as fragments, so there are far fewer statements than this. */
const CACHED_STATEMENTS_MAX = 256;

const parsedStatements = new Map<string, ParsedStatement>();

function parse(statement: string): ParsedStatement {
  const uses: NameUse[] = [];
  let start = 0;
  for (const { 0: token, index, groups } of statement.matchAll(TOKEN)) {
    if (token === "?") throw new Error(`Replace ? with a named parameter in: ${statement}`);
    const name = groups?.["name"];
    if (name === undefined) continue;

    uses.push({ before: statement.slice(start, index), name });
    start = index + token.length;
  }
  return { uses, end: statement.slice(start), names: new Set(uses.map((it) => it.name)) };
}

function parseOnce(statement: string): ParsedStatement {
  const cached = parsedStatements.get(statement);
  if (cached !== undefined) return cached;

  const parsed = parse(statement);
  if (parsedStatements.size === CACHED_STATEMENTS_MAX) parsedStatements.clear();
  parsedStatements.set(statement, parsed);
  return parsed;
}

function isFragment(value: SqlValue | SqlFragment): value is SqlFragment {
  return Array.isArray(value);
}

/** Replaces each `:name`, which may occur several times. Throws if a name has no value, or a value is unused. */
export function bindNamed(statement: string, values: NamedValues): SqlFragment {
  const { uses, end, names } = parseOnce(statement);
  const unused = Object.keys(values).find((it) => !names.has(it));
  if (unused !== undefined) throw new Error(`The parameter :${unused} is not used in: ${statement}`);

  let text = "";
  const parameters: SqlValue[] = [];
  for (const { before, name } of uses) {
    if (!Object.hasOwn(values, name)) throw new Error(`The parameter :${name} has no value in: ${statement}`);
    const value = values[name];
    const [sql, ...inner]: SqlFragment = isFragment(value) ? value : ["?", value];
    text += before + sql;
    parameters.push(...inner);
  }
  return [text + end, ...parameters];
}

/** Runs a statement with named parameters. See `bindNamed`. */
export async function queryNamed(
  sql: Pick<Sql, "query">,
  statement: string,
  values: NamedValues,
): Promise<readonly Row[]> {
  const [text, ...parameters] = bindNamed(statement, values);
  return await sql.query(text, parameters);
}
