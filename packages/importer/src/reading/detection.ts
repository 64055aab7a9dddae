/** Proposes the columns of each field, from their names and their values. */
import { REASON_COLUMN, type Table } from "./header.ts";
import type { Question } from "./questions.ts";
import {
  COMPONENTS,
  DETAILS,
  INVENTREE_TABLES,
  isColumnName,
  type Kind,
  keyOf,
  NAMES,
  NUMBERS,
  POSSIBLE_PARENTS,
  RATINGS,
  rankIn,
  SYNONYMS,
  SYSTEMS,
} from "./synonyms.ts";
import { knownUnit, splitAmount, splitHeader } from "./units.ts";

const SAMPLE_VALUES = 200;
const SAMPLE_LENGTH_MAX = 60;
const FALLBACKS_MAX = 8;
const SHOWN_VALUES_MAX = 3;
/** How databases and people write an empty cell. */
export const EMPTY = /^(null|\\N|n\/a|~|:?[-–—]+:?)?$/i;
/** Two different parts with such a part number must not add up, so the next column is used. */
export const PLACEHOLDER =
  /^(n\.?a\.?|none|tb[acd]|\?+|[x*/0]|any|generic|various|custom|unknown|-- mixed values --|false|dn[pf])$/i;
export const CODE_AND_NAME = /^\[([^\]]+)\] (.+)$/;
const IDENTIFIERS = ["number", "part", "component"];

export interface Column {
  readonly name: string;
  readonly at: number;
  readonly key: string;
  /** The first values that are not empty. */
  readonly values: readonly string[];
}

/** The field that names the part of each row. */
export function subjectOf(kind: Kind): string {
  if (kind === "parts") return "number";
  return kind === "bills" || kind === "substitutes" ? "component" : "part";
}

export function mostly({ values }: Column, test: (value: string) => unknown): boolean {
  return values.filter(test).length > values.length / 2;
}

