import { companyAuditors, participants, reputationOf } from "@touchmark/state";
import type { RowRule } from "../row-rule.ts";
import { rowRule } from "../row-rule.ts";

export const IDENTITY_ROWS: readonly RowRule[] = [
  rowRule("acct", participants, ({ name, roles, country }, { state, id, text }) => {
    const { completed, late, disputed, ruledAgainst } = reputationOf(state, id, "maker");
    const maker = { id: text, country, completed, late, disputed, ruled_against: ruledAgainst };
    const parties = { auditor: state.get(companyAuditors, id) };
    return { name, parties, details: { makers: roles.some((it) => it.role === "maker") ? [maker] : [] } };
  }),
];
