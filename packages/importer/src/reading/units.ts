/** The spellings of units in exported files, including the codes of UN/ECE Recommendation 20. */

/** Spellings with several meanings, such as "ton", "MT" and "gr", are left out so that the import asks. */
const SPELLINGS = {
  pcs: "pc pce piece pièce ea each unit no nos nr number item count x × u un und unidad unidades unité pz pza st stk stck stück stueck stuk einheit einheiten szt шт 个 c62 h87 nar",
  dozen: "dz doz dzn dutzend",
  pair: "pr paar npr",
  um: "µm μm micrometer micrometre",
  mm: "mmt millimeter millimetre",
  cm: "cmt centimeter centimetre zentimeter",
  dm: "dmt decimeter decimetre",
  m: "mtr meter metre lfm",
  km: "kmt kilometer kilometre",
  in: 'inh inch inches zoll "',
  ft: "fot foot feet lf",
  yd: "yrd yard",
  ug: "µg μg microgram",
  mg: "mgm milligram milligramm",
  g: "grm gm gram gramm gramme",
  kg: "kgm kilo kilogram kilogramm",
  t: "tne tonne tonnen metricton",
  oz: "onz ounce",
  lb: "lbr pound",
  ul: "µl μl",
  ml: "mlt milliliter millilitre cc ccm cm3 cmq",
  cl: "clt",
  l: "ltr liter litre dm3",
  m3: "mtq cbm cubicmeter cubicmetre",
  ft3: "ftq cubicfoot cuft",
  gal: "gallon",
  galUS: "gll usgal gallonliquidus",
  galUK: "gli ukgal gallonuk",
  floz: "fluidounce",
  flozUS: "oza fluidounceus",
  cm2: "cmk",
  m2: "mtk qm sqm squaremeter squaremetre",
  ft2: "ftk sqft squarefoot squarefeet",
  h: "hr hur hour std stunde stunden",
  min: "minute",
  day: "tage",
  set: "satz",
  box: "bx xbx boxes",
  pack: "pk pkg pak pck pkt xpk packet package packung",
  roll: "rl rol xro rolle rollen",
  bottle: "btl flasche",
  case: "cs",
  sheet: "sht blatt",
  pallet: "pal palette",
};
const PACKAGES = "bag bar bundle can carton coil drum jar kit lot reel spool strip tray tube";
const UNITS = new Map([
  ...PACKAGES.split(" ").map((it) => [it, it] as const),
  ...Object.entries(SPELLINGS).flatMap(([unit, others]) =>
    [unit.toLowerCase(), ...others.split(" ")].map((it) => [it, unit] as const),
  ),
]);

export function isPackage(unit: string): boolean {
  return `${PACKAGES} set box pack roll bottle case pallet`.split(" ").includes(unit);
}

export function isLength(unit: string): boolean {
  return ["mm", "cm", "dm", "m", "in", "ft", "yd"].includes(unit);
}

export function knownUnit(spelling: string): string | undefined {
  const key = spelling
    .toLowerCase()
    .normalize("NFKC")
    .replaceAll(/\((s|en|e)\)|[\s._()^]/g, "");
  return UNITS.get(key) ?? (key.length > 2 ? UNITS.get(key.replace(/s$/, "")) : undefined);
}

/** A minus sign. Some systems write it after the number. */
export const SIGN = /^[-−]\s*|-$/;

/** Splits "2.5 m", "4x" and "x4". The unit is empty if the text has none. */
export function splitAmount(text: string): readonly [number: string, unit: string] {
  const [, count] = /^[x×] ?(\d+)$/i.exec(text) ?? [];
  if (count !== undefined) return [count, "x"];
  const [, number = text, unit = ""] =
    /^([^\p{L}]{0,40}\d)\s?([×"]|(?:fl\.? |sq\.? )?\p{L}{1,16}(?:[23²³.]|\(s\))?)$/u.exec(text) ?? [];
  return /^e\d$/i.test(unit) ? [text, ""] : [number, unit];
}

/** Like `splitAmount`, with the unit's usual spelling. It also reads 8' as feet. */
export function splitLength(text: string): readonly [number: string, unit: string] {
  const [number, spelling] = splitAmount(text.replace(/^([\d.,]+) ?['′]$/, "$1 ft").replace("″", '"'));
  return [number, knownUnit(spelling) ?? spelling];
}

/** Splits "Qty (kg)", "Menge in m" and "qty_kg" into a name and a unit. */
export function splitHeader(header: string): readonly [name: string, unit: string | undefined] {
  const [, name = "", spelling = ""] =
    /^(.{1,60}?)[ _,([]{1,3}(?:in )?((?:(?:fl|fluid|sq|square|cu|cubic|troy|us|uk)\.?[ _])?[\p{L}\p{N}.]{1,16})[)\]]?$/iu.exec(
      header,
    ) ?? [];
  // "Qty In", "Qty (Items)" and "Qty per unit" name no unit.
  const isWord =
    /^(no|nr|number|items?|units?|count|each|min|x)\.?$/i.test(spelling) ||
    /[ _](in|pack|box|kit|set|lot)$|[ _(](per|pro|je)[ _]/i.test(header);
  const unit = isWord ? undefined : knownUnit(spelling);
  return unit === undefined ? [header, undefined] : [name, unit];
}
