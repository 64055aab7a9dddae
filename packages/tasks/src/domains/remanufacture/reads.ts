import { nextCoreStep } from "@touchmark/api/remanufacture";
import { type CoreDeposit, coreDeposits } from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { read } from "../../declarations/read.ts";
import { subjectField } from "../../declarations/read-fields.ts";
import { findConfidential } from "../../shared/files/confidential.ts";
import { downloadHints } from "../service/unit-cases.ts";
import { resolveCoreDeposit } from "./cores.ts";
import { coreDepositState } from "./states.ts";

const DUTIES = { return: "return a used unit", review: "accept or dispute the unit", rule: "rule" } as const;

function deadlineNote(deposit: CoreDeposit): string | undefined {
  const step = nextCoreStep(deposit);
  return step && `for the ${step.by} to ${DUTIES[step.action]}. After that: ${step.otherwise}`;
}

export const coreDepositList = entityList(coreDeposits, {
  title: "Core deposits",
  roles: { any: "All", buyer: "As buyer", seller: "As seller" },
  columns: (out) => ({
    unit: out.reference("Unit", "unit", (it) => it.record.sold),
    status: out.state(coreDepositState, (it) => it.record),
    amount: out.price("Amount", (it) => it.record),
    buyer: out.participant("Buyer", (it) => it.record.buyer),
    seller: out.participant("Seller", (it) => it.record.seller),
    core: out.reference("Returned unit", "unit", (it) => it.record.core),
    deadline: out.time("Deadline", (it) => it.record.until),
  }),
});

export const showCoreDeposit = read({
  name: "service.core.show",
  summary: "Show a core deposit",
  examples: ["WHEEL-HUB-2 --as mia"],
  input: { deposit: subjectField(coreDeposits, "Its id, or its unit's serial number", resolveCoreDeposit) },
  async load(client, { deposit: id }) {
    const record = await client.require(coreDeposits, id);
    const dispute = record.dispute && (await findConfidential(client, record.seller, record.dispute.digest));
    return { id, record, dispute };
  },
  isProven: true,
  hints: (it) => downloadHints(it.dispute),
  output: (out) => ({
    ...out.record(coreDeposits, (it) => it),
    ...coreDepositList.columns,
    deadline: out.time("Deadline", (it) => it.record.until).note((it) => deadlineNote(it.record)),
    arbiter: out.participant("Arbiter", (it) => it.record.dispute?.arbiter),
    dispute: out.reference("Dispute", "file", (it) => it.dispute),
  }),
});
