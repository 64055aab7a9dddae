/** Connects a currency to its issuer's bank account, through ISO 20022 files. */
import { InputError, systemTimer } from "@touchmark/client";
import { createDirectory } from "@touchmark/client/native";
import { equalBytes } from "@touchmark/core";
import { BANK_DECIMALS } from "@touchmark/standards/bank";
import { currencies, sessionOperations } from "@touchmark/state";
import { memoryStore } from "@touchmark/tasks";
import type { EventLog } from "../server/event-log.ts";
import type { Integration, ServerContext } from "../server/integration.ts";
import { requireSessionFor } from "../server/signing-key.ts";
import { type JobLimits, SERVER_CALLER, WorkerPool } from "../workers/worker-pool.ts";
import type { Bank } from "./bank.ts";
import type { BankJobs } from "./bank-pool-worker.ts";
import { issuerLedger } from "./ledger.ts";
import { Outbox } from "./outbox.ts";
import { loadPayerSecret } from "./payer-secret.ts";
import { addBankRoutes } from "./routes.ts";
import { type BankSettings, requireBankSettings } from "./settings.ts";
import { BankStore } from "./store.ts";
import { WithdrawalStore } from "./withdrawal-store.ts";
import { applyEvent } from "./withdrawals.ts";
import { BankWorker } from "./worker.ts";

const EVENTS_PER_TRANSACTION = 1_000;
const BANK_FILE_LIMITS: JobLimits = { cpuSecondsMax: 120, memoryMiBMax: 1_024 };

async function openBank(server: ServerContext, settings: BankSettings): Promise<Bank> {
  const { client, db, log, organisation } = server;
  const code = settings.currency;
  const { issuer, decimals } = await client.require(currencies, code);
  if (!equalBytes(issuer, organisation)) {
    throw new InputError(`you are not the issuer of ${code}`, "Check `bank.currency` and the server's key.");
  }
  if (decimals > BANK_DECIMALS) {
    throw new InputError(`${code} has ${decimals} decimals, but banks accept at most ${BANK_DECIMALS}`, "");
  }
  createDirectory(settings.inbox);
  const store = new BankStore(db, code);
  const entry = new URL("./bank-pool-worker.ts", import.meta.url);
  const pool = new WorkerPool<BankJobs>(entry, BANK_FILE_LIMITS, client.signal);
  return {
    account: { ...settings, code, decimals },
    issuer,
    ledger: issuerLedger(server.clientWith({ store: memoryStore() }), store),
    store,
    withdrawals: new WithdrawalStore(db),
    outbox: new Outbox(settings.outbox),
    secret: loadPayerSecret(settings.secretFile, store),
    log,
    readFile: (path) => pool.run(SERVER_CALLER, "readBankPath", path),
  };
}

function applyEvents(bank: Bank, events: EventLog): void {
  const { store } = bank;
  while (store.eventSeq < events.lastSeq) {
    store.db.transaction(() => {
      const batch = events.read(store.eventSeq, EVENTS_PER_TRANSACTION);
      for (const { event, time } of batch) applyEvent(bank, event, time);
      store.eventSeq = batch.at(-1)?.seq ?? events.lastSeq;
    });
  }
}

export const bankTransfers: Integration = {
  name: "bank",
  scopes: {},
  configure(config) {
    if (config.keys().length === 0) return () => undefined;
    const settings = requireBankSettings(config);
    return async (server) => {
      await requireSessionFor(server, ...sessionOperations("bank"));
      const bank = await openBank(server, settings);
      const worker = new BankWorker(bank);
      server.events.addReader({ doneSeq: () => bank.store.eventSeq });
      addBankRoutes(server, bank);
      server.background("bank payments", async (signal) => {
        while (!signal.aborted) {
          applyEvents(bank, server.events);
          await worker.runOnce();
          await systemTimer.sleep(settings.pollMs, signal);
        }
      });
    };
  },
};
