import type { PassportInspection, Product } from "@touchmark/client/light";
import { quantityText } from "@touchmark/client/text";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { capitalize, countOf } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { Party } from "./party.tsx";

/** The tolerance covers the middle of the scale, in per cent. A value far outside it stays near the edge. */
const BAND_START = 20;
const BAND_WIDTH = 60;
const EDGE = 2;
const PASSED_SHOWN_MAX = 8;

export function Inspections({ product: { inspections, unit, maker } }: { readonly product: Product }) {
  const [latest, ...earlier] = inspections;
  if (latest === undefined) return null;
  const show = (it: PassportInspection) => (
    <Inspection {...it} isByMaker={it.inspector.name === maker.name} />
  );
  return (
    <Card title="Inspection">
      {show(latest)}
      {unit.quality === "NONE" && (
        <p class="small">The unit has changed since this inspection, so the result no longer counts.</p>
      )}
      {earlier.length > 0 && (
        <details class="small">
          <summary>{countOf(earlier.length, "earlier inspection")}</summary>
          <div class="stack disclosed">{earlier.map(show)}</div>
        </details>
      )}
    </Card>
  );
}

function Inspection(props: PassportInspection & { readonly isByMaker: boolean }) {
  const { verdict, defect, time, inspector, instrument, results, isByMaker, isStated } = props;
  return (
    <div class="stack">
      <p class="muted small">
        <Badge tone={verdict === "PASS" ? "success" : "danger"}>
          {verdict === "PASS" ? "Passed" : "Failed"}
        </Badge>{" "}
        Measured by {isByMaker && "the maker, "}
        <Party party={inspector} /> on <Time value={time} />, with {instrument.model} ({instrument.serial}).
      </p>
      {defect !== undefined && (
        <p class="small">
          Defect: <bdi>{defect}</bdi>
        </p>
      )}
      {isStated && (
        <p class="muted small">
          The measurements are confidential, so this verdict is the inspector's statement.
        </p>
      )}
      {!isStated && results.length === 0 && <p class="muted small">The design specifies no tolerances.</p>}
      <Results results={results} />
    </div>
  );
}

/** Failed measurements come first. A long list of passed ones is collapsed, so that it cannot hide them. */
function Results({ results }: Pick<PassportInspection, "results">) {
  const show = (isWithin: boolean) =>
    results.filter((it) => it.isWithin === isWithin).map((it) => <Tolerance {...it} />);
  const passed = show(true);
  return (
    <>
      {show(false)}
      {passed.length <= PASSED_SHOWN_MAX ? (
        passed
      ) : (
        <details class="small passed-measurements">
          <summary>{countOf(passed.length, "measurement")} within tolerance</summary>
          <div class="stack disclosed">{passed}</div>
        </details>
      )}
    </>
  );
}

function Tolerance({ code, lower, upper, unit, value, isWithin }: PassportInspection["results"][number]) {
  const format = (it: number) => quantityText(it, unit);
  const fraction = upper === lower ? 0.5 + Math.sign(value - lower) : (value - lower) / (upper - lower);
  const position = Math.min(100 - EDGE, Math.max(EDGE, BAND_START + BAND_WIDTH * fraction));
  const description = `${isWithin ? "Within" : "Outside"} the tolerance of ${format(lower)} to ${format(upper)}`;
  return (
    <div class={`tolerance small ${isWithin ? "tone-success" : "tone-danger"}`}>
      <div class="row-between">
        <span>{capitalize(code)}</span>
        <span class="row">
          {!isWithin && <Badge tone="danger">Out of tolerance</Badge>}
          <strong class="number">{format(value)}</strong>
        </span>
      </div>
      <div class="tolerance-scale" role="img" aria-label={description}>
        <div class="tolerance-band" style={{ left: `${BAND_START}%`, width: `${BAND_WIDTH}%` }}>
          <span>{format(lower)}</span>
          <span>{format(upper)}</span>
        </div>
        <div class="tolerance-value" style={{ left: `${position}%` }} />
      </div>
    </div>
  );
}
