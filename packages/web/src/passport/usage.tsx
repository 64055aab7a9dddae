/** A unit's meters and service history. */
import { FAULT_TEXT, type MeterPoint, type Product } from "@touchmark/client/light";
import { formatTotals } from "@touchmark/client/text";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { capitalize, countOf } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { Party } from "./party.tsx";

const WIDTH = 400;
const HEIGHT = 80;

export function UsageWarning({ product: { usage } }: { readonly product: Product }) {
  if (usage.faults.length === 0) return null;
  const reason = usage.chain[0].inspection?.reason;
  return (
    <Notice tone="danger" title={usage.faults.map((it) => FAULT_TEXT[it]).join(". ")}>
      This applies to the unit or to a part inside it. Do not install it.{" "}
      {reason && <bdi>Reported: {reason}.</bdi>}
    </Notice>
  );
}

/** Drawn as SVG, because the workspace's chart library would not fit the passport's size limit. */
function History({ meter, points }: { readonly meter: string; readonly points: readonly MeterPoint[] }) {
  const first = points[0];
  const last = points.at(-1);
  if (first === undefined || last === undefined || last.time <= first.time) return null;
  const top = points.reduce((max, it) => Math.max(max, it.total), 1);
  const xOf = ({ time }: MeterPoint) => (WIDTH * Number(time - first.time)) / Number(last.time - first.time);
  const line = points
    .map((it) => `${xOf(it).toFixed(1)},${(HEIGHT * (1 - it.total / top)).toFixed(1)}`)
    .join(" ");
  return (
    <div>
      <svg
        class="meter-chart"
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`From ${first.total} to ${last.total} ${meter}, in ${points.length} records`}
      >
        <polygon points={`0,${HEIGHT} ${line} ${WIDTH},${HEIGHT}`} />
        <polyline points={line} />
      </svg>
      <p class="row-between muted small">
        <Time value={first.time} />
        <Time value={last.time} />
      </p>
    </div>
  );
}

export function Usage({ product: { usage } }: { readonly product: Product }) {
  const { meters, histories, services, decreases } = usage;
  if (meters.length + services.length === 0) return null;
  return (
    <Card title="Usage and service">
      {meters.map(({ meter, total, readAt, serviceDueAt, lifeLimit }, at) => {
        const amount = (value: number) => formatTotals([{ meter, value }]);
        const limit = (value: number | undefined, reached: string) =>
          value && `${amount(value)}${total >= value ? ` (${reached})` : ""}`;
        return (
          <>
            <Details
              items={[
                ["Total", <strong>{amount(total)}</strong>],
                ["Last reading", readAt && <Time value={readAt} />],
                ["Service due at", limit(serviceDueAt, "overdue")],
                ["Life limit", limit(lifeLimit, "reached")],
              ]}
            />
            <History meter={meter} points={histories[at] ?? []} />
          </>
        );
      })}
      {decreases > 0 && (
        <Notice tone="warning">
          A certifier has lowered a total {countOf(decreases, "time")}. See the timeline.
        </Notice>
      )}
      {services.map(({ time, work, summary, organisation, totals, removed, installed }) => (
        <div class="stack-tight entry">
          <div class="row-between">
            <strong>{capitalize(work)}</strong>
            <span class="muted small">{formatTotals(totals)}</span>
          </div>
          {summary && (
            <p class="small">
              <bdi>{summary}</bdi>
            </p>
          )}
          <p class="muted small">
            By <Party party={organisation} /> on <Time value={time} />.
            {removed.length > 0 && <bdi> Removed {removed.join(", ")}.</bdi>}
            {installed.length > 0 && <bdi> Installed {installed.join(", ")}.</bdi>}
          </p>
        </div>
      ))}
    </Card>
  );
}
