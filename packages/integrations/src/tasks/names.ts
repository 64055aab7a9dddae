/** Gives each concept one name and one type, where the ledger or a command has another. */
import type { JsonSchema } from "@touchmark/api";

/** A quantity is a decimal string even if it can only be a number of pieces. */
export function isQuantityName(name: string): boolean {
  return /^(?:quantity|scrap)$|Quantity$/.test(name);
}

/** The ledger's fields that have another name in the API, by their format or type. */
const RENAMED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "date-time": {
    decidedBy: "decideBy",
    due: "dueAt",
    dueBy: "dueAt",
    from: "since",
    importsFrom: "importsSince",
    madeOn: "producedAt",
    periodStart: "periodStartsAt",
    shippedAt: "despatchedAt",
    start: "startedAt",
    time: "at",
    to: "until",
  },
  string: { recourse: "recourseTo" },
  boolean: { accepted: "isAccepted", firm: "isFirm" },
  integer: {
    left: "usesLeft",
    max: "upper",
    min: "lower",
    operation: "operationNumber",
    parameter: "parameterNumber",
    refunded: "refundedCount",
    reserved: "reservedCount",
    revision: "revisionCount",
    used: "usedCount",
  },
};

export function apiName(name: string, { format, type }: JsonSchema): string {
  return (RENAMED[`${format}`] ?? RENAMED[`${type}`])?.[name] ?? name;
}
