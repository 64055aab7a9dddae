/** Inbox rules for the units that a participant owns, and for the parts inside them. */
import { type ExaminedUnit, hasUnknownLife, limitsOfUnit } from "../search/maintenance.ts";
import { type Task, task } from "./rule.ts";

const BLOCKED = "It cannot be installed or certified.";

export function* maintenanceTasks(unit: ExaminedUnit): Iterable<Task> {
  const pressing = limitsOfUnit(unit).filter((it) => it.status !== "ok");
  const service = pressing.find((it) => it.limit === "service");
  const life = pressing.find((it) => it.limit === "life");
  if (service !== undefined)
    yield task(
      "unit.service",
      undefined,
      `It is due at ${service.dueAt} ${service.meter}, and has ${service.total}.`,
    );
  if (life !== undefined)
    yield task(
      "unit.lifeLimit",
      undefined,
      `It expires at ${life.dueAt} ${life.meter}, and has ${life.total}.`,
    );
  if (unit.chain[0].inspection !== undefined) yield task("unit.inspectDamage", undefined, BLOCKED);
  if (hasUnknownLife(unit)) yield task("unit.certifyUsage", undefined, BLOCKED);
}
