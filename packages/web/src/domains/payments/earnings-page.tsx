import { type DailyEarning, type EarningSource, getEarnings } from "@touchmark/api";
import { type CurrencyFormat, formatMoney } from "@touchmark/client/text";
import type { TaskClient } from "@touchmark/tasks";
import { TrendingUp } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import type { Me } from "../../account/account.ts";
import { useLiveRead } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { DesignLink } from "../../records/links.tsx";
import { MEASURES } from "../../records/measures.ts";
import { Money } from "../../records/money.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card, Stat } from "../../ui/card.tsx";
import { TimeChart } from "../../ui/chart.tsx";
import { Select } from "../../ui/forms/fields.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { EmptyCard, Loaded } from "../../ui/states.tsx";
import { PagedTable } from "../../ui/tables/paged.tsx";
import type { Column } from "../../ui/tables/table.tsx";
import { Tabs } from "../../ui/tabs.tsx";
import { countOf } from "../../ui/text.ts";
import { BankCards } from "./bank-transfers.tsx";
import {
  DAY_MS,
  type DesignSums,
  firstDayOf,
  monthsSince,
  type Period,
  sumOf,
  sumsByDesign,
  totalsOverTime,
} from "./earnings-summary.ts";

const RANGES = { month: "Last 30 days", year: "Last 12 months", all: "All time" } as const;
type Range = keyof typeof RANGES;
const RANGE_NAMES: readonly Range[] = ["month", "year", "all"];
const MONTH_DAYS = 30;
const YEAR_MONTHS = 12;

const TIME_FORMATS = {
  day: new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", timeZone: "UTC" }),
  month: new Intl.DateTimeFormat("en-GB", { month: "short", year: "numeric", timeZone: "UTC" }),
};

function periodOf(range: Range, earnings: readonly DailyEarning[]): Period {
  const days = earnings.map((it) => it.day);
  // The ledger's clock can be a day ahead of this one around midnight.
  const today = Math.max(Math.floor(Date.now() / DAY_MS), ...days);
  if (range === "month") return { today, unit: "day", count: MONTH_DAYS };
  const months = range === "all" ? monthsSince(Math.min(...days), today) : 0;
  return { today, unit: "month", count: Math.max(YEAR_MONTHS, months) };
}

function designColumns(currency: string): readonly Column<DesignSums>[] {
  const money = (amount: number) => <Money amount={amount} currency={currency} />;
  const part = (header: string, field: EarningSource): Column<DesignSums> => ({
    header,
    number: true,
    wideOnly: true,
    cell: (it) => (it[field] === 0 ? <span class="muted">–</span> : money(it[field])),
  });
  return [
    {
      header: "Design",
      cell: ({ version }) =>
        version === undefined ? "Materials and other files" : <DesignLink version={version} />,
    },
    part(MEASURES.proceeds.name, "sale"),
    part("Royalties", "royalty"),
    part("Access fees", "accessFee"),
    part("Kit fees", "kitFee"),
    { header: "Total", number: true, cell: (it) => <strong>{money(it.total)}</strong> },
  ];
}

interface ReportProps {
  readonly earnings: readonly DailyEarning[];
  readonly format: CurrencyFormat;
  readonly range: Range;
}

function Report({ earnings, format: { code, decimals }, range }: ReportProps) {
  const period = periodOf(range, earnings);
  const shown = earnings.filter((it) => it.currency === code && it.day >= firstDayOf(period));
  const sums = sumOf(shown);
  const totals = totalsOverTime(shown, period);

  const money = (amount: number) => <Money amount={amount} currency={code} />;
  const empty = <p class="muted">You earned nothing in this period.</p>;
  return (
    <>
      <div class="columns columns-narrow">
        <Stat label="Total" value={money(sums.total)} note={countOf(sums.payments, "payment")} />
        <Stat label={MEASURES.proceeds.name} value={money(sums.sale)} note={MEASURES.proceeds.definition} />
        <Stat label="Royalties" value={money(sums.royalty)} note="For units made" />
        <Stat label="Access fees" value={money(sums.accessFee)} note="For opening your files" />
        <Stat label="Kit fees" value={money(sums.kitFee)} note="For using your settings" />
      </div>
      <Card title="Over time" description={`${code} for each ${period.unit}, in UTC`}>
        <TimeChart
          label={`Earnings in ${code} for each ${period.unit}`}
          times={totals.map((it) => it.start)}
          stepMs={period.unit === "day" ? DAY_MS : MONTH_DAYS * DAY_MS}
          series={[{ label: "Earnings", kind: "bars", values: totals.map((it) => it.total) }]}
          formatTime={TIME_FORMATS[period.unit].format}
          formatValue={(it) => formatMoney(Math.round(it), { code, decimals })}
        />
      </Card>
      <Card title="By design">
        <PagedTable
          label="Earnings by design"
          columns={designColumns(code)}
          rows={sumsByDesign(shown)}
          keyOf={(it) => it.key}
          empty={empty}
        />
      </Card>
    </>
  );
}

async function readWithFormats(client: TaskClient, me: Me) {
  const earnings = await client.api.call(getEarnings, { id: me.id });
  const codes = [...new Set(earnings.items.map((it) => it.currency))].sort((a, b) => a.localeCompare(b));
  return { ...earnings, formats: await Promise.all(codes.map((it) => client.currency(it))) };
}

function NoEarnings({ me }: { readonly me: Me }) {
  const publish = me.roles.includes("designer") && (
    <ButtonLink variant="primary" href="/publish">
      Publish a design
    </ButtonLink>
  );
  return (
    <EmptyCard icon={TrendingUp} title="No earnings yet" actions={publish}>
      You earn when a customer's order is completed, and for each unit that is made from your design.
    </EmptyCard>
  );
}

function Earnings({ me }: { readonly me: Me }) {
  const { query } = useLocation();
  const range = RANGE_NAMES.find((it) => it === query["range"]) ?? "month";
  const [code, setCode] = useState("");
  const load = useLiveRead((client) => readWithFormats(client, me));
  if (load.status !== "done") return <Loaded load={load}>{() => null}</Loaded>;

  const { items, formats, isComplete } = load.value;
  const format = formats.find((it) => it.code === code) ?? formats[0];
  const tabs = RANGE_NAMES.map((it) => ({
    href: `/earnings?range=${it}`,
    label: RANGES[it],
    isCurrent: it === range,
  }));
  const options = formats.map((it) => ({ value: it.code, label: it.code }));

  return (
    <>
      {!isComplete && (
        <Notice tone="warning">
          This node does not have your earliest payments, so the totals may be too low.
        </Notice>
      )}
      {format === undefined ? (
        <NoEarnings me={me} />
      ) : (
        <>
          <Tabs label="Period" tabs={tabs} />
          {formats.length > 1 && (
            <div class="row">
              <Select label="Currency" options={options} value={format.code} onChange={setCode} />
            </div>
          )}
          <Report earnings={items} format={format} range={range} />
          <p class="muted small">
            This node adds up these figures. Apart from unpaid invoices, the money went to your{" "}
            <a href="/balances">balance</a>, which this browser verifies.
          </p>
        </>
      )}
    </>
  );
}

export function EarningsPage() {
  return (
    <Page
      title="Earnings"
      description="Your share of sales, and the royalties and fees of your designs and kits."
    >
      <SignedIn to="see your earnings">
        {(me) => (
          <>
            <BankCards />
            <Earnings me={me} />
          </>
        )}
      </SignedIn>
    </Page>
  );
}
