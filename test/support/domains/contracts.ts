import { op } from "@touchmark/client";
import { Amount, DAY, HOUR, idToText, must } from "@touchmark/core";
import { cancelContract, createContract } from "@touchmark/tasks/contracts";
import type { EndToEndDomain, RecordWriter } from "./domain.ts";

/** Cy offers to rent out its unit. */
async function addRecords({ send, until, order: { terms, units } }: RecordWriter): Promise<void> {
  const [price, zero] = [Amount.of(800), Amount.of(0)];
  await send(
    "cy",
    op("contract.offer", {
      unit: must(units[0], "a unit"),
      ...{ customer: terms.maker, arbiter: terms.arbiter, termsDigest: terms.termsDigest, currency: "EUR" },
      ...{ meter: undefined, usagePrice: zero, periodPrice: price, minimum: price, cap: price },
      ...{
        availabilityCredit: zero,
        deposit: zero,
        arbiterFee: terms.arbiterFee,
        period: HOUR,
        periods: 1,
        acceptBy: until,
      },
    }),
  );
}

export const contractsEndToEnd: EndToEndDomain = {
  pages: { cy: ["/contracts", "/contracts/new", "/contracts/:contract"] },
  samplePages: ["/contracts/new"],
  pageRecords: {
    async contract(cy, { units, terms }) {
      const parties = { unit: must(units[0], "a unit"), customer: terms.maker };
      const price = { currency: "EUR", periodPrice: Amount.of(10), period: DAY, periods: 7 };
      const { contract } = await createContract(cy, { ...parties, ...price });
      // Cancelled at once, so that other tests find the unit unchanged.
      await cancelContract(cy, { contract });
      return idToText("ctrt", contract);
    },
  },
  forms: [["/contracts/new", "mia"]],
  addRecords,
  partyLists: { contracts: "cy" },
  commandsWithoutRecords: ["trade contract show"],
  guide: "contracts",
  stateCases: {
    contracts: {
      viewer: "cy",
      command: "trade contract",
      states: { OFFERED: "Offered", CANCELLED: "Cancelled" },
    },
  },
};
