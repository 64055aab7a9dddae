import { getInspectionResults, type InspectionResults } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import {
  CONTROL_POINTS_MIN,
  type ControlPoint,
  controlCharts,
  type Figures,
  isOutlier,
  isOutside,
} from "@touchmark/tasks/internal/views";
import { useEffect, useRef, useState } from "preact/hooks";
import { useRead } from "../account/reads.tsx";
import { parseId } from "../records/ids.ts";
import { recordPath } from "../records/record-link.tsx";
import { Card } from "../ui/card.tsx";
import { type ChartSeries, TimeChart } from "../ui/chart.tsx";
import { Select } from "../ui/forms/fields.tsx";
import { Loaded } from "../ui/states.tsx";
import { countOf } from "../ui/text.ts";

const SERIES: readonly (readonly [
  string,
  ChartSeries["kind"],
  string,
  (it: ControlPoint) => number | undefined,
])[] = [
  ["Result", "line", "--accent", (it) => it.value],
  ["Mean", "level", "--text-muted", (it) => it.centre],
  ["Lower control limit", "dashes", "--warning", (it) => it.control.lower],
  ["Upper control limit", "dashes", "--warning", (it) => it.control.upper],
  ["Lower specification", "level", "--danger", (it) => it.specification.lower],
  ["Upper specification", "level", "--danger", (it) => it.specification.upper],
  ["Outlier", "marks", "--danger", (it) => (isOutlier(it) ? it.value : undefined)],
];

function ControlChart({ label, points, format }: ReturnType<typeof controlCharts>[number]) {
  const series = SERIES.map(([name, kind, colour, of]) => ({
    label: name,
    kind,
    colour,
    values: points.map(of),
  }));
  return (
    <>
      <p class="muted small">
        {countOf(points.length, "result")}, oldest first, with a mean of {format(points[0]?.centre ?? 0)}. The
        dashed control limits are three sigma from the mean
        {points.length < CONTROL_POINTS_MIN &&
          `, and provisional until there are ${CONTROL_POINTS_MIN} results`}
        .
      </p>
      <TimeChart
        key={points.map((it) => it.result.record).join()}
        label={`Control chart of ${label}`}
        timeLabel="Inspected"
        times={points.map((_, at) => at)}
        stepMs={1}
        range="fit"
        series={series.filter((it) => it.values.some((value) => value !== undefined))}
        formatTime={(at) => points[at]?.result.name ?? ""}
        formatValue={format}
      />
      {points.filter(isOutlier).map(({ result, value, specification }) => (
        <p class="small">
          <a href={recordPath(result.record)}>{result.name}</a> is outside the{" "}
          {isOutside(value, specification) ? "specification" : "control limits"}, at {format(value)}.
        </p>
      ))}
    </>
  );
}

/** It reads again whenever the dashboard has new `figures`. */
export function ControlCharts({ figures }: { readonly figures: Figures }) {
  const [product, setProduct] = useState("");
  const [code, setCode] = useState("");
  // A new input of the read would replace the controls while it loads, and lose the keyboard focus.
  const version = useRef<Id<"vers"> | undefined>(undefined);
  version.current = product === "" ? undefined : parseId("vers", product);
  const load = useRead(async (client) =>
    client.api.call(getInspectionResults, { company: await client.me(), version: version.current }),
  );
  useEffect(() => void (load.status === "loading" || load.reload()), [figures, product]);
  const render = (results: InspectionResults) => {
    const charts = controlCharts(results);
    const chart =
      charts.find((it) => it.label === code) ?? charts.find((it) => it.points.some(isOutlier)) ?? charts[0];
    if (chart === undefined) {
      return <p class="muted">A chart appears once you record measurements or count a sample.</p>;
    }
    const products = results.versions.map((it) => ({
      value: idToText("vers", it.id),
      label: it.name || "Confidential product",
    }));
    const codes = charts.map(({ label, points }) => ({
      value: label,
      label: `${label} (${countOf(points.filter(isOutlier).length, "outlier")})`,
    }));
    return (
      <>
        <div class="columns">
          <Select
            label="Product"
            options={products}
            value={product || (products[0]?.value ?? "")}
            onChange={setProduct}
          />
          <Select label="Characteristic" options={codes} value={chart.label} onChange={setCode} />
        </div>
        <ControlChart {...chart} />
      </>
    );
  };
  return (
    <Card title="Control chart">
      <Loaded load={load}>{render}</Loaded>
    </Card>
  );
}
