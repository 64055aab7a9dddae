import { isInPeriod, nextProposalStep } from "@touchmark/api";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import {
  followerRoster,
  isUpgradeAction,
  type Proposal,
  proposals,
  rulesDigestOf,
  SINGLETON_KEY,
  upgradeOf,
} from "@touchmark/state";
import type { ResultKinds } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { PERIOD_FIELDS, statusField, subjectField } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import type { Found } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { describeCustodyImpact } from "../../shared/files/custodians.ts";
import { activationOutlook, isScheduledUpgrade } from "./activation.ts";
import { caseField, describeDraw, requireDraw } from "./arbitration.ts";
import { listParameters } from "./parameters.ts";
import { listParkedTimers, parkedSubjects } from "./parked-timers.ts";
import { describeAction, describeSettingDelay } from "./proposal-text.ts";
import {
  findProposal,
  isPendingProposal,
  listProposals,
  tallyProposal,
  waitForProposal,
} from "./proposals.ts";
import { proposalState } from "./states.ts";

/** N-375: shown until the upgrade starts, or is cancelled or replaced. */
async function readActivation(client: TaskClient, record: Proposal) {
  const { action, status } = record;
  if (!isUpgradeAction(action)) return undefined;
  const { scheduled } = await client.ledgerVersions();
  const isScheduled =
    status === "EXECUTED" &&
    scheduled?.time === action.time &&
    (await isScheduledUpgrade(client, upgradeOf(action), rulesDigestOf(action)));
  return isScheduled || isPendingProposal(record)
    ? await activationOutlook(client, action, record.openedAt)
    : undefined;
}

/** Waiting does not change the request, so a retry may leave it out. */
export const WAIT_FIELD = field
  .parsed<boolean>("Wait", "If the proposal has passed, wait until it is executed", {
    control: { kind: "flag" },
    parse: (it) => it === "true",
    identify: () => undefined,
  })
  .default("false");

export const PROPOSAL_HINT =
  "The proposal's id, or the participant, parameter, currency or operation that it affects";

export const showProposal = read({
  name: "governance.proposal.show",
  summary: "Show a proposal and its tally",
  examples: ["holdMax --as operator-0"],
  // Waiting can take days.
  isLocal: true,
  input: { proposal: subjectField(proposals, PROPOSAL_HINT, findProposal), wait: WAIT_FIELD },
  async load(client, { proposal: id, wait }) {
    const record = await (wait ? waitForProposal(client, id) : client.require(proposals, id));
    const [effect, tally, custody, activation] = await Promise.all([
      describeAction(client, record.action),
      tallyProposal(client, record),
      describeCustodyImpact(client, record),
      readActivation(client, record),
    ]);
    return { id, record, effect, tally, custody, activation };
  },
  isProven: true,
  output(out) {
    const voters = (label: string, vote: "inFavour" | "against" | "notVoted") =>
      out
        .list(
          (it) => (vote !== "notVoted" || isPendingProposal(it.record) ? it.tally[vote] : undefined),
          (item) => item.participant(label, (id) => id),
        )
        .only("text", "json");
    const deadlineIf = (status: Proposal["status"], label: string) =>
      out.time(label, ({ record }) =>
        record.status === status ? nextProposalStep(record)?.until : undefined,
      );
    return {
      proposal: out.text("Proposal", (it) => idToText("prop", it.id)).only("text", "json"),
      record: out.raw(proposals.value, (it) => it.record),
      action: out.text("Action", (it) => it.effect).only("text", "json"),
      status: out.state(proposalState, (it) => it.record),
      fileEffect: out.text("Effect on files", (it) => it.custody),
      votes: out
        .text("Votes", ({ tally }) => `${tally.inFavour.length} in favour, ${tally.needed} needed`)
        .only("text"),
      needed: out.integer("Votes needed", (it) => it.tally.needed).only("json"),
      inFavour: voters("In favour", "inFavour"),
      against: voters("Against", "against"),
      notVoted: voters("Not voted", "notVoted"),
      documentDigest: out
        .text("Document digest", ({ record: { action } }) =>
          action.kind === "fund.spend" ? bytesToHex(action.digest) : undefined,
        )
        .only("text", "json"),
      members: out
        .text("Members", ({ record, tally }) =>
          tally.isVetoable ? `${record.membersFor} in favour, ${record.membersAgainst} against` : undefined,
        )
        .only("text"),
      proposer: out.participant("Proposed by", (it) => it.record.proposer).only("web"),
      opened: out.time("Opened", (it) => it.record.openedAt).only("web"),
      closesAt: deadlineIf("OPEN", "Voting closes"),
      executesAt: deadlineIf("PASSED", "Executes"),
      executedAt: out.time("Executed", ({ record }) =>
        record.status === "EXECUTED" ? record.executesAt : undefined,
      ),
      activation: out.text("Activation", (it) => it.activation?.expected ?? describeSettingDelay(it.record)),
      support: out.text("Reported support", (it) => it.activation?.support),
      warnings: out.warnings((it) => it.activation?.warnings),
    };
  },
});

