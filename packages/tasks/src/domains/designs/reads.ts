import { InputError } from "@touchmark/client";
import { designOffers, designVersions } from "@touchmark/state";
import { read } from "../../declarations/read.ts";
import { subjectField } from "../../declarations/read-fields.ts";
import { resolveVersion } from "../../records/design-lookup.ts";

export * from "./design-show.ts";

export const showDesignSale = read({
  name: "design.sale.show",
  summary: "Show the pending offer to transfer a design",
  examples: ['"Wheel hub" --as ada'],
  input: { design: subjectField(designVersions, "The design's title or id", resolveVersion) },
  async load(client, input) {
    const { design } = await client.require(designVersions, input.design);
    const offer = await client.get(designOffers, design);
    if (offer === undefined) throw new InputError("the design has no pending offer", "", "NOT_FOUND");
    return { design, ...offer };
  },
  isProven: true,
  output: (out) => ({
    id: out.reference("Design", "dsgn", (it) => it.design),
    to: out.participant("Offered to", (it) => it.to),
    price: out.price("Price", (it) => it.price),
    offeredAt: out.time("Offered", (it) => it.offeredAt),
    until: out.time("Valid until", (it) => it.until),
  }),
});
