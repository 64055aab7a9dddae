/** Starts a checkout, and places its order at most once. */

import { InputError } from "@touchmark/client";
import { blobSource, digestOfSource } from "@touchmark/client/files";
import { bytesToHex, type Id, must } from "@touchmark/core";
import { storageName, TaskClient } from "@touchmark/tasks/internal";
import { addressDigest, newAddressSalt } from "@touchmark/tasks/internal/messages";
import {
  buyPart,
  cancelTicket,
  createTicket,
  isTicketOpen,
  type MakerQuote,
  mayHavePaid,
  shareCheckout,
} from "@touchmark/tasks/internal/shop";
import { useLocation } from "preact-iso";
import { useClient } from "../../account/account.ts";
import { useAction } from "../../account/action.tsx";
import type { Checkout, OrderAttempt } from "../../account/database.ts";
import {
  deleteCheckout,
  readCheckout,
  readCheckoutFile,
  saveCheckout,
  updateCheckout,
} from "../../account/saved-checkout.ts";
import { fileInputOf } from "../../records/file-input.ts";
import { showToast } from "../../ui/toasts.tsx";
import { destination } from "./destination.tsx";

const ID_BYTES = 16;

export function newCheckoutId(): string {
  return bytesToHex(crypto.getRandomValues(new Uint8Array(ID_BYTES)));
}

export function digestOf(client: TaskClient, file: File) {
  return digestOfSource(blobSource(file), client.hasher);
}

/** With an idempotency key, the run outlives the task. It is removed only after the checkout. */
function clientFor(client: TaskClient, { id, ticket }: Checkout, attempt: OrderAttempt): TaskClient {
  return new TaskClient({ ...client.options, idempotencyKey: storageName([id, ticket, attempt]) });
}

/** The attempt that was interrupted after it had signed the payment. It must be finished as it was. */
export async function unfinishedAttempt(
  client: TaskClient,
  checkout: Checkout,
): Promise<OrderAttempt | undefined> {
  const { attempt } = checkout;
  return attempt && (await mayHavePaid(clientFor(client, checkout, attempt))) ? attempt : undefined;
}

/** Returns the function that goes to the checkout with a maker's price. */
export function useStartCheckout(goods: Checkout["goods"], file?: File) {
  const client = useClient();
  const act = useAction();
  const { route } = useLocation();
  /** Saves a new checkout and opens it, unless the previous order is unfinished or keeps its ticket. */
  const start = async ({ cardId: card, material, colour }: MakerQuote, quantity: number): Promise<void> => {
    const earlier = await readCheckout();
    if (earlier !== undefined && (await unfinishedAttempt(client, earlier)) !== undefined) {
      showToast("Finish your previous order first.", "warning");
      return route("/checkout");
    }
    if (earlier?.ticket && client.options.key && (await isTicketOpen(client, earlier.ticket))) {
      await act(ticketCancellation(earlier, "Replace your saved order"));
      if ((await readCheckout())?.ticket) return;
    }

    const { country } = destination.value;
    const address =
      earlier?.address.country === country
        ? earlier.address
        : { name: "", street: "", postcode: "", town: "", country };
    const id = newCheckoutId();
    await saveCheckout({ id, startedAt: Date.now(), goods, card, material, colour, quantity, address }, file);
    route("/checkout");
  };
  return (price: MakerQuote, quantity: number) =>
    start(price, quantity).catch(() =>
      showToast("This browser could not save your checkout. Free some disk space, and try again.", "danger"),
    );
}

async function requireCurrent(shown: Checkout): Promise<Checkout> {
  const checkout = await readCheckout();
  if (checkout?.id === shown.id) return checkout;
  throw new InputError("this checkout was finished or replaced in another tab", "Check your orders.");
}

/** Whether the checkout can still be ordered. It also completes an interrupted `saveForOtherDevices`. */
export async function syncCheckout(client: TaskClient, checkout: Checkout): Promise<boolean> {
  const { ticket, goods } = checkout;
  if (ticket === undefined) return true;
  if (!(await isTicketOpen(client, ticket))) return false;
  const digest = async () => digestOf(client, must(await readCheckoutFile(), "the checkout's file"));
  const shared = goods.kind === "design" ? goods : { ...goods, digest: await digest() };
  await shareCheckout(client, { ...checkout, ticket, goods: shared });
  return true;
}

export async function saveForOtherDevices(client: TaskClient, shown: Checkout, price: MakerQuote) {
  const { address, ticket } = await requireCurrent(shown);
  // Rejects an invalid address while it can still be edited.
  addressDigest(address, newAddressSalt());
  await updateCheckout(shown, { address, ticket: ticket ?? (await createTicket(client, price)) });
  await syncCheckout(client, await requireCurrent(shown));
}

/** The action after which only this browser has the checkout. It fails if another device has placed the order. */
export function ticketCancellation(checkout: Checkout, title: string) {
  const run = async (client: TaskClient): Promise<void> => {
    if (checkout.ticket) await cancelTicket(client, checkout.ticket);
    await updateCheckout(checkout, { ticket: undefined });
  };
  return { title, success: "The earlier order is no longer saved.", isApproved: true, run };
}

/** Call it in an action, which keeps other tabs waiting. `agreed` is what the page has shown. */
export async function placeOrder(
  client: TaskClient,
  shown: Checkout,
  agreed: OrderAttempt,
): Promise<Id<"ordr">> {
  const checkout = await requireCurrent(shown);
  const attempt = (await unfinishedAttempt(client, checkout)) ?? agreed;
  await updateCheckout(checkout, { attempt });

  const { goods, card, material, colour, quantity, ticket } = checkout;
  const { address, ...price } = attempt;
  const file = await readCheckoutFile();
  const source =
    goods.kind === "design"
      ? { version: goods.version }
      : { file: file && fileInputOf(file), unit: goods.unit };

  const once = clientFor(client, checkout, attempt);
  const { order } = await buyPart(once, {
    ...source,
    card,
    material,
    colour,
    quantity,
    ...address,
    ...price,
    ticket,
  });

  await deleteCheckout();
  const run = await once.runId(buyPart.name, undefined);
  await client.store.remove(run, await client.store.open(run).entries());
  return order;
}
