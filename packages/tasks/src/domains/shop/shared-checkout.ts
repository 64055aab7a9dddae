/**
 * A checkout that any of the buyer's devices can finish. Its contents are a secret in the buyer's mailbox.
 * Its ticket is a file that the order's transaction removes, so the ledger refuses a second order.
 */

import { ticketMediaType, ticketPrice } from "@touchmark/api/shop";
import { InputError, op } from "@touchmark/client";
import { bytesSource, LENGTH_UNITS } from "@touchmark/client/files";
import {
  decode,
  digestSchema,
  encode,
  equalBytes,
  type Id,
  idSchema,
  idToText,
  integer,
  isRejection,
  text,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { choice, files, type Op, ORDER_UNITS_MAX } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { storeFile } from "../../shared/files/store-file.ts";
import { addressFields } from "../../shared/messages/content.ts";
import { ensureMessageKey } from "../../shared/messages/keys.ts";
import type { DeliveryAddress } from "../../shared/messages/order-details.ts";
import type { Quote } from "../../shared/pricing/quote.ts";
import { canSaveSecrets, listSecrets, loadSecret, saveSecret } from "../messages/secrets.ts";

const SECRET_PREFIX = "checkout ";
const TICKET_BYTES = 32;
const NAME_BYTES_MAX = 1_024;

const name = text(1, NAME_BYTES_MAX);
const sharedCheckout = tuple({
  ticket: idSchema("file"),
  goods: variant({
    design: [1, { title: name, version: idSchema("vers") }],
    /** The file stays on the buyer's device until the order is placed. */
    file: [2, { title: name, unit: choice(LENGTH_UNITS), digest: digestSchema }],
  }),
  card: idSchema("card"),
  material: name,
  colour: name,
  quantity: integer(1, ORDER_UNITS_MAX),
  address: addressFields.address,
});

export interface SharedCheckout extends Omit<ValueOf<typeof sharedCheckout>, "address"> {
  readonly address: Omit<DeliveryAddress, "phone">;
}

function secretName(ticket: Id<"file">): string {
  return SECRET_PREFIX + idToText("file", ticket);
}

/** False once the checkout has been ordered or discarded, and for anyone but its buyer. */
export async function isTicketOpen(client: TaskClient, ticket: Id<"file">): Promise<boolean> {
  const { status, registrant, mediaType } = await client.require(files, ticket);
  return (
    status === "LIVE" && ticketPrice(mediaType) !== undefined && equalBytes(registrant, await client.me())
  );
}

export async function ticketRemoval(client: TaskClient, ticket: Id<"file">): Promise<Op> {
  if (await isTicketOpen(client, ticket)) return op("file.remove", { file: ticket });
  throw new InputError(
    "this checkout was already ordered or discarded",
    "Nothing more was paid. Check your orders.",
    "CHECKOUT_ENDED",
  );
}

/** Deletes the contents from the mailbox. After a failure, `findSharedCheckout` deletes them. */
export async function forgetCheckout(client: TaskClient, ticket: Id<"file">): Promise<void> {
  await saveSecret(client, secretName(ticket), new Uint8Array()).catch(() => client.checkAborted());
}

/** If it succeeds, no device has placed the order, and none can. */
export async function cancelTicket(client: TaskClient, ticket: Id<"file">): Promise<void> {
  await client.submit("checkout.cancel", ticket, () => ticketRemoval(client, ticket));
  await forgetCheckout(client, ticket);
}

/** The newest checkout that can still be ordered. */
export async function findSharedCheckout(client: TaskClient): Promise<SharedCheckout | undefined> {
  if (client.options.for !== undefined || !(await canSaveSecrets(client))) return undefined;
  for (const bytes of [...(await listSecrets(client, SECRET_PREFIX)).values()].reverse()) {
    const checkout = decode(sharedCheckout, bytes);
    if (isRejection(checkout)) continue;
    const { phone: _, ...address } = checkout.address;
    if (await isTicketOpen(client, checkout.ticket)) return { ...checkout, address };
    await forgetCheckout(client, checkout.ticket);
  }
  return undefined;
}

/** Cancels any earlier checkout. The buyer's inbox lists the new ticket while the balance covers the price. */
export async function createTicket(
  client: TaskClient,
  { currency, dueNow }: Pick<Quote, "currency" | "dueNow">,
): Promise<Id<"file">> {
  const earlier = await findSharedCheckout(client);
  if (earlier !== undefined) await cancelTicket(client, earlier.ticket);
  const mediaType = ticketMediaType(currency, dueNow);
  return await client.run("checkout.save", mediaType, async (run) => {
    await ensureMessageKey(client, run);
    const bytes = await run.remember("ticket", () => crypto.getRandomValues(new Uint8Array(TICKET_BYTES)));
    const file = { name: "your checkout", source: bytesSource(bytes), mediaType, isPublic: true };
    return (await storeFile(client, file, run)).id;
  });
}

/**
 * The caller must first store the ticket with its own copy of the checkout, and must not change that copy afterwards.
 * A ticket then has only one version that a node can serve. A repeated call sends nothing.
 */
export async function shareCheckout(client: TaskClient, checkout: SharedCheckout): Promise<void> {
  const secret = secretName(checkout.ticket);
  if ((await loadSecret(client, secret)) !== undefined) return;
  const address = { ...checkout.address, phone: undefined };
  await saveSecret(client, secret, encode(sharedCheckout, { ...checkout, address }));
}
