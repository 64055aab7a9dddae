import { HOLD_PURPOSES, MOVEMENT_REASONS } from "@touchmark/api";
import { PARAMETER_NAMES } from "@touchmark/state";
import { expect, test } from "vitest";
import { findDeclared, registerDomains } from "../src/declarations/registry.ts";
import { Slot } from "../src/declarations/slot.ts";
import { DOMAINS } from "../src/domains.ts";

test.each([
  ["holdLabels", HOLD_PURPOSES],
  ["statementLabels", MOVEMENT_REASONS],
  ["parameterLabels", PARAMETER_NAMES],
] as const)("the %s of the domains have each name exactly once", (table, names) => {
  expect(DOMAINS.flatMap((it) => Object.keys(it[table] ?? {})).sort()).toEqual([...names].sort());
});

test("no two domains declare the same route, list, destination or id prefix", () => {
  const names = DOMAINS.flatMap(({ routes, lists, destinations = [], kinds = [] }) => [
    ...Object.keys({ ...routes, ...lists }),
    ...destinations.map((it) => `destination ${it.href}`),
    ...kinds.map((it) => `prefix ${it.prefix}`),
  ]);
  expect(names).toEqual([...new Set(names)]);
});

test("a list name from a URL does not match an inherited property", () => {
  registerDomains(DOMAINS);
  expect(findDeclared((it) => it.lists, "orders")).toBeDefined();
  expect(findDeclared((it) => it.lists, "constructor")).toBeUndefined();
});

test("a slot loads only the sections of the registered domains, in their order", async () => {
  const slot = new Slot<string>();
  const domain = (name: "files" | "parts" | "trade") => ({
    name,
    sections: [slot.section(() => Promise.resolve(name))],
  });
  registerDomains([domain("files"), domain("parts"), domain("trade")].slice(1).reverse());
  expect(await slot.load()).toEqual(["trade", "parts"]);
});
