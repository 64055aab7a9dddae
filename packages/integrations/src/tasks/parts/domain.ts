import { listParts } from "@touchmark/api";
import { companyList, type Domain } from "../reads.ts";

export const partsDomain: Domain = {
  name: "parts",
  reads: () => [companyList("parts", "parts", "parts", listParts, { company: "id" })],
};
