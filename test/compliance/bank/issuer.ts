/** The issuer's worker on an in-memory ledger, with real files and a real database. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { previewError } from "@touchmark/client";
import { DAY, type Id, toId } from "@touchmark/core";
import { readAll } from "@touchmark/engine/testing";
import { shortEntryId } from "@touchmark/integrations";
import {
  allowanceOf,
  budgetLevel,
  CLIENT_LEVEL_MAX,
  holds,
  participants,
  sessionOperations,
} from "@touchmark/state";
import { payInReference, payoutDigest } from "@touchmark/tasks/internal/payments";
import { onTestFinished } from "vitest";
import {
  applyEvent,
  type Bank,
  BankWorker,
  type IssuerLedger,
  openBank,
} from "../../../packages/integrations/test/bank/support.ts";
import {
  createdId,
  later,
  sendOk,
  sessionGrant,
} from "../../../packages/state/test/modules/identity/world.ts";
import type { Ledger } from "../../../packages/state/test/support/ledger.ts";
import { amount, free, fundedLedger } from "../../../packages/state/test/support/money.ts";
import { digestOf, keyOf } from "../../../packages/state/test/support/parties.ts";
import { PAYER_IBAN, PAYER_NAME } from "../../support/bank-files.ts";

/** Mia starts with 100 EUR, and the issuer's server has a session. */
export function bankLedger(): Ledger {
  const ledger = fundedLedger({ Mia: 10_000 });
  const ops = sessionOperations("bank").map((it) => ledger.registry.operation(it).number);
  sendOk(ledger, "Iss", { ...sessionGrant(ledger, ledger.id("Iss"), "server", 30n * DAY), ops, limits: [] });
  return ledger;
}

export class TestIssuer {
  ledger = bankLedger();
  readonly directory = mkdtempSync(join(tmpdir(), "touchmark-bank-"));
  readonly logged: string[] = [];
  /** Makes the next transaction end the pass, as a crash would. */
  crash: "before" | "after" | undefined;
  /** Replaces the next read of a hold, as a node with old state would. */
  staleHold: Awaited<ReturnType<IssuerLedger["hold"]>>;
  bank: Bank;
  private worker: BankWorker;
  private files = 0;

  constructor() {
    mkdirSync(this.path("inbox"));
    this.bank = this.open();
    this.worker = new BankWorker(this.bank);
    onTestFinished(() => {
      this.bank.store.db.close();
      rmSync(this.directory, { recursive: true });
    });
  }

  path(...names: readonly string[]): string {
    return join(this.directory, ...names);
  }

  reference(name: string): string {
    return payInReference(this.ledger.id(name));
  }

  free(name: string): number {
    return free(this.ledger, name);
  }

  /** Puts the files into the inbox, and runs one pass of the worker. */
  async run(...files: readonly string[]): Promise<void> {
    for (const xml of files) writeFileSync(this.path("inbox", `${1_000 + this.files++}.xml`), xml);
    const { store } = this.bank;
    const events = this.ledger.blocks.flatMap((it) => it.receipts).flatMap((it) => it.events);
    for (const event of events.slice(store.eventSeq)) applyEvent(this.bank, event, this.ledger.now);
    store.eventSeq = events.length;
    await this.worker.runOnce();
  }

  /** The reasons of the entries in the review queue. */
  get review(): readonly (string | undefined)[] {
    return this.bank.store
      .entries("review")
      .map((it) => (it.approval === undefined ? it.reason : "daily-limit"));
  }

  get reviewIds(): readonly string[] {
    return this.bank.store.entries("review").map(shortEntryId);
  }

  /** Removes and returns the payment files, as the bank's software would. */
  collect(): readonly string[] {
    const names = readdirSync(this.path("outbox")).filter((it) => it.endsWith(".xml"));
    const texts = names.map((it) => readFileSync(this.path("outbox", it), "utf8"));
    for (const name of names) rmSync(this.path("outbox", name));
    return texts;
  }

  /** Mia withdraws, by default 40 EUR. `sender` tells the server the bank account. */
  withdraw(sender = "Mia", cents = 4_000): Id<"hold"> {
    const payout = { salt: digestOf(`salt ${this.files++}`), holder: PAYER_NAME, iban: PAYER_IBAN };
    const digest = payoutDigest("test", payout);
    this.bank.withdrawals.addPayout(this.ledger.id(sender), digest, payout);
    const receipt = this.ledger.send("Mia", {
      kind: "pay.redeem",
      currency: "EUR",
      amount: amount(cents),
      payout: digest,
    });
    return toId("hold", createdId(receipt, "hold"));
  }

  /** The attestor also confirms reserves of 30,000 EUR. */
  setDailyLimit(cents: number): void {
    const reserves = {
      amount: amount(3_000_000),
      until: later(this.ledger, 9n * DAY),
      digest: digestOf("report"),
    };
    sendOk(this.ledger, "Att", {
      kind: "currency.attest",
      currency: "EUR",
      ...reserves,
      dailyLimit: amount(cents),
    });
  }

  freezeMia(): void {
    const account = this.ledger.id("Mia");
    sendOk(this.ledger, "Iss", { kind: "pay.freeze", currency: "EUR", account, order: digestOf("order") });
  }

  backUp(): void {
    this.restart(() => cpSync(this.path("data"), this.path("backup"), { recursive: true }));
  }

  restore(): void {
    this.restart(() => cpSync(this.path("backup"), this.path("data"), { recursive: true }));
  }

  loseDatabase(): void {
    this.restart(() => rmSync(this.path("data"), { recursive: true }));
  }

  /** The bytes of the database's files. */
  get stored(): string {
    return readdirSync(this.path("data"))
      .map((it) => readFileSync(this.path("data", it), "latin1"))
      .join("");
  }

  private restart(whileStopped: () => void): void {
    this.bank.store.db.close();
    whileStopped();
    this.bank = this.open();
    this.worker = new BankWorker(this.bank);
  }

  private open(): Bank {
    return openBank(this.directory, this.ledger.id("Iss"), this.port(), this.logged);
  }

  private port(): IssuerLedger {
    const ids = () => Promise.resolve([...readAll(this.ledger.store, participants)].map(([id]) => id));
    return {
      get: (space, key) => Promise.resolve(this.ledger.view.get(space, key)),
      hold: (id) => {
        const { staleHold } = this;
        this.staleHold = undefined;
        return Promise.resolve(staleHold ?? this.ledger.view.get(holds, id));
      },
      now: () => this.ledger.now,
      sender: () => Promise.resolve(keyOf("server")),
      submit: (ops) => {
        const { crash, ledger } = this;
        // N-650: validators stop accepting transactions before the ledger refuses them.
        const { regular } = allowanceOf(
          ledger.view,
          { account: ledger.id("Iss"), by: "session" },
          keyOf("server"),
        );
        if (regular.some((it) => budgetLevel(ledger.view, it, ledger.now) > CLIENT_LEVEL_MAX))
          return Promise.reject(new Error("the issuer's budget is used up"));
        this.crash = undefined;
        const refusal = crash === "before" ? undefined : this.ledger.send("server", ...ops).refusal;
        if (crash !== undefined) return Promise.reject(new Error("crashed"));
        return refusal === undefined ? Promise.resolve() : Promise.reject(previewError(ops, refusal));
      },
      async *participants() {
        yield await ids();
      },
    };
  }
}
