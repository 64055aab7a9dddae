/** G-1: a business asks the validators for higher limits. */
import { type Id, idToText } from "@touchmark/core";
import { type LimitName, PARAMETERS, raisedLimits } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitProposal } from "./proposals.ts";

/** The values of docs/guide/series-production.md. */
export const FACTORY_ALLOWANCE = {
  dailyBudgetMiB: 16_384,
  stateQuotaMiB: 8_192,
  quotaOps: 200_000,
  openObjectsMax: 100_000,
};

function limitField(name: LimitName, label: string) {
  return field.integer(label, `${label}, as a new total`, 1, PARAMETERS[name].max).optional();
}

export const requestLimits = task({
  name: "governance.request-limits",
  operations: ["proposal.open"],
  audience: ["verified"],
  title: "Request higher limits",
  summary: "Ask the network's operators for more storage, work or open records",
  details:
    "Without any values, this requests limits that suit a factory. Otherwise, the limits that you leave out stay as they are. The operators find the request in their inbox, and vote on it. Other members can read it.",
  examples: ["--as max", "--open-records 200000 --as max"],
  input: {
    dailyBudgetMiB: limitField("dailyBudgetMiB", "Daily budget in MiB").flag("daily-mib"),
    stateQuotaMiB: limitField("stateQuotaMiB", "State quota in MiB").flag("state-mib"),
    quotaOps: limitField("quotaOps", "Quota units in 20 seconds").flag("work"),
    openObjectsMax: limitField("openObjectsMax", "Open records").flag("open-records"),
  },
  execute(client, input, run): Promise<{ readonly proposal: Id<"prop"> }> {
    const isEmpty = Object.values(input).every((it) => it === undefined);
    const defaults: Partial<Record<LimitName, number>> = isEmpty ? FACTORY_ALLOWANCE : {};
    const action = async () => {
      const participant = await client.me();
      // The proposal replaces all limits, so it repeats the earlier raises.
      const raised = await client.get(raisedLimits, participant);
      const limit = (name: LimitName) => input[name] ?? Math.max(defaults[name] ?? 0, raised?.[name] ?? 0);
      return {
        kind: "limits.set",
        participant,
        dailyBudgetMiB: limit("dailyBudgetMiB"),
        stateQuotaMiB: limit("stateQuotaMiB"),
        quotaOps: limit("quotaOps"),
        openObjectsMax: limit("openObjectsMax"),
      } as const;
    };
    return submitProposal(client, run, action, undefined, { isLast: true });
  },
  report: ({ result }) => ({
    message: "Requested higher limits. The operators now vote on the request.",
    next: [suggest("governance.proposal.show", idToText("prop", result.proposal))],
  }),
  output: (out) => ({ proposal: out.id("Proposal", "prop", (it) => it.result.proposal) }),
});
