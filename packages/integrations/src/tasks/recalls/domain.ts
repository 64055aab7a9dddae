import { listWarnings } from "@touchmark/api";
import { companyList, type Domain } from "../reads.ts";

export const recallsDomain: Domain = {
  name: "recalls",
  reads: () => [companyList("recalls", "warnings", "warnings", listWarnings)],
};
