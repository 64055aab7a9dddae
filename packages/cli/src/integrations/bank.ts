/** An issuer's commands for bank files. They work whether or not the server is running, and only it signs. */
import { idToText } from "@touchmark/core";
import { commands } from "../session/command.ts";
import { databaseCommand } from "./settings.ts";

const importCommand = databaseCommand("integrations bank import <files...>", {
  summary: "Import camt.053, camt.054 and pain.002 files",
  details:
    "Importing a file again changes nothing. If one file is invalid, none is imported. `touchmark integrations serve` mints the credits.",
  examples: ["integrations bank import statement.xml --as server"],
}).onOpen(async ({ cli, db, library, config }, paths: readonly string[]) => {
  const account = library.requireBankSettings(config.section("bank"));
  const format = await cli.client.currency(account.currency);
  const files = paths.map((path) => ({ path, file: library.readBankPath(path) }));
  const store = new library.BankStore(db, format.code);
  const rows = files.map(({ path, file }) => ({
    file: path,
    kind: file.kind,
    ...library.importBankFile(store, { ...account, ...format }, file),
  }));
  cli.out.list(["file", "kind", "added", "known", "otherAccounts"], rows, "");
  if (rows.some((it) => it.otherAccounts > 0)) {
    cli.warn(`Statements that are not for ${account.iban} in ${format.code} were ignored.`);
  }
});

const reviewCommand = databaseCommand("integrations bank review", {
  summary: "List the bank entries that need your decision",
  examples: ["integrations bank review --as server"],
  csv: true,
}).onOpen(({ cli, db, library }) => {
  const rows = library.BankStore.existing(db)
    .entries("review")
    .map((it) => ({
      entry: library.shortEntryId(it),
      date: it.bookingDate,
      type: it.kind,
      amount: it.shownAmount,
      minorUnits: it.amount,
      reason: it.approval === undefined ? it.reason : "daily-limit",
      approval: it.approval,
      bankReference: it.bankReference,
      party: [it.partyName, it.partyAccount].join(" ").trim(),
      text: it.remittance,
      hold: it.hold && idToText("hold", it.hold),
    }));
  const columns = ["entry", "date", "type", "amount", "reason", "bankReference", "party", "text", "hold"];
  cli.out.list(columns, rows, "No entries need a review.");
  const reasons = Object.entries(library.REVIEW_REASONS).filter(([name]) =>
    rows.some((it) => it.reason === name),
  );
  const approvals = rows.flatMap((it) => (it.approval === undefined ? [] : `  ${it.entry}: ${it.approval}`));
  cli.out.note(...reasons.map(([name, text]) => `${name}: ${text}`), ...approvals);
});

const assignCommand = databaseCommand("integrations bank assign <entry> <participant>", {
  summary: "Have the server mint a reviewed credit for a participant",
  examples: ["integrations bank assign 3f9a1c07b2e4 cy --as server"],
}).onOpen(async ({ cli, db, library }, id: string, name: string) => {
  const account = await cli.participant(name);
  const { shownAmount } = library.BankStore.existing(db).assign(id, account);
  cli.done({ message: `The server will mint ${shownAmount} for ${name}.`, fields: { entry: id } });
});

const dismissCommand = databaseCommand("integrations bank dismiss <entry>", {
  summary: "Remove an entry from the review queue without changing the ledger",
  examples: ["integrations bank dismiss 3f9a1c07b2e4 --as server"],
}).onOpen(({ cli, db, library }, id: string) => {
  library.BankStore.existing(db).dismiss(id);
  cli.done({ message: "Dismissed the entry.", fields: { entry: id } });
});

const reportCommand = databaseCommand("integrations bank report", {
  summary: "Compare the bank balance with the currency's supply",
  examples: ["integrations bank report --as server"],
}).onOpen(async ({ cli, db, library }) => {
  const store = library.BankStore.existing(db);
  const { amounts, ...rest } = await library.reconcile(cli.client, store);
  const shown = Object.entries(amounts).map(async ([name, amount]) => [
    name,
    amount === undefined || cli.session.isJson ? amount : await cli.client.money(amount, store.currency),
  ]);
  cli.out.record({ ...Object.fromEntries(await Promise.all(shown)), ...rest });
  if ((amounts.surplus ?? 0) < 0) cli.warn("The bank balance does not cover the supply.");
});

const resumeCommand = databaseCommand("integrations bank resume", {
  summary: "Resume bank payments after a quorum recovery of the chain",
  details:
    "The server first checks its recent mints and locks against the ledger, and repeats any that were lost.",
  examples: ["integrations bank resume --as server"],
}).onOpen(async ({ cli, db, library }) => {
  const wasPaused = await library.resumePayments(cli.client, library.BankStore.existing(db));
  cli.done({ message: wasPaused ? "Resumed bank payments." : "Bank payments are not paused." });
});

export const addBankCommands = commands(
  importCommand,
  reviewCommand,
  assignCommand,
  dismissCommand,
  reportCommand,
  resumeCommand,
);
