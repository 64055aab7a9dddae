/** `pnpm bench peer`: measures Touchmark, a Cosmos SDK chain and bare CometBFT with the same method and client. */
import { type Build, buildCommit, buildTree, SHORT_HASH_LENGTH } from "../commits/build.ts";
import { atTurn } from "../figure.ts";
import { cellOf } from "../markdown.ts";
import { sizesOf } from "../net/baselines.ts";
import { driverOf } from "../net/driver.ts";
import type { Load } from "../net/load.ts";
import { metricsOf, viewChangesIn } from "../net/view-changes.ts";
import type { Options } from "../options.ts";
import { BARE_COMETBFT, COSMOS_SDK } from "./applications.ts";
import { payeeOf } from "./balances.ts";
import { buildPeer } from "./cometbft.ts";
import { type Run, reportOf } from "./report.ts";
import { type NetworkSize, runPeak, runSystem, type System } from "./run.ts";

export interface PeerComparison {
  /** A commit to measure as a further system. */
  readonly hash: string | undefined;
  /** Measures only the peak load, and omits the Cosmos SDK. */
  readonly isQuick: boolean;
}

/** The validators must have the same state root, so each balance is read from only one of them. */
async function readBalances(load: Load): Promise<readonly number[]> {
  const { network } = load;
  const head = Math.max(...(await Promise.all(network.validators.map((it) => network.heightOf(it)))));
  await network.until(`node 0 to reach height ${head}`, async () => (await network.heightOf(0)) >= head);
  await network.expectAtHead(network.validators);
  const balances: number[] = [];
  const queue = load.senders.entries();
  await Promise.all(
    load.apis.map(async (api) => {
      for (const [account, { id }] of queue)
        balances[account] = (await api.balances(id)).items[0]?.balance.free ?? 0;
    }),
  );
  return balances;
}

export function touchmark(name: string, build: Build, { senders, nodes }: NetworkSize): System {
  return {
    name,
    async withNetwork(proxy, measure) {
      const load = await build.startLoad({ nodes, programs: [build.program], ...(proxy && { proxy }) });
      try {
        await load.addSenders(senders);
        const readViews = async () => Math.max(...(await metricsOf(load)).map(viewChangesIn));
        const viewsBefore = await readViews();
        const sign = (number: number) =>
          load.transfersTo(number, [atTurn(load.senders, payeeOf(number, senders)).id]);
        return await measure({
          driver: driverOf(load, sign),
          readBalances: () => readBalances(load),
          pids: load.network.validators.map((it) => load.network.pidOf(it)),
          prepareWithSdk(number) {
            const transfer = sign(number);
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
export async function compareWithPeer(options: Options, { hash, isQuick }: PeerComparison): Promise<string> {
  const { repeats, validators } = options;
  const sizes = { ...sizesOf(options), nodes: validators };
  const peers = (isQuick ? [BARE_COMETBFT] : [COSMOS_SDK, BARE_COMETBFT]).map((it) => buildPeer(it, sizes));
  const systems = [touchmark("Touchmark", buildTree(), sizes), ...peers];
  if (hash !== undefined) systems.push(touchmark(hash.slice(0, SHORT_HASH_LENGTH), buildCommit(hash), sizes));
  const columns = systems.map((it): System & { readonly runs: Run[] } => ({ ...it, runs: [] }));
  for (let round = 0; round < repeats; round++)
    for (const position of columns.keys()) {
      const column = atTurn(columns, round + position);
      const run = await (isQuick ? runPeak : runSystem)(column, sizes);
      column.runs.push(run);
      // Report each run at once, so that a later failure does not lose it.
      const values = Object.entries(run).map(([measure, value]) => `${measure} ${cellOf(value)}`);
      console.error(`${column.name}, run ${round + 1} of ${repeats}: ${values.join("; ")}`);
    }
  return reportOf(columns);
}
