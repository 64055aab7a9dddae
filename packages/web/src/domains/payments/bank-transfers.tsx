/** Adding money to a balance and withdrawing it. */
import { idToText } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import {
  type BankActivity,
  bankServerOf,
  type CurrencyBalance,
  readBalances,
  WITHDRAWAL_BADGES,
  withdrawMoney,
} from "@touchmark/tasks/internal/payments";
import { Landmark, Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLiveRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { Money, moneyColumn } from "../../records/money.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { statusBadge } from "../../ui/badge.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Notice } from "../../ui/notice.tsx";
import { PagedTable } from "../../ui/tables/paged.tsx";
import type { Column } from "../../ui/tables/table.tsx";
import { Time } from "../../ui/time.tsx";
import { useBankActivity } from "./bank-activity.ts";
import { PayIn } from "./pay-in.tsx";

type Withdrawal = BankActivity["withdrawals"][number];

const ROWS_AT_FIRST = 5;
const WithdrawalBadge = statusBadge(WITHDRAWAL_BADGES);

export interface BankBalance extends CurrencyBalance {
  /** The currency can be paid in and out by bank transfer. */
  readonly hasBank: boolean;
}

export async function readBankBalances(client: TaskClient): Promise<readonly BankBalance[]> {
  const withBank = async (it: CurrencyBalance) => ({
    ...it,
    hasBank: (await bankServerOf(client, it.currency)) !== undefined,
  });
  const balances = await readBalances(client);
  return await Promise.all(balances.map(withBank));
}

export function canSpend({ free, frozen, isPaused }: CurrencyBalance): boolean {
  return free > 0 && frozen === undefined && !isPaused;
}

function AddMoneyButton({ currency }: { readonly currency: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button icon={Plus} onClick={() => setOpen(true)}>
        Add money
      </Button>
      {isOpen && (
        <Dialog title="Add money" onClose={() => setOpen(false)}>
          <p class="muted">Make a bank transfer of any amount to this account.</p>
          <PayIn currency={currency} />
          <div class="row">
            <Button onClick={() => setOpen(false)}>Close</Button>
          </div>
        </Dialog>
      )}
    </>
  );
}

function WithdrawButton({ balance: { currency, free } }: { readonly balance: CurrencyBalance }) {
  const note = (
    <p>
      You have <Money amount={free} currency={currency} /> available.
    </p>
  );
  return (
    <TaskButton task={withdrawMoney} icon={Landmark} fixed={{ currency }} currency={currency} note={note} />
  );
}

export function BankButtons({ balance }: { readonly balance: CurrencyBalance }) {
  return (
    <>
      <AddMoneyButton currency={balance.currency} />
      {canSpend(balance) && <WithdrawButton balance={balance} />}
    </>
  );
}

function columnsOf(currency: string): readonly Column<Withdrawal>[] {
  return [
    {
      header: "Withdrawal",
      cell: ({ requestedAt, status }) => (
        <div class="row">
          <Time value={requestedAt} />
          <WithdrawalBadge status={status} />
        </div>
      ),
    },
    moneyColumn("Amount", (it) => [it.amount, currency]),
  ];
}

/** The money that is on its way in, and the state of each withdrawal. */
export function BankTransfers({ balance: { currency, free, held } }: { readonly balance: CurrencyBalance }) {
  const load = useBankActivity(currency, `${free} ${held}`);
  const { incoming = [], withdrawals = [] } = valueOfLoad(load) ?? {};
  return (
    <>
      {load.status === "failed" && (
        <p class="muted small">The state of your bank transfers is not available now.</p>
      )}
      {incoming.map((amount) => (
        <Notice>
          Your transfer of <Money amount={amount} currency={currency} /> is on its way.
        </Notice>
      ))}
      {withdrawals.length > 0 && (
        <PagedTable
          step={ROWS_AT_FIRST}
          label="Withdrawals"
          columns={columnsOf(currency)}
          rows={withdrawals}
          keyOf={(it) => idToText("hold", it.hold)}
        />
      )}
    </>
  );
}

/** A card for each balance that can be withdrawn, for pages other than the balances page. */
export function BankCards() {
  const balances = valueOfLoad(useLiveRead(readBankBalances)) ?? [];
  const card = (it: BankBalance) => (
    <Card
      key={it.currency}
      title={
        <>
          <Money amount={it.free} currency={it.currency} /> available
        </>
      }
      actions={<BankButtons balance={it} />}
    >
      <BankTransfers balance={it} />
    </Card>
  );
  return <>{balances.filter((it) => it.hasBank).map(card)}</>;
}
