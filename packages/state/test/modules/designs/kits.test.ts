import { must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { kitFor } from "../../../src/modules/kits/fees.ts";
import { kits } from "../../../src/modules/kits/records.ts";
import { amount, free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantParticipant } from "../certification/certified.ts";
import { PressStudio } from "./press-studio.ts";

const SETTINGS = digestOf("settings");

describe("D-9 kits", () => {
  test("D-9 who made and tested a version publishes the way, and earns with each unit made so", () => {
    const studio = new PressStudio();
    const version = studio.register("Ben");
    const job = studio.testJob("Otto", version, SETTINGS);
    const publish = { kind: "kit.publish", job, reportDigest: digestOf("report"), fee: amount(80) };
    expect(studio.press("Mia", publish)).toBe("NOT_YOURS");
    const receipt = studio.ledger.sendAny({ by: "Otto", ops: [publish] });
    const kit = idIn(receipt, "kit.published", "kit", "kit");
    expect(kitFor(studio.ledger.view, version, SETTINGS)).toEqual(kit);
    expect(studio.press("Mia", { kind: "press.fee", kit, units: 3 })).toBe("ok");
    expect(free(studio.ledger, "Otto")).toBe(240);
    expect(studio.press("Otto", { kind: "kit.reprice", kit, fee: amount(90) })).toBe("ok");
    expect(studio.ledger.view.get(kits, kit)).toMatchObject({ used: 3, fee: 90, feeSeq: 2 });
    studio.expectSound();
  });

  test("D-9 settings of a retired kit are free to use, and nobody's to publish; who has left earns for the fund", () => {
    const studio = new PressStudio();
    const version = studio.register("Ben");
    const kit = studio.kit("Otto", version, SETTINGS);
    expect(studio.press("Otto", { kind: "kit.retire", kit })).toBe("ok");
    expect(kitFor(studio.ledger.view, version, SETTINGS)).toBeUndefined();
    const job = studio.testJob("Max", version, SETTINGS);
    const publish = { kind: "kit.publish", job, reportDigest: digestOf("report"), fee: amount(80) };
    expect(studio.press("Max", publish)).toBe("DUPLICATE");
    plantParticipant(studio.ledger, "Otto", () => ({ status: "CLOSED" }));
    expect(studio.press("Mia", { kind: "press.fee", kit, units: 2 })).toBe("ok");
    expect([free(studio.ledger, "Otto"), free(studio.ledger, "Fund")]).toEqual([0, 160]);
    studio.expectSound();
  });

  test.each([
    ["an order's job", { type: "order" }],
    ["one that runs", { status: "RUNNING" }],
    ["one of which a unit failed", { failed: 1 }],
    ["one of which none was inspected", { passed: 0 }],
  ] as const)("D-9 no kit comes of %s", (_, changes) => {
    const studio = new PressStudio();
    const job = studio.testJob("Otto", studio.register("Ben"), SETTINGS, changes);
    const publish = { kind: "kit.publish", job, reportDigest: digestOf("report"), fee: amount(80) };
    expect(studio.press("Otto", publish)).toBe("TEST_NOT_PASSED");
    expect(must(studio.ledger.blocks.at(-1), "a block").receipts).toHaveLength(1);
  });
});
