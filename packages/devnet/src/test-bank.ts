/** A bank with imaginary money. It exchanges the same files with the issuer's server as a real one. */
import { appendFileSync, existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createDirectory, writeDurably } from "@touchmark/client/native";
import { Amount } from "@touchmark/core";
import { withCheckDigits } from "@touchmark/standards/bank";
import type { Actors } from "./actors.ts";
import { CURRENCY, testBankUrl } from "./devnet-home.ts";
import { coverWithReserves, faucetDirectory } from "./faucet.ts";
import { type Booking, camt053, camt054, pain002, readPain001, type Statement } from "./test-bank-files.ts";

/** No German bank has the code 00000000, so real money cannot be sent to these accounts. */
export function testIban(accountNumber: number): string {
  return withCheckDigits("DE", `00000000${`${accountNumber}`.padStart(10, "0")}`);
}

export const ISSUER_ACCOUNT = { holder: "Touchmark Devnet (test money)", iban: testIban(1) };
const FAUCET = { name: "Devnet faucet", iban: testIban(2), text: "Test money" };
/** The bank rejects payments to this account. */
export const CLOSED_IBAN = testIban(3);
const POLL_MS = 200;
/** A notification comes this long before its statement, so that a page can show the payment on its way. */
const STATEMENT_DELAY_MS = 600;
const STATEMENTS_KEPT = 20;

interface State {
  readonly balance: number;
  /** The payments and the faucet's mints that have been booked. */
  readonly bookedIds: readonly string[];
  /** The latest first. */
  readonly statements: readonly Statement[];
}

function filesIn(directory: string, extension: string): readonly string[] {
  return readdirSync(directory).filter((it) => it.endsWith(extension));
}

/**
 * Keeps the issuer's account. It polls for payment orders and faucet credits, and delivers each booking's
 * statement after a delay. A booking is saved together with its ids, so a restart books no file twice.
 */
export class TestBank {
  private readonly actors: Actors;
  private readonly timer: NodeJS.Timeout;
  private state: State = { balance: 0, bookedIds: [], statements: [] };
  /** The statements that are not in the issuer's inbox yet. */
  private undelivered: readonly Statement[];

  constructor(actors: Actors) {
    this.actors = actors;
    for (const name of ["inbox", "outbox", "received"]) createDirectory(this.path(name));
    createDirectory(faucetDirectory(actors.devnet));
    if (existsSync(this.path("state.json"))) {
      this.state = JSON.parse(readFileSync(this.path("state.json"), "utf8"));
    }
    // The bank may have stopped before it delivered them, and a second copy does no harm.
    this.undelivered = this.state.statements.toReversed();
    this.timer = setInterval(() => this.poll(), POLL_MS);
  }

  /** The `bank` section of the issuer's configuration. */
  issuerSettings(): object {
    return {
      ...ISSUER_ACCOUNT,
      currency: CURRENCY,
      inbox: this.path("inbox"),
      outbox: this.path("outbox"),
      "secret-file": this.path("payer-secret"),
      "own-accounts": FAUCET.iban,
      "poll-interval": `${POLL_MS}ms`,
      "test-bank": testBankUrl(this.actors.devnet),
    };
  }

  /** The issuer's balance in cents, and its latest bookings. */
  get account(): { readonly balance: number; readonly bookings: readonly Booking[] } {
    return { balance: this.state.balance, bookings: this.state.statements.map((it) => it.booking) };
  }

  /** Books a transfer to the issuer's account. */
  async receive(booking: Booking): Promise<void> {
    await coverWithReserves(this.actors, Amount.of(booking.amount));
    const statement = this.book(booking, []);
    writeDurably(this.path("inbox", `${statement.id}-notification.xml`), camt054(statement));
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private path(...names: readonly string[]): string {
    return join(this.actors.devnet.directory, "test-bank", ...names);
  }

  private book(booking: Booking, ids: readonly string[]): Statement {
    const { balance, bookedIds, statements } = this.state;
    const sequence = (statements[0]?.sequence ?? 0) + 1;
    const statement = {
      id: `TEST-${sequence}`,
      sequence,
      time: new Date().toISOString(),
      account: ISSUER_ACCOUNT.iban,
      closingBalance: balance + booking.amount,
      booking,
    };

    const state = {
      balance: statement.closingBalance,
      bookedIds: [...bookedIds, ...ids],
      statements: [statement, ...statements].slice(0, Math.max(STATEMENTS_KEPT, this.undelivered.length + 1)),
    };

    writeDurably(this.path("state.json"), JSON.stringify(state));
    this.state = state;
    this.undelivered = [...this.undelivered, statement];
    return statement;
  }

  private poll(): void {
    try {
      this.deliverStatements();
      this.bookFaucet();
      for (const name of filesIn(this.path("outbox"), ".xml")) this.pay(name);
    } catch (error) {
      appendFileSync(join(this.actors.devnet.directory, "logs", "test-bank.log"), `${error}\n`);
    }
  }

  private deliverStatements(): void {
    const due = this.undelivered.filter(
      (it) => Math.abs(Date.now() - Date.parse(it.time)) >= STATEMENT_DELAY_MS,
    );
    for (const it of due) writeDurably(this.path("inbox", `${it.id}-statement.xml`), camt053(it));
    this.undelivered = this.undelivered.filter((it) => !due.includes(it));
  }

  private bookFaucet(): void {
    const directory = faucetDirectory(this.actors.devnet);
    const names = filesIn(directory, ".txt");
    const fresh = names.filter((it) => !this.state.bookedIds.includes(it));
    const amount = fresh.reduce((sum, it) => sum + Number(readFileSync(join(directory, it), "utf8")), 0);
    if (amount > 0) this.book({ ...FAUCET, amount }, fresh);
    for (const name of names) rmSync(join(directory, name));
  }

  /** The ISO 20022 code for a duplicate or a closed account. Undefined if the bank accepts the payment. */
  private rejectionReason(paymentId: string, iban: string) {
    if (this.state.bookedIds.includes(paymentId)) return "AM05";
    if (iban === CLOSED_IBAN) return "AC04";
    return undefined;
  }

  private pay(name: string): void {
    const path = this.path("outbox", name);
    const payment = readPain001(name, readFileSync(path));
    const { paymentId, iban } = payment;
    const reason = this.rejectionReason(paymentId, iban);
    if (reason === undefined) this.book(payment, [paymentId]);
    else writeDurably(this.path("inbox", `rejected-${name}`), pain002(paymentId, reason));
    renameSync(path, this.path("received", name));
  }
}
