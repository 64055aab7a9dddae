/** The client's authenticity result, on records that the real ledger rules produced. */
import { ApiError, ClientError } from "@touchmark/client";
import {
  type AuthenticitySubject,
  type ProvenReader,
  readPassport,
  verifyAuthenticity,
} from "@touchmark/client/light";
import { Amount, DAY, type Id, must, toId } from "@touchmark/core";
import {
  INITIAL_VERSIONS,
  type Keyspace,
  LEDGER_VERSION,
  publicUnits,
  UNIT_SEALS_MAX,
  units,
  versions,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { idIn, quantity, REASON } from "../../packages/state/test/modules/certification/world.ts";
import { shipLot } from "../../packages/state/test/support/shipments.ts";
import { finishSpreading, PassportFixture } from "../support/passport-fixture.ts";
import { passportSources } from "./passport-sources.ts";

const fixture = new PassportFixture();

/** The result, followed by the codes of its reasons. */
async function check(subject: AuthenticitySubject): Promise<string> {
  const { result, reasons } = await verifyAuthenticity(fixture, subject);
  return [result, ...reasons.map((it) => it.code)].join(" ");
}

const checkUnit = ({ unit }: { readonly unit: Id<"unit"> }) => check({ unit });
const checkSeal = ({ seal }: { readonly seal: Id<"seal"> }) => check({ seal });
const retire = ({ seal }: { readonly seal: Id<"seal"> }) =>
  fixture.mustSend("Mia", { kind: "seal.retire", seal });

test("N-161 a unit is genuine only while it has a seal that is active", async () => {
  const unit = fixture.liveUnit();
  expect(await check({ unit })).toBe("unverified NO_SEAL");
  const sealed = fixture.bound(unit);
  expect(await check({ unit })).toBe("unverified SEAL_NOT_ACTIVATED");
  fixture.prove(sealed, "activate");
  expect([await check({ unit }), await checkSeal(sealed)]).toEqual(["genuine", "genuine"]);
  fixture.mustSend("Mia", { kind: "seal.suspend", seal: sealed.seal });
  expect(await check({ unit })).toBe("unverified SEAL_SUSPENDED");
});

test("N-161 a cloned seal is a suspected clone until an arbiter clears it", async () => {
  const sealed = fixture.sealed();
  fixture.clone(sealed);
  expect(await checkUnit(sealed)).toBe("suspected clone SEAL_SUSPECT");
  expect(await checkSeal(sealed)).toBe("suspected clone SEAL_SUSPECT");
  fixture.mustSend("Arb", { kind: "seal.clear", seal: sealed.seal, isGenuine: true, digest: REASON });
  expect(await checkUnit(sealed)).toBe("genuine");
});

test.each([
  ["clone", "suspected clone SEAL_RETIRED_SUSPECT"],
  ["tamper", "tampered SEAL_TAMPERED"],
] as const)("U-20 suspending, retiring or replacing a seal does not hide a %s", async (attack, expected) => {
  const sealed = fixture.sealed();
  fixture[attack](sealed);
  expect(fixture.trySend("Mia", { kind: "seal.suspend", seal: sealed.seal })).toBe("WRONG_STATUS");
  retire(sealed);
  const replacement = fixture.sealed(sealed.unit, "lid", "Cert");
  expect([await checkUnit(sealed), await checkSeal(replacement)]).toEqual([expected, expected]);
  fixture.mustSend("Mia", { kind: "unit.scrap", unit: sealed.unit, how: "destroyed" });
  expect(await checkUnit(sealed)).toBe(`${expected} END_OF_LIFE`);
});

test("U-20 a seal that an arbiter found counterfeit marks its unit", async () => {
  const sealed = fixture.sealed();
  fixture.clone(sealed);
  fixture.mustSend("Arb", { kind: "seal.clear", seal: sealed.seal, isGenuine: false, digest: REASON });
  expect(await checkUnit(sealed)).toBe("suspected clone SEAL_RETIRED_SUSPECT SEAL_REMOVED");
});

test("U-20 a seal retired before its next proof leaves the unit unverified until that slot is sealed again", async () => {
  const lid = fixture.sealed();
  fixture.sealed(lid.unit, "base");
  retire(lid);
  fixture.sealed(lid.unit, "side");
  retire(fixture.bound(lid.unit));
  expect(await checkUnit(lid)).toBe("unverified SEAL_REMOVED");
  fixture.sealed(lid.unit, "lid", "Cert");
  expect(await checkUnit(lid)).toBe("genuine");
  // A copy of the old chip must not profit from the new seal.
  expect(await checkSeal(lid)).toBe("unverified SEAL_RETIRED");
});

test("SE-3 a maker and its friend cannot move a paid unit's record to a second item", async () => {
  const firstItem = fixture.sealed();
  expect(await checkSeal(firstItem)).toBe("genuine");

  retire(firstItem);
  const secondItem = fixture.bound(firstItem.unit);
  expect(() => fixture.prove(secondItem, "activate", "Max")).toThrow("ROLE_MISSING");
  expect(await checkSeal(secondItem)).toBe("unverified SEAL_NOT_ACTIVATED SEAL_REMOVED");

  // The friend can activate a seal in another slot, but the retired seal is still missing.
  retire(secondItem);
  const thirdItem = fixture.bound(firstItem.unit, "base");
  fixture.prove(thirdItem, "activate", "Max");
  expect(await checkSeal(thirdItem)).toBe("unverified SEAL_REMOVED");
});

test("U-20 unsealed slots count towards a unit's limit of slots, and can be sealed again", () => {
  const unit = fixture.liveUnit();
  const unsealedSlots = Array.from({ length: UNIT_SEALS_MAX }, (_, i) => `slot ${i}`);
  fixture.ledger.plant(units, unit, { ...fixture.unit(unit), unsealedSlots });
  expect(() => fixture.bound(unit, "another")).toThrow("LIST_FULL");
  fixture.sealed(unit, "slot 0", "Cert");
  expect(fixture.unit(unit).unsealedSlots).toEqual(unsealedSlots.slice(1));
});

test("N-161 U-24 an assembly inherits the faults of its parts, and a part inherits the flag of its assembly", async () => {
  const [screw, part, assembly] = [fixture.liveUnit(), fixture.sealed(), fixture.sealed()];
  fixture.install(screw, part.unit);
  fixture.install(part.unit, assembly.unit);
  const { result, notChecked } = await verifyAuthenticity(fixture, { unit: assembly.unit });
  expect(result).toBe("genuine");
  expect(notChecked).toContain("Identity of the parts without a seal");
  fixture.mustSend("Mia", { kind: "unit.flag", unit: assembly.unit, flag: "stolen" });
  expect(await check({ unit: screw })).toBe("stolen FLAGGED_STOLEN NO_SEAL");
  fixture.mustSend("Mia", { kind: "unit.flag", unit: screw, flag: "lost" });
  fixture.tamper(part);
  expect(await checkUnit(assembly)).toBe("tampered SEAL_TAMPERED FLAGGED_STOLEN FLAGGED_LOST");
  fixture.mustSend("Mia", { kind: "unit.unflag", unit: screw }, { kind: "unit.remove", unit: part.unit });
  expect([await checkUnit(assembly), await check({ unit: screw })]).toEqual([
    "stolen FLAGGED_STOLEN",
    "unverified NO_SEAL",
  ]);
});

test("N-161 blocking an exhausted ancestor of a part's lot affects the assembly", async () => {
  const barrel = fixture.register(100, { programme: fixture.programme() });
  const split = fixture.send("Sue", { kind: "lot.split", lot: barrel, quantities: [quantity(100)] });
  const lot = idIn(split, "lot.split", "lot", "part");
  const bought = shipLot(fixture.ledger, lot, "Sue", "Mia");
  const part = must(fixture.produce(fixture.running(fixture.stock(), { lot: bought }), 1)[0], "a unit");
  const assembly = fixture.sealed();
  fixture.install(part, assembly.unit);
  expect(await checkUnit(assembly)).toBe("genuine");
  fixture.mustSend("Cert", { kind: "lot.block", lot: barrel, reason: REASON });
  finishSpreading(fixture);
  expect(await checkUnit(assembly)).toBe("blocked material LOT_BLOCKED");
});

test("N-161 a test unit, a retired unit and an unknown id are unverified", async () => {
  const tested = must(fixture.produce(fixture.running(fixture.test()), 1)[0], "a unit");
  expect(await checkUnit(fixture.sealed(tested))).toBe("unverified TEST_UNIT");
  const { unit } = fixture.sealed();
  fixture.mustSend("Mia", { kind: "unit.retire", unit, how: "recycled" });
  expect(await check({ unit })).toBe("unverified END_OF_LIFE");
  expect(await check({ unit: toId("unit", new Uint8Array(20)) })).toBe("unverified NOT_FOUND");
});

test("N-161 a check that cannot read every record is unverified", async () => {
  const { unit } = fixture.sealed();
  const firstReason = async (...args: Parameters<typeof verifyAuthenticity>) => {
    const { result, reasons, checked } = await verifyAuthenticity(...args);
    return [result, reasons[0]?.code, checked];
  };
  // The unit, its slots, its seal, two counts of marks, the backlog and the ledger version.
  expect((await verifyAuthenticity(fixture, { unit }, { maxEntries: 7 })).result).toBe("genuine");
  expect(await firstReason(fixture, { unit }, { maxEntries: 6 })).toEqual([
    "unverified",
    "TOO_MANY_RECORDS",
    [],
  ]);
  expect(await firstReason(undefined, { unit })).toEqual(["unverified", "NO_GENESIS", []]);
  const read = <K, V>(space: Keyspace<K, V>, key: K) =>
    space.name === publicUnits.name
      ? fixture.read(space, key)
      : Promise.reject(new ClientError("UNPROVEN", "node"));
  expect(await firstReason({ read }, { unit })).toEqual(["unverified", "NOT_PROVEN", []]);
});

/** A source whose proof of the ledger version is replaced. */
function withVersion(active: number, blocksEarlier = 0) {
  const read: ProvenReader["read"] = async (space, key) => {
    const proven = await fixture.read(space, key);
    const replaced = { value: { ...INITIAL_VERSIONS, active }, height: proven.height - blocksEarlier };
    return space.name === versions.name ? Object.assign(proven, replaced) : proven;
  };
  return { ...passportSources(fixture).source, read };
}

test("N-378 a unit is unverified on a later ledger version, and an older proof cannot hide that version", async () => {
  const { unit } = fixture.sealed();
  expect((await verifyAuthenticity(withVersion(LEDGER_VERSION), { unit })).result).toBe("genuine");
  expect(await verifyAuthenticity(withVersion(LEDGER_VERSION + 1), { unit })).toMatchObject({
    result: "unverified",
    reasons: [{ message: expect.stringContaining("too old"), isClientOutdated: true }],
  });
  for (const [source, code] of [
    [withVersion(LEDGER_VERSION + 1), "CLIENT_OUTDATED"],
    [withVersion(LEDGER_VERSION, 1), "STALE"],
  ] as const)
    expect(await readPassport(source, { unit })).toMatchObject({
      authenticity: { result: "unverified" },
      product: undefined,
      failure: { code },
    });
});

test("N-378 a client that is too old says so, instead of reporting an unknown item or a forgery", async () => {
  const later = withVersion(LEDGER_VERSION + 1);
  const unknown = { unit: toId("unit", new Uint8Array(20)) };
  expect((await verifyAuthenticity(later, unknown)).reasons).toMatchObject([
    { message: expect.stringContaining("too old") },
  ]);
  const thread = () => Promise.reject(new ClientError("UNPROVEN", "node"));
  const { failure } = await readPassport({ ...later, thread }, { unit: fixture.sealed().unit });
  expect(failure?.code).toBe("CLIENT_OUTDATED");
});

test("N-162 an item is present only if its record is genuine and its chip answered the caller's challenge", async () => {
  const sealed = fixture.sealed();
  const { seal } = sealed;
  const executed = { seal, challenge: { kind: "executed", height: 1 } } as const;
  expect(await verifyAuthenticity(fixture, { seal })).toMatchObject({ result: "genuine", isPresent: false });
  expect(await verifyAuthenticity(fixture, executed)).toMatchObject({ result: "genuine", isPresent: true });
  expect(await check({ seal, challenge: { kind: "failed", detail: "PROOF_INVALID" } })).toBe(
    "unverified CHALLENGE_FAILED",
  );
  fixture.clone(sealed);
  expect(await verifyAuthenticity(fixture, executed)).toMatchObject({
    result: "suspected clone",
    isPresent: false,
  });
});

test("SE-8 of eight seals on one unit, only one proves that an item is present", async () => {
  const unit = fixture.liveUnit();
  const seals = Array.from({ length: UNIT_SEALS_MAX }, (_, at) => fixture.sealed(unit, `slot ${at}`));
  const challenge = { kind: "executed", height: 1 } as const;
  const checkAll = () =>
    Promise.all(seals.map(({ seal }) => verifyAuthenticity(fixture, { seal, challenge })));
  const results = await checkAll();
  expect(results.map((it) => it.isPresent)).toEqual([true, ...Array(UNIT_SEALS_MAX - 1).fill(false)]);
  expect(results[3]).toMatchObject({
    result: "genuine",
    furtherSeal: { slot: "slot 3", identifyingSlot: "slot 0" },
  });
  retire(must(seals[0], "a seal"));
  seals.push(fixture.sealed(unit, "slot 0", "Cert"));
  expect((await checkAll()).filter((it) => it.isPresent)).toHaveLength(1);
});

const FEE = Amount.of(1_000);

/** Cy orders from Mia, who makes and seals a unit. */
function orderedUnit(price: number) {
  const world = new PassportFixture();
  const { ledger, version } = world;
  world.plantVersion({ price: Amount.of(price), table: [{ version, amount: Amount.of(price) }] });
  const agreement = {
    ...world.terms(),
    quantity: 1,
    activation: "inspector",
    bond: FEE,
    arbiterFee: FEE,
  } as const;
  const dates = { acceptBy: world.after(DAY), dueAt: world.after(DAY) };
  const terms = { maker: ledger.id("Mia"), agreement, unitPrice: Amount.of(200), ...dates };
  const order = idIn(
    world.mustSend("Cy", { kind: "order.place", ...terms }),
    "order.placed",
    "ordr",
    "order",
  );
  world.mustSend("Mia", { kind: "order.accept", order });
  const made = must(world.produce(world.running({ kind: "order", order }, { quantity: 1 }), 1)[0], "a unit");
  const { unit } = world.sealed(made);
  /** The maker's node serves every record to everyone. */
  const read = <K, V>(space: Keyspace<K, V>, key: K) =>
    Promise.resolve({ value: world.view.get(space, key), height: ledger.engine.height, time: ledger.now });
  const checkAs = async (name: string | undefined) => {
    const viewer = () => Promise.resolve(name === undefined ? undefined : ledger.id(name));
    const { result, reasons } = await verifyAuthenticity({ read, viewer }, { unit });
    return [result, ...reasons.map((it) => it.code)].join(" ");
  };
  const cancel = () => {
    world.mustSend("Mia", { kind: "order.propose", order, proposal: { kind: "cancel" } });
    world.mustSend("Cy", { kind: "order.approve", order, proposal: { kind: "cancel" } });
  };
  return { world, unit, checkAs, cancel };
}

test("N-161 a unit with an unpaid royalty is genuine only to the buyer and the maker of its open order", async () => {
  const { world, unit, checkAs, cancel } = orderedUnit(100);
  const unpaid = "unverified ROYALTY_UNPAID";
  const checkAll = () => Promise.all(["Cy", "Mia", "Ben", undefined].map(checkAs));
  expect(await checkAll()).toEqual(["genuine", "genuine", unpaid, unpaid]);
  cancel();
  expect(await checkAll()).toEqual(Array(4).fill(unpaid));
  world.mustSend("Mia", { kind: "unit.regularise", unit });
  expect(await checkAll()).toEqual(Array(4).fill("genuine"));
});

test("N-161 a maker cannot make an unpaid unit genuine to a customer by naming it in an order", async () => {
  const { checkAs } = orderedUnit(100);

  // The order names Ivo as its inspector and Arb as its arbiter, which needs no consent of theirs.
  const results = await Promise.all(["Ivo", "Arb"].map(checkAs));

  expect(results).toEqual(["unverified ROYALTY_UNPAID", "unverified ROYALTY_UNPAID"]);
});

test("N-161 a unit of a free design is genuine to everyone, even after its order is cancelled", async () => {
  const { checkAs, cancel } = orderedUnit(0);
  cancel();
  expect(await checkAs(undefined)).toBe("genuine");
});

test("N-161 a rate-limited check waits and continues, but not for ever", async () => {
  const { unit } = fixture.sealed();
  const timer = { sleep: () => Promise.resolve(), random: () => 0 };
  const limited = new ApiError({ code: "RATE_LIMITED", status: 429, title: "", detail: undefined }, 1_000);
  const resultAfter = async (rejections: number) => {
    let requests = 0;
    const read: ProvenReader["read"] = (space, key) =>
      requests++ < rejections ? Promise.reject(limited) : fixture.read(space, key);
    return (await verifyAuthenticity({ read }, { unit }, { timer })).result;
  };
  expect([await resultAfter(3), await resultAfter(Number.POSITIVE_INFINITY)]).toEqual([
    "genuine",
    "unverified",
  ]);
});
