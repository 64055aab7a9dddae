/** The manufacturing workload of `touchmark node load` on a benchmark network. */

import { DEFAULT_ORDER, Manufacturing, setUpManufacturing } from "@touchmark/cli/load";
import { op, TransactionBuilder } from "@touchmark/client";
import { Amount, must } from "@touchmark/core";
import { FACTORY, FACTORY_ARBITERS } from "./factory-participants.ts";
import type { Load } from "./load.ts";

/** Enough for a soak test of many hours. */
const BUYER_BALANCE = Amount.of(500_000);
const TIMEOUT_MS = 30_000;

/** Funds the buyers, runs the workload's setup and completes trial orders. */
export async function openFactory(load: Load, combineSubmissions: boolean): Promise<Manufacturing> {
  const { genesis, parties: payers } = load.network;
  const { chainId, idOf } = genesis;
  const withIds = (members: typeof FACTORY.buyer) => members.map((it) => ({ ...it, id: idOf(it.signer) }));
  const parties = {
    ...{
      buyer: withIds(FACTORY.buyer),
      maker: withIds(FACTORY.maker),
      inspector: withIds(FACTORY.inspector),
    },
    ...{ carrier: withIds(FACTORY.carrier), "seal-issuer": withIds(FACTORY["seal-issuer"]) },
    ...{ designer: withIds(FACTORY.designer), "standards-body": withIds(FACTORY["standards-body"]) },
    auditor: withIds(FACTORY.auditor),
  };
  const payments = parties.buyer.map(({ id: to }, at) =>
    new TransactionBuilder({ chainId, signer: must(payers[at], "a payer") }).build(
      op("pay.transfer", { to, currency: "EUR", amount: BUYER_BALANCE }),
    ),
  );
  await load.submitAll(payments, 0);
  const arbiterAt = (at: number) => idOf(must(FACTORY_ARBITERS[at], "an arbiter").signer);
  const nodes = { urls: load.apis.map((it) => it.url), chainId, timeoutMs: TIMEOUT_MS, combineSubmissions };
  const options = { nodes, currency: "EUR", order: DEFAULT_ORDER, parties };
  const { signal } = new AbortController();
  const plan = await setUpManufacturing(
    { ...options, arbiter: arbiterAt(0), backupArbiter: arbiterAt(1) },
    signal,
  );
  const workload = new Manufacturing(plan, signal);
  await workload.preflight();
  return workload;
}
