import { type CurrencyBalance, createHold, transferMoney } from "@touchmark/tasks/internal/payments";
import { Send, ShieldCheck, Wallet } from "lucide-preact";
import { type Me, useMe } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { Money } from "../../records/money.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { EmptyCard } from "../../ui/states.tsx";
import { DownloadCsv } from "../../ui/tables/download-csv.tsx";
import type { Column } from "../../ui/tables/table.tsx";
import { TestMoneyButton } from "../identity/test-money.tsx";
import {
  type BankBalance,
  BankButtons,
  BankTransfers,
  canSpend,
  readBankBalances,
} from "./bank-transfers.tsx";
import { Holds, HoldsOfOthers } from "./holds.tsx";
import { Statement } from "./statement.tsx";
import "./payments.css";

function BalanceCard({ balance }: { readonly balance: BankBalance }) {
  const { currency, free, held, frozen, isPaused, hasBank } = balance;
  const note = (
    <p>
      You have <Money amount={free} currency={currency} /> available.
    </p>
  );
  const inCurrency = { fixed: { currency }, currency, note };
  return (
    <section class="card" aria-label={`${currency} balance`}>
      <div class="row-between">
        <div class="row">
          <h2>{currency}</h2>
          <Badge tone="success">
            <ShieldCheck size={13} /> Verified
          </Badge>
        </div>
        <div class="row">
          {hasBank && <BankButtons balance={balance} />}
          {canSpend(balance) && (
            <>
              <TaskButton task={transferMoney} icon={Send} {...inCurrency} />
              <TaskButton task={createHold} {...inCurrency} />
            </>
          )}
        </div>
      </div>
      <dl class="figures">
        {Object.entries({ Available: free, "On hold": held, Total: free + held }).map(([label, amount]) => (
          <div>
            <dt>{label}</dt>
            <dd>
              <Money amount={amount} currency={currency} />
            </dd>
          </div>
        ))}
      </dl>
      {hasBank && <BankTransfers balance={balance} />}
      {frozen !== undefined && (
        <Notice tone="warning" title="The issuer has frozen this balance">
          You can receive money, but you cannot spend it. Contact the issuer of {currency}.
        </Notice>
      )}
      {isPaused && (
        <Notice tone="warning" title={`${currency} is paused`}>
          Nobody can spend it until a governance proposal resumes it.
        </Notice>
      )}
    </section>
  );
}

const CSV_COLUMNS: readonly Column<CurrencyBalance>[] = [
  { header: "Available", cell: (it) => <Money amount={it.free} currency={it.currency} /> },
  { header: "On hold", cell: (it) => <Money amount={it.held} currency={it.currency} /> },
  { header: "Frozen", cell: (it) => (it.frozen === undefined ? "No" : "Yes") },
];

function BalanceCards({ balances }: { readonly balances: readonly BankBalance[] }) {
  const owned = balances.filter((it) => it.hasBank || it.free + it.held > 0 || it.frozen !== undefined);
  if (owned.length === 0) {
    return (
      <EmptyCard icon={Wallet} title="You have no money yet">
        A currency's issuer credits your account after you pay in. Other participants can also send you money.
      </EmptyCard>
    );
  }
  return (
    <>
      {owned.map((it) => (
        <BalanceCard key={it.currency} balance={it} />
      ))}
      <DownloadCsv label="Balances" columns={CSV_COLUMNS} rows={owned} />
      {owned.some((it) => it.held > 0) && <Holds balances={owned} />}
    </>
  );
}

function Balances({ me }: { readonly me: Me }) {
  return (
    <>
      <Read live read={readBankBalances}>
        {(it) => <BalanceCards balances={it} />}
      </Read>
      <HoldsOfOthers />
      <Statement me={me} />
    </>
  );
}

export function BalancesPage() {
  const participant = useMe();
  return (
    <Page
      title="Money"
      description="Your money, and the payments that you have made and received."
      actions={participant && <TestMoneyButton me={participant} />}
    >
      <SignedIn to="see your balances">{(me) => <Balances me={me} />}</SignedIn>
    </Page>
  );
}
