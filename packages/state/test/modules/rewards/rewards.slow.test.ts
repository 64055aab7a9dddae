import { DAY, type Id, must, Nanos, toId } from "@touchmark/core";
import { canRead, enabledDomains, participants, SINGLETON_KEY } from "@touchmark/engine";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type RewardWork, rewardClaims, rewardTotals } from "../../../src/modules/rewards/records.ts";
import { designVersions } from "../../../src/records/designs.ts";
import { unitConditions } from "../../../src/records/remanufacture.ts";
import { change, mergeLegalEntities, unverify } from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { codeOf } from "../../support/ledger.ts";
import { amount, free, held } from "../../support/money.ts";
import { approval, REVIEW_TERM, RewardFixture, rejection } from "./reward-fixture.ts";

let it: RewardFixture;
beforeEach(() => {
  it = new RewardFixture();
});
afterEach(() => it.expectInvariants());

function tryClaim(reward: Id<"rwrd">, work: RewardWork, by = "Mia", service?: Id<"srvc">): string {
  return it.trySend(by, it.claimOp(reward, work, service));
}

/** `by` buys a new unit, records a repair of it and claims the reward. */
function claimOwnRepair(reward: Id<"rwrd">, by: string, beforeClaiming = () => {}): string {
  const id = it.liveUnit();
  it.sell(id, "Mia", by);
  const service = it.serviceRecord(by, id);
  beforeClaiming();
  return tryClaim(reward, { kind: "repair", id }, by, service);
}

function setRegion(region: string): void {
  it.mustSend("Mia", { kind: "machine.update", machine: it.printer, site: "", region, tags: [] });
}

describe("the budget", () => {
  test("RW-1, RW-2 an approved claim is paid from the budget, and the rest returns at the end", () => {
    const reward = it.openReward();
    const claim = it.claim(reward, it.production());
    expect(it.reward(reward)).toMatchObject({ available: 900, reserved: 100, paid: 0 });
    const before = free(it.ledger, "Mia");
    it.mustSend("Ivo", approval(claim));
    expect(free(it.ledger, "Mia") - before).toBe(100);
    it.ledger.wait(30n * DAY);
    expect([free(it.ledger, "Cy"), held(it.ledger, "Cy")]).toEqual([9_900, 0]);
  });

  test("RW-2 a claim is accepted at the last nanosecond of the programme and refused at the next", () => {
    const reward = it.openReward();
    const [first, second] = [it.production(), it.production()];
    const { until } = it.reward(reward);
    const at = (time: bigint, work: RewardWork) =>
      codeOf(it.ledger.sendAny({ by: "Mia", ops: [it.claimOp(reward, work)], time: Nanos.of(time) }));
    expect([at(until, first), at(until + 1n, second)]).toEqual(["ok", "DEADLINE_PASSED"]);
  });

  test("RW-1 claims that are pending at the end stay funded, and unpaid ones then return to the funder", () => {
    const reward = it.openReward({ until: it.after(DAY) });
    const [paid, rejected] = [it.claim(reward, it.production()), it.claim(reward, it.production())];
    it.claim(reward, it.production());
    it.ledger.wait(DAY);
    expect(held(it.ledger, "Cy")).toBe(300);
    it.mustSend("Ivo", approval(paid), rejection(rejected));
    expect(held(it.ledger, "Cy")).toBe(100);
    it.ledger.wait(REVIEW_TERM);
    expect([free(it.ledger, "Cy"), held(it.ledger, "Cy")]).toEqual([9_900, 0]);
  });

  test("RW-2 a programme whose whole budget was paid still ends", () => {
    const reward = it.openReward({ budget: amount(400) });
    for (const id of it.made(4)) it.mustSend("Ivo", approval(it.claim(reward, { kind: "production", id })));
    it.ledger.wait(30n * DAY);
    expect(it.reward(reward)).toMatchObject({ paid: 400, status: "ENDED" });
  });

  test("RW-6 a frozen funder, a paused currency and a suspended claimant block no timer", () => {
    const reward = it.openReward();
    const [first, second] = [it.claim(reward, it.production()), it.claim(reward, it.production())];
    freeze(it, "Cy");
    pause(it);
    it.mustSend("Ivo", approval(first));
    change(it.ledger, "Mia", { status: "SUSPENDED", suspendedFrom: "VERIFIED" });
    expect(it.trySend("Ivo", approval(second))).toBe("NOT_VERIFIED");
    it.ledger.wait(30n * DAY);
    expect([free(it.ledger, "Cy"), held(it.ledger, "Cy")]).toEqual([9_900, 0]);
  });
});

