/** Divides a shipment's items among pallets and cases, by size or according to a packing file. */
import { InputError } from "@touchmark/client";
import { formatQuantity, type Measurement, parseMeasurement, quantityIn } from "@touchmark/client/text";
import { equalBytes, must } from "@touchmark/core";
import {
  hasPosition,
  listPositions,
  lowestPositions,
  PIECES_MAX,
  type PieceToken,
  parseToken,
  patternSerial,
  SHIPMENT_PALLETS_MAX,
  toPositions,
} from "@touchmark/state";
import { parseCsv } from "../../runtime/csv.ts";
import {
  CASES_MAX,
  type Content,
  contentsOf,
  mergeContents,
  type PackedItem,
  type Pallet,
  subtractContents,
} from "../../shared/purchasing/packing-list.ts";
import { expandSerials } from "../production/serials.ts";
import { parseSscc } from "./sscc.ts";

/** Each serial number is compared with every item. */
const NAMED_SERIALS_MAX = 4 * PIECES_MAX;
/** Each row with a quantity copies the ranges of the pieces that are left. */
const RANGES_LEFT_MAX = 1_024;

/** One item of a shipment. */
export interface Goods extends PackedItem {
  readonly quantity: number;
  readonly unit: string;
}

/** For example "500pcs of PIN-8@A, batch B200". */
export function describeContent(goods: readonly Goods[], { item, quantity }: Content): string {
  const { description, batch, unit } = must(goods[item], "the item");
  return `${formatQuantity(quantity, unit)} of ${description}${batch && `, batch ${batch}`}`;
}

/** The contents with this item number, part number or batch number. An item's number comes first. */
export function contentsNamed(
  goods: readonly Goods[],
  contents: readonly Content[],
  name: string,
): readonly Content[] {
  const isItemNumber = goods.some((_, at) => `${at + 1}` === name);
  return contents.filter(({ item }) => {
    const { description, batch } = must(goods[item], "the item");
    return isItemNumber
      ? `${item + 1}` === name
      : [description, description.split("@")[0], batch].includes(name);
  });
}

/** Returns a function that finds a piece's position by its serial number or scanned label. A unit has position 0. */
function pieceFinder({ serials, batchId, positions = toPositions([0]) }: Goods) {
  const values = serials.kind === "list" ? serials.values : [];
  const listed = new Map(
    listPositions(lowestPositions(positions, values.length)).map((it, at) => [values[at], it]),
  );
  const find = (text: string, token: PieceToken | undefined) => {
    if (token) return batchId && equalBytes(token.batch, batchId) ? token.position : undefined;
    if (serials.kind === "list") return listed.get(text);
    const position = Number.parseInt(text.slice(serials.prefix.length), 10) - serials.start;
    return position >= 0 && position < PIECES_MAX && patternSerial(serials, position) === text
      ? position
      : undefined;
  };
  return (text: string, token: PieceToken | undefined) => {
    const position = find(text, token);
    return position !== undefined && hasPosition(positions, position) ? position : undefined;
  };
}

/** Returns a function that finds the pieces of a serial number, a range of them, or a scanned label. */
export function serialFinder(goods: readonly Goods[]): (text: string) => Content[] {
  const finders = goods.map(pieceFinder);
  let count = 0;
  const find = (serial: string): Content => {
    count += 1;
    if (count > NAMED_SERIALS_MAX) {
      throw new InputError(
        `got more than ${NAMED_SERIALS_MAX} serial numbers`,
        "Use quantities for the rest.",
      );
    }

    const label = /piece1\w+/i.exec(serial)?.[0];
    const token = label === undefined ? undefined : parseToken(label.toLowerCase());
    const [found, ...others] = finders.flatMap((finder, item) => {
      const position = finder(serial, token);
      if (position === undefined) return [];
      return [{ item, quantity: 1, positions: goods[item]?.positions && toPositions([position]) }];
    });

    if (others.length > 0) {
      throw new InputError(
        `several items have the serial number ${serial}`,
        "Scan its label instead.",
        "AMBIGUOUS",
      );
    }
    if (found !== undefined) return found;
    throw new InputError(
      `${JSON.stringify(serial)} is not in this shipment`,
      "Check the code or serial number.",
      "NOT_FOUND",
    );
  };
  return (text) => mergeContents(expandSerials([text]).map(find));
}

