/** DV-2: a part's owner lets a contractor deviate from its bill. */
import { op } from "@touchmark/client";
import { quantityIn } from "@touchmark/client/text";
import { Quantity } from "@touchmark/core";
import { CORRECTION_REASON_BYTES_MAX, designVersions, unitOfVersion } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { measurementField } from "../../fields/production.ts";
import { partField } from "../../fields/version.ts";

export const approveDeviation = task({
  name: "production.deviation.approve",
  operations: ["part.approveDeviation"],
  audience: ["designer", "maker", "supplier"],
  title: "Approve a deviation",
  summary: "Let a contractor make a quantity of your part outside its bill",
  details:
    "This replaces any earlier approval for that contractor. The ledger limits the quantity and the time, but not the material.",
  examples: ['PEG-36 100 --maker max --reason "Thicker bar" --as mia'],
  input: {
    part: partField({
      hint: "The part's NUMBER, NUMBER@REVISION or id",
      where: (it, { isMe }) => it.part !== undefined && it.status !== "RETIRED" && isMe(it.authors[0]?.payee),
    }).positional(),
    quantity: measurementField(
      "Quantity",
      "The output, including scrap. 0 withdraws the approval",
    ).positional(),
    maker: field.participant("Contractor", "A company that may make the part"),
    reason: field.text("Reason", "What may differ, and why", { bytesMax: CORRECTION_REASON_BYTES_MAX }),
    until: field.deadline("Valid until").default("30d"),
  },
  execute: (client, { part: version, maker, reason, ...input }, run) =>
    run.submitOnly(async () => {
      const unit = unitOfVersion(await client.require(designVersions, version));
      const quantity = input.quantity.digits === 0n ? Quantity.of(0) : quantityIn(input.quantity, unit);
      return op("part.approveDeviation", {
        version,
        maker,
        quantity,
        reason,
        until: client.after(input.until),
      });
    }),
  report: ({ input, shown }) =>
    `${shown.maker} ${input.quantity.digits === 0n ? "must follow" : "may deviate from"} the bill of ${shown.part}.`,
});
