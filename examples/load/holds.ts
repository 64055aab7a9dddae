// A custom workload for a devnet: touchmark node load examples/load/holds.ts --rate 20 --seconds 10
import { defineWorkload, flows, step } from "@touchmark/cli/workload";
import { createdId, op } from "@touchmark/client";
import { Amount, type Id, MILLISECOND, MINUTE, Nanos } from "@touchmark/core";

export default defineWorkload({
  keys: ["mia", "cy", "ben"],

  // Runs once. Creates the records that all requests share, and returns their ids.
  setup: ({ account }) => ({ payee: account("mia").id, currency: process.env["CURRENCY"] ?? "EUR" }),

  // In each flow, a buyer sets money aside and then pays it out. Some also read their balance.
  start: ({ account }, { payee, currency }) =>
    flows(function* (random) {
      const buyer = account(random.pick(["cy", "ben"]));
      const amount = Amount.of(random.between(1, 5));
      let hold: Id<"hold">;
      yield step("hold", async () => {
        const until = Nanos.of(BigInt(Date.now()) * MILLISECOND + 10n * MINUTE);
        const terms = { payee, releaser: buyer.id, currency, amount, until };
        hold = createdId("hold", await buyer.submit(op("pay.hold", terms)));
      });
      yield step("release", () => buyer.submit(op("pay.post", { hold, amount })));
      if (random.chance(0.5))
        yield step("balance", () => random.pick(buyer.apis).balances(buyer.id), { isRead: true });
    }),
});