describe("eligible work", () => {
  test("RW-3 production is local in a listed region or one of its subdivisions", () => {
    const regions = ["DE-BY", "DE", "D", "DE-B", "NL"];
    const programmes = regions.map((region) => it.openReward({ regions: [region] }));
    const work = it.production();
    const codes = programmes.map((reward) => tryClaim(reward, work));
    expect(codes).toEqual(["ok", "ok", "WORK_NOT_ELIGIBLE", "WORK_NOT_ELIGIBLE", "WORK_NOT_ELIGIBLE"]);
  });

  test("RW-3 attack: changing a machine's region after the job does not make its units local", () => {
    const reward = it.openReward();
    setRegion("NL");
    const work = it.production();
    setRegion("DE-BY");
    expect(tryClaim(reward, work)).toBe("WORK_NOT_ELIGIBLE");
  });

  test("RW-3 attack: old stock, kits and repairs earn nothing from a later programme", () => {
    const [work, kit, unit] = [it.production(), it.kit("fast"), it.liveUnit()];
    const service = it.serviceRecord("Mia", unit);
    const reward = it.openReward();
    const repair = tryClaim(reward, { kind: "repair", id: unit }, "Mia", service);
    expect([tryClaim(reward, work), tryClaim(reward, kit), repair]).toEqual(
      Array(3).fill("WORK_NOT_ELIGIBLE"),
    );
  });

  test("RW-3 attack: test units and failed units earn nothing", () => {
    const reward = it.openReward();
    const sample = must(it.produce(it.running(it.test(), { quantity: 1 }), 1)[0], "a test unit");
    const failed = it.liveUnit();
    it.mustSend("Mia", it.inspectOp(failed, 200));
    for (const id of [sample, failed])
      expect(tryClaim(reward, { kind: "production", id })).toBe("WORK_NOT_ELIGIBLE");
  });

  test("RW-3 attack: a buyer cannot take the reward of the unit's maker", () => {
    const reward = it.openReward();
    const id = it.liveUnit();
    it.sell(id, "Mia", "Max");
    expect(tryClaim(reward, { kind: "production", id }, "Max")).toBe("WORK_NOT_RECORDED");
    expect(tryClaim(reward, { kind: "production", id })).toBe("ok");
  });

  test("RW-3 only the author of the first kit for a version and machine model is rewarded", () => {
    const reward = it.openReward({ cap: amount(1_000) });
    const [first, second] = [it.kit("fast"), it.kit("faster")];
    expect(tryClaim(reward, second)).toBe("WORK_NOT_ELIGIBLE");
    expect(tryClaim(reward, first, "Max")).toBe("WORK_NOT_RECORDED");
    expect(tryClaim(reward, first)).toBe("ok");
  });

  test("RW-3 a programme pays only for its designs and activities", () => {
    const { design } = must(it.view.get(designVersions, it.version), "the version");
    const reward = it.openReward({
      designs: [design],
      rates: [{ activity: "production", amount: amount(100) }],
    });
    const [work, other, kit] = [it.production(), it.production(), it.kit("fast")];
    expect([tryClaim(reward, kit), tryClaim(reward, work)]).toEqual(["WORK_NOT_ELIGIBLE", "ok"]);
    it.plantVersion({ design: toId("dsgn", new Uint8Array(20)) });
    expect(tryClaim(reward, other)).toBe("WORK_NOT_ELIGIBLE");
    it.plantVersion({});
  });

  test("RW-3 attack: a service record proves only its own unit, organisation and kind of work", () => {
    const reward = it.openReward();
    const [id, other] = [it.liveUnit(), it.liveUnit()];
    const [repair, inspection] = [it.serviceRecord("Mia", id), it.serviceRecord("Mia", id, "inspection")];
    expect(tryClaim(reward, { kind: "repair", id: other }, "Mia", repair)).toBe("WORK_NOT_RECORDED");
    expect(tryClaim(reward, { kind: "repair", id }, "Max", repair)).toBe("WORK_NOT_RECORDED");
    expect(tryClaim(reward, { kind: "repair", id }, "Mia", inspection)).toBe("WORK_NOT_RECORDED");
    expect(tryClaim(reward, { kind: "recycling", id }, "Mia", repair)).toBe("WORK_NOT_ELIGIBLE");
    expect(tryClaim(reward, { kind: "repair", id }, "Mia", repair)).toBe("ok");
  });

  test.each([
    ["repaired", "repair"],
    ["reconditioned", "repair"],
    ["remanufactured", "remanufacture"],
    ["recycled", "recycling"],
  ] as const)(
    "RW-3 a unit that was %s proves %s and nothing else, only for the named participant",
    (label, activity) => {
      const reward = it.openReward();
      const id = it.liveUnit();
      const none = {
        repaired: undefined,
        reconditioned: undefined,
        remanufactured: undefined,
        recycled: undefined,
      };
      it.ledger.plant(unitConditions, id, {
        ...none,
        label,
        [label]: { by: it.ledger.id("Max"), at: it.ledger.now },
      });
      expect(tryClaim(reward, { kind: activity, id }, "Mia")).toBe("WORK_NOT_RECORDED");
      for (const kind of ["repair", "remanufacture", "recycling"] as const)
        expect(tryClaim(reward, { kind, id }, "Max")).toBe(kind === activity ? "ok" : "WORK_NOT_RECORDED");
    },
  );
});

