/** Finds the ledger's words in what a factory reads. See docs/concepts.md. */
import { registry } from "@touchmark/state";

const LEDGER_WORDS = /\b(?:versions?|designs?|jobs?|job1\w+|royalt(?:y|ies)|programmes?)\b/i;

export function namesOperation(text: string): boolean {
  const words: readonly string[] = text.match(/\b[a-z]+\.[a-zA-Z]+\b/g) ?? [];
  return registry.operations.some((it) => words.includes(it.name));
}

export function linesWithLedgerWords(transcript: string): readonly string[] {
  return transcript.split("\n").filter((it) => LEDGER_WORDS.test(it) || namesOperation(it));
}
