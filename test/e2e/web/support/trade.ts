/** Prepares designs and orders for the browser tests of ordering. */
import { randomUUID } from "node:crypto";
import { Actors, existingDevnet } from "@touchmark/cli";
import {
  Amount,
  acceptOrder,
  bytesSource,
  finishJob,
  type Id,
  idToText,
  machines,
  openAndStartJob,
  placeOrder,
  publishDesign,
  receiveOrder,
  resolve,
  shipOrder,
  type Version,
} from "@touchmark/client";
import type { Locator, Page } from "playwright-core";
import { inject } from "vitest";
import { clientOf, touchmark } from "./devnet.ts";

export interface TestDesign {
  readonly version: Id<"vers">;
  readonly title: string;
  readonly path: string;
}

/** Publishes a design by ada with a royalty of 1.00 EUR and a unique title. */
export async function newDesign(policy: Version["policy"] = "open"): Promise<TestDesign> {
  const title = `Spacer ${randomUUID().slice(0, 8)}`;
  const file = { name: "spacer.step", source: bytesSource(new TextEncoder().encode(title)) };
  const input = { file, title, policy, currency: "EUR", price: Amount.of(100) };
  const { version } = await publishDesign(await clientOf("ada"), input);
  return { version, title, path: `/designs/${idToText("vers", version)}` };
}

/** An order by cy from max, for two units at 20.00 EUR each. */
export async function newOrder({ version }: TestDesign): Promise<Id<"ordr">> {
  const maker = await (await clientOf("max")).me();
  const input = { version, maker, qty: 2, currency: "EUR", unitPrice: Amount.of(2_000) };
  return (await placeOrder(await clientOf("cy"), input)).order;
}

/** Takes max's order until cy has the units and can still dispute. */
export async function deliver(order: Id<"ordr">, { withSeals = false } = {}): Promise<void> {
  const actors = new Actors(existingDevnet(inject("devnet").home), new AbortController().signal);
  const max = await actors.as("max");
  const machineKeys = () => actors.signer("max-printer");
  await acceptOrder(max, { order });
  const { id: machine } = await resolve(max, machines, "max-printer");
  const { job } = await openAndStartJob(max, { purpose: { kind: "order", order }, machine, machineKeys });
  await finishJob(max, { job, machineKeys });
  if (withSeals)
    await touchmark("seal", "attach", "--order", idToText("ordr", order), "--as", "max", "--yes");
  await shipOrder(max, { order });
  await receiveOrder(await actors.as("cy"), { order, chips: [], isCustodyOnly: true });
}

export function button(scope: Page | Locator, name: string): Locator {
  return scope.getByRole("button", { name, exact: true });
}

/** The rows of amounts in the card with this heading, such as "Maker max 37.40 EUR". */
export async function amountsIn(page: Page, heading: string): Promise<readonly string[]> {
  const card = page.locator(".card", { has: page.getByRole("heading", { name: heading }) });
  await card.locator(".amounts").waitFor();
  await card.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  return (await card.locator(".amounts > div").allInnerTexts()).map((it) => it.replaceAll(/\s+/g, " "));
}
