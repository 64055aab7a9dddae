import { bytesToHex, idToText } from "@touchmark/core";
import { sealCases, seals, units, unitUsage } from "@touchmark/state";
import { accountText } from "../ids.ts";
import { unitRecallColumns, unitRecallRows } from "../recalls/rows.ts";
import type { RowRule } from "../row-rule.ts";
import { orderParties, rowRule } from "../row-rule.ts";
import { laterLifeRows } from "../service/rows.ts";

export const UNIT_ROWS: readonly RowRule[] = [
  rowRule("unit", units, (unit, { state, id, text }) => {
    const { serial, job, maker, order, owner, children } = unit;
    const row = { id: text, job: idToText("job", job), maker: accountText(maker), serial };
    return {
      name: serial,
      parties: {
        ...orderParties(state, order),
        // Only these units can have limits that are near, in themselves or in their parts.
        maintainer: children.length > 0 || state.get(unitUsage, id) !== undefined ? owner : undefined,
      },
      details: {
        units: [{ ...row, ...unitRecallColumns(state, id, unit) }],
        ...unitRecallRows(state, id, unit, text),
        ...laterLifeRows(state, id, text),
      },
    };
  }),
  rowRule("seal", seals, ({ uid }, { state, id }) => ({
    name: bytesToHex(uid),
    held: { reportBond: state.get(sealCases, id)?.bond },
  })),
];
