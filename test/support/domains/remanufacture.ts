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
      states: { HELD: "Waiting for a used unit" },
    },
  },
};
