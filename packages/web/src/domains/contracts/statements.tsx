/** A contract's statements and its usage chart. */

import { DAY, MILLISECOND, MINUTE } from "@touchmark/core";
import {
  type ContractPage,
  type NumberedStatement,
  readContractStatements,
  STATEMENT_COLUMNS,
  STATEMENTS_PAGE,
  usageByPeriod,
} from "@touchmark/tasks/internal/contracts";
import { useState } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import { useLoad } from "../../network/use-load.ts";
import { webColumns } from "../../reads/values.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { TimeChart } from "../../ui/chart.tsx";
import { dateOf } from "../../ui/notation.ts";
import { Loaded } from "../../ui/states.tsx";
import { Table } from "../../ui/tables/table.tsx";
import { capitalize } from "../../ui/text.ts";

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

  const allRows = async () => {
    const all = await readContractStatements(client, page.id, page.contract, total);
    return { items: all.toReversed() };
  };

  return (
    <Loaded load={load}>
      {(statements) => (
        <>
          <UsageChart page={page} statements={statements} />
          <Card title="Statements" description="Each one is verified against the validators' signatures.">
            <Table
              label="Statements"
              columns={webColumns(STATEMENT_COLUMNS, statements)}
              rows={statements.toReversed()}
              allRows={allRows}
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
