/**
 * N-601: maps a proven passport to the subject of a UN Transparency Protocol (UNTP) 0.6.0 Digital Product
 * Passport. A verifier repeats this mapping, so any change to its output needs a new `CLAIMS_VERSION`.
 */
import {
  designTitle,
  isUnrepaired,
  type PassportCertificate,
  type PassportParty,
  type PassportRecall,
  type Product,
} from "@touchmark/client/light";
import { formatMeasurement } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { BPS } from "@touchmark/state";
import { unitUrl } from "../digital-link/uri.ts";
import { recordUri } from "../record-uri.ts";
import { dateOf, type ProvenPassport } from "./proven-passport.ts";
import { warningCodes, warningText } from "./warnings.ts";

export const CLAIMS_VERSION = 1;

const GTIN_SCHEME = {
  type: ["IdentifierScheme"],
  id: "https://id.gs1.org/01/",
  name: "Global Trade Item Number (GTIN)",
};
const CLAIM_TYPE = ["Claim", "Declaration"];

export function untpParty({ id, name }: PassportParty) {
  return { id: recordUri("acct", id), name, registeredId: idToText("acct", id) };
}

/** `baseUrl` is the address of a resolver, a node or a static passport. */
export function untpSubject(passport: ProvenPassport, baseUrl: string) {
  const { product } = passport;
  return {
    type: ["ProductPassport"],
    id: recordUri("unit", product.id),
    granularityLevel: "item",
    product: untpProduct(passport, baseUrl),
    conformityClaim: [
      statusClaim(passport),
      ...product.recalls.map(recallClaim),
      ...inspectionClaims(product),
      ...product.certificates.map(certificateClaim),
    ],
    materialsProvenance: materials(product),
  };
}

function untpProduct(passport: ProvenPassport, baseUrl: string) {
  const { product } = passport;
  const { design, gtin, madeAt } = product;
  const url = unitUrl(baseUrl, product);
  const description = [warningText(warningCodes(passport)), design.metadata?.description];
  return {
    type: ["Product"],
    id: url,
    name: designTitle(design),
    // A viewer that knows only the standard fields still shows the warnings.
    description: description.filter((it) => it !== undefined && it !== "").join("\n\n") || undefined,
    ...(gtin !== undefined && { registeredId: gtin.gtin, idScheme: GTIN_SCHEME }),
    serialNumber: gtin?.serial ?? product.unit.serial,
    producedByParty: untpParty(product.maker),
    productionDate: madeAt === undefined ? undefined : dateOf(madeAt),
    characteristics: characteristics(passport),
    furtherInformation: [{ type: ["Link"], linkURL: url, linkName: "Current passport" }],
  };
}

/** The ledger's facts that UNTP has no field for. */
function characteristics(passport: ProvenPassport) {
  const { unit, design, laterLife, parts } = passport.product;
  return {
    type: ["Characteristics"],
    passport: unit.passport,
    authenticity: passport.authenticity.result,
    warnings: warningCodes(passport),
    unitStatus: unit.status,
    inspectionResult: unit.quality,
    ...(unit.isVerdictStated && { inspectionBasis: "The inspector's statement" }),
    condition: laterLife.label,
    makerSerialNumber: unit.serial,
    designVersion: recordUri("vers", design.id),
    designers: design.designers.map(untpParty),
    installedParts: parts.map((it) => ({ id: recordUri("unit", it.id), serialNumber: it.record.serial })),
  };
}

function statusClaim(passport: ProvenPassport) {
  const warning = warningText(warningCodes(passport));
  return {
    type: CLAIM_TYPE,
    id: `${recordUri("unit", passport.product.id)}#status`,
    description: warning ?? "The ledger records no problem with this unit.",
    assessmentDate: dateOf(passport.time),
    conformance: warning === undefined,
    conformityTopic: "governance.transparency",
  };
}

function recallClaim(recall: PassportRecall) {
  const { id, unit, serial, record, issuer, isInPart } = recall;
  const isOpen = isUnrepaired(recall);
  return {
    type: CLAIM_TYPE,
    id: `${recordUri("rcll", id)}#${idToText("unit", unit)}`,
    description: `${isInPart ? "A part of " : ""}${serial} was recalled by ${issuer.name}${isOpen ? "" : " and repaired"}: ${record.reason}`,
    conformance: !isOpen,
    conformityTopic: "social.safety",
  };
}

/** Only the latest inspection is a claim. The ledger proof has the earlier ones. */
function inspectionClaims({ id, unit, inspections }: Product) {
  return inspections.slice(0, 1).map(({ time, verdict, inspector, defect, results }) => {
    const failures = results
      .filter((it) => !it.isWithin)
      .map((it) => `${it.code} is out of tolerance at ${formatMeasurement(it.value, it.unit)}`);
    const details = [...failures, ...(defect === undefined ? [] : [`Defect: ${defect}`])];
    return {
      type: CLAIM_TYPE,
      id: `${recordUri("unit", id)}#inspection`,
      description: [`Latest inspection, by ${inspector.name}: ${verdict}`, ...details].join(". "),
      assessmentDate: dateOf(time),
      // Rework cancels a pass until the unit is inspected again.
      conformance: verdict === "PASS" && unit.quality === "PASS",
      conformityTopic: "governance.compliance",
    };
  });
}

function certificateClaim({ id, record, standard, issuer, status, covers }: PassportCertificate) {
  const { kind } = record.subject;
  const subject = kind === "lot" ? (covers ?? "the lot") : `the ${kind === "version" ? "design" : kind}`;
  return {
    type: CLAIM_TYPE,
    id: recordUri("cert", id),
    description: `Certificate of ${subject} to ${standard}, by ${issuer.name}: ${record.verdict}, ${status}`,
    assessmentDate: dateOf(record.issuedAt),
    conformance: record.verdict === "PASS" && status === "VALID",
    conformityTopic: "governance.compliance",
  };
}

/** Quantities are private, and a supplier's country is not a material's origin, so neither is stated. */
function materials({ materials: lots, laterLife }: Product) {
  return [...new Set(lots.map((it) => it.record.class))].map((name) => {
    const recycled = laterLife.recycledContent.find((it) => it.class === name);
    return { type: ["Material"], name, recycledMassFraction: recycled && recycled.bps / BPS };
  });
}
