/** A contract's statements and its usage chart. */

import { DAY, MILLISECOND, MINUTE } from "@touchmark/core";
import {
  type ContractPage,
  type NumberedStatement,
  readContractStatements,
  STATEMENTS_PAGE,
  usageByPeriod,
} from "@touchmark/tasks/contracts";
import { useState } from "preact/hooks";
import { useClient } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { Money } from "../records/money.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { TimeChart } from "../ui/chart.tsx";
import { Loaded } from "../ui/states.tsx";
import { type Column, Table, TwoLines } from "../ui/tables/table.tsx";
import { capitalize } from "../ui/text.ts";
import { dateOf, Time } from "../ui/time.tsx";

interface StatementsProps {
  readonly page: ContractPage;
  readonly statements: readonly NumberedStatement[];
}

function timeFormat(period: bigint): Intl.DateTimeFormat {
  if (period >= DAY) return new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });
  return new Intl.DateTimeFormat("en-GB", { timeStyle: period < MINUTE ? "medium" : "short" });
}

function UsageChart({ page: { contract }, statements }: StatementsProps) {
  const { terms, account } = contract;
  if (terms.meter === undefined || account === undefined) return null;
  const periods = usageByPeriod(terms, account, statements);
  const format = timeFormat(terms.period);
  return (
    <Card
      title="Usage"
      description="One bar for each period. Late readings count for the periods that they cover."
    >
      <TimeChart
        label={`${capitalize(terms.meter)} per period`}
        times={periods.map((it) => dateOf(it.end).getTime())}
        stepMs={Number(terms.period / MILLISECOND)}
        series={[{ label: capitalize(terms.meter), kind: "bars", values: periods.map((it) => it.usage) }]}
        formatTime={(ms) => format.format(ms)}
        formatValue={(value) => value.toLocaleString("en-GB")}
      />
    </Card>
  );
}

function columnsOf({
  currency,
  meter,
}: ContractPage["contract"]["terms"]): readonly Column<NumberedStatement>[] {
  const money = (header: string, amount: (it: NumberedStatement) => number, wideOnly = false) => ({
    ...{ header, wideOnly, number: true },
    cell: (it: NumberedStatement) =>
      amount(it) === 0 ? <span class="muted">–</span> : <Money amount={amount(it)} currency={currency} />,
  });
  const usage = ({ usage: own, lateUsage, before, after }: NumberedStatement) => (
    <>
      {after.at > before.at || own > 0 ? own.toLocaleString("en-GB") : <span class="muted">No reading</span>}
      {lateUsage > 0 && <div class="muted small">+{lateUsage.toLocaleString("en-GB")} late</div>}
    </>
  );
  const period = ({ number, isFinal, to }: NumberedStatement) => (
    <TwoLines first={isFinal ? "After the term" : `Period ${number}`} second={<Time value={to} />} />
  );
  return [
    { header: "Statement", cell: period },
    ...(meter ? [{ header: capitalize(meter), number: true, cell: usage }] : []),
    money("Charge", (it) => it.charge, true),
    ...(meter ? [money("Late usage", (it) => it.lateCharge, true)] : []),
    money("Credits", (it) => it.credit + it.correction, true),
    money("Paid", (it) => it.paid),
  ];
}

export function Statements({ page }: Pick<StatementsProps, "page">) {
  const client = useClient();
  const [count, setCount] = useState(STATEMENTS_PAGE);
  const total = page.contract.account?.statements ?? 0;
  // A statement never changes, so they are read again only when there is a new one.
  const load = useLoad(
    () => readContractStatements(client, page.id, page.contract, count),
    [client, total, count],
  );
  if (total === 0) return null;
  return (
    <Loaded load={load}>
      {(statements) => (
        <>
          <UsageChart page={page} statements={statements} />
          <Card title="Statements" description="Each one is verified against the validators' signatures.">
            <Table
              label="Statements"
              columns={columnsOf(page.contract.terms)}
              rows={statements.toReversed()}
              allRows={async () => ({
                items: (await readContractStatements(client, page.id, page.contract, total)).toReversed(),
              })}
              keyOf={(it) => it.number}
            />
            {count < total && (
              <div>
                <Button onClick={() => setCount(count + STATEMENTS_PAGE)}>Show earlier statements</Button>
              </div>
            )}
          </Card>
        </>
      )}
    </Loaded>
  );
}
