/** The manufacturing workload of `touchmark node load` on a benchmark network. */

import {
  DEFAULT_ORDER,
  Manufacturing,
  type ManufacturingOptions,
  setUpManufacturing,
} from "@touchmark/cli/load";
import { type BuiltGenesis, op, TransactionBuilder } from "@touchmark/client";
import { Amount, must } from "@touchmark/core";
import { FACTORY, FACTORY_ARBITER_FEE, FACTORY_ARBITERS } from "./factory-participants.ts";
import type { Load } from "./load.ts";

/** Enough for a soak test of many hours. */
const BALANCE = Amount.of(500_000);
const TIMEOUT_MS = 30_000;

/** The workload's options for a genesis that has the `FACTORY_PARTICIPANTS`. */
export function factoryOptions(
  { chainId, idOf }: BuiltGenesis,
  urls: readonly string[],
  combineSubmissions: boolean,
): ManufacturingOptions {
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
  return {
    nodes: { urls, chainId, timeoutMs: TIMEOUT_MS, combineSubmissions },
    currency: "EUR",
    order: DEFAULT_ORDER,
    parties,
    arbiter: idOf(must(FACTORY_ARBITERS[0], "an arbiter").signer),
    arbiterFee: Amount.of(FACTORY_ARBITER_FEE),
  };
}

/** Funds the buyers and makers, runs the workload's setup and completes trial orders. */
export async function openFactory(load: Load, combineSubmissions: boolean): Promise<Manufacturing> {
  const { genesis, parties: payers } = load.network;
  const urls = load.apis.map((it) => it.url);
  const options = factoryOptions(genesis, urls, combineSubmissions);
  const payments = [...options.parties.buyer, ...options.parties.maker].map(({ id: to }, at) =>
    new TransactionBuilder({ chainId: genesis.chainId, signer: must(payers[at], "a payer") }).build(
      op("pay.transfer", { to, currency: "EUR", amount: BALANCE }),
    ),
  );
  await load.submitAll(payments, 0);
  const { signal } = new AbortController();
  const workload = new Manufacturing(await setUpManufacturing(options, signal), signal);
  await workload.preflight();
  return workload;
}
