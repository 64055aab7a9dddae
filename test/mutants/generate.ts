import { type ESTree, parseSync, Visitor } from "rolldown/utils";

/** The replacement of one expression. */
export interface Mutant extends ESTree.Span {
  /** `FILE:LINE:N` for the Nth mutant of that line. */
  readonly id: string;
  readonly file: string;
  readonly original: string;
  /** A boolean replaces the value of a condition, which is still evaluated. */
  readonly replacement: string | boolean;
}

const OTHER_OPERATORS: Readonly<Record<string, readonly string[]>> = {
  "<": ["<=", ">"],
  "<=": ["<", ">="],
  ">": [">=", "<"],
  ">=": [">", "<="],
  "===": ["!=="],
  "!==": ["==="],
  "+": ["-"],
  "-": ["+"],
};

/** A change to an assertion or to telemetry is not a bug in the protocol. */
const IGNORED_CALLS = /^assert|\.observe$/;

export function mutantsOf(file: string, source: string): readonly Mutant[] {
  const changes: [ESTree.Span, Mutant["replacement"]][] = [];
  const ignored: ESTree.Span[] = [];
  // Other code runs only while the module loads, before any mutant is active.
  const callable: ESTree.Span[] = [];
  const textOf = ({ start, end }: ESTree.Span) => source.slice(start, end);
  new Visitor({
    BinaryExpression(node) {
      const [left, right] = [textOf(node.left), textOf(node.right)];
      for (const it of OTHER_OPERATORS[node.operator] ?? []) changes.push([node, `${left} ${it} ${right}`]);
      if (["+", "-"].includes(node.operator) && right === "1") changes.push([node, left]);
    },
    LogicalExpression({ left, operator, right }) {
      if (operator !== "??") for (const it of [left, right]) changes.push([it, operator === "&&"]);
    },
    IfStatement: ({ test }) => changes.push([test, false]),
    ConditionalExpression: ({ test }) => changes.push([test, false], [test, true]),
    Literal(node) {
      if (typeof node.value === "boolean") changes.push([node, !node.value]);
    },
    AssignmentExpression(node) {
      if (node.operator === "=" && node.left.type === "MemberExpression")
        changes.push([node, `${textOf(node.left)} ??= ${textOf(node.right)}`]);
    },
    CallExpression(node) {
      if (IGNORED_CALLS.test(textOf(node.callee))) ignored.push(node);
      if (textOf(node.callee) === "equalBytes") changes.push([node, true]);
    },
    ExpressionStatement: ({ expression }) => changes.push([expression, "undefined"]),
    TSLiteralType: (node) => ignored.push(node),
    ClassBody: (node) => callable.push(node),
    BlockStatement: (node) => callable.push(node),
    ArrowFunctionExpression: ({ body }) => callable.push(body),
  }).visit(parseSync(file, source).program);

  const mutants = new Map<string, Mutant>();
  const countOfLine = new Map<number, number>();
  for (const [{ start, end }, replacement] of changes) {
    const encloses = (it: ESTree.Span) => it.start <= start && end <= it.end;
    const key = `${start} ${end} ${replacement}`;
    if (ignored.some(encloses) || !callable.some(encloses) || mutants.has(key)) continue;
    const line = source.slice(0, start).split("\n").length;
    const count = (countOfLine.get(line) ?? 0) + 1;
    countOfLine.set(line, count);
    const original = source.slice(start, end);
    mutants.set(key, { id: `${file}:${line}:${count}`, file, start, end, original, replacement });
  }
  return [...mutants.values()];
}

export function describeMutant({ id, original, replacement }: Mutant): string {
  return `${id}  ${`${original} => ${replacement}`.replaceAll(/\s+/g, " ")}`;
}
