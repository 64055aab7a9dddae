import {
  getEntryProofs,
  getEventsProof,
  getProof,
  getReceiptProof,
  getTxidsProof,
  Problem,
} from "@touchmark/api";
import { must, Nanos } from "@touchmark/core";
import { isBlocksPruned } from "@touchmark/node/runtime/errors";
import { ledgerHead, SINGLETON_KEY, storeKey } from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { BlockProver } from "../block-prover.ts";
import { certifiedProof, certifiedProofs } from "../certified-proof.ts";
import { type Route, route } from "../router.ts";
import type { Service } from "../service.ts";

const HEAD_KEY = storeKey(ledgerHead, SINGLETON_KEY);

function requireProvable(service: Service, viewer: Viewer, key: Uint8Array): void {
  // N-176: a hidden entry and an absent one fail alike, and before any work on a proof.
  // N-401: this read also finds a damaged table before the executor reads it.
  const mayProve = service.chain.withSnapshot(({ entry }) => viewer.canSeeStored(key, entry(key)));
  if (!viewer.seesEverything && !mayProve) throw viewer.denial();
}

async function prove<T>(service: Service, use: (prover: BlockProver) => T): Promise<T> {
  const prover = new BlockProver(service, await certifiedProof(service, HEAD_KEY));
  try {
    return use(prover);
  } catch (error) {
    throw isBlocksPruned(error) ? new Problem("BLOCK_PRUNED") : error;
  }
}

export const PROOF_ROUTES: readonly Route[] = [
  route(getEntryProofs, async (service, { body: keys, viewer }) => {
    for (const key of keys) requireProvable(service, viewer, key);
    const items = await certifiedProofs(service, keys);
    if (!items.every((it) => viewer.canSeeStored(it.key, it.value))) throw viewer.denial();
    const entries = items.map(({ key, value, proof }) => ({ key, value, proof }));
    return { finality: must(items[0], "a proof").finality, entries };
  }),
  route(getProof, async (service, { path: { key }, viewer }) => {
    requireProvable(service, viewer, key);
    const proof = await certifiedProof(service, key);
    // The entry may have changed hands while the proof was built.
    if (!viewer.canSeeStored(key, proof.value)) throw viewer.denial();
    return proof;
  }),
  route(getReceiptProof, async (service, { path }) => await prove(service, (it) => it.receipt(path.txid))),
  route(getTxidsProof, async (service, { query }) => {
    const since = query.since === undefined ? undefined : Nanos.of(BigInt(query.since));
    const page = await prove(service, (it) =>
      it.txids(since === undefined ? query.from : it.heightBefore(since), query.limit),
    );
    return page;
  }),
  route(
    getEventsProof,
    async (service, { query, viewer }) =>
      await prove(service, (it) => it.events(query.from, query.receipt, viewer)),
  ),
];