/** The first goods, up to a quantity. */
function firstOf(contents: readonly Content[], wanted: number): Content[] {
  let missing = wanted;
  return contents.flatMap(({ item, quantity: held, positions }) => {
    const quantity = Math.min(held, missing);
    missing -= quantity;
    return quantity === 0
      ? []
      : [{ item, quantity, positions: positions && lowestPositions(positions, quantity) }];
  });
}

/** Takes a quantity of one part, or all of it, starting with the first item and its lowest pieces. */
export function takeQuantity(
  goods: readonly Goods[],
  contents: readonly Content[],
  amount: string,
): readonly Content[] {
  const [first] = contents;
  if (first === undefined) {
    throw new InputError("no such goods are left", "Check the part, batch or item number.", "NOT_FOUND");
  }
  const { unit } = must(goods[first.item], "the item");
  const held = contents.reduce((sum, it) => sum + it.quantity, 0);
  const quantity = amount === "all" ? held : quantityIn(parseMeasurement(amount), unit);
  if (quantity <= held) return firstOf(contents, quantity);
  throw new InputError(
    `${amount} is more than the remaining ${formatQuantity(held, unit)}`,
    "Check the quantity.",
    "QUANTITY_EXCEEDED",
  );
}

function checkPackageCounts(pallets: number, cases: number): void {
  if (pallets > SHIPMENT_PALLETS_MAX || cases > CASES_MAX) {
    throw new InputError(
      `a shipment has at most ${SHIPMENT_PALLETS_MAX} pallets and ${CASES_MAX} cases`,
      "Use larger ones, or split the shipment.",
    );
  }
}

function* divide(goods: readonly Goods[], contents: readonly Content[], size: Measurement) {
  for (let left = contents; left[0] !== undefined;) {
    const taken = firstOf(left, quantityIn(size, must(goods[left[0].item], "the item").unit));
    left = must(subtractContents(left, taken), "the remaining goods");
    yield { sscc: "", contents: taken };
  }
}

/** Each pallet holds one part. The SSCCs are left empty. */
export function packBySize(goods: readonly Goods[], perPallet: Measurement, perCase?: Measurement): Pallet[] {
  const pallets: Pallet[] = [];
  let caseCount = 0;
  const byPart = Map.groupBy(
    contentsOf(goods),
    ({ item }) => `${goods[item]?.description} ${goods[item]?.unit}`,
  );
  for (const contents of byPart.values()) {
    for (const pallet of divide(goods, contents, perPallet)) {
      const cases: Pallet["cases"][number][] = [];
      pallets.push({ ...pallet, cases });
      checkPackageCounts(pallets.length, caseCount);
      for (const packed of perCase ? divide(goods, pallet.contents, perCase) : []) {
        cases.push(packed);
        caseCount += 1;
        checkPackageCounts(pallets.length, caseCount);
      }
    }
  }
  return pallets;
}

const COLUMNS = ["pallet", "case", "part", "quantity", "serial"] as const;
export type PackingRow = Readonly<Partial<Record<(typeof COLUMNS)[number], string>>> & {
  readonly line?: number;
};

/** A longer name is meant as an SSCC, which a spreadsheet may have rounded to 3.95E+17. */
const PACKAGE_NAME_MAX = 6;

function codeOf(name: string): string {
  return name.length <= PACKAGE_NAME_MAX ? "" : parseSscc(name);
}

function fileError(place: string, cause: unknown): InputError {
  const advice = `The columns are ${COLUMNS.join(", ")}. Each row needs a pallet, and either a part and quantity or a serial number.`;
  return new InputError(`${place}: ${cause instanceof Error ? cause.message : cause}`, advice);
}

