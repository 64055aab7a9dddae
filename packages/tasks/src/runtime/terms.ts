/** Binds a caller that reads no summary, such as a script, to the terms that it saw earlier. */
import { InputError } from "@touchmark/client";
import { jsonDigest } from "./run.ts";
import type { Summary } from "./summary.ts";

/**
 * Pass everything that another party can change or replace, exactly as the step signs it. Pass the record's id too,
 * because its name can come to mean another record. No value may depend on the time.
 */
export function termsDigest(...terms: readonly unknown[]): string {
  return jsonDigest(terms);
}

export function summaryLines({ title, lines, notes = [], warnings = [] }: Summary): readonly string[] {
  return [title, ...lines.map((it) => `${it.label}: ${it.value}`), ...notes, ...warnings];
}

/**
 * Call it in every `confirm` hook that does not ask a person. `option` names the place of `accepted` in a request.
 * The error shows the current terms, because a dry run does not reach those of a later step.
 */
export function requireAcceptedTerms(summary: Summary, accepted: string | undefined, option: string): void {
  if (summary.terms === undefined || summary.terms === accepted) return;
  const fix = `If you agree, send a new request with ${option} ${summary.terms}`;
  // A line break in the other party's text could forge a line.
  const advice = [...summaryLines(summary).map((it) => it.replaceAll("\n", " ")), fix].join("\n");
  throw accepted === undefined
    ? new InputError(
        "another party sets these terms, and you have not accepted them",
        advice,
        "TERMS_REQUIRED",
      )
    : new InputError("the terms differ from those that you accepted", advice, "TERMS_CHANGED");
}

/** The `confirm` hook of a program that limits its costs in another way, or acts for all parties. */
export function acceptAnyTerms(): Promise<boolean> {
  return Promise.resolve(true);
}
