import { Amount, must, type Shape } from "@touchmark/core";
import { allows, listAudienceOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { manufacturingLedger, registry } from "../src/ledger/ledger.ts";
import { catalog } from "../src/records/all.ts";
import { REVIEWED_DOMAINS } from "./reviewed/domains.ts";
import { Ledger } from "./support/ledger.ts";
import { SAMPLES } from "./wire/samples/all.ts";

function childrenOf(shape: Shape): readonly Shape[] {
  if (shape.kind === "optional" || shape.kind === "list") return [shape.of];
  if (shape.kind === "tuple") return Object.values(shape.fields);
  return shape.kind === "variant" ? Object.values(shape.kinds).flatMap((it) => Object.values(it)) : [];
}

function hasAmount(shape: Shape): boolean {
  return shape === Amount.schema.shape || childrenOf(shape).some(hasAmount);
}

const subjects = [
  ...manufacturingLedger.keyspaces.map(({ name, visibility, value }) => ({
    name,
    visibility,
    shape: value.shape,
  })),
  ...registry.events.map(({ name, visibility, schema }) => ({ name, visibility, shape: schema().shape })),
];

test("L-37 every keyspace number has a definition with a visibility", () => {
  expect(manufacturingLedger.keyspaces.map((it) => it.number).sort((a, b) => a - b)).toEqual(
    catalog.keyspaceNumbers,
  );
});

test("L-37 a participant that an event does not concern cannot read it, even if its records are missing", () => {
  const ledger = new Ledger();
  const member = { id: ledger.id("Ada"), state: ledger.view, now: ledger.now };
  for (const event of SAMPLES.flatMap((it) => it.events)) {
    const { visibility } = must(
      registry.events.find((it) => it.name === event.kind),
      event.kind,
    );
    if (typeof visibility !== "string") expect(allows(visibility, member, event), event.kind).toBe(false);
  }
});

test("L-38 outside its parties, an amount appears only in list prices, currency totals, access fees, contest bonds, governance and the reviewed records of optional domains", () => {
  const withAmounts = (level: string) =>
    subjects
      .filter((it) => listAudienceOf(it.visibility) === level && hasAmount(it.shape))
      .map((it) => it.name)
      .sort();
  expect(withAmounts("public")).toEqual(
    [
      "currencies",
      "currency.attested",
      "currency.minimumSet",
      "design.registered",
      "design.repriced",
      "designVersions",
      "kit.published",
      "kit.repriced",
      "kits",
      ...REVIEWED_DOMAINS.flatMap((it) => it.publicAmounts ?? []),
    ].sort(),
  );
  expect(withAmounts("members")).toEqual(
    [
      "accessTerms",
      "file.feeSet",
      "design.contestDismissed",
      "design.contestLapsed",
      "design.contested",
      "fund.spent",
      "offer.published",
      "offers",
      "proposal.opened",
      "proposals",
      ...REVIEWED_DOMAINS.flatMap((it) => it.amountsForMembers ?? []),
    ].sort(),
  );
});

function hasId(shape: Shape, kinds: readonly string[]): boolean {
  return shape.kind === "id" ? kinds.includes(shape.of) : childrenOf(shape).some((it) => hasId(it, kinds));
}

test("L-38 a record or event that is always shared holds no id that opens an item or a private design", () => {
  const kinds = ["unit", "seal", "lot", "job", "ordr", "vers", "dsgn", "kit", "cert"];
  const found = subjects.filter(
    ({ visibility: it, shape }) => (it === "public" || it === "members") && hasId(shape, kinds),
  );
  // The key of a seal in `keys` is on its chip. The others name only listed versions.
  expect(found.map((it) => it.name).sort()).toEqual(
    [
      "gtinProducts",
      "keys",
      "recall.opened",
      ...REVIEWED_DOMAINS.flatMap((it) => it.recordsWithSharedIds ?? []),
    ].sort(),
  );
});

test("L-38 no shared event attributes an operation that also has hidden events about orders or production", () => {
  const isProduction = (name: string) => /^(?:order|rfq|job|lot|unit|seal)\./.test(name);
  const mixed = [...registry.operations, ...registry.timers].filter(
    ({ events }) =>
      events.some((it) => isProduction(it.name)) && events.some((it) => listAudienceOf(it.visibility)),
  );
  // The certificate of a unit is never shared. The notice of a recall or block is meant to name its issuer.
  // The withdrawal of a seal's notice is never shared, and a vote names only the notice or its author.
  expect(mixed.map((it) => it.name).sort()).toEqual([
    "certificate.issue",
    "lot.block",
    "lot.unblock",
    "proposal.executes",
    "recall.open",
    "recall.spread",
    "seal.clear",
  ]);
});
