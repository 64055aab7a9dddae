/** Tables and pages for reports. The output loads no scripts, fonts or images. */

const STYLE = `
body { font: 15px/1.5 system-ui, sans-serif; margin: 24px auto; padding: 0 16px; max-width: 960px; color: #222 }
h1 { font-size: 22px } h2 { font-size: 17px; margin: 32px 0 4px } p { color: #555; margin: 4px 0 12px } svg { max-width: 100%; height: auto }
table { border-collapse: collapse; width: 100%; margin-bottom: 16px; font-variant-numeric: tabular-nums }
td, th { padding: 3px 8px; border-bottom: 1px solid #ddd; text-align: right } td:first-child, th:first-child { text-align: left }
`;

export function escapeHtml(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}

/** Whole numbers keep all their digits. Other numbers have about four. */
export function formatNumber(value: number): string {
  const digits = value >= 1_000 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 4 };
  return value.toLocaleString("en", digits);
}

/** An empty string without rows. */
export function htmlTable(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const rowOf = (tag: string, cells: readonly (string | number)[]) =>
    `<tr>${cells.map((it) => `<${tag}>${typeof it === "number" ? formatNumber(it) : escapeHtml(it)}</${tag}>`).join("")}</tr>`;
  if (rows.length === 0) return "";
  return `<table>${[rowOf("th", head), ...rows.map((it) => rowOf("td", it))].join("\n")}</table>`;
}

/** `parts` are HTML, and `style` is CSS that only this page needs. */
export function htmlPage(title: string, parts: readonly string[], style = ""): string {
  return `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${escapeHtml(title)}</title><style>${STYLE}${style}</style>
<h1>${escapeHtml(title)}</h1>
${parts.join("\n")}</html>
`;
}
