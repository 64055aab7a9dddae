import { approvalRequests, companyAuditors, participants, reputationOf } from "@touchmark/state";
import { searchText } from "../matching.ts";
import type { RowRule } from "../row-rule.ts";
import { rowRule } from "../row-rule.ts";

export const IDENTITY_ROWS: readonly RowRule[] = [
  // An approver reads the request only while it is on the staff.
  rowRule("aprq", approvalRequests, () => ({ listing: { readers: { decision: undefined } } })),
  rowRule("acct", participants, ({ name, roles, country }, { state, id, text }) => {
    const { completed, late, disputed, ruledAgainst } = reputationOf(state, id, "maker");
    const maker = {
      id: text,
      country,
      completed,
      late,
      disputed,
      ruled_against: ruledAgainst,
      words: searchText(name),
    };
    const parties = { auditor: state.get(companyAuditors, id) };
    // Anyone can list the accounts that name a participant, and only the company knows its auditors.
    const listing = { readers: { auditor: undefined } };
    return {
      name,
      parties,
      listing,
      details: { makers: roles.some((it) => it.role === "maker") ? [maker] : [] },
    };
  }),
];
