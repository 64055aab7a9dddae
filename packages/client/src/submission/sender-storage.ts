/** L-55, L-56: reads how much of its storage limits a sender has used, from proven state. */
import { bytesToKey, Duration, encode, type Id, MILLISECOND, MINUTE, SECOND } from "@touchmark/core";
import {
  allowanceOf,
  type Budget,
  budgetLevel,
  budgetUsage,
  budgetWait,
  CLIENT_LEVEL_MAX,
  type Envelope,
  isSharedByCustomers,
  keys,
  PARAMETERS,
  parameters,
  participants,
  payerOf,
  raisedLimits,
  registry,
  reserveShareOf,
  SINGLETON_KEY,
  type StateView,
  stateUsage,
  storageLimitOf,
  storeKey,
  validatorSet,
  viewOf,
} from "@touchmark/state";
import { ApiError, ClientError, ignoreDenial } from "../errors.ts";
import { durationInWords } from "../text/time-text.ts";
import { type ProofReader, readProvenEntries } from "./proven-entries.ts";

export interface SenderStorage {
  /** The fullest of the sender's budgets. */
  readonly budgetPercent: number;
  readonly statePercent: number;
  /** How long it takes until validators accept the operations. */
  readonly waitSeconds: number;
}

type Request = Pick<Envelope, "sender" | "ops">;

const PERCENT = 100;
/** A key, its account, its appointment, its company and its budgets each lead to the next. */
const REQUESTS_MAX = 8;

/** 100 is the level above which validators reject a client's transactions. */
export function budgetPercentOf(level: bigint): number {
  return Number((BigInt(PERCENT) * level) / CLIENT_LEVEL_MAX);
}

export function statePercentOf(usedBytes: number, quotaBytes: number): number {
  return Math.floor((PERCENT * usedBytes) / quotaBytes);
}

/** Rounds up and adds a minute, because a validator's level is that of its latest block, which can be a minute old. */
export function budgetWaitText(waitSeconds: number): string {
  const minutes = (BigInt(waitSeconds) * SECOND) / MINUTE + 2n;
  return durationInWords(Duration.of(minutes * MINUTE));
}

/**
 * Undefined if the key is not active or the entries cannot be read. `account` is the sender's participant, if it
 * is known. It only saves requests.
 */
export async function readSenderStorage(
  reader: ProofReader,
  request: Request,
  account?: Id<"acct">,
): Promise<SenderStorage | undefined> {
  const entries = new Map<string, Uint8Array | undefined>();
  let wanted = [storeKey(keys, request.sender), ...(account === undefined ? [] : usualKeys(account))];
  for (let requests = 0; requests < REQUESTS_MAX; requests++) {
    const proven = await readProvenEntries(reader, wanted).catch((error: unknown) =>
      error instanceof ApiError || error instanceof ClientError ? undefined : ignoreDenial(error),
    );
    if (proven === undefined) return undefined;
    for (const { key, value } of proven) entries.set(bytesToKey(key), value);
    const missing = new Map<string, Uint8Array>();
    const get = (key: Uint8Array) => {
      if (!entries.has(bytesToKey(key))) missing.set(bytesToKey(key), key.slice());
      return entries.get(bytesToKey(key));
    };
    const storage = storageOf(viewOf({ get }), request);
    if (missing.size === 0) return storage;
    wanted = [...missing.values()];
  }
  return undefined;
}

function usualKeys(account: Id<"acct">): readonly Uint8Array[] {
  return [
    storeKey(participants, account),
    storeKey(raisedLimits, account),
    storeKey(stateUsage, { account }),
    storeKey(validatorSet, SINGLETON_KEY),
    ...[PARAMETERS.dailyBudgetMiB, PARAMETERS.stateQuotaMiB].map((it) => storeKey(parameters, it.number)),
    ...[false, true].map((isReserve) =>
      storeKey(budgetUsage, { payer: { account, by: "key" }, isReserve, key: undefined }),
    ),
  ];
}

function storageOf(state: StateView, { sender, ops }: Request): SenderStorage | undefined {
  const payer = payerOf(state, sender);
  const validators = state.get(validatorSet, SINGLETON_KEY);
  if (payer === undefined || validators === undefined) return undefined;

  const { account } = payer;
  const allowance = allowanceOf(state, payer, sender);
  const now = BigInt(Date.now()) * MILLISECOND;
  // A sender may not read a budget that it shares with other participants.
  const levelOf = (it: Budget) =>
    it.id.payer === undefined || isSharedByCustomers(it) ? 0n : budgetLevel(state, it, now);
  const reserveShare = () => {
    const bytes = ops.reduce((sum, it) => sum + encode(registry.operationSchema, it).length, 0);
    return reserveShareOf(registry, { ops, bytes });
  };
  const wait = budgetWait(allowance, { levelMax: CLIENT_LEVEL_MAX, levelOf, reserveShare });

  return {
    budgetPercent: Math.max(...allowance.regular.map((it) => budgetPercentOf(levelOf(it)))),
    statePercent: statePercentOf(
      state.get(stateUsage, { account }) ?? 0,
      storageLimitOf(state, account, "stateQuotaMiB"),
    ),
    waitSeconds: Math.ceil(Number(wait) / Number(SECOND)),
  };
}
