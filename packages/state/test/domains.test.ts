import type { Domain } from "@touchmark/engine";
import { engineParameters } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { DOMAINS } from "../src/domains.ts";
import { ALL_MANIFESTS } from "../src/manifests.ts";
import { PARAMETER_NAMES } from "../src/records/all.ts";

const domains: readonly Domain[] = DOMAINS;

test("each manifest in manifests.ts belongs to exactly one domain", () => {
  const declared = domains.flatMap((it) => it.manifests).map((it) => it.name);
  expect(ALL_MANIFESTS.map((it) => it.name).sort()).toEqual(declared.sort());
});

test("each parameter in manifests.ts belongs to the engine or to exactly one domain", () => {
  const declared = [engineParameters, ...domains.map((it) => it.parameters)].flatMap(Object.keys);
  expect([...PARAMETER_NAMES].sort()).toEqual(declared.sort());
});

test("no required domain depends on an optional one", () => {
  const needed = domains.filter((it) => !it.isOptional).flatMap((it) => it.dependsOn);
  expect(domains.filter((it) => it.isOptional && needed.includes(it.name)).map((it) => it.name)).toEqual([]);
});
