import { zip } from "./zip.ts";

const STYLES = `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="00000"/><numFmt numFmtId="165" formatCode="0.0\\ &quot;yd&quot;"/><numFmt numFmtId="166" formatCode="0 &quot;fl oz&quot;_)"/></numFmts>
<cellXfs><xf numFmtId="0"/><xf numFmtId="14"/><xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="166"/></cellXfs></styleSheet>`;
const STRINGS = "<sst><si><r><t>Pa</t></r><r><t>rt</t></r><rPh><t>x</t></rPh></si><si><t>Qty</t></si></sst>";

export const STOCK_SHEET = `<row r="2"><c t="s"><v>0</v></c><c t="s"><v>1</v></c><c r="D2" t="inlineStr"><is><t>Expiry</t></is></c></row>
<row><c s="2"><v>42</v></c><c><f>1+2</f><v>1.1250000000000002</v></c><c r="D3" s="1"><v>46419</v></c></row>
<row><c t="str"><v>007</v></c><c s="3"><v>2.5E-2</v></c></row>`;

function archiveOf(strings: string, sheets: readonly string[]): Uint8Array {
  const each = (textOf: (at: number) => string) => sheets.map((_, at) => textOf(at)).join("");
  const shared = ["styles", "sharedStrings"]
    .map((it) => `<Relationship Id="${it}" Type="t/${it}" Target="${it}.xml"/>`)
    .join("");
  return zip([
    {
      name: "xl/workbook.xml",
      content: `<workbook xmlns:r="r">${each((at) => `<sheet name="S${at}" r:id="r${at}"/>`)}</workbook>`,
    },
    {
      name: "xl/_rels/workbook.xml.rels",
      content: `<Relationships>${shared}${each((at) => `<Relationship Id="r${at}" Target="/xl/${at}.xml"/>`)}</Relationships>`,
    },
    { name: "xl/styles.xml", content: STYLES },
    { name: "xl/sharedStrings.xml", content: strings },
    ...sheets.map((rows, at) => ({ name: `xl/${at}.xml`, content: `<worksheet>${rows}</worksheet>` })),
  ]);
}

/** Each argument has the rows of one sheet. */
export function workbook(...sheets: readonly string[]): Uint8Array {
  return archiveOf(STRINGS, sheets);
}

/** Equal cells share one string, as in Excel, so a small file can hold much text. */
export function sharedTextWorkbook(rows: readonly (readonly string[])[]): Uint8Array {
  const positions = new Map([...new Set(rows.flat())].map((text, at) => [text, at]));
  const strings = [...positions.keys()].map((it) => `<si><t>${it}</t></si>`);
  const cellOf = (text: string) => `<c t="s"><v>${positions.get(text)}</v></c>`;
  const sheet = rows.map((cells) => `<row>${cells.map(cellOf).join("")}</row>`);
  return archiveOf(`<sst>${strings.join("")}</sst>`, [sheet.join("")]);
}
