/** I-15: a machine reports its own warnings and faults to its owner. */
import { idSchema, must } from "@touchmark/core";
import { acct, check, event, fromNow, named, operation } from "@touchmark/engine";
import { conditionFields, MACHINE_CONDITIONS_MAX, machineConditions } from "../../../records/machines.ts";

const conditionReported = event(
  "machine.conditionReported",
  2150,
  { machine: idSchema("mach"), owner: acct, ...conditionFields },
  named("owner"),
);

export const reportCondition = operation({
  name: "machine.reportCondition",
  number: 2150,
  fields: conditionFields,
  who: "A machine",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Report a warning or a fault of the signing machine, or its return to normal. `observedAt` must not be in the future, allowing for clock skew. The report does not change the machine's status.",
  events: [conditionReported],
  by: ["machine"],
  run(ctx, { level, code, text, observedAt }) {
    check(observedAt <= fromNow(ctx, "skew"), "DEADLINE_OUT_OF_BOUNDS", {
      reason: "the time of the observation is in the future",
    });
    const key = { machine: must(ctx.machine, "the signing machine"), owner: ctx.acting };
    const condition = { level, code, text, observedAt };
    const reports = [...(ctx.get(machineConditions, key) ?? []), condition];
    ctx.put(machineConditions, key, reports.slice(-MACHINE_CONDITIONS_MAX));
    ctx.emit(conditionReported, { ...key, ...condition });
  },
});
