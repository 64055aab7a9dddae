import { expect, test } from "vitest";
import { parsePolicyFile } from "../src/policy-file.ts";

test("a policy keeps amounts as text, and remembers where each value was written", () => {
  const text = "machines: [a, b]\nbuyers: cy\npricing:\n  per-unit: 1.10\n  materials: { PLA: 25.00/kg }\n";
  expect(parsePolicyFile("p.yaml", text)).toEqual({
    machines: { items: ["a", "b"], source: "p.yaml:1: machines" },
    buyers: { items: ["cy"], source: "p.yaml:2: buyers" },
    "pricing.per-unit": { items: ["1.10"], source: "p.yaml:4: pricing.per-unit" },
    "pricing.materials": { items: ["PLA=25.00/kg"], source: "p.yaml:5: pricing.materials" },
  });
});

test.each([
  ["limits:\n  per-dy: 5", "p.yaml:2: limits.per-dy: unknown key", "Did you mean limits.per-day?"],
  ["limit:\n  per-day: 5", "p.yaml:1: limit: unknown key", "Did you mean limits?"],
  ["limits: 5", "p.yaml:1: limits: expected lines", "agent's help"],
  ["buyers: []", "p.yaml:1: buyers: expected a value", '"buyers: [cy]"'],
  ["buyers:", "p.yaml:1: buyers: expected a value", '"buyers: [cy]"'],
  ["limits:\n  per-day: [1, 2]", "p.yaml:2: limits.per-day: expected a value", 'under "limits:"'],
  ["pricing:\n  materials: PLA", "p.yaml:2: pricing.materials: expected a value", "25.00/kg"],
  ["currency: EUR\ncurrency: USD", "p.yaml:2: Map keys must be unique", "agent's help"],
  ["", "p.yaml: expected lines", "agent's help"],
])("the policy %j is rejected with its place and a fix", (text, message, advice) => {
  expect(() => parsePolicyFile("p.yaml", text)).toThrow(
    expect.objectContaining({
      message: expect.stringContaining(message),
      advice: expect.stringContaining(advice),
    }),
  );
});
