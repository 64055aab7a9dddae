/** Starts Touchmark's validators for the comparison. */
import { getOverview } from "@touchmark/api";
import { equalBytes, MILLISECOND, must } from "@touchmark/core";
import type { TestNetwork } from "../../test/support/network.ts";
import type { Build } from "../commits/build.ts";
import { atTurn } from "../figure.ts";
import { driverOf } from "../net/driver.ts";
import type { Load } from "../net/load.ts";
import { viewChangesIn } from "../net/view-changes.ts";
import { payeeOf } from "./balances.ts";
import type { Network, NetworkSize, System } from "./run.ts";

const P2P_PORT_OFFSET = 1;

async function checkSameState(network: TestNetwork, nodes: readonly number[]): Promise<void> {
  const statuses = await Promise.all(nodes.map((it) => network.api(it).status()));
  const head = statuses.map((it) => it.finalHeight).reduce((a, b) => (a > b ? a : b));

  const roots: Uint8Array[] = [];
  for (const node of nodes) {
    const hasHead = async () => (await network.heightOf(node)) >= head;
    await network.until(`node ${node} to reach height ${head}`, hasHead);
    roots.push((await network.api(node).block(head)).stateRoot);
  }

  if (!roots.every((it) => equalBytes(it, atTurn(roots, 0))))
    throw new Error(`The validators have different state roots at height ${head}.`);
}

/** The validators must have the same state root, so each balance is read from only one of them. */
async function readBalances(load: Load, nodes: readonly number[]): Promise<readonly number[]> {
  await checkSameState(load.network, nodes);

  const balances: number[] = [];
  const queue = load.senders.entries();
  await Promise.all(
    nodes.map(async (node) => {
      for (const [account, { id }] of queue)
        balances[account] = (await load.apiOf(node).balances(id)).items[0]?.balance.free ?? 0;
    }),
  );
  return balances;
}

async function readLeader({ network }: Load, node: number): Promise<number> {
  const { consensus } = await network.api(node).call(getOverview, {});
  const { leader } = must(consensus, "the view of a running validator");
  return network.validatorKeys.findIndex((it) => equalBytes(it, leader));
}

async function readTimeouts({ network }: Load, node: number): Promise<string> {
  const { consensus } = await network.api(node).status();
  const { viewTimeout, inclusionDelay } = must(consensus, "the parameters of a running validator");
  return (
    `view timeout ${viewTimeout / MILLISECOND} ms, inclusion delay ${inclusionDelay / MILLISECOND} ms. ` +
    "Rule N-620 in docs/spec/chain/p2p.md has the timeouts of its connections."
  );
}

async function networkOf(load: Load, senders: number): Promise<Network> {
  const { network } = load;
  let running = network.validators;

  const readViews = async () => {
    const metrics = await Promise.all(running.map((it) => network.metricsOf(it)));
    return Math.max(...metrics.map(viewChangesIn));
  };
  const viewsBefore = await readViews();
  const sign = (number: number) =>
    load.transfersTo(number, [atTurn(load.senders, payeeOf(number, senders)).id]);

  return {
    driver: driverOf(load, sign),
    pids: network.validators.map((it) => network.pidOf(it)),
    p2pPorts: network.validators.map((it) => network.portOf(it) + P2P_PORT_OFFSET),
    readBalances: () => readBalances(load, running),
    readLeader: () => readLeader(load, atTurn(running, 0)),
    readTimeouts: () => readTimeouts(load, atTurn(running, 0)),
    viewChanges: async () => (await readViews()) - viewsBefore,
    prepareWithSdk(number) {
      const transfer = sign(number);
      return () => load.submitOne(transfer, number);
    },
    async kill(node) {
      running = running.filter((it) => it !== node);
      await network.kill(node);
    },
  };
}

export function touchmark(name: string, build: Build, { senders, nodes }: NetworkSize): System {
  return {
    name,
    async withNetwork(proxy, measure) {
      const load = await build.startLoad({ nodes, programs: [build.program], ...(proxy && { proxy }) });
      try {
        await load.addSenders(senders);
        return await measure(await networkOf(load, senders));
      } finally {
        await load.stop();
      }
    },
  };
}
