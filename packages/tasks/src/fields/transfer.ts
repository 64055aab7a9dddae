/** The terms of an offer to transfer a unit. */
import type { Price } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import type { Values } from "../runtime/field.ts";
import { field, parseAmount } from "./field.ts";

/** An amount with its currency. A task that has only optional prices needs no currency without one. */
export function priceField(label: string, hint?: string) {
  return field
    .parsed<NonNullable<Price>>(label, hint, {
      control: { kind: "money" },
      argument: "amount",
      parse: async (text, context) => ({
        amount: await parseAmount(text, context),
        currency: (await context.currency()).code,
      }),
      display: ({ amount, currency }, { client }) => client.money(amount, currency),
    })
    .optional();
}

export const TRANSFER_FIELDS = {
  to: field.participant("Recipient", "Who may accept"),
  price: priceField("Price", "What the recipient pays on accepting. Leave it out for a free transfer"),
  currency: field.currency().optional(),
  expires: field.deadline("Expires", "How long the recipient has to accept").default("7d"),
};

/** The fields of the operation that makes the offer. A price of zero is no price. */
export function transferTerms(client: TaskClient, { to, price, expires }: Values<typeof TRANSFER_FIELDS>) {
  return { to, price: price?.amount === 0 ? undefined : price, until: client.after(expires) };
}
