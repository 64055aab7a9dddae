/**
 * The names that columns have in real files. Each list holds patterns for a column's key, separated by spaces,
 * with the best one first.
 */
import { splitHeader } from "./units.ts";

export const KINDS = [
  "parts",
  "supplier-parts",
  "bills",
  "substitutes",
  "stock",
  "serials",
  "purchase-orders",
] as const;
export type Kind = (typeof KINDS)[number];
export type Synonyms = Readonly<Record<string, string>>;

const NAME_LENGTH_MAX = 100;

/** For example, "Mfr. Part #" and "manufacturer_part_number" both have the key "mfrpartno". */
export function keyOf(column: string): string {
  return column
    .slice(0, NAME_LENGTH_MAX)
    .toLowerCase()
    .normalize("NFD")
    .replaceAll(/number|nummer|num\b|nr\b|#/g, "no")
    .replaceAll(/[^\p{L}\p{N}]/gu, "")
    .replaceAll(/quantity|qnty/g, "qty")
    .replaceAll(/manufactur(ers?|ing|e)|manu?f|mfgr?/g, "mfr")
    .replaceAll(/units?(of)?measure(ment)?/g, "uom");
}

const ID = "(no|code|id|sku|i?pn)";
const SUPPLIER_NUMBERS =
  "(supplier|vendor|distributor)1?((part|item|product)(no|code)|pn|sku)1? supplierpart (lcsc|jlc(pcb)?|digikey|mouser|farnell|mcmaster(carr)?)(part)?(no|pn)? spn bestellno lieferantenartikelno ordercode";
export const NUMBERS = `(part)?ipn internal(ref(erence)?|partno|pn) internereferenz defaultcode part(no|code) pn itemcode (item|product|article|material|stock)(no|code) (product|item|variant)?sku (artikel|art|teile?|sach|produkt)no matnr code no (part|product|item|material)id mpn mfr1?(part(no)?|pn|no)1? hersteller(teile|artikel)?no (model|catalog|drawing)no ${SUPPLIER_NUMBERS}`;
const DESCRIPTIONS = "(part|item|product|material|component|short)?desc(ription)? beschreibung descripcion";
const TITLES =
  "(part|item|product|material|component)name (plain|display)?name (artikel)?bezeichnung benennung artikelname (material|objekt)?kurztext maktx title designation nom(bre)?";
export const NAMES = `parts? components? items? product artikel produkt (bau)?teil komponente ${TITLES} ${DESCRIPTIONS} hardware material model filename`;
export const COMPONENTS = `(component|child|sub)(part|item|product)?${ID} (component|child)(part|item|product)? subpart komponente(nno)? idnrk (rawmaterial|ingredient)${ID}? (component|child)name`;
/** These name the parent only if another column names the component. */
export const POSSIBLE_PARENTS = `(part|product|item|material|artikel|produkt)${ID}? productname sku matnr`;
/** Columns that distinguish two parts with the same name. */
export const RATINGS = "voltage(rating)? tolerance power rating dielectric colou?r";
export const DETAILS = `value size spec(ification)?s? dimensions? abmessung(en)? length(mm)? type material configuration ${RATINGS} ${DESCRIPTIONS} link url`;

const PARENT = "(parent|(product)?assembly|assy|finished(good|product)?|fg)(part|item|product|assembly)?";
const QUANTITY =
  "qty menge anzahl stuc?kzahl count quantite qte cantidad quant? 数量 pcs pieces stu?c?k units";
const PACK = "(pack(age)?|pkg|case|box|carton|bag|reel)";
const COMMON = {
  unit: "unit uom(code|name|id)? (stock|base|default|inventory|qty|component|item|product)(uom|unit) units um (basis|lager)?(mengen|maß)?einheit b?me meins unite unidad 单位",
  revision: "(part)?rev(ision)?",
  name: `${TITLES} ${DESCRIPTIONS}`,
  supplier:
    "(supplier|vendor)name supplier vendor lieferant(enname)? distributor (supplier|vendor)(id|no|code)",
};
const BOARD = {
  designators: "(reference)?designators? ref(erence)?s? refdes referenz(en)? parts? identifier",
  value: "val(ue)? wert designation comment",
  footprint: "(pcb)?footprint package pattern gehause bauform",
};
const LOT = {
  ...COMMON,
  quantity: `(qty|stock)?onhand(qty)? (bal(ance)?|actual|closing)(qty|stock) (qty)?remaining(qty|stock)? (units|qty|total)?instock (current)?stock(qty|level)? (lager|ist)?bestand labst ${QUANTITY} (counted|inventory|inventoried|current|total)(qty|stock) (current|closing)?inventory(level)? (qty)?available(qty|stock)?`,
  batch: "(batch|lot)(no|code|id|name)? lotserial(no)? charge(nno)? los(serien)?(no)?",
  serial: "serial(no)? serienno sn",
  location:
    "locationname (stock|storage)?location(id)? warehouse(name|code|id)? lager(ort|platz)? bin (site|plant|store)(name|code|id)? werk shelf",
  madeOn: "(mfr|production)date herstell(ungs)?datum",
  bestBefore: "bestbefore(date)? exp(iry|iration|ires)?(date|on)? useby mhd (verfalls?|ablauf)datum",
};

/** The fields that identify a part are not listed, because they depend on each other. */
export const SYNONYMS: Readonly<Record<Kind, Synonyms>> = {
  parts: { ...COMMON, ...BOARD },
  "supplier-parts": { ...COMMON, supplierPart: `${SUPPLIER_NUMBERS} sku mpn` },
  bills: {
    ...BOARD,
    part: `${PARENT}${ID} ${PARENT}(name)? baugruppe(nno)? (kopf|ober)(artikel|material|teil)(no)?`,
    revision: `${PARENT}rev(ision)?`,
    partName: `${PARENT}(name|description)`,
    componentRevision: "(component|child)rev(ision)?",
    componentName: `(component|child)(name|description) ${COMMON.name}`,
    quantity: `qtyper(assembly|assy|unit|board|pcb|parent|kit|product)? (perassembly|component|child|bom|item|unit)qty (qty|no|amount)(required|reqd?|needed|used) (required|needed)qty komponentenmenge ${QUANTITY} totalqty`,
    unit: COMMON.unit,
    per: "(base|output|parent)qty basismenge batchsize",
    level: "(bom)?level lvl depth indent (auflosungs)?stufe ebene",
    bill: "bom(version|alternative) alternativebom bom(no|id|code|name|rev(ision)?)",
    omit: "dn[pfi] donot(populate|place|fit) excluded?frombom nichtbestucken",
    include: "(is)?active populated? fitted",
    validFrom: "startdate (valid|effective)(from|date) gultig(ab|von)",
    validUntil:
      "(effective)?enddate (valid|effective)(to|until|thru) (expiry|expiration|obsolete)date expires gultigbis",
  },
  substitutes: { substitute: `(substitute|alternate|alternative)(part|item)?${ID}?` },
  stock: {
    ...LOT,
    packSize: `${PACK}(size|qty) (qty|units|pcs|pieces|items)(per|in)?${PACK} casepack vpe (packungs|gebinde)große`,
    asOf: "(snapshot|asof)(date)? (stock|inventory|report|count)?date stichtag datum period week month",
  },
  serials: LOT,
  "purchase-orders": {
    ...COMMON,
    reference: "(po|purchaseorder|order)(no|ref|reference|id)? bestell(no|ung) belegno ebeln",
    quantity: `order(ed)?qty (qty)?ordered bestellmenge ${QUANTITY}`,
    received: "(qty)?(received|delivered)(qty)? geliefert(emenge)?",
    price: "(unit|purchase|net)(price|cost) priceunit rate (einzel|netto)?preis",
    pricePer: "preiseinheit",
    vatRate: "(vat|tax)(rate|percent(age)?) (mwst|ust|steuer)satz",
    currency: "(purchaseprice)?currency(code|id)? wahrung",
    due: "(due|delivery|target|expected|required|promised|scheduled?)date requiredby expectedarrival liefer(termin|datum)",
    status: "(order|po)status state",
  },
};

export interface System {
  readonly name: string;
  /** One column with such a key identifies the system. */
  readonly signature: string;
  /** Replaces the general synonyms of a field. */
  readonly fields: Partial<Record<Kind, Synonyms>>;
}

const BOM_LINE = "(bomline(id)?s|components|stucklisten(zeilen|positionen))";
const LINE_PRODUCT = "(component|komponente|product(id)?)";
const ODOO_PRODUCT = "(product(tmpl|template)?(id)?|produkt)";
const ODOO_CODE = "(internalreference|defaultcode)";
/** Companies add their own fields for part numbers. */
const CUSTOM_CODE = "(?!.*(uom|unit|categ)).*(code|sku|reference)";
const ODOO_UNIT = "(product)?(uom|unit|maßeinheit|mengeneinheit)(id)?(name)?";
const ORDER_LINE = "orderlines?";
/** Columns of the InvenTree tables that refer to a part by its database ID. */
export const INVENTREE_TABLES =
  "subpart(id)? allowvariants bomitem belongsto deleteondeplete packqtynative purchasepricecurrency";
const INVENTREE_STOCK = {
  part: "part(detail)?ipn ipn part(detail)?name name part",
  reference: "stock(item)?id id",
  unit: "(part(detail)?)?units",
  supplier: "suppliername",
  installedIn: "installedin belongsto",
};

export const SYSTEMS: readonly System[] = [
  {
    name: "Odoo",
    signature: `${BOM_LINE}${LINE_PRODUCT}.* ${ORDER_LINE}product.*`,
    fields: {
      bills: {
        part: `productvariant ${ODOO_PRODUCT}${ODOO_CODE} ${ODOO_PRODUCT}(name)? ${ODOO_PRODUCT}(external)?id ${ODOO_PRODUCT}${CUSTOM_CODE}`,
        component: `${BOM_LINE}${LINE_PRODUCT}${ODOO_CODE} ${BOM_LINE}${LINE_PRODUCT}(display)?(name)? ${BOM_LINE}${LINE_PRODUCT}(external)?id ${BOM_LINE}${LINE_PRODUCT}${CUSTOM_CODE}`,
        componentName: `${BOM_LINE}${LINE_PRODUCT}name`,
        quantity: `${BOM_LINE}((product)?qty|menge)`,
        unit: `${BOM_LINE}${ODOO_UNIT}(id)?`,
        per: "(product)?qty menge",
        perUnit: `${ODOO_UNIT}(id)?`,
        variants: `${BOM_LINE}(applyonvariants|.*attributevalueids).*`,
      },
      "purchase-orders": {
        reference: "orderreference name (external)?id",
        supplier: "vendor(name)? partnerid(name|id)?",
        part: `${ORDER_LINE}${ODOO_PRODUCT}${ODOO_CODE} ${ORDER_LINE}${ODOO_PRODUCT}(name|id)?`,
        name: "",
        quantity: `${ORDER_LINE}(product)?qty`,
        unit: `${ORDER_LINE}${ODOO_UNIT}(id)?`,
        received: `${ORDER_LINE}(receivedqty|qtyreceived)`,
        price: `${ORDER_LINE}(unitprice|priceunit)`,
        due: `${ORDER_LINE}(expectedarrival|dateplanned|scheduleddate) expectedarrival dateplanned`,
      },
    },
  },
  {
    name: "Odoo",
    signature: `${ODOO_CODE} internereferenz lotserialno productuomid producttmplid`,
    fields: {
      parts: { unit: `${ODOO_UNIT}(id)? ${COMMON.unit}` },
      stock: { unit: `${ODOO_UNIT}(id)? ${COMMON.unit}` },
    },
  },
  {
    name: "ERPNext",
    signature: "itemcode(items|(bom|purchaseorder)item)",
    fields: {
      bills: {
        part: "item(tomfr)?",
        partName: "itemname",
        component: "itemcode(bom)?items?",
        componentName: "itemname(bom)?items?",
        quantity: "qty(bom)?items?",
        unit: "uom(bom)?items?",
        per: "qty",
        perUnit: "(item)?uom",
        isCurrent: "isdefault isactive",
        include: "",
      },
      stock: {
        part: "itemcodeitems",
        name: "itemnameitems",
        quantity: "qtyitems",
        unit: "uomitems stockuomitems",
        batch: "batchnoitems",
        location: "(target)?warehouseitems",
      },
      "purchase-orders": {
        reference: "id name",
        part: "itemcode(purchaseorder)?items?",
        name: "itemname(purchaseorder)?items?",
        quantity: "qty(purchaseorder)?items?",
        unit: "uom(purchaseorder)?items?",
        received: "receivedqty(purchaseorder)?items?",
        price: "rate(purchaseorder)?items?",
        due: "(requiredby|reqdbydate|scheduledate)(purchaseorder)?items? requiredby",
      },
    },
  },
  { name: "ERPNext", signature: "defaultuom stockuom valuationrate", fields: {} },
  {
    name: "InvenTree",
    signature: "(parent|parentpart|part|component|(sub)?partdetail)ipn variantof stockitemid",
    fields: {
      parts: { number: "ipn (part)?name", name: "(part)?name" },
      bills: {
        part: "(parent(part)?|assembly|partdetail)ipn (parent(part)?|assembly|partdetail)name",
        component: "(component|subpart(detail)?|part)ipn (component|subpart(detail)?|part)name",
        quantity: "qty",
        unit: "(component|subpart(detail)?|part)?units",
        bill: "parent(part)?id assembly",
      },
      stock: INVENTREE_STOCK,
      serials: INVENTREE_STOCK,
    },
  },
];

/** The words of other systems for each status. The numbers are InvenTree's. */
export const STOCK_STATUSES = {
  available: "ok 10 active good released unrestricted (in|low|outof)stock frei",
  quarantined:
    "50 55 65 75 85 quarantine attentionneeded damaged rejected returned blocked (on)?hold gesperrt",
};

const compiled = new Map<string, readonly RegExp[]>();

/** The position of the first pattern that matches the key, or -1. */
export function rankIn(list: string, key: string): number {
  const patterns = compiled.get(list) ?? list.split(" ").map((it) => new RegExp(`^(?:${it})$`));
  compiled.set(list, patterns);
  return key === "" ? -1 : patterns.findIndex((it) => it.test(key));
}

const ALL_LISTS = [...Object.values(SYNONYMS), ...SYSTEMS.flatMap((it) => Object.values(it.fields))].flatMap(
  (it) => Object.values(it),
);
const ANY_COLUMN = [NUMBERS, NAMES, COMPONENTS, "amount price cost notes? link", ...new Set(ALL_LISTS)]
  .join("|")
  .replaceAll(" ", "|");

export function isColumnName(text: string): boolean {
  if (text === "" || text.length > NAME_LENGTH_MAX) return false;
  return [text, splitHeader(text)[0]].some((it) => rankIn(ANY_COLUMN, keyOf(it)) >= 0);
}