export async function parsePackingFile(text: string, name: string): Promise<readonly PackingRow[]> {
  const delimiter = /^.*;/.test(text) ? ";" : ",";
  const columnOf = (header: string) => {
    const column = COLUMNS.find((it) => it === header.toLowerCase());
    if (column === undefined) throw new Error(`unknown column ${JSON.stringify(header)}`);
    return column;
  };
  try {
    const [header, ...records] = await parseCsv(text, { delimiter, trim: true, skipEmptyLines: true });
    const columns = header?.cells.map(columnOf) ?? [];
    const rows = records.map(
      ({ cells, line }): PackingRow => ({
        ...Object.fromEntries(columns.map((it, at) => [it, cells[at] ?? ""])),
        line,
      }),
    );
    return delimiter === ","
      ? rows
      : rows.map((it) => ({ ...it, quantity: it.quantity?.replace(",", ".") ?? "" }));
  } catch (error) {
    throw fileError(name, error);
  }
}

/** The goods that no row has taken yet. */
class UnpackedGoods {
  private readonly goods: readonly Goods[];
  private left: readonly Content[];
  /** Scattered pieces are subtracted together, because one at a time would take quadratic work. */
  private readonly pending: Content[] = [];
  private readonly takenPieces = new Set<number>();

  constructor(goods: readonly Goods[]) {
    this.goods = goods;
    this.left = contentsOf(goods);
  }

  rest(): readonly Content[] {
    this.left = must(subtractContents(this.left, this.pending.splice(0)), "the remaining goods");
    return this.left;
  }

  takePieces(contents: readonly Content[]): readonly Content[] {
    const pieces = contents.flatMap(({ item, positions = toPositions([0]) }) =>
      listPositions(positions).map((it) => item * PIECES_MAX + it),
    );
    if (
      pieces.some((it) => this.takenPieces.has(it)) ||
      subtractContents(this.left, contents) === undefined
    ) {
      throw new Error("an earlier row already has these pieces");
    }
    for (const it of pieces) this.takenPieces.add(it);
    this.pending.push(...contents);
    return contents;
  }

  takePart(part: string, amount: string): readonly Content[] {
    const contents = takeQuantity(this.goods, contentsNamed(this.goods, this.rest(), part), amount);
    this.pending.push(...contents);
    if (this.rest().every((it) => (it.positions?.length ?? 0) <= RANGES_LEFT_MAX)) return contents;
    throw new Error(
      `the remaining pieces form more than ${RANGES_LEFT_MAX} ranges, so list their serial numbers`,
    );
  }
}

/** The SSCC of a package with a short name, such as "P1", is left empty. */
export function packByRows(goods: readonly Goods[], rows: readonly PackingRow[]): Pallet[] {
  const findSerials = serialFinder(goods);
  const unpacked = new UnpackedGoods(goods);
  const take = ({ pallet, case: box = "", part, quantity, serial }: PackingRow) => {
    const namesGoods = serial || (part && quantity);
    if (!pallet || !namesGoods) throw new Error("a value is missing");
    for (const name of [pallet, box]) codeOf(name);
    const contents = serial
      ? unpacked.takePieces(findSerials(serial))
      : unpacked.takePart(part ?? "", quantity ?? "");
    return { pallet, box, contents };
  };

  const packed = rows.map((row, at) => {
    try {
      return take(row);
    } catch (error) {
      throw fileError(`row ${row.line ?? at + 2} of the packing file`, error);
    }
  });

  const left = unpacked.rest();
  if (left[0] !== undefined) {
    throw new InputError(
      `the packing file leaves out ${describeContent(goods, left[0])}`,
      "Add a row, or despatch less.",
    );
  }

  const pallets = groupIntoPallets(packed);
  checkPackageCounts(pallets.length, pallets.flatMap((it) => it.cases).length);
  return pallets;
}

interface PackedRow {
  readonly pallet: string;
  /** Empty for goods that are in no case. */
  readonly box: string;
  readonly contents: readonly Content[];
}

function groupIntoPallets(packed: readonly PackedRow[]): Pallet[] {
  const packageOf = ([name, own]: [string, readonly PackedRow[]]) => ({
    sscc: codeOf(name),
    contents: mergeContents(own.flatMap((it) => it.contents)),
  });
  return [...Map.groupBy(packed, (it) => it.pallet)].map(([name, own]) => ({
    ...packageOf([name, own]),
    cases: [...Map.groupBy(own, (it) => it.box)].filter(([box]) => box !== "").map(packageOf),
  }));
}
