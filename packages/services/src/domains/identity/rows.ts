import { approvalRequests, participants, reputationOf } from "@touchmark/state";
import { eventRows } from "../../indexer/event-rule.ts";
import { accountText } from "../../indexer/ids.ts";
import { searchText } from "../../indexer/matching.ts";
import { type RowRule, rowRule } from "../../indexer/row-rule.ts";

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
    return {
      name,
      details: { makers: roles.some((it) => it.role === "maker") ? [maker] : [] },
    };
  }),
];

export const invitationRows = eventRows(["delegation.offered"], ({ from, to }, { height }) => [
  { member: accountText(to), company: accountText(from), height },
]);