describe("farming", () => {
  test("RW-5 attack: self-reported repairs from many self-registered accounts earn nothing", () => {
    const reward = it.openReward();
    for (const name of ["Max", "Moe", "Otto", "Ben"])
      expect(claimOwnRepair(reward, name, () => unverify(it.ledger, name))).toBe("NOT_VERIFIED");
    expect(it.reward(reward)).toMatchObject({ available: 1_000, reserved: 0 });
  });

  test("RW-5 attack: verified accounts of one legal entity share one cap", () => {
    const reward = it.openReward();
    for (const name of ["Moe", "Otto"]) mergeLegalEntities(it.ledger, name, "Max");
    const codes = ["Max", "Moe", "Otto", "Ben"].map((name) => claimOwnRepair(reward, name));
    expect(codes).toEqual(["ok", "ok", "REWARD_CAP_REACHED", "ok"]);
  });

  test("RW-6 attack: a self-reported repair pays nothing unless an attestor approves it", () => {
    const reward = it.openReward();
    expect(claimOwnRepair(reward, "Max")).toBe("ok");
    it.ledger.wait(30n * DAY);
    expect([free(it.ledger, "Max"), free(it.ledger, "Cy")]).toEqual([0, 10_000]);
  });

  test("RW-4 attack: repairing a unit again, also under another owner, earns nothing more", () => {
    const reward = it.openReward();
    const work = { kind: "repair", id: it.liveUnit() } as const;
    expect(tryClaim(reward, work, "Mia", it.serviceRecord("Mia", work.id))).toBe("ok");
    expect(tryClaim(reward, work, "Mia", it.serviceRecord("Mia", work.id))).toBe("REWARD_CLAIMED");
    it.sell(work.id, "Mia", "Max");
    expect(tryClaim(reward, work, "Max", it.serviceRecord("Max", work.id))).toBe("REWARD_CLAIMED");
    expect(tryClaim(reward, { kind: "production", id: work.id })).toBe("ok");
  });

  test("RW-6 attack: a claim cannot be paid twice, by one attestor or by two", () => {
    const reward = it.openReward({ attestors: [it.ledger.id("Ivo"), it.ledger.id("Aud")] });
    const claim = it.claim(reward, it.production());
    it.claim(reward, it.production());
    expect(it.trySend("Ivo", approval(claim), approval(claim))).toBe("WRONG_STATUS");
    it.mustSend("Ivo", approval(claim));
    expect([it.trySend("Aud", approval(claim)), it.trySend("Aud", rejection(claim))]).toEqual([
      "WRONG_STATUS",
      "WRONG_STATUS",
    ]);
  });

  test("RW-2 attack: attestors cannot approve their own or each other's work", () => {
    const reward = it.openReward({ attestors: [it.ledger.id("Ivo"), it.ledger.id("Mia")] });
    expect(tryClaim(reward, it.production())).toBe("NOT_INDEPENDENT");
    mergeLegalEntities(it.ledger, "Max", "Ivo");
    expect(claimOwnRepair(reward, "Max")).toBe("NOT_INDEPENDENT");
  });

  test("RW-6 attack: an attestor that joins the claimant after the claim cannot approve it", () => {
    const claim = it.pendingClaim();
    mergeLegalEntities(it.ledger, "Ivo", "Mia");
    expect(it.trySend("Ivo", approval(claim))).toBe("NOT_INDEPENDENT");
  });

  test("RW-5 attack: false claims lock at most the cap, and a rejection frees it for good", () => {
    const reward = it.openReward();
    const works = it.made(5).map((id) => ({ kind: "production", id }) as const);
    const claims = works.slice(0, 4).map((work) => it.claim(reward, work));
    expect(tryClaim(reward, must(works[4], "a unit"))).toBe("REWARD_CAP_REACHED");
    it.mustSend("Ivo", ...claims.map(rejection));
    expect(it.reward(reward).available).toBe(1_000);
    expect(tryClaim(reward, must(works[0], "a unit"))).toBe("REWARD_CLAIMED");
  });

  test("RW-6 work whose claim lapsed can be claimed again", () => {
    const reward = it.openReward();
    const work = it.production();
    const claim = it.claim(reward, work);
    it.ledger.wait(REVIEW_TERM);
    expect(it.claimRecord(claim).status).toBe("LAPSED");
    expect(tryClaim(reward, work)).toBe("ok");
  });
});

