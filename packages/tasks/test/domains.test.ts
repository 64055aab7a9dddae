import { catalog } from "@touchmark/state";
import { expect, test } from "vitest";
import { DOMAINS } from "../src/domains.ts";
import { isTitledKind } from "../src/records/record-names.ts";

test("each domain is listed under its own name", () => {
  expect(Object.values(DOMAINS).map((it) => it.name)).toEqual(Object.keys(DOMAINS));
});

test("each entity belongs to exactly one domain", () => {
  const declared = Object.values(DOMAINS).flatMap((it) => it.entities ?? []);
  expect(declared).toEqual(expect.arrayContaining(catalog.entities.map((it) => it.path)));
  expect(declared).toHaveLength(catalog.entities.length);
});

test("a record has a design's title if its naming fields lead to a design version", () => {
  const titled = catalog.entities.flatMap((it) => it.idKind ?? []).filter(isTitledKind);
  expect(new Set(titled)).toEqual(
    new Set("vers dsgn kit licn offr rfq bid ordr inv rcv advn job".split(" ")),
  );
});
