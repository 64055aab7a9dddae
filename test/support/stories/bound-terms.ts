/** Detects a task that accepts another party's terms without their digest, which a script could then not name. */

import type { Op } from "@touchmark/state";
import { REVIEWED_DOMAINS } from "../../../packages/state/test/reviewed/domains.ts";
import { valueAt } from "../unknown-values.ts";
import type { Attempt } from "./signed-once.ts";

const ACCEPTANCES: readonly string[] = [
  "offer.take",
  "order.accept",
  "order.approve",
  "purchase.agree",
  "purchase.confirm",
  "recall.acceptRemedy",
  "rfq.bid",
  "rfq.choose",
  "rfq.commit",
  ...REVIEWED_DOMAINS.flatMap((it) => it.acceptances ?? []),
] satisfies Op["kind"][];

/** These accept terms only if the named field has a price. */
const PRICE_FIELDS: Readonly<Record<string, string>> = {
  "design.accept": "price",
  "file.request": "fee",
  "shipment.receive": "price",
  "unit.accept": "price",
} satisfies Partial<Record<Op["kind"], string>>;

/** The attempts must have run with --json, which prints each summary with its digest. */
export function requireBoundTerms(line: string, attempts: readonly Attempt[]): void {
  const acceptance = attempts
    .flatMap((it) => it.executed)
    // An approval repeats stored operations, which nobody can replace.
    .flatMap(({ ops }) => (ops[0]?.kind === "approval.approve" ? [] : ops))
    .find((it) => ACCEPTANCES.includes(it.kind) || valueAt(it, PRICE_FIELDS[it.kind] ?? "") !== undefined);
  if (acceptance !== undefined && !attempts.some((it) => it.err.includes('"terms":"')))
    throw new Error(`touchmark ${line}\nsigned ${acceptance.kind}, but its summary has no termsDigest`);
}
