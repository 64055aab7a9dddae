/** K-5: runs the offline part of a recovery on the disks of simulated hosts. */
import { type Block, OfflineReplica, startingPoint, type WalEntry } from "@touchmark/consensus";
import { bytesToHex, Height, must } from "@touchmark/core";
import type { Cluster } from "../run/cluster.ts";
import type { ScenarioObserver } from "./expectations.ts";

/** Derives the blocks that may be final from the hosts' durable records, and from `supplied` ones. */
export function replayDisks(
  { world, hosts }: Cluster,
  survivors: readonly number[],
  supplied: readonly WalEntry[] = [],
): { readonly replica: OfflineReplica; readonly blocks: ReadonlyMap<number, string> } {
  const { chain, params, genesis, ledger } = world;
  const disks = survivors.map((host) => {
    const { disk } = must(hosts[host], "a host with this number");
    return startingPoint({ records: disk.read().slice(0, disk.durableSize), stateHeight: Height.max });
  });
  const checkpoints = disks.flatMap((it) => it.checkpoint ?? []);
  const [checkpoint] = checkpoints.sort((a, b) => b.finality.height - a.finality.height);
  let state = checkpoint
    ? must(ledger.stateOf(checkpoint.finality.stateRoot), "a final state")
    : ledger.genesis;
  const blocks = new Map<number, string>();
  const config = { chain, params, genesis, signer: world.signerOf(world.keyAt(0)) };
  const records = [...disks.flatMap((it) => it.records), ...supplied];
  const execute = (block: Block) => {
    blocks.set(block.height, bytesToHex(block.blockHash));
    state = ledger.apply(state, block);
    return state.executed;
  };
  const offline = {
    rules: world.rules,
    verifier: world.signatures,
    resultAt: () => state.executed,
    execute,
    preview: execute,
  };
  const replica = new OfflineReplica(config, { checkpoint, records }, offline);
  return { replica, blocks };
}

/** Describes a final block that a recovery from these hosts' disks would lose or change. */
export function findLostBlock(
  cluster: Cluster,
  observer: ScenarioObserver,
  survivors: readonly number[],
): string | undefined {
  const { replica, blocks } = replayDisks(cluster, survivors);
  if (replica.diagnosis !== undefined) return replica.diagnosis;
  for (const { number } of cluster.hosts.filter((it) => it.isCorrect)) {
    const seen = observer.at(number);
    if (seen.final > replica.height) {
      return `height ${seen.final} is final, but the disks end at ${replica.height}`;
    }
    const changed = [...blocks].find(([height, hash]) => (seen.blocks.get(height) ?? hash) !== hash);
    if (changed !== undefined) return `host ${number} delivered another block at height ${changed[0]}`;
  }
  return undefined;
}
