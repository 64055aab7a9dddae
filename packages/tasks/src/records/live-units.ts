import { InputError } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { type Unit, units } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task.ts";

/** The unit, which must be paid for and not installed in another. */
export async function requireLive(client: TaskClient, id: Id<"unit">): Promise<Unit> {
  const unit = await client.require(units, id);
  if (unit.status === "LIVE") return unit;
  const fixes: Partial<Record<Unit["status"], readonly [advice: string, task: string]>> = {
    MADE: [
      "Its order must settle first. If the order failed, its maker can pay the royalties.",
      "unit.regularise",
    ],
    INSTALLED: ["Take it out of its assembly first.", "unit.remove"],
  };
  const [advice = "", task] = fixes[unit.status] ?? [];
  throw new InputError(`${unit.serial} is ${unit.status}, not LIVE`, advice, "WRONG_STATUS", {
    fix: task === undefined ? undefined : suggest(task, idToText("unit", id)),
  });
}

/** An installed part has no holders of its own. They are those of its outermost assembly. */
export async function readOutermost(client: TaskClient, unit: Unit): Promise<Unit> {
  return unit.parent === undefined
    ? unit
    : await readOutermost(client, await client.require(units, unit.parent));
}
