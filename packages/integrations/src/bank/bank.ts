import type { Id } from "@touchmark/core";
import type { BankFile } from "@touchmark/standards/bank";
import type { Logger } from "../server/integration.ts";
import type { ImportAccount } from "./import.ts";
import type { IssuerLedger } from "./ledger.ts";
import type { Outbox } from "./outbox.ts";
import type { BankSettings } from "./settings.ts";
import type { BankStore } from "./store.ts";
import type { WithdrawalStore } from "./withdrawal-store.ts";

/** Everything that the worker and the routes need. */
export interface Bank {
  readonly account: BankSettings & ImportAccount;
  readonly issuer: Id<"acct">;
  readonly ledger: IssuerLedger;
  readonly store: BankStore;
  readonly withdrawals: WithdrawalStore;
  readonly outbox: Outbox;
  /** BK-2: the key of the digests of payers' accounts. Without it, anyone could test a guessed IBAN. */
  readonly secret: Uint8Array;
  readonly log: Logger;
  readonly readFile: (path: string) => Promise<BankFile>;
}
