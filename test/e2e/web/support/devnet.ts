/** The devnet that the browser tests of one worker share, and the records that they prepare on it. */
import { randomUUID } from "node:crypto";
import { type ChipRecord, DEFAULT_CHIP_TYPE, newChipRecord, SoftwareChip } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { Amount, type Id, idToText, must } from "@touchmark/core";
import { balances, machines } from "@touchmark/state";
import { resolve, type TaskClient } from "@touchmark/tasks";
import { createDesign, type DesignOptions } from "@touchmark/tasks/internal/designs";
import { finishJob, startJob } from "@touchmark/tasks/production";
import { acceptOrder, createOrder, type OrderTerms, receiveOrder, shipOrder } from "@touchmark/tasks/trade";
import { browserDevnet, type TestDevnet } from "../../../support/devnet.ts";

let shared: Promise<TestDevnet> | undefined;

/** A devnet with the records of the manufacturing demo. Files share it, so a test must choose names of its own. */
export function webDevnet(): Promise<TestDevnet> {
  shared ??= browserDevnet("manufacturing");
  return shared;
}

export async function clientOf(name: string): Promise<TaskClient> {
  return await (await webDevnet()).actors.as(name);
}

export function uniqueName(name: string): string {
  return `${name}-${randomUUID().slice(0, 8)}`;
}

/** In euro cents. */
export async function balanceOf(client: TaskClient): Promise<{ free: number; held: number }> {
  const balance = await client.get(balances, { account: await client.me(), currency: "EUR" });
  return balance ?? { free: 0, held: 0 };
}

/** A chip that is not in the devnet's chip directory. `record` returns its current key and counter. */
export function memoryChip(initial: ChipRecord = newChipRecord(DEFAULT_CHIP_TYPE)) {
  let record = initial;
  const chip = new SoftwareChip(record, (change) => {
    record = change(record);
    return Promise.resolve(record);
  });
  return { chip, record: () => record };
}

/** Publishes a design by ada, which is open and has a royalty of 1.00 EUR by default. Its file contains its title. */
export async function newDesign(options: Partial<DesignOptions> = {}) {
  const title = uniqueName("Spacer");
  const file = { name: "spacer.step", source: bytesSource(Buffer.from(title)) };
  const defaults = { file, title, policy: "open", currency: "EUR", price: Amount.of(100) } as const;
  const { version } = await createDesign(await clientOf("ada"), { ...defaults, ...options });
  return { version, title, path: `/designs/${idToText("vers", version)}` };
}

interface OrderOptions {
  readonly maker?: string;
  readonly quantity?: number;
  readonly terms?: OrderTerms;
}

/** An order by cy at 20.00 EUR per unit, which the maker has accepted. */
export async function acceptedOrder(
  { version }: { readonly version: Id<"vers"> },
  { maker = "max", quantity = 1, terms = {} }: OrderOptions = {},
) {
  const client = await clientOf(maker);
  const deal = {
    version,
    quantity,
    terms,
    maker: await client.me(),
    currency: "EUR",
    unitPrice: Amount.of(2_000),
  };
  const { order } = await createOrder(await clientOf("cy"), deal);
  await acceptOrder(client, { order });
  return { order, path: `/orders/${idToText("ordr", order)}` };
}

/** Makes the units of an order that max has accepted, and returns the first. */
export async function produce(order: Id<"ordr">, serials?: readonly string[]): Promise<Id<"unit">> {
  const { actors } = await webDevnet();
  const max = await actors.as("max");
  const { id: machine } = await resolve(max, machines, "max-printer");
  const { job } = await startJob(max, { target: { order }, machine });
  const { units } = await finishJob(max, { job, serials });
  return must(units[0], "a unit").unit;
}

/** Continues an order that max has accepted, until cy has the units and can still open a dispute. */
export async function deliver(order: Id<"ordr">): Promise<void> {
  await produce(order);
  await shipOrder(await clientOf("max"), { order });
  await receiveOrder(await clientOf("cy"), { order, isCustodyOnly: true });
}
