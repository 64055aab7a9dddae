import { listParts } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { resolveVersion } from "@touchmark/tasks";
import { describeBill } from "@touchmark/tasks/parts";
import { arrayOf, objectOf, operation, TEXT } from "../operation.ts";
import { companyList, type Domain, reading } from "../reads.ts";

const BILL_ROW = {
  line: { type: "integer" },
  version: TEXT,
  item: TEXT,
  quantity: TEXT,
  per: TEXT,
  notes: TEXT,
};

const billOperation = operation({
  ...reading(
    "parts",
    "records/versions/{reference}/bill",
    "getBill",
    "Get a part's verified bill of materials",
  ),
  query: {},
  response: objectOf("Bill", { items: arrayOf(objectOf("BillRow", BILL_ROW, ["line", "item", "quantity"])) }),
  async handle({ client, param }) {
    const rows = await describeBill(client, (await resolveVersion(client, param("reference"))).id);
    return { items: rows.map((it) => ({ ...it, version: it.version && idToText("vers", it.version) })) };
  },
});

export const partsDomain: Domain = {
  name: "parts",
  reads: () => [companyList("parts", "parts", "parts", listParts, { company: "id" }), billOperation],
};
