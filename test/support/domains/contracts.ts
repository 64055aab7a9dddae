import { op } from "@touchmark/client";
import { Amount, DAY, HOUR, idToText, must } from "@touchmark/core";
import { cancelContract, createContract } from "@touchmark/tasks/contracts";
import type { EndToEndDomain, RecordWriter } from "./domain.ts";

function rent(unit: string, period: string, periods: number): string {
  return `trade contract create ${unit} --to cy --period-price 1 --period ${period} --periods ${periods} --deposit 1 --arbiter arbiter --as mia`;
}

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
      inbox: [
        ["mia", "contract.close", "Returned"],
        ["cy", "contract.return", "Awaiting return"],
        ["arbiter", "contract.rule", "Disputed"],
      ],
      story: [
        [
          "part create DRILL --as mia",
          "production job start DRILL --stock --quantity 2 --machine mia-printer --as mia",
          "production job finish DRILL --as mia",
          rent("DRILL-1", "1d", 1),
        ],
        "trade contract cancel DRILL-1 --as mia",
        [rent("DRILL-1", "10s", 1), "trade contract accept DRILL-1 --funds 1 --as cy"],
        "wait 11s",
        "trade contract return DRILL-1 --as cy",
        "dispute create --kind contract DRILL-1 --reason Bent --as mia",
        "dispute rule --kind contract DRILL-1 --winner customer --reason Straight --as arbiter",
        // The funds cover only the first period.
        [rent("DRILL-2", "1d", 30), "trade contract accept DRILL-2 --funds 1 --as cy"],
      ],
    },
  },
};
