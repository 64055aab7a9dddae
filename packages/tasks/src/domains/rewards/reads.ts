import { idToText } from "@touchmark/core";
import { rewardClaims, rewards } from "@touchmark/state/rewards";
import { entityList } from "../../declarations/entity-list.ts";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { subjectField } from "../../declarations/read-fields.ts";
import { type DescribedClaim, REWARD_ACTIVITY_NAMES, readRewardPage } from "./reward-page.ts";
import { findReward } from "./rewards.ts";
import { rewardClaimState, rewardState } from "./states.ts";

function workId({ record: { work } }: DescribedClaim): string {
  return work.kind === "kit" ? idToText("kit", work.id) : idToText("unit", work.id);
}

export const CLAIM_COLUMNS = tableColumns<DescribedClaim>((out) => ({
  id: out.reference("Claim", "rwcl", (it) => it.id).only("text", "csv", "json"),
  record: out.raw(rewardClaims.value, (it) => it.record),
  work: out.anyReference("Work", workId, (it) => it.work),
  by: out.participant("By", (it) => it.record.claimant).wide(),
  amount: out.moneyIn((it) => it.currency)("Amount", (it) => it.record.amount),
  status: out.state(rewardClaimState, (it) => it.record).note((it) => it.record.reason),
  lapses: out
    .time("Lapses", ({ record: it }) => (it.status === "PENDING" ? it.until : undefined))
    .optional()
    .wide(),
  currency: out.currency((it) => it.currency),
  description: out.text("Description", (it) => it.work).only("csv"),
  reason: out.text("Reason", (it) => it.record.reason).only("csv"),
}));

export const showReward = read({
  name: "finance.reward.show",
  summary: "Show a programme's budget, terms and claims",
  examples: ['"Made in Bavaria" --as cy'],
  // It proves every claim, and others can add any number of them.
  isLocal: true,
  input: { reward: subjectField(rewards, "The programme's name, id or id prefix", findReward) },
  async load(client, { reward: id }) {
    const record = await client.require(rewards, id);
    return { id, record, ...(await readRewardPage(client, { id, record })) };
  },
  isProven: true,
  proofNote: "The node could leave out claims.",
  title: (it) => it.record.name,
  description: () => "Reward programme",
  output(out) {
    const money = out.moneyIn((it) => it.record.currency);
    return {
      ...out.record(rewards, (it) => it),
      name: out.text("Name", (it) => it.record.name).only("text"),
      status: out.state(rewardState, (it) => it.record),
      funder: out.participant("Funder", (it) => it.record.funder),
      budget: money("Budget", (it) => it.record.budget),
      paid: money("Paid", (it) => it.record.paid),
      pending: money("Pending", (it) => it.record.reserved),
      available: money("Available", (it) => it.record.available),
      returned: money("Returned", ({ record: it }) =>
        it.status === "OPEN" ? undefined : it.budget - it.paid - it.reserved,
      ),
      until: out.time("End", (it) => it.record.until),
      claims: out.table(
        "Claims",
        (it) => it.claims,
        () => CLAIM_COLUMNS,
        "No claims to show.",
      ),
      terms: out.summaries((it) => [{ title: "Terms", lines: it.rateLines, notes: it.termNotes }]),
    };
  },
});

export const rewardList = entityList(rewards, {
  title: "Rewards",
  description: "Programmes that pay for repair, remanufacture, recycling, local production and tested kits.",
  roles: { everyone: "All", any: "Yours" },
  statuses: { OPEN: "Open", ENDED: "Ended", any: "Any status" },
  columns: (out) => ({
    name: out.text("Programme", (it) => it.record.name),
    status: out.state(rewardState, (it) => it.record),
    rates: out
      .texts("Rewards", ({ record }) => record.rates.map((it) => REWARD_ACTIVITY_NAMES[it.activity]))
      .wide(),
    funder: out.participant("Funder", (it) => it.record.funder).wide(),
    end: out.time("Ends", (it) => it.record.until, { isRelative: true }).wide(),
    available: out.moneyIn((it) => it.record.currency)("Available", (it) => it.record.available),
  }),
});
