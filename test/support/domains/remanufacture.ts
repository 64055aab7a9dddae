import { op } from "@touchmark/client";
import { Amount, HOUR, must, ZERO_DIGEST } from "@touchmark/core";
import { idOf } from "../ids.ts";
import type { EndToEndDomain, RecordWriter } from "./domain.ts";

/** Carol buys a repaired unit against a core deposit, and gives it back to Cy. */
async function addRecords({ world, send, until, order: { terms, units } }: RecordWriter): Promise<void> {
  const unit = must(units.at(-1), "a unit");
  const warranty = {
    term: HOUR,
    arbiter: terms.arbiter,
    fee: { currency: terms.currency, amount: terms.arbiterFee },
  };
  await send("cy", op("unit.refurbish", { unit, work: "repaired", digest: ZERO_DIGEST, warranty }));
  const sale = { unit, what: "ownership", price: undefined } as const;
  const coreCharge = { currency: "EUR", amount: Amount.of(5), term: HOUR };
  await send(
    "cy",
    op("unit.offer", { ...sale, to: idOf("acct", world.account("carol")), until, coreCharge }),
  );
  await send("carol", op("unit.accept", { ...sale, coreCharge }));
  await send("carol", op("unit.offer", { ...sale, to: terms.buyer, until }));
  await send("cy", op("unit.accept", sale));
}

export const remanufactureEndToEnd: EndToEndDomain = {
  pages: { cy: ["/warranties/cores", "/warranties/licences"] },
  addRecords,
  partyLists: { "core-deposits": "carol" },
  guide: "remanufacture",
  stateCases: {
    "core-deposits": {
      viewer: "carol",
      command: "service core",
      hasNoLinks: true,
      inbox: [
        ["carol", "core.return", "Waiting for a used unit"],
        ["mia", "core.review", "Returned"],
      ],
      story: [
        [
          "part create PUMP --as mia",
          "production job start PUMP --stock --quantity 2 --machine mia-printer --as mia",
          "production job finish PUMP --as mia",
          "unit transfer PUMP-1 --to carol --as mia",
          "unit accept PUMP-1 --as carol",
          "unit repair PUMP-2 --warranty 30d --arbiter-fee 5 --as mia",
          "unit transfer PUMP-2 --to carol --price 1 --core-deposit 1 --core-term 60d --as mia",
          "unit accept PUMP-2 --as carol",
          "service core return PUMP-2 --core PUMP-1 --as carol",
        ],
        "dispute create --kind core PUMP-2 --reason Cracked --as mia",
      ],
    },
  },
};
