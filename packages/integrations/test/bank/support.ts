/** The parts of the bank feature that the tests in `test/compliance/bank` run against an in-memory ledger. */
import { join } from "node:path";
import { type Id, ZERO_DIGEST } from "@touchmark/core";
import { ISSUER_IBAN } from "../../../../test/support/bank-files.ts";
import type { Bank } from "../../src/bank/bank.ts";
import { readBankPath } from "../../src/bank/import.ts";
import type { IssuerLedger } from "../../src/bank/ledger.ts";
import { Outbox } from "../../src/bank/outbox.ts";
import { BankStore } from "../../src/bank/store.ts";
import { WithdrawalStore } from "../../src/bank/withdrawal-store.ts";
import { Database } from "../../src/server/database.ts";

export { applyEvent } from "../../src/bank/withdrawals.ts";
export { BankWorker } from "../../src/bank/worker.ts";
export type { Bank, IssuerLedger };

export const OWN_IBAN = "GB82WEST12345698765432";

/** It uses `data`, `inbox` and `outbox` in the directory. */
export function openBank(
  directory: string,
  issuer: Id<"acct">,
  ledger: IssuerLedger,
  logged: string[],
): Bank {
  const db = new Database(join(directory, "data"));
  const [inbox, outbox] = [join(directory, "inbox"), join(directory, "outbox")];
  const log = (message: string) => void logged.push(message);
  return {
    account: {
      ...{
        currency: "EUR",
        code: "EUR",
        decimals: 2,
        holder: "Issuer",
        iban: ISSUER_IBAN,
        secretFile: join(directory, "secret"),
      },
      ...{ ownAccounts: [OWN_IBAN], inbox, outbox, archive: undefined, pollMs: 0, testBank: undefined },
    },
    issuer,
    ledger,
    store: new BankStore(db, "EUR"),
    withdrawals: new WithdrawalStore(db),
    outbox: new Outbox(outbox),
    secret: ZERO_DIGEST,
    log: { info: log, warn: log },
    readFile: (path) => Promise.resolve(path).then(readBankPath),
  };
}
