import { must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { findLiveKit } from "../../../src/modules/designs/kits/module.ts";
import { kits } from "../../../src/records/kits.ts";
import { amount, free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantParticipant } from "../certification/world.ts";
import { RoyaltyFixture } from "./royalty-fixture.ts";

const SETTINGS = digestOf("settings");

describe("D-9 kits", () => {
  test("D-9 the maker of a passed test job can publish a kit and earns its fee per unit", () => {
    const fixture = new RoyaltyFixture();
    const version = fixture.register("Ben");
    const job = fixture.testJob("Otto", version, SETTINGS);
    const publish = { kind: "kit.publish", job, reportDigest: digestOf("report"), fee: amount(80) };
    expect(fixture.sendStub("Mia", publish)).toBe("NOT_YOURS");
    const receipt = fixture.ledger.sendAny({ by: "Otto", ops: [publish] });
    const kit = idIn(receipt, "kit.published", "kit", "kit");
    expect(findLiveKit(fixture.ledger.view, version, SETTINGS)).toEqual(kit);
    expect(fixture.sendStub("Mia", { kind: "stub.fee", kit, units: 3 })).toBe("ok");
    expect(free(fixture.ledger, "Otto")).toBe(240);
    expect(fixture.sendStub("Otto", { kind: "kit.reprice", kit, fee: amount(90) })).toBe("ok");
    expect(fixture.ledger.view.get(kits, kit)).toMatchObject({ fee: 90, feeSeq: 2 });
    fixture.expectInvariants();
  });

  test("D-9 a retired kit's settings are free and cannot be republished, and a closed author's fee goes to the fund", () => {
    const fixture = new RoyaltyFixture();
    const version = fixture.register("Ben");
    const kit = fixture.kit("Otto", version, SETTINGS);
    expect(fixture.sendStub("Otto", { kind: "kit.retire", kit })).toBe("ok");
    expect(findLiveKit(fixture.ledger.view, version, SETTINGS)).toBeUndefined();
    const job = fixture.testJob("Max", version, SETTINGS);
    const publish = { kind: "kit.publish", job, reportDigest: digestOf("report"), fee: amount(80) };
    expect(fixture.sendStub("Max", publish)).toBe("DUPLICATE");
    plantParticipant(fixture.ledger, "Otto", () => ({ status: "CLOSED" }));
    expect(fixture.sendStub("Mia", { kind: "stub.fee", kit, units: 2 })).toBe("ok");
    expect([free(fixture.ledger, "Otto"), free(fixture.ledger, "Fund")]).toEqual([0, 160]);
    fixture.expectInvariants();
  });

  test.each([
    ["an order job", { type: "order" }],
    ["a running job", { status: "RUNNING" }],
    ["a job with a failed unit", { failed: 1 }],
    ["a job with no inspected unit", { passed: 0 }],
  ] as const)("D-9 a kit cannot be published from %s", (_, changes) => {
    const fixture = new RoyaltyFixture();
    const job = fixture.testJob("Otto", fixture.register("Ben"), SETTINGS, changes);
    const publish = { kind: "kit.publish", job, reportDigest: digestOf("report"), fee: amount(80) };
    expect(fixture.sendStub("Otto", publish)).toBe("TEST_NOT_PASSED");
    expect(must(fixture.ledger.blocks.at(-1), "a block").receipts).toHaveLength(1);
  });
});
