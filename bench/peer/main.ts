/** `pnpm bench peer`: measures Touchmark and CometBFT on the same host, with the same method and client. */
import { type Build, buildCommit, buildTree, SHORT_HASH_LENGTH } from "../commits/build.ts";
import { atTurn } from "../figure.ts";
import { cellOf } from "../markdown.ts";
import { driverOf } from "../net/driver.ts";
import { FULL_SIZES, type Sizes, TINY_SIZES } from "../net/method.ts";
import { metricsOf, viewChangesIn } from "../net/view-changes.ts";
import type { Options } from "../options.ts";
import { buildCometBft } from "./cometbft.ts";
import { type Run, reportOf } from "./report.ts";
import { runSystem, type System } from "./run.ts";

export function touchmark(name: string, build: Build, { senders }: Sizes): System {
  return {
    name,
    async withNetwork(proxy, measure) {
      const load = await build.startLoad({ programs: [build.program], ...(proxy && { proxy }) });
      try {
        await load.addSenders(senders);
        const readViews = async () => Math.max(...(await metricsOf(load)).map(viewChangesIn));
        const viewsBefore = await readViews();
        return await measure({
          driver: driverOf(load),
          pids: load.network.validators.map((it) => load.network.pidOf(it)),
          prepareWithSdk(number) {
            const transfer = load.transfer(number);
            return () => load.submitOne(transfer, number);
          },
          viewChanges: async () => (await readViews()) - viewsBefore,
        });
      } finally {
        await load.stop();
      }
    },
  };
}

/** The systems alternate, and take turns to go first, because the host's speed drifts. */
export async function compareWithPeer(
  { isTiny, repeats }: Options,
  hash: string | undefined,
): Promise<string> {
  const sizes = isTiny ? TINY_SIZES : FULL_SIZES;
  const peer = buildCometBft(sizes);
  const systems = [touchmark("Touchmark", buildTree(), sizes), peer];
  if (hash !== undefined) systems.push(touchmark(hash.slice(0, SHORT_HASH_LENGTH), buildCommit(hash), sizes));
  const columns = systems.map((it): System & { readonly runs: Run[] } => ({ ...it, runs: [] }));
  for (let round = 0; round < repeats; round++)
    for (const position of columns.keys()) {
      const column = atTurn(columns, round + position);
      const run = await runSystem(column, sizes);
      column.runs.push(run);
      // Report each run at once, so that a later failure does not lose it.
      const values = Object.entries(run).map(([measure, value]) => `${measure} ${cellOf(value)}`);
      console.error(`${column.name}, run ${round + 1} of ${repeats}: ${values.join("; ")}`);
    }
  return reportOf(columns);
}
