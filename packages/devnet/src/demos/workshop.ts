import type { Id } from "@touchmark/core";
import type { Actors } from "../actors.ts";
import { addGauge, addPrinter, setUpProgramme, setUpStandard, supplyMaterial } from "../equipment.ts";

/** What a maker needs for a job. */
interface Bench {
  readonly machine: Id<"mach">;
  readonly lots: readonly Id<"lot">[];
}

/** The demo names its equipment, because the user may have added more. */
export interface Workshop {
  readonly standard: Id<"stnd">;
  readonly mia: Bench;
  readonly otto: Bench;
  readonly ivosGauge: Id<"mach">;
  readonly ottosGauge: Id<"mach">;
}

/** Equips Otto in the first demo. The other steps were part of the devnet's setup, and only return their ids. */
export async function setUpWorkshop(actors: Actors): Promise<Workshop> {
  const standard = await setUpStandard(actors);
  const programme = await setUpProgramme(actors, standard);
  const bench = async (maker: string) => ({
    machine: await addPrinter(actors, maker, "DE-BY"),
    lots: [await supplyMaterial(actors, maker, programme)],
  });
  const [mia, otto, ivosGauge, ottosGauge] = await Promise.all([
    bench("mia"),
    bench("otto"),
    addGauge(actors, "ivo", standard),
    addGauge(actors, "otto", standard),
  ]);
  return { standard, mia, otto, ivosGauge, ottosGauge };
}
