/** Describes validators and view changes in the same words in commands and pages. */
import { bytesToHex } from "@touchmark/core";
import type { NamedValidator, ViewChange } from "./node.ts";

const CAUSES: Readonly<Record<string, string>> = {
  "P-5 TIMER": "No block arrived in time",
  "P-5 CLAIMS": "Other validators had already left the view",
  "P-8 SLOW LEADER": "The leader repeatedly delayed transactions",
  "P-12 COMPLAINTS": "Other validators complained about the leader",
};

/** A consensus fork can have reasons of its own. */
export function viewChangeCause({ reason }: ViewChange): string {
  return CAUSES[reason] ?? reason;
}

export function validatorName({ key, name }: NamedValidator): string {
  return name ?? bytesToHex(key);
}

export function validatorNames(validators: readonly NamedValidator[]): string {
  return validators
    .map(validatorName)
    .sort((a, b) => a.localeCompare(b))
    .join(", ");
}
