/** The issuer's access to the ledger. */
import { eachPage, InputError } from "@touchmark/client";
import type { Id, Nanos } from "@touchmark/core";
import {
  type Hold,
  holds,
  type Keyspace,
  type Op,
  participants,
  recoveryCount,
  SINGLETON_KEY,
} from "@touchmark/state";
import { getIfReadable, type TaskClient } from "@touchmark/tasks/internal";
import type { BankStore } from "./store.ts";
import { WithdrawalStore } from "./withdrawal-store.ts";

export interface IssuerLedger {
  /** Reads final state, with a proof. */
  get<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined>;
  /** Undefined if the hold has ended, or if the issuer may not read it. */
  hold(id: Id<"hold">): Promise<Hold | undefined>;
  now(): Nanos;
  /** The public key of the server's session. */
  sender(): Promise<Uint8Array>;
  /** Resolves when the transaction is final. Throws `TransactionError` if it is refused. */
  submit(ops: readonly Op[]): Promise<void>;
  /** A node could leave some out, which only sends their credits to the review queue. */
  participants(): AsyncIterable<readonly Id<"acct">[]>;
}

type Reader = Pick<IssuerLedger, "get">;

async function readRecoveries(ledger: Reader): Promise<number> {
  return (await ledger.get(recoveryCount, SINGLETON_KEY)) ?? 0;
}

/** BK-7: a recovery may have lost mints and locks, so nothing moves until the operator has checked. */
export async function isPaused(ledger: Reader, store: BankStore): Promise<boolean> {
  return (await readRecoveries(ledger)) > store.recoveries;
}

export async function requireNotPaused(ledger: Reader, store: BankStore): Promise<void> {
  if (!(await isPaused(ledger, store))) return;
  throw new InputError(
    "bank payments are paused after a quorum recovery, until you run `touchmark integrations bank resume`",
    "",
    "BANK_PAUSED",
  );
}

/** Returns false if the payments were not paused. */
export async function resumePayments(ledger: Reader, store: BankStore): Promise<boolean> {
  const count = await readRecoveries(ledger);
  if (count <= store.recoveries) return false;
  const withdrawals = new WithdrawalStore(store.db);
  store.db.transaction(() => {
    store.acknowledgeRecoveries(count);
    withdrawals.recheckLocks();
  });
  return true;
}

/** The ledger refuses a repeat of each of these operations, so `client` needs no durable store. */
export function issuerLedger(client: TaskClient, store: BankStore): IssuerLedger {
  let attempts = 0;
  return {
    get: (space, key) => client.get(space, key),
    hold: (id) => getIfReadable(client, holds, id),
    now: () => client.now(),
    sender: () => client.publicKey(),
    async submit(ops) {
      const attempt = attempts++;
      await client.submit("bank", attempt, async () => {
        await requireNotPaused(client, store);
        return ops;
      });
    },
    async *participants() {
      const { api, signal } = client;
      const read = (after: string | undefined) => api.list(participants, { signal, ...(after && { after }) });
      for await (const page of eachPage(read)) yield page.map((it) => it.id);
    },
  };
}
