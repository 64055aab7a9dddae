import { listRecalledLots, listRecalledUnits, listWarnings } from "@touchmark/api";
import { recalls } from "@touchmark/state";
import { companyList, type Domain } from "../reads.ts";

export const recallsDomain: Domain = {
  name: "recalls",
  reads: () => [
    companyList("recalls", "warnings", "warnings", listWarnings),
    companyList("recalls", "records/recalls/{reference}/lots", "recalled lots", listRecalledLots, {
      of: recalls,
    }),
    companyList("recalls", "records/recalls/{reference}/units", "recalled units", listRecalledUnits, {
      of: recalls,
    }),
  ],
};
