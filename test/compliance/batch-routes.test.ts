import { currentCharge, QUEUE_WAIT_MS, Scheduler } from "@touchmark/client/native/scheduler";
import { idToText, must, toId, ZERO_DIGEST } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import { findWarnings } from "@touchmark/services/domains/recalls/warnings";
import { PIECE_ROUTES } from "@touchmark/services/domains/units/piece-routes";
import { pieceSecret, tokenToText } from "@touchmark/state";
import { expect, test } from "vitest";
import { ANONYMOUS, clientOf } from "../../packages/services/test/api/handlers.ts";
import { idIn } from "../../packages/state/test/modules/certification/world.ts";
import { LARGE_BUDGETS, RecallFixture } from "../../packages/state/test/modules/recalls/recall-fixture.ts";

test("RC-13 a lot has a warning until the ledger has copied all recalls to it", () => {
  const fixture = new RecallFixture(LARGE_BUDGETS);
  const lot = fixture.floodedLot();
  fixture.spread();
  const part = idIn(fixture.sendAtOnce("Mia", fixture.splitOp(lot, 10)), "lot.split", "lot", "part");
  const kinds = () => {
    return findWarnings(fixture.view, [idToText("lot", part)]).map((it) => it.kind);
  };
  expect(kinds()).toContain("recallsPending");
  fixture.spread();
  expect(kinds()).not.toContain("recallsPending");
});

test("RC-16 one issuer's recalls do not hide another's, and a maker's are not on the design's page", () => {
  const fixture = new RecallFixture();
  const unit = fixture.liveUnit();
  const source = { kind: "units", ids: [unit] } as const;
  fixture.flood("Mia", source);
  const real = idToText("rcll", fixture.recall("Ada", source));
  const warnings = findWarnings(fixture.view, [idToText("unit", unit)]);
  expect(warnings.map((it) => it.source)).toContain(real);
  const page = findWarnings(fixture.view, [idToText("vers", fixture.version)]);
  expect(page.map((it) => it.source)).toEqual([real]);
});

test("N-100 a node builds no tree of pieces for a caller that has used up its time meanwhile", async () => {
  let now = 0;
  const after = (ms: number, callback: () => void) => {
    now += ms;
    setImmediate(callback);
    return () => undefined;
  };
  const serials = { kind: "pattern", prefix: "", start: 1, digits: 1, suffix: "" };
  const get = () => {
    currentCharge()?.(1_000 * QUEUE_WAIT_MS);
    return { seed: ZERO_DIGEST, count: 1, serials };
  };
  const service = { hasher, chain: { view: { get } }, viewerOf: () => ({ canSeeAll: () => true }) };
  const secret = pieceSecret(hasher, ZERO_DIGEST, 0);
  const token = tokenToText({ batch: toId("lot", new Uint8Array(20)), position: 0, secret });
  const client = clientOf(ANONYMOUS);
  const call = { path: new Map([["token", token]]), query: new Map(), body: undefined, client };
  const route = must(
    PIECE_ROUTES.find((it) => "token" in it.parameters),
    "the route",
  );
  const scheduler = new Scheduler({ clock: { now: () => now, after } });
  await expect(scheduler.run(client.payer, () => route.run(service as never, call))).rejects.toMatchObject({
    code: "RATE_LIMITED",
  });
});
