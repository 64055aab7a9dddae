/** A unit as an Asset Administration Shell (AAS) 3.0 with a Digital Nameplate (IDTA 02006-3-0). */
import { designTitle } from "@touchmark/client/light";
import { timeToText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { unitUrl } from "../digital-link/uri.ts";
import { recordUri } from "../record-uri.ts";
import { dateOf, type ProvenPassport } from "./proven-passport.ts";
import { warningCodes, warningText } from "./warnings.ts";

/** The template requires the maker's address. The ledger has only its country. */
export interface MakerAddress {
  readonly street: string;
  readonly postcode: string;
  readonly city: string;
}

export interface NameplateOptions {
  /** The address of a resolver, a node or a static passport. */
  readonly baseUrl: string;
  readonly address: MakerAddress;
}

const SEMANTIC_IDS = {
  Nameplate: "https://admin-shell.io/idta/nameplate/3/0/Nameplate",
  URIOfTheProduct: "0112/2///61987#ABN590#002",
  ManufacturerName: "0112/2///61987#ABA565#009",
  ManufacturerProductDesignation: "0112/2///61987#ABA567#009",
  AddressInformation: "https://admin-shell.io/zvei/nameplate/1/0/ContactInformations/AddressInformation",
  Street: "0173-1#02-AAO128#002",
  Zipcode: "0173-1#02-AAO129#002",
  CityTown: "0173-1#02-AAO132#002",
  NationalCode: "0173-1#02-AAO134#002",
  OrderCodeOfManufacturer: "0112/2///61987#ABA950#008",
  ProductArticleNumberOfManufacturer: "0112/2///61987#ABA581#007",
  SerialNumber: "0112/2///61987#ABA951#009",
  YearOfConstruction: "0112/2///61987#ABP000#002",
  DateOfManufacture: "0112/2///61987#ABB757#007",
  AssetSpecificProperties: "0173-1#02-ABI218#003/0173-1#01-AGZ672#004",
  ArbitraryProperty: "https://admin-shell.io/SMT/General/ArbitraryProp",
} as const;
type ElementName = keyof typeof SEMANTIC_IDS;

/** The metamodel's maximum length of a string in one language. */
const TEXT_CHARACTERS_MAX = 1_023;

/** Participants choose these strings, and the metamodel allows only the characters that XML can hold. */
function xmlText(text: string): string {
  return text.replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, "\ufffd");
}

function element(modelType: string, idShort: ElementName) {
  const keys = [{ type: "GlobalReference", value: SEMANTIC_IDS[idShort] }];
  return { modelType, idShort, semanticId: { type: "ExternalReference", keys } };
}

/** An element without a value is left out. */
function property(name: ElementName, value: string | undefined, valueType = "xs:string") {
  return value === undefined ? [] : [{ ...element("Property", name), valueType, value: xmlText(value) }];
}

/** The ledger records no language. English is the one that every AAS viewer shows. */
function inEnglish(text: string) {
  return [{ language: "en", text: xmlText(text.slice(0, TEXT_CHARACTERS_MAX)) }];
}

function textProperty(name: ElementName, text: string) {
  return { ...element("MultiLanguageProperty", name), value: inEnglish(text) };
}

function collection(name: ElementName, value: readonly object[]) {
  return { ...element("SubmodelElementCollection", name), value };
}

function ledgerProperties(passport: ProvenPassport) {
  const { product, authenticity, chainId, time } = passport;
  const values = {
    Authenticity: authenticity.result,
    Warnings: warningCodes(passport).join(" ") || undefined,
    UnitStatus: product.unit.status,
    InspectionResult: product.unit.quality,
    ...(product.unit.isVerdictStated && { InspectionBasis: "The inspector's statement" }),
    Condition: product.laterLife.label,
    MakerSerialNumber: product.unit.serial,
    LedgerUnitId: idToText("unit", product.id),
    LedgerChainId: chainId,
    LedgerTime: timeToText(time),
  };
  return Object.entries(values).flatMap(([idShort, value]) =>
    property("ArbitraryProperty", value).map((it) => ({ ...it, idShort })),
  );
}

function nameplateElements(passport: ProvenPassport, { baseUrl, address }: NameplateOptions) {
  const { product } = passport;
  const { maker, design, gtin, madeAt } = product;
  const date = madeAt === undefined ? undefined : dateOf(madeAt);
  return [
    ...property("URIOfTheProduct", unitUrl(baseUrl, product), "xs:anyURI"),
    textProperty("ManufacturerName", maker.name),
    textProperty("ManufacturerProductDesignation", designTitle(design)),
    collection("AddressInformation", [
      textProperty("Street", address.street),
      textProperty("Zipcode", address.postcode),
      textProperty("CityTown", address.city),
      textProperty("NationalCode", maker.country),
    ]),
    // A buyer orders a design version by its id.
    ...property("OrderCodeOfManufacturer", idToText("vers", design.id)),
    ...property("ProductArticleNumberOfManufacturer", gtin?.gtin),
    ...property("SerialNumber", gtin?.serial ?? product.unit.serial),
    ...property("YearOfConstruction", date?.split("-")[0]),
    ...property("DateOfManufacture", date, "xs:date"),
    collection("AssetSpecificProperties", ledgerProperties(passport)),
  ];
}

/** An AAS environment in its JSON form, with one shell and one submodel. */
export function nameplateEnvironment(passport: ProvenPassport, options: NameplateOptions) {
  const { product } = passport;
  const unit = recordUri("unit", product.id);
  const submodelId = `${unit}:nameplate`;
  const warning = warningText(warningCodes(passport));
  const description = warning === undefined ? {} : { description: inEnglish(warning) };
  const shell = {
    modelType: "AssetAdministrationShell",
    id: `${unit}:aas`,
    idShort: "Unit",
    ...description,
    assetInformation: { assetKind: "Instance", globalAssetId: unitUrl(options.baseUrl, product) },
    submodels: [{ type: "ModelReference", keys: [{ type: "Submodel", value: submodelId }] }],
  };
  const submodel = {
    ...element("Submodel", "Nameplate"),
    id: submodelId,
    kind: "Instance",
    ...description,
    administration: { version: "3", revision: "0", templateId: "https://admin-shell.io/idta-02006-3-0" },
    submodelElements: nameplateElements(passport, options),
  };
  return { assetAdministrationShells: [shell], submodels: [submodel] };
}
