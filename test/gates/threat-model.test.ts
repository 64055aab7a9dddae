import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const DOCS = join(import.meta.dirname, "../../docs");
const TEST_LINK = /\[([^\]]+)\]\((\.\.\/(?:packages|test)\/[^)]+)\)/g;
const RULE = /^[A-Z]+-\d+$/;

test("every test that the threat model links to exists and cites the linked rule", () => {
  const links = [...readFileSync(join(DOCS, "threat-model.md"), "utf8").matchAll(TEST_LINK)];
  const broken = links.filter(([, label = "", path = ""]) => {
    const file = join(DOCS, path);
    if (!existsSync(file)) return true;
    return RULE.test(label) && !new RegExp(`\\b${label}\\b`).test(readFileSync(file, "utf8"));
  });
  expect(links).not.toEqual([]);
  expect(broken.map(([link]) => link)).toEqual([]);
});
