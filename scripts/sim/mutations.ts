/** Lists the one-line changes that `pnpm sim mutate` can apply to a source file. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type ESTree, parseSync, Visitor } from "rolldown/utils";
import { CONSENSUS_SOURCE, type Mutant } from "./mutant.ts";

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

/** Removing these calls changes no behaviour of a correct replica. */
const WITHOUT_EFFECT = /^assert|\.observe\(/;

export function mutantsOf(file: string): readonly Mutant[] {
  const source = readFileSync(join(CONSENSUS_SOURCE, file), "utf8");
  const mutants: Mutant[] = [];
  const assertions: ESTree.Span[] = [];
  const textOf = ({ start, end }: ESTree.Span) => source.slice(start, end);
  const add = (node: ESTree.Span, replacement: string) => {
    const [original, line] = [textOf(node), source.slice(0, node.start).split("\n").length];
    if (!original.includes("\n")) mutants.push({ file, line, start: node.start, original, replacement });
  };
  const visitor = new Visitor({
    BinaryExpression(node) {
      const { left, operator, right } = node;
      const between = source.slice(left.end, right.start);
      for (const it of OTHER_OPERATORS[operator] ?? [])
        add(
          node,
          source.slice(node.start, left.end) +
            between.replace(operator, it) +
            source.slice(right.start, node.end),
        );
      if ((operator === "+" || operator === "-") && textOf(right) === "1") add(node, textOf(left));
    },
    LogicalExpression(node) {
      if (node.operator !== "??") for (const it of [node.left, node.right]) add(node, `(${textOf(it)})`);
    },
    IfStatement: ({ test }) => add(test, "false"),
    Literal(node) {
      if (typeof node.value === "boolean") add(node, `${!node.value}`);
    },
    AssignmentExpression(node) {
      if (node.operator === "=" && node.left.type === "MemberExpression")
        add(node, `${textOf(node.left)} ??= ${textOf(node.right)}`);
    },
    CallExpression(node) {
      const [first] = node.arguments;
      if (textOf(node.callee) === "assert") assertions.push(node);
      if (textOf(node.callee) === "equalBytes" && first !== undefined)
        add(node, `equalBytes(${textOf(first)}, ${textOf(first)})`);
    },
    ExpressionStatement(node) {
      if (!WITHOUT_EFFECT.test(textOf(node))) add(node, ";");
    },
  });
  visitor.visit(parseSync(file, source).program);
  // A changed assertion is not a bug in the protocol.
  return mutants.filter(({ start }) => !assertions.some((it) => it.start <= start && start < it.end));
}

/** The mutant that replaces `original`, which must occur exactly once in the file. */
export function mutantAt(file: string, original: string, replacement: string): Mutant | undefined {
  const source = readFileSync(join(CONSENSUS_SOURCE, file), "utf8");
  const start = source.indexOf(original);
  if (start < 0 || source.includes(original, start + 1)) return undefined;
  return { file, line: source.slice(0, start).split("\n").length, start, original, replacement };
}