/** The report of a task that opens a proposal or votes on it. */
export async function reportProposal(client: TaskClient, id: Id<"prop">, wait: boolean) {
  const shown = await showProposal(client, { proposal: id, wait });
  const { record } = shown;
  const text = idToText("prop", id);
  const next =
    record.status === "OPEN"
      ? suggest("governance.proposal.vote", text, { approves: "yes" })
      : suggest("governance.proposal.show", text);
  return { shown, next: isPendingProposal(record) ? [next] : [] };
}

export const showProposals = read({
  name: "governance.proposal.list",
  summary: "List proposals, newest first",
  examples: ["--as operator-0"],
  input: { status: statusField(Object.keys(proposalState.badges)), ...PERIOD_FIELDS },
  async load(client, { status, ...period }) {
    const rows: (Found<"prop", Proposal> & { readonly action: string })[] = [];
    for (const proposal of await listProposals(client)) {
      if (
        isInPeriod(period, proposal.record.openedAt) &&
        (status === undefined || proposal.record.status === status)
      ) {
        rows.push({ ...proposal, action: await describeAction(client, proposal.record.action) });
      }
    }
    return rows;
  },
  isProven: false,
  proofNote: "Show a proposal to verify it.",
  output: (out) => ({
    items: out.table(
      "Proposals",
      (it) => it,
      (row) => ({
        id: row.text("Id", (it) => idToText("prop", it.id)),
        record: row.raw(proposals.value, (it) => it.record),
        status: row.state(proposalState, (it) => it.record),
        openedAt: row.time("Opened", (it) => it.record.openedAt),
        action: row.text("Action", (it) => it.action),
      }),
      "No proposals found.",
    ),
  }),
});

export const showParkedTimers = read({
  name: "governance.timer.list",
  summary: "List the parked timers, oldest first",
  examples: ["--as operator-0"],
  input: {
    after: field
      .integer("After", "Start after the timer with this number", 0, Number.MAX_SAFE_INTEGER)
      .optional(),
  },
  load: (client, { after }) => listParkedTimers(client, after),
  isProven: true,
  hints({ count, next }) {
    if (next !== undefined) return [suggest("governance.timer.list", undefined, { after: `${next}` })];
    return count > 0 ? [suggest("governance.proposal.create.refund-timer")] : [];
  },
  output: (out) => ({
    items: out.table(
      "Parked timers",
      (it) => it.timers,
      (row) => ({
        timerNumber: row.integer("Number", (it) => it.number),
        timer: row.text("Timer", (it) => it.name),
        record: row.text("Record", parkedSubjects),
        parkedAt: row.time("Parked", (it) => it.parkedAt),
      }),
    ),
    total: out
      .notes("", ({ count }) => [count === 0 ? "No timers are parked." : `Parked in total: ${count}`])
      .only("text"),
    next: out.text("Next", (it) => it.next?.toString()).only("json"),
  }),
});

export const showParameters = read({
  name: "governance.parameter.list",
  summary: "List the parameters with their values and bounds",
  examples: ["--as mia"],
  input: {},
  load: listParameters,
  isProven: true,
  hints: () => [suggest("governance.proposal.create.set")],
  output: (out) => ({
    items: out.table(
      "Parameters",
      (it) => it,
      (row) => ({
        name: row.text("Name", (it) => it.name),
        value: row.text("Value", (it) => it.value),
        default: row.text("Default", (it) => it.default),
        min: row.text("Min", (it) => it.min),
        max: row.text("Max", (it) => it.max),
      }),
    ),
  }),
});

export const showFollowers = read({
  name: "governance.follower.list",
  summary: "List the followers that may receive the ledger",
  examples: ["--as mia"],
  input: {},
  load: async (client) => (await client.get(followerRoster, SINGLETON_KEY)) ?? [],
  isProven: true,
  output: (out) => ({
    items: out.table(
      "Followers",
      (it) => it,
      (row) => ({
        operator: row.participant("Operator", (it) => it.participant),
        key: row.text("Key", (it) => bytesToHex(it.key)),
      }),
      "No follower is admitted.",
    ),
  }),
});

export const showArbiterDraw = read({
  name: "governance.arbiter.show",
  summary: "Show the draw of a case's arbiter",
  examples: ['"Wheel hub" --as ada'],
  input: { case: caseField },
  async load(client, input) {
    const draw = await requireDraw(client, input.case);
    return { ...draw, description: await describeDraw(client, draw) };
  },
  isProven: true,
  output: (out) => ({
    draw: out.text("Draw", (it) => it.description).only("text"),
    candidate: out.participant("Candidate", (it) => it.candidate).only("json"),
    isRejected: out.flag("Rejected", (it) => it.isRejected).only("json"),
    until: out.time("Until", (it) => it.until).only("json"),
  }),
});

export function proposalOutput<T extends { readonly report: Awaited<ReturnType<typeof reportProposal>> }>(
  out: ResultKinds<T>,
) {
  const { record: _, ...outputs } = showProposal.outputs;
  return {
    ...out.from((it) => it.report.shown, outputs),
    proposal: out.id("Proposal", "prop", (it) => it.report.shown.id),
    status: out.state(proposalState, (it) => it.report.shown.record),
  };
}
