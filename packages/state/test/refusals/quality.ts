import { REASON } from "../modules/certification/world.ts";
import { QualityFixture } from "../modules/fabrication/quality-fixture.ts";
import { type Case, casesOf } from "./cases.ts";

export const QUALITY: readonly Case[] = casesOf((options) => new QualityFixture(options), {
  "lot.inspect": {
    ok: (it) => it.trySend("Mia", it.failOp(it.imported())),
    NOT_YOURS: (it) => it.trySend("Max", it.failOp(it.imported())),
    RECALL_LIMIT: (it) => {
      const lot = it.split(it.giveLot("Mia", 1_000), 1_000);
      it.running(it.stock(), { lot, quantity: 1 });
      it.mustSend("Mia", ...Array.from({ length: 64 }, () => it.failOp(lot)));
      it.sendAtOnce("Mia", it.failOp(lot));
    },
  },
  "lot.decide": {
    ok: (it) => it.trySend("Mia", it.decideOp(it.failed())),
    NOT_YOURS: (it) => it.trySend("Max", it.decideOp(it.failed())),
  },
  "lot.resolve": {
    ok: (it) => it.trySend("Otto", it.resolveOp(it.awaitingLaboratory())),
    NOT_YOURS: (it) => it.trySend("Mia", it.resolveOp(it.failed())),
    NOT_ACCREDITED: (it) => {
      const lot = it.awaitingLaboratory();
      it.mustSend("Std", {
        kind: "accreditation.revoke",
        accreditation: it.accreditations["Otto"],
        reason: REASON,
      });
      it.trySend("Otto", it.resolveOp(lot));
    },
  },
});
