import { durationInWords } from "@touchmark/client/text";
import { offers } from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { offerState } from "./states.ts";

export const offerList = entityList(offers, {
  title: "Offers",
  description: "Your prices for making designs. Buyers see them on each design's page.",
  roles: { maker: "Yours" },
  statuses: { OPEN: "Open", CLOSED: "Closed" },
  columns: (out) => ({
    design: out.reference("Part or design", "vers", (it) => it.record.agreement.version),
    status: out.state(offerState, (it) => it.record).only("text"),
    machineModel: out.text("Machine model", (it) => it.record.machineModel).only("text"),
    leadTime: out.text("Lead time", (it) => durationInWords(it.record.leadTime)).wide(),
    expires: out.time("Expires", (it) => it.record.until, { isRelative: true }).wide(),
    unitPrice: out.moneyIn((it) => it.record.agreement.currency)(
      "Unit price incl. VAT",
      (it) => it.record.unitPrice,
    ),
    quantity: out.integer("Quantity", (it) => it.record.quantity).only("text"),
  }),
});