test("L-37 only the claimant, the funder and the attestors can read a claim and its total", () => {
  const claim = it.pendingClaim();
  const { legalDigest } = must(it.view.get(participants, it.ledger.id("Mia")), "Mia");
  change(it.ledger, "Moe", { legalDigest, status: "UNVERIFIED", memberSince: undefined });
  const total = { reward: it.claimRecord(claim).reward, legalDigest };
  const readers = ["Mia", "Cy", "Ivo", "Max", "Moe"].map((name) => {
    const member = { id: it.ledger.id(name), state: it.view, now: it.ledger.now };
    return [canRead(member, rewardClaims, claim), canRead(member, rewardTotals, total)];
  });
  expect(readers).toEqual([true, true, true, false, false].map((isAllowed) => [isAllowed, isAllowed]));
});

test.each([
  ["repair", "ok"],
  ["remanufacture", "DOMAIN_DISABLED"],
  ["recycling", "DOMAIN_DISABLED"],
] as const)("L-60 without the domain remanufacture, a reward for %s results in %s", (activity, code) => {
  it.ledger.plant(enabledDomains, SINGLETON_KEY, ["rewards"]);
  const op = it.rewardOp({ rates: [{ activity, amount: amount(10) }], regions: [] });
  expect(it.trySend("Cy", op)).toBe(code);
});
