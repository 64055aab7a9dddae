import { DAY, HOUR, Prng } from "@touchmark/core";
import { holds, readAll } from "@touchmark/engine";
import { expect, test } from "vitest";
import { ContractFixture, disputeOp, op, RENTAL, ruleOp } from "./contract-fixture.ts";

const SEEDS = 25;
const MOVES = 30;

test("SC-2 SC-13 after random disputes and rulings every contract closes, and its escrow is paid out", () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const [prng, it] = [new Prng(seed), new ContractFixture()];
    const worth = () => ["Mia", "Cy", "Arb", "Backup"].reduce((sum, name) => sum + it.worth(name), 0);
    const before = worth();
    const terms = {
      periods: prng.between(1, 20),
      deposit: prng.pick([0, 500]),
      arbiterFee: prng.pick([0, 30]),
    };
    const id = it.started({ ...(prng.chance(0.5) && RENTAL), ...terms }, prng.between(200, 900));
    const side = () => prng.pick(["Mia", "Cy"]);
    const ruling = () =>
      ruleOp(id, prng.pick([undefined, 0, 300]), {
        waiver: prng.between(0, 400),
        endsTerm: prng.chance(0.3),
        feeFrom: prng.pick(["provider", "customer"]),
      });
    const moves = [
      () => it.trySend(side(), disputeOp(id)),
      () => it.trySend(prng.pick(["Arb", "Backup"]), ruling()),
      () => it.trySend(side(), op(prng.pick(["reportOutage", "restore", "terminate", "acceptReturn"]), id)),
      () => it.trySend("Cy", op("fund", id, { amount: 100 })),
      () => [it.ledger.wait(5n * HOUR), it.read(prng.between(0, 5)), it.trySend("Cy", op("return", id))],
      () => it.ledger.wait(prng.pick([DAY, DAY, 8n * DAY])),
    ];
    for (let move = 0; move < MOVES; move++) {
      prng.pick(moves)();
      it.expectInvariants();
    }
    it.ledger.wait(100n * DAY);
    const result = [it.contract(id).status, worth(), [...readAll(it.ledger.store, holds)]];
    expect(result, `seed ${seed}`).toEqual(["CLOSED", before, []]);
  }
});
