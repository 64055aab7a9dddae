import { listBalances, listMovements } from "@touchmark/api";
import { balances } from "@touchmark/state";
import { companyList, type Domain } from "../reads.ts";

export const paymentsDomain: Domain = {
  name: "payments",
  reads: () => [
    companyList("payments", "balances", "balances", listBalances, {
      company: "id",
      omit: ["height"],
      async prove(client, items) {
        const account = await client.me();
        const proven = await client.getMany(
          balances,
          items.map(({ currency }) => ({ account, currency })),
        );
        return items.flatMap((it, at) => (proven[at] ? [{ ...it, balance: proven[at] }] : []));
      },
    }),
    companyList("payments", "movements", "movements", listMovements, { company: "id" }),
  ],
};
