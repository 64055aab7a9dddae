import { expect, test } from "vitest";
import {
  isPresetName,
  parseTermsFile,
  presetTerms,
  TERM_KEYS,
  TERMS_PRESETS,
  termsTemplate,
  type WrittenTerms,
} from "../../src/domains/trade/terms-file.ts";

function itemsOf(terms: WrittenTerms) {
  return Object.fromEntries(Object.entries(terms).map(([key, { items }]) => [key, items]));
}

test.each(Object.keys(TERMS_PRESETS).filter(isPresetName))(
  "the file printed for %s has the preset's terms",
  (name) => {
    expect(itemsOf(parseTermsFile("terms.yaml", termsTemplate(name)))).toEqual(itemsOf(presetTerms(name)));
  },
);

test("every example in a printed file is valid once it is uncommented", () => {
  const text = termsTemplate("basic").replaceAll(/^# (?=[a-z-]+: )/gm, "");
  expect(Object.keys(parseTermsFile("terms.yaml", text))).toEqual(TERM_KEYS);
});

test("values keep their exact text and their line", () => {
  const text = "# A comment\nbond: 90071992547409.10\nlot-standards:\n  - 1.10\njurisdiction: NO\n";
  expect(parseTermsFile("t.yaml", text)).toEqual({
    bond: { items: ["90071992547409.10"], source: "t.yaml:2: bond" },
    "lot-standards": { items: ["1.10"], source: "t.yaml:3: lot-standards" },
    jurisdiction: { items: ["NO"], source: "t.yaml:5: jurisdiction" },
  });
});

test.each([
  [
    "a mistyped key",
    "bond: 1\ninspecter: ivo",
    "t.yaml:2: inspecter: unknown key",
    "Did you mean inspector?",
  ],
  ["an inherited key", "constructor: 1", "t.yaml:1: constructor: unknown key", "inspector"],
  ["a repeated key", "bond: 1\nbond: 2", "t.yaml:2: ", "A template explains"],
  ["a missing value", "\nbond:", "t.yaml:2: bond: expected a value", "bond: 10%"],
  ["a list for a single value", "bond: [1, 2]", "t.yaml:1: bond: expected a value", "bond: 10%"],
  ["an alias", "market: &a EU\njurisdiction: *a", "t.yaml:2: jurisdiction: expected a value", "DE"],
  ["a list of terms", "- bond", "t.yaml:1: expected lines", "A template explains"],
  ["a second document", "bond: 1\n---\nbond: 2", "t.yaml:2: ", "A template explains"],
])("a file with %s is rejected with its line", (_, text, message, advice) => {
  const error = { message: expect.stringContaining(message), advice: expect.stringContaining(advice) };
  expect(() => parseTermsFile("t.yaml", text)).toThrow(expect.objectContaining(error));
});
