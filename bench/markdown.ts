/** Numbers have three significant digits, or all their digits from 1,000. */
export function cellOf(value: string | number): string {
  if (typeof value === "string") return value;
  return value.toLocaleString(
    "en",
    value >= 1_000 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 },
  );
}

export function markdownTable(
  head: readonly string[],
  rows: readonly (readonly (string | number)[])[],
): string {
  const lineOf = (cells: readonly (string | number)[]) => `| ${cells.map(cellOf).join(" | ")} |`;
  return [lineOf(head), `|${"---|".repeat(head.length)}`, ...rows.map(lineOf)].join("\n");
}
