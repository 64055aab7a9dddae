import { getTrace, listStock } from "@touchmark/api";
import { lots } from "@touchmark/state";
import { companyList, type Domain, provenIn } from "../reads.ts";

export const productionDomain: Domain = {
  name: "production",
  reads: () => [
    companyList("production", "stock", "stock", listStock, { company: "owner", prove: provenIn(lots) }),
    companyList("production", "trace", "trace", getTrace),
  ],
};
