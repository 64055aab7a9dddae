/** `pnpm bench peer`: measures Touchmark, a Cosmos SDK chain and bare CometBFT with the same method and client. */
import { atTurn } from "../figure.ts";
import { cellOf } from "../markdown.ts";
import { sizesOf } from "../net/baselines.ts";
import type { Settings } from "../settings.ts";
import { BARE_COMETBFT, COSMOS_SDK } from "./applications.ts";
import { buildPeer } from "./cometbft.ts";
import { FULL_TIMES, TINY_TIMES } from "./pause.ts";
import { checkSandbox, runPause } from "./pause-sandbox.ts";
import { type IsWanted, MEASURES, PAUSES, type Run, reportOf } from "./report.ts";
import { runPeak, runSystem, type System } from "./run.ts";
import { type SystemId, systemOf } from "./systems.ts";

export interface PeerComparison {
  /** A commit to measure as a further system. */
  readonly hash: string | undefined;
  /** Measures only the peak load, and omits the Cosmos SDK. */
  readonly isQuick: boolean;
  readonly isWanted: IsWanted;
}

interface MeasuredSystem extends System {
  readonly id: SystemId;
  readonly runs: Run[];
  timeouts?: string;
}

/** The systems alternate, and take turns to go first, because the host's speed drifts. */
export async function compareWithPeer(options: Settings, comparison: PeerComparison): Promise<string> {
  const { repeats, validators: nodes, isTiny } = options;
  const { hash, isQuick, isWanted } = comparison;
  const sizes = { ...sizesOf(options), nodes };
  const times = isTiny ? TINY_TIMES : FULL_TIMES;
  const pauses = isQuick ? [] : PAUSES.filter(isWanted);
  const hasOnlyPauses = MEASURES.filter(isWanted).length === pauses.length;
  const hasCosmos = !isQuick && !hasOnlyPauses;

  if (hasCosmos) buildPeer(COSMOS_SDK);
  buildPeer(BARE_COMETBFT);
  if (pauses.length > 0) checkSandbox();

  const ids: SystemId[] = hasCosmos ? ["touchmark", "cosmos", "bare"] : ["touchmark", "bare"];
  if (hash !== undefined) ids.push({ hash });
  const columns = ids.map((id): MeasuredSystem => ({ ...systemOf(id, sizes), id, runs: [] }));

  const measure = async (column: MeasuredSystem, round: number): Promise<Run> => {
    let run = await (isQuick ? runPeak(column, sizes) : runSystem(column, sizes, isWanted));
    // The Cosmos SDK has the same consensus as bare CometBFT.
    if (column.id === "cosmos") return run;

    for (const pause of pauses) {
      const { ms, timeouts } = await runPause({ system: column.id, pause, nodes, times, round });
      run = { ...run, [pause]: ms };
      column.timeouts = timeouts;
    }
    return run;
  };

  for (let round = 0; round < repeats; round++) {
    for (const position of columns.keys()) {
      const column = atTurn(columns, round + position);
      const run = await measure(column, round);
      column.runs.push(run);

      // Report each run at once, so that a later failure does not lose it.
      const values = Object.entries(run).map(([name, value]) => `${name} ${cellOf(value)}`);
      console.error(`${column.name}, run ${round + 1} of ${repeats}: ${values.join("; ")}`);
    }
  }
  return reportOf(columns, isWanted);
}
