import { encode, type Id, toId } from "@touchmark/core";
import { storeKey } from "@touchmark/engine";
import { units } from "../../../src/records/units.ts";
import { digestOf } from "../../support/parties.ts";
import type { FabricationFixture } from "../fabrication/fabrication-fixture.ts";

/** Plants `partCount` parts in each unit. Installing that many through operations would take minutes. */
export function plantParts(fixture: FabricationFixture, ids: readonly Id<"unit">[], partCount: number): void {
  const { ledger } = fixture;
  const part = fixture.unit(fixture.liveUnit());
  const writes = ids.flatMap((id, i) => {
    const children = Array.from({ length: partCount }, (_, j) => {
      return {
        unit: toId("unit", digestOf(`part ${i} ${j}`).subarray(0, 20)),
        slot: `slot ${j}`,
        problems: [],
      };
    });
    const noHolders = { owner: undefined, custodian: undefined };
    const parts = children.map(({ unit, slot }) => {
      return [unit, { ...part, parent: id, slot, status: "INSTALLED", ...noHolders }] as const;
    });
    const assembly = [id, { ...fixture.unit(id), children, height: 1 }] as const;
    return [assembly, ...parts].map(([key, value]) => {
      return { key: storeKey(units, key), value: encode(units.value, value) };
    });
  });
  ledger.store.write(writes);
  ledger.commitment.update(writes);
  ledger.restart();
}
