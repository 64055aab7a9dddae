import { bytesToHex, type Id } from "@touchmark/core";
import { type StateView, sealCases, seals, type Unit, units, unitUsage } from "@touchmark/state";
import { accountText, idText, versionText } from "../../indexer/ids.ts";
import { orderParties, type RowRule, rowRule } from "../../indexer/row-rule.ts";

/** The owner, if the unit can have limits that are near, in itself or in its parts. */
export function maintainerOf(state: StateView, id: Id<"unit">, { owner, children }: Unit) {
  return children.length > 0 || state.get(unitUsage, id) !== undefined ? owner : undefined;
}

export const UNIT_ROWS: readonly RowRule[] = [
  rowRule("unit", units, (unit, { state, id, text }) => {
    const { serial, job, maker, order, owner, version, parent, market } = unit;
    const row = {
      id: text,
      job: idText("job", job),
      maker: accountText(maker),
      serial,
      version: versionText(version),
      parent: parent && idText("unit", parent),
      market: market || undefined,
      stock_owner: unit.status === "MADE" || unit.status === "LIVE" ? owner && accountText(owner) : undefined,
    };
    const ordering = orderParties(state, order);
    return {
      name: serial,
      listing: {
        version,
        readers: { maker: undefined, buyer: undefined, inspector: undefined, maintainer: undefined },
        // U-23: these parties always read the unit's passport, which has its version and status.
        byLabel: { parties: { maker, ...ordering }, version, status: unit.status },
      },
      parties: {
        ...ordering,
        maintainer: maintainerOf(state, id, unit),
      },
      details: { units: [row] },
    };
  }),
  rowRule("seal", seals, ({ uid }, { state, id }) => ({
    name: bytesToHex(uid),
    listing: { readers: { lastProof: undefined } },
    held: { reportBond: state.get(sealCases, id)?.bond },
  })),
];
