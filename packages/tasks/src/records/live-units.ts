import { InputError } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { isOrderEnded, orders, type Unit, units } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { suggest } from "../runtime/task.ts";

async function wayToLive(client: TaskClient, id: Id<"unit">, { status, order: orderId }: Unit) {
  const unit = idToText("unit", id);
  if (status === "INSTALLED") {
    return { advice: "Take it out of its assembly first.", fix: suggest("unit.remove", unit) };
  }
  if (status !== "MADE") return { advice: "" };

  // The ledger takes the royalties from the maker only once the order has ended.
  const order = orderId && (await getIfReadable(client, orders, orderId));
  if (order !== undefined && !isOrderEnded(order)) return { advice: "Its order must settle first." };
  return {
    advice: "Its royalties are still due. They can be paid once its order has ended.",
    fix: { ...suggest("unit.regularise", unit), by: "Its maker" },
  };
}

/** The unit, which must be paid for and not installed in another. */
export async function requireLive(client: TaskClient, id: Id<"unit">): Promise<Unit> {
  const unit = await client.require(units, id);
  if (unit.status === "LIVE") return unit;

  const { advice, fix } = await wayToLive(client, id, unit);
  throw new InputError(`${unit.serial} is ${unit.status}, not LIVE`, advice, "WRONG_STATUS", { fix });
}

/** An installed part has no holders of its own. They are those of its outermost assembly. */
export async function readOutermost(client: TaskClient, unit: Unit): Promise<Unit> {
  return unit.parent === undefined
    ? unit
    : await readOutermost(client, await client.require(units, unit.parent));
}
