/**
 * The unfinished checkout. A bank transfer can take a day, so the checkout outlives the tab. It holds an address and
 * perhaps a file, so it is deleted after the order, on signing out, and when it is abandoned.
 */
import { signal } from "@preact/signals";
import { type Checkout, DURABLE, database } from "./database.ts";

const KEY = "current";
const ABANDONED_AFTER_DAYS = 30;
const MS_PER_DAY = 86_400_000;

const otherTabs = new BroadcastChannel("touchmark.checkout");

/** Shows a change at once, before it is stored. */
export const savedCheckout = signal<Checkout | undefined>(undefined);

/** Reads what is stored now, which another tab may have changed. */
export async function readCheckout(): Promise<Checkout | undefined> {
  const db = await database();
  const stored = await db.get("checkout", KEY);
  savedCheckout.value = stored;
  return stored;
}

/** Call it once, before rendering. */
export async function watchCheckout(): Promise<void> {
  otherTabs.onmessage = readCheckout;
  const stored = await readCheckout();
  if (stored !== undefined && Date.now() - stored.startedAt > ABANDONED_AFTER_DAYS * MS_PER_DAY) {
    await deleteCheckout();
  }
}

/** Replaces any earlier checkout. The file is stored separately, so that typing does not write it again. */
export async function saveCheckout(checkout: Checkout, file: File | undefined): Promise<void> {
  const transaction = (await database()).transaction(["checkout", "checkoutFile"], "readwrite", DURABLE);
  const files = transaction.objectStore("checkoutFile");
  await Promise.all([
    transaction.objectStore("checkout").put(checkout, KEY),
    file === undefined ? files.clear() : files.put(file, KEY),
    transaction.done,
  ]);
  savedCheckout.value = checkout;
  otherTabs.postMessage("changed");
}

/** Does nothing if another tab has finished or replaced the checkout. */
export async function updateCheckout({ id }: Checkout, changes: Partial<Checkout>): Promise<void> {
  const shown = savedCheckout.peek();
  if (shown?.id === id) savedCheckout.value = { ...shown, ...changes };
  const { store, done } = (await database()).transaction("checkout", "readwrite", DURABLE);
  const stored = await store.get(KEY);
  await Promise.all([stored?.id === id && store.put({ ...stored, ...changes }, KEY), done]);
  otherTabs.postMessage("changed");
}

export async function readCheckoutFile(): Promise<File | undefined> {
  const db = await database();
  return await db.get("checkoutFile", KEY);
}

export async function deleteCheckout(): Promise<void> {
  const transaction = (await database()).transaction(["checkout", "checkoutFile"], "readwrite", DURABLE);
  await Promise.all([
    transaction.objectStore("checkout").clear(),
    transaction.objectStore("checkoutFile").clear(),
    transaction.done,
  ]);
  savedCheckout.value = undefined;
  otherTabs.postMessage("changed");
}
