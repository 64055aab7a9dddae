import { idToText } from "@touchmark/core";
import { units } from "@touchmark/state";
import { contracts } from "@touchmark/state/contracts";
import { accountText } from "../../indexer/ids.ts";
import { type RowRule, rowRule, toMilliseconds } from "../../indexer/row-rule.ts";

export const CONTRACT_ROWS: readonly RowRule[] = [
  rowRule("ctrt", contracts, ({ terms, account, status, escrow, fees }, { state, text }) => {
    const { unit, meter, currency } = terms;
    const parties = { provider: accountText(terms.provider), customer: accountText(terms.customer) };
    const { start, periods = terms.periods, settled = 0, paid = 0, arrears = 0 } = account ?? {};
    const progress = {
      started_at: start === undefined ? undefined : toMilliseconds(start),
      periods,
      settled,
    };
    const row = { id: text, unit: idToText("unit", unit), ...parties, meter, ...progress };
    return {
      name: state.get(units, unit)?.serial,
      held: { contractEscrow: escrow, contractBond: fees.provider, contractReserve: fees.customer },
      details: { contracts: [{ ...row, currency, paid, arrears, status }] },
    };
  }),
];
