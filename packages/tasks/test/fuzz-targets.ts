import { parseMeasurement } from "@touchmark/client/text";
import { toId } from "@touchmark/core";
import { PIECES_MAX, ssccOf, toPositions } from "@touchmark/state";
import { numbered, parser, type Target } from "../../../test/support/fuzz/target.ts";
import { parseEmail } from "../src/domains/identity/registrar-api.ts";
import { findPayInReferences, payInReference } from "../src/domains/payments/bank-protocol.ts";
import { expandSerials, parseSerialLines } from "../src/domains/production/serials.ts";
import { differencesOf } from "../src/domains/purchasing/differences.ts";
import { type Goods, packByRows, packBySize, parsePackingFile } from "../src/domains/purchasing/packing.ts";
import { parseSscc } from "../src/domains/purchasing/sscc.ts";
import { parseTermsFile } from "../src/domains/trade/terms-file.ts";
import {
  checkPackingList,
  decodePackingList,
  encodePackingList,
} from "../src/shared/purchasing/packing-list.ts";

const code = (number: number) => ssccOf("095299990000000", number);
const goods: readonly Goods[] = [
  {
    description: "PIN@A",
    batch: "B1",
    batchId: undefined,
    quantity: PIECES_MAX,
    unit: "pcs",
    positions: [{ first: 0, last: PIECES_MAX - 1 }],
    serials: { kind: "pattern", prefix: "S", start: 0, digits: 1, suffix: "" },
  },
];
const pallets = packBySize(goods, parseMeasurement(`${PIECES_MAX}`), parseMeasurement("30000")).map((it) => ({
  ...it,
  sscc: code(0),
  cases: it.cases.map((box, at) => ({ ...box, sscc: code(at + 1) })),
}));

/** Every piece in these cases splits the rest of the pallet. */
const scattered = pallets.map((it) => ({
  ...it,
  cases: Array.from({ length: 24 }, (_, box) => ({
    sscc: code(box + 1),
    contents: Array.from({ length: 256 }, (_entry, at) => ({
      item: 0,
      quantity: 1,
      positions: toPositions([512 * box + 2 * at]),
    })),
  })),
}));

export const TASKS_TARGETS: readonly Target[] = [
  parser(
    "packing-list",
    [encodePackingList({ items: goods, pallets })],
    (_, bytes) => {
      checkPackingList(decodePackingList(bytes), { items: goods, ssccs: [code(0)] });
      return true;
    },
    [new TextDecoder().decode(encodePackingList({ items: goods, pallets: scattered }))],
  ),
  parser(
    "packing-file",
    ["pallet,case,part,quantity,serial\nP1,C1,,,S1..S5\nP1,,PIN,2,\nP2,,PIN,all,\n"],
    async (text) => packByRows(goods, await parsePackingFile(text, "a")),
    [`pallet,serial\n${numbered(4_000, (at) => `P,S${2 * at}\n`)}`],
  ),
  parser(
    "receipt-differences",
    [`S1..S5\nS7\n${code(2)}\n${code(3)}/1=2\nB1=1\n`],
    (text) => differencesOf({ goods, pallets }, { missing: parseSerialLines(text) }),
    [numbered(4_000, (at) => `S${2 * at}\n`)],
  ),
  parser("sscc", [`(00)${code(1)}`, `https://a.example/00/${code(1)}`], parseSscc),
  parser("terms-file", ["bond: 10%\ninspector: none\nmarket: EU\n"], (text) => parseTermsFile("a", text), [
    numbered(2_000, (at) => `${at}:\n`),
  ]),
  parser("email", ["a.b+c@d.example"], parseEmail),
  parser(
    "remittance",
    [`Invoice 7 ${payInReference(toId("acct", new Uint8Array(20)))}`],
    (text) => findPayInReferences([text])[0],
  ),
  parser("serial-ranges", ["A\nSN-001..SN-500\n1..9000\n"], (text) => expandSerials(parseSerialLines(text)), [
    "1..65536\n".repeat(10_000),
  ]),
];