function isNumeric(column: Column): boolean {
  return mostly(column, (it) => /^-?[\d.,' ]+$/.test(splitAmount(it)[0]));
}

export function isBoolean({ values }: Column): boolean {
  return values.every((it) => /^(true|false|yes|no|y|n)$/i.test(it));
}

/** Whether the column numbers the rows, as in 1, 2, 2.1 or 10, 20, 30. */
function isPosition(column: Column): boolean {
  const isNamed = /^((item|line|serial)?(no)?|pos(ition)?(no)?|sn)$/.test(column.key);
  return (
    isNamed &&
    Number.parseFloat(column.values[0] ?? "") <= 10 &&
    mostly(column, (it) => /^\d{1,4}(\.\d+)*$/.test(it))
  );
}

function suits(field: string, column: Column): boolean {
  if (field === "designators") {
    return mostly(column, (it) => /^[A-Z_$]{1,6}\d{1,4}[A-Z]?($|[\s,;-])/i.test(it));
  }
  if (field === "unit") {
    return !mostly(column, (it) => /^[$€£]?[\d.,]+$/.test(it)) || column.key.includes("uom");
  }
  if (field === "quantity") {
    return !/[$€£]/.test(column.name) && (/qty|menge/.test(column.key) || isNumeric(column));
  }
  // A "Package size" can also be a footprint, such as 0603.
  if (field === "packSize") return mostly(column, (it) => /^(?!0\d)[\d.]/.test(it));
  if (field === "level") return mostly(column, (it) => /\d/.test(it));
  // Some tables give each line its own "BOM ID".
  if (field === "bill" && /^bom(id|no|code)$/.test(column.key)) {
    return new Set(column.values).size < column.values.length;
  }
  if (field === "bill") return !isBoolean(column);
  if (!IDENTIFIERS.includes(field)) return true;
  return !isPosition(column) && !isBoolean(column) && !mostly(column, (it) => it.startsWith("http"));
}

export function columnsOf({ header, rows }: Table): readonly Column[] {
  const values = header.map((): string[] => []);
  for (const { cells } of rows) {
    for (const [at, cell] of cells.entries()) {
      const list = values[at];
      if (list && list.length < SAMPLE_VALUES && !EMPTY.test(cell.trim())) {
        list.push(cell.trim().slice(0, SAMPLE_LENGTH_MAX));
      }
    }
  }
  return header.map((name, at) => {
    return { name, at, key: keyOf(name.replace(/ \(column \d+\)$/, "")), values: values[at] ?? [] };
  });
}

export function columnChoices(columns: readonly Column[]): Question["choices"] {
  return columns.map(({ name, values }) => {
    const shown = [...new Set(values)].slice(0, SHOWN_VALUES_MAX).map((it) => JSON.stringify(it));
    return { value: name, label: `${name}, such as ${shown.join(", ")}` };
  });
}

/** Part numbers have no spaces, and those that are only digits have the same length. */
function isCode(column: Column): boolean {
  const lengths = new Set(column.values.map((it) => it.length));
  return isNumeric(column)
    ? lengths.size === 1 && column.values.every((it) => /^\d{4,}$/.test(it))
    : mostly(column, (it) => /^(?=.*\d)(?=.*\p{L})\S+$/u.test(it));
}

/**
 * The constructor matches column names against the synonyms of each field, or against the names of the system that
 * wrote the file, and then refines the result by the values. An ambiguous choice adds to `questions`. In
 * `columnsFor`, the user's choice always overrides a proposal.
 */
export class Detection {
  system: string | undefined;
  /** Whether the file lists the components of a circuit board, which are counted in pieces. */
  isBoard = false;
  readonly questions: Question[] = [];
  private readonly proposed = new Map<string, readonly Column[]>();
  private readonly columns: readonly Column[];
  private readonly table: Table;
  private readonly kind: Kind;
  private readonly given: ReadonlyMap<string, readonly string[]>;

  /** `given` has the columns that the user has chosen, by field. */
  constructor(
    table: Table,
    kind: Kind,
    fields: readonly string[],
    given: ReadonlyMap<string, readonly string[]>,
  ) {
    this.table = table;
    this.kind = kind;
    this.given = given;
    this.columns = columnsOf(table);

    const system = SYSTEMS.find(({ signature }) => this.columns.some((it) => rankIn(signature, it.key) >= 0));
    const hasCodes = this.columns.some((column) => mostly(column, (it) => CODE_AND_NAME.test(it)));
    this.system = system?.name ?? (hasCodes ? "Odoo" : undefined);

    const own = system?.fields[kind] ?? {};
    for (const field of fields) {
      const isAmbiguous = kind === "bills" && /^(part|partName|revision|variants|basis)$/.test(field);
      const exact = isAmbiguous ? "" : keyOf(field);
      const found = this.find(field, own[field] ?? `${exact} ${SYNONYMS[kind][field] ?? ""}`);
      this.proposed.set(field, IDENTIFIERS.includes(field) ? found : found.slice(0, 1));
      if (field === "quantity" || field === "unit") this.askIfRivals(field, found);
    }

    this.detectBoard();
    if (own[subjectOf(kind)] === undefined) this.detectSubject();
    if (fields.includes("quantity")) this.detectQuantity();
    if (fields.includes("unit")) this.detectUnit();
    if (kind === "bills") this.detectBillColumns();
    if (kind === "stock") this.askIfPacks();
  }

  columnsFor(field: string): readonly string[] {
    return this.given.get(field) ?? this.proposed.get(field)?.map((it) => it.name) ?? [];
  }

  has(field: string): boolean {
    return this.columnsFor(field).length > 0;
  }

  hasColumn(list: string): boolean {
    return this.columns.some((it) => rankIn(list, it.key) >= 0);
  }

  /** The columns that distinguish parts with the same name. */
  details(): readonly Column[] {
    // In a stock list, a value can be money.
    const isMoney = (column: Column) =>
      this.kind === "stock" && column.key === "value" && mostly(column, (it) => !/\p{L}/u.test(it));
    return this.find("", this.isBoard ? RATINGS : DETAILS).filter((it) => !isMoney(it));
  }

  /** Finds a column of InvenTree's database IDs that would be read as part numbers. */
  databaseIds() {
    if (!this.hasColumn(INVENTREE_TABLES)) return undefined;
    for (const field of IDENTIFIERS.filter((it) => !this.given.has(it))) {
      const [column] = this.proposed.get(field) ?? [];
      if (
        column &&
        /^((sub)?part|component|assembly)(id)?$/.test(column.key) &&
        column.values.every((it) => /^\d+$/.test(it))
      ) {
        return { field, column: column.name };
      }
    }
    return undefined;
  }

  /** The likeliest column comes first, because the later questions of a script's error assume it. */
  askForColumn(field: string): void {
    const units = this.columns.filter((column) => mostly(column, knownUnit));
    const used = [...this.proposed.keys()]
      .filter((it) => !/name$/i.test(it))
      .flatMap((it) => this.columnsFor(it));
    const assumed = this.questions.map((it) => it.choices[0]?.value);

    // The scores only order the choices. A telling name outranks any values, and a column in use comes last.
    const score = (column: Column) => {
      if (used.includes(column.name) || assumed.includes(column.name)) return -1;
      if (field !== "quantity") {
        const valueScore = isCode(column) ? 2 : Number(!isNumeric(column));
        const nameScore = 4 * Number(/mpn|sku|code|partno/.test(column.key));
        return valueScore + nameScore;
      }

      if (!isNumeric(column) || isPosition(column)) return 0;
      if (isCode(column) || (column.at === 0 && /^[01]$/.test(column.values[0] ?? ""))) return 1;
      const isBesideUnit = units.some(({ at }) => Math.abs(at - column.at) === 1);
      return isBesideUnit ? 3 : 2;
    };

    const filled = this.columns.filter((it) => it.values.length > 0);
    this.ask(
      field,
      `Which column has the ${field === "number" || field === "part" ? "part number" : field}?`,
      filled.sort((a, b) => score(b) - score(a)),
    );
  }

  private ask(field: string, text: string, columns: readonly Column[], isOptional = false): void {
    const choices = [...columnChoices(columns), ...(isOptional ? [{ value: "-", label: "None" }] : [])];
    this.questions.push({ text, option: "columns", subject: field, choices });
  }

  /** The columns whose names match the synonyms in `list` and whose values suit the field, best match first. */
  private find(field: string, list: string): readonly Column[] {
    const taken = [...this.given].flatMap(([other, names]) =>
      // A part's name can also serve as its number.
      /name$/i.test(other) || /name$/i.test(field) ? [] : names.map(keyOf),
    );
    const keyFor = ({ key, name }: Column) => {
      if (field === "price") return key.replace(/(in)?(usd|eur|gbp|chf)$/, "");
      return /^(quantity|received|max|packSize)$/.test(field) && rankIn(list, key) < 0
        ? keyOf(splitHeader(name)[0])
        : key;
    };
    return this.columns
      .map((column) => ({ column, rank: rankIn(list, keyFor(column)) }))
      .filter(({ column, rank }) => rank >= 0 && !taken.includes(column.key))
      .filter(({ column }) => column.name === field || (column.values.length > 0 && suits(field, column)))
      .sort((a, b) => a.rank - b.rank)
      .slice(0, FALLBACKS_MAX)
      .map((it) => it.column);
  }

  /** Asks the user if another column is as plausible as the best one, and has different values. */
  private askIfRivals(field: string, [best, ...others]: readonly Column[]): void {
    if (best === undefined || this.given.has(field)) return;
    const isRival = (key: string) => {
      if (field !== "quantity") return false;
      if (this.kind === "bills") return key !== "totalqty";
      return (
        this.kind === "stock" &&
        !/onhand|^bal|^actual|^closing/.test(best.key) &&
        !key.includes("available") &&
        this.system === undefined
      );
    };
    const rivals = others.filter(
      ({ key, name, at }) =>
        (key === best.key || splitHeader(name)[1] !== undefined || isRival(key)) &&
        this.table.rows.some(({ cells }) => cells[at] !== cells[best.at]),
    );
    if (rivals.length > 0) {
      this.ask(field, `Several columns could be the ${field}. Which one is it?`, [best, ...rivals]);
    }
  }

  /** Many stock lists give the size in which a part is bought, but count single pieces. */
  private askIfPacks(): void {
    const [column] = this.proposed.get("packSize") ?? [];
    if (column === undefined || this.given.has("packSize")) return;
    this.proposed.delete("packSize");
    if (this.table.rows.every(({ cells }) => /^(1([.,]00?)?)?$/.test(cells[column.at] ?? ""))) return;
    const choices = [
      { value: column.name, label: `Yes, multiply them by ${column.name}` },
      { value: "-", label: "No, import them as they are" },
    ];
    this.questions.push({
      text: "Do the quantities count packs?",
      option: "columns",
      subject: "packSize",
      choices,
    });
  }

  private detectBoard(): void {
    const isExplicit = this.columnsFor("designators").some((it) =>
      /designator|refdes|identifier/.test(keyOf(it)),
    );
    const hasValue = this.columnsFor("value").some((it) => /^(val|wert)/.test(keyOf(it)));
    const isPartColumn = this.columnsFor("designators").some((it) => keyOf(it) === "part");
    const hasFootprint = this.has("footprint");
    const isDescribed = isPartColumn ? hasValue && hasFootprint : hasValue || hasFootprint;
    this.isBoard = this.has("designators") ? isExplicit || isDescribed : hasValue && hasFootprint;
    if (!this.isBoard) for (const field of ["designators", "value", "footprint"]) this.proposed.delete(field);
    else this.system ??= this.hasColumn("ref(erence)?s? designation") ? "KiCad" : undefined;
  }

  private detectParent(component: Column | undefined): void {
    const repeats = ({ values }: Column) =>
      new Set(values).size < Math.min(this.table.rows.length, SAMPLE_VALUES);
    const child = component ?? this.find("component", "(part|item|material)(no|code|id|name)?")[0];
    if (child === undefined) return;
    const isParent = (column: Column) => {
      const isProduct = /^produ[ck]t/.test(column.key);
      if (component === undefined) return isProduct && repeats(column);
      if (isProduct || column.key === "part") return true;
      return repeats(column) && child.values.length >= 2 * new Set(column.values).size;
    };
    const found = this.find("part", POSSIBLE_PARENTS).filter((it) => it.at < child.at && isParent(it));
    this.proposed.set("part", found.slice(0, 1));
  }

  /** "ID" and "Material" have a part number only in some files. */
  private otherNumbers(field: string): readonly Column[] {
    if (this.hasColumn("material(description|kurztext)")) return this.find(field, "material");
    if (field !== "number" || this.system === "Odoo" || this.isBoard) return [];
    return this.find(field, "id").filter((it) => this.system === "ERPNext" || !isNumeric(it));
  }

  /** A name must not serve as the part number if an unknown column before it tells the parts apart. */
  private codeBefore(name: Column): Column | undefined {
    const column = this.columns[name.at - 1];
    const isTaken = [...this.given.values()].flat().some((it) => keyOf(it) === column?.key);
    if (column === undefined || isTaken || this.isBoard || isColumnName(column.name)) return undefined;
    const isWord = !isNumeric(column) && mostly(column, (it) => /^[\p{Lu}\d._/-]{3,}$/u.test(it));
    const isDistinct = new Set(column.values).size >= new Set(name.values).size;
    return column.name !== REASON_COLUMN && isDistinct && (isWord || isCode(column)) ? column : undefined;
  }

  private detectSubject(): void {
    const field = subjectOf(this.kind);
    const components = field === "component" ? this.find(field, COMPONENTS) : [];
    const component =
      components[0] ?? this.columns.find((it) => this.given.get("component")?.includes(it.name));
    const isExact = this.table.header.includes("part");
    if (field === "component" && !this.has("part") && !this.isBoard) this.detectParent(component);
    if (component && isExact) {
      this.proposed.set(
        "part",
        this.columns.filter((it) => it.name === "part"),
      );
    }

    const used = [
      "designators",
      "value",
      "supplierPart",
      "reference",
      "serial",
      ...(field === "part" ? [] : ["part"]),
    ];
    const isFree = ({ name }: Column) => !used.some((it) => this.columnsFor(it).includes(name));
    const numbers = this.find(field, NUMBERS).filter(isFree);
    const names = this.find(field, NAMES).filter(isFree).slice(0, 2);
    const hasFieldName = ({ name }: Column) =>
      name === field || (this.kind.endsWith("parts") && name.toLowerCase() === field);
    const exact = this.columns.filter((it) => isFree(it) && hasFieldName(it));

    const preferred = this.has("part") ? components : components.filter((it) => rankIn(NAMES, it.key) < 0);
    const ids = numbers.length === 0 ? this.otherNumbers(field) : [];
    const found = [exact, preferred, [...numbers, ...ids, ...names]].find((it) => it.length > 0) ?? [];
    this.proposed.set(field, found);

    const [first] = found;
    const nameField = field === "component" ? "componentName" : "name";
    if (!this.has(nameField)) {
      this.proposed.set(nameField, names.filter((it) => it !== first && !isNumeric(it)).slice(0, 1));
    }
    if (first === undefined || this.given.has(field)) return;

    const id = found.find((it) => it.key === "productid");
    const hasOnlyNames = numbers.length + exact.length + components.length === 0;
    const code = hasOnlyNames && this.codeBefore(first);
    if (code) {
      this.ask(field, "Which column has the part number?", [code, first]);
    } else if (field === "number" && id && id !== first) {
      this.ask(field, "Which column do your bills and stock lists use to name a part?", [id, first]);
    } else {
      const rivals = found.filter((it) => it.key === first.key);
      this.askIfRivals(field, rivals);
    }
  }

  private detectQuantity(): void {
    if (
      this.proposed.get("serial")?.some((it) => it.key !== "serial" && isPosition(it)) &&
      this.proposed.get("quantity")?.some((column) => mostly(column, (it) => Number(it) !== 1))
    ) {
      this.proposed.delete("serial");
    }
    const [quantity] = this.proposed.get("quantity") ?? [];
    if (
      quantity?.key.includes("available") &&
      !this.given.has("quantity") &&
      this.hasColumn(".*(reserved|allocated|committed).*")
    ) {
      this.ask(
        "quantity",
        "Available stock leaves out what is reserved. Which column has the whole quantity on hand?",
        this.columns.filter(isNumeric),
      );
    }
    // Beside a price, an amount can be money.
    if (!this.has("quantity") && !this.hasColumn(".*(price|cost|rate|qty).*")) {
      this.proposed.set("quantity", this.find("quantity", "amount").slice(0, 1));
    }
  }

  /** An overlooked column of units would turn boxes or metres into pieces. */
  private detectUnit(): void {
    if (this.has("unit") || this.given.has("unit")) return;
    const used = [...this.proposed.keys()].flatMap((it) => this.columnsFor(it));
    const isUnit = (text: string) => !/^(no|x|u|item)$/i.test(text) && knownUnit(text);
    const found = this.columns.filter(
      (column) =>
        !used.includes(column.name) &&
        !/size|weight|gewicht|packag|shelf/.test(column.key) &&
        column.values.some(isUnit) &&
        !mostly(column, (it) => !isUnit(it)) &&
        (!this.table.hasHeader || column.values.some((it) => it.length > 1 || it === it.toLowerCase())),
    );
    if (found.length === 1 && !this.table.hasHeader) this.proposed.set("unit", found);
    else if (found.length > 0) this.ask("unit", "Which column has the unit?", found, true);
  }

  private detectBillColumns(): void {
    const isOutline = (column: Column) =>
      isPosition(column) && column.values.some((it, at) => it === `${column.values[at - 1]}.1`);
    if (!this.has("level")) this.proposed.set("level", this.columns.filter(isOutline).slice(0, 1));

    // A plain "Revision" belongs to the part whose column has a plain name too.
    const isParentPlain = this.columnsFor("part").some((it) => rankIn(POSSIBLE_PARENTS, keyOf(it)) >= 0);
    if (isParentPlain && !this.has("partName")) {
      this.proposed.set("partName", this.find("partName", "(part|product)name").slice(0, 1));
    }
    if (this.columnsFor("partName")[0] === this.columnsFor("componentName")[0]) {
      this.proposed.delete("componentName");
    }

    const owner = isParentPlain ? "revision" : "componentRevision";
    if (!this.has(owner)) this.proposed.set(owner, this.find(owner, "rev(ision)?").slice(0, 1));

    this.askIfLinesExpire();
  }

  private askIfLinesExpire(): void {
    if (this.has("validUntil") || this.given.has("validUntil")) return;

    const dates = this.columns.filter(
      (column) =>
        /^column|end|until|expir|obsol|bis$|^to|to$|out$/.test(column.key) &&
        mostly(column, (it) => /^(\d{4}-\d\d-\d\d|\d\d?[./]\d\d?[./]\d{4})/.test(it)) &&
        !this.hasColumn("enddate"),
    );
    if (dates.length > 0) {
      this.ask("validUntil", "Which column has the date on which a line expires?", dates, true);
    }
  }
}
