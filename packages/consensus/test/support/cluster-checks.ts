import * as core from "@touchmark/core";
import type * as consensus from "../../src/index.ts";
import type { SmallCluster, SmallNode } from "./small-cluster.ts";

export const MS: bigint = core.MILLISECOND;

/** The txids that a node delivered, in order, as hex. */
export function orderOf(node: SmallNode): readonly string[] {
  const blocks = [...node.blocks.values()].sort((a, b) => a.height - b.height);
  return blocks.flatMap((block) => block.transactions.map((it) => core.bytesToHex(it.txid)));
}

export function hashesOf(node: SmallNode): readonly string[] {
  const blocks = [...node.blocks.values()].sort((a, b) => a.height - b.height);
  return blocks.map((block) => core.bytesToHex(block.blockHash));
}

/** Throws if two nodes delivered different blocks at one height, or if transaction times do not increase. */
export function assertOneChain(cluster: SmallCluster): void {
  const hashes = new Map<number, string>();
  for (const node of cluster.nodes) {
    let last = 0n;
    for (const height of [...node.blocks.keys()].sort((a, b) => a - b)) {
      const block = core.must(node.blocks.get(height), "block");
      const hash = core.bytesToHex(block.blockHash);
      const known = hashes.get(height) ?? hash;
      if (known !== hash)
        throw new Error(`node ${node.index} delivered a different block at height ${height}`);
      hashes.set(height, known);
      for (const { time } of block.transactions) {
        if (time <= last) throw new Error(`transaction time does not increase at height ${height}`);
        last = time;
      }
    }
  }
}

/** For a message that may be signed only once, returns its slot and its signature. */
function slotOf(message: consensus.Message): readonly [slot: string, signature: Uint8Array] | undefined {
  switch (message.kind) {
    case "batch":
      return [`batch ${core.bytesToHex(message.batch.lane)} ${message.batch.seq}`, message.batch.signature];
    case "preprepare":
      return [`preprepare ${message.epoch} ${message.view} ${message.cut.height}`, message.signature];
    case "prepare":
    case "commit":
      return [`${message.kind} ${message.epoch} ${message.view} ${message.height}`, message.signature];
    case "final":
      return [`final ${message.height} ${message.view}`, message.signature];
    case "viewChange":
      return [`viewChange ${message.epoch} ${message.view}`, message.signature];
    case "newView":
      return [`newView ${message.epoch} ${message.view}`, message.signature];
    default:
      return undefined;
  }
}

/**
 * Returns the slots in which a node equivocated. Ed25519 is deterministic, so different signatures imply
 * different messages.
 */
export function signedTwice(node: SmallNode): readonly string[] {
  const bySlot = new Map<string, string>();
  const twice: string[] = [];
  for (const { message } of node.sent) {
    const slot = slotOf(message);
    if (slot === undefined) continue;
    const signature = core.bytesToHex(slot[1]);
    const known = bySlot.get(slot[0]) ?? signature;
    if (known !== signature) twice.push(slot[0]);
    bySlot.set(slot[0], known);
  }
  return twice;
}

export function eventsOf<K extends consensus.ReplicaEvent["kind"]>(
  node: SmallNode,
  kind: K,
): readonly { readonly at: bigint; readonly event: Extract<consensus.ReplicaEvent, { kind: K }> }[] {
  return node.events.filter(
    (it): it is { at: bigint; event: Extract<consensus.ReplicaEvent, { kind: K }> } => it.event.kind === kind,
  );
}

export function sentKinds(node: SmallNode, from: bigint, to: bigint): ReadonlySet<string> {
  return new Set(node.sent.filter((it) => it.at >= from && it.at < to).map((it) => it.message.kind));
}

/** Submits `count` transactions, `gap` apart, to the nodes in turn. */
export function submitMany(
  cluster: SmallCluster,
  count: number,
  from: bigint,
  gap: bigint,
): readonly core.Txid[] {
  return Array.from({ length: count }, (_, i) =>
    cluster.submit(from + BigInt(i) * gap, `transaction ${i}`, i % cluster.nodes.length),
  );
}
