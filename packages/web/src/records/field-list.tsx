/** Shows any record, operation or event from its shape and its JSON form, with names, money and times. */

import { formatShare } from "@touchmark/client/files";
import { entityOfId, quantityText, shownField, shownKind, type Units, unitsOf } from "@touchmark/client/text";
import { Amount, type FieldShapes, type Json, Nanos, Quantity, type Shape } from "@touchmark/core";
import { operationName } from "@touchmark/tasks/internal";
import { fieldLabel, readUnitsOf, spellDurations } from "@touchmark/tasks/internal/forms";
import { valueOfLoad } from "../network/use-load.ts";
import { Details } from "../ui/details.tsx";
import { Hex } from "../ui/hex.tsx";
import { ShowMore } from "../ui/tables/paged.tsx";
import { capitalize, humanize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { useCached } from "./cache.ts";
import { crossChainValue } from "./cross-chain-value.tsx";
import { Money } from "./money.tsx";
import { RecordLink } from "./record-link.tsx";
import "./field-list.css";

type JsonObject = Readonly<Record<string, Json>>;

interface Context extends Units {
  /** A record that has the currency or the unit, if the value itself has none. */
  readonly related?: string | undefined;
}

interface ValueProps {
  readonly shape: Shape;
  readonly json: Json;
  readonly context?: Context;
}

const LIST_STEP = 10;
/** The fields whose record decides the currency or the unit of the numbers beside them, in order of preference. */
const RELATED_FIELDS = ["order", "rfq", "hold", "offer", "version", "kit", "lot", "job", "programme", "unit"];

const BASIS_POINTS_FIELD = /^bps$|Bps/;
/** These integers are in the unit that is beside them, or in that of the characteristic that `code` names. */
const MEASURED_FIELDS = ["value", "nominal", "lower", "upper", "min", "max"];

function isObject(json: Json): json is JsonObject {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}

interface MeasureProps {
  readonly value: number;
  readonly isMoney: boolean;
  readonly code?: string;
  readonly context: Context;
}

function Measure({ value, isMoney, context, code }: MeasureProps) {
  const related = (isMoney ? context.currency : context.unit) === undefined ? context.related : undefined;
  const found = valueOfLoad(
    useCached(`units ${related} ${code}`, async (client) =>
      related === undefined ? undefined : await readUnitsOf(client, related, code),
    ),
  );
  const currency = context.currency ?? found?.currency;
  const unit = context.unit ?? found?.unit;
  if (isMoney && currency !== undefined) return <Money amount={value} currency={currency} />;
  if (!isMoney && unit !== undefined) return <>{quantityText(value, unit)}</>;
  return <>{`${value.toLocaleString("en-GB")}${isMoney && value > 0 ? " minor units" : ""}`}</>;
}

function ListValue({
  shape,
  items,
  context,
}: {
  readonly shape: Shape;
  readonly items: readonly Json[];
  readonly context: Context;
}) {
  if (items.length === 0) return <span class="muted">None</span>;
  if (shape.kind === "choice") return <>{items.map((it) => humanize(`${it}`)).join(", ")}</>;
  return (
    <div class="stack-tight">
      <ShowMore items={items} step={LIST_STEP}>
        {(json) => (
          <div>
            <Value shape={shape} json={json} context={context} />
          </div>
        )}
      </ShowMore>
    </div>
  );
}

function TimeValue({ text }: { readonly text: string }) {
  const time = BigInt(text);
  return Nanos.is(time) && time > 0n && time < Nanos.max ? <Time value={time} /> : <>Not set</>;
}

function kindLabel(kinds: Readonly<Record<string, FieldShapes>>, { kind }: JsonObject): string {
  return humanize(shownKind(kinds[`${kind}`] ?? {}, `${kind}`, "text"));
}

export function Value({ shape, json, context = {} }: ValueProps) {
  if (shape.kind === "optional") return <Value shape={shape.of} json={json} context={context} />;
  if (shape.kind === "list" && Array.isArray(json)) {
    return <ListValue shape={shape.of} items={json} context={context} />;
  }
  if (shape.kind === "variant" && isObject(json) && Object.keys(json).join() === "kind,id") {
    return (
      <>
        {kindLabel(shape.kinds, json)} <RecordLink id={`${json["id"]}`} />
      </>
    );
  }
  if (isObject(json)) {
    return (
      crossChainValue(shape, json) ?? (
        <>
          {shape.kind === "variant" && kindLabel(shape.kinds, json)}
          <FieldList shape={shape} json={json} context={context} />
        </>
      )
    );
  }
  const isMoney = shape === Amount.schema.shape;
  if (typeof json === "number" && (isMoney || shape === Quantity.schema.shape)) {
    return <Measure value={json} isMoney={isMoney} context={context} />;
  }
  return <Scalar shape={shape} json={json} />;
}

function Scalar({ shape, json }: ValueProps) {
  const text = `${json}`;
  if (text === "") return <span class="muted">Empty</span>;
  switch (shape.kind) {
    case "id":
      return <RecordLink id={text} />;
    case "u64":
      return <TimeValue text={text} />;
    case "duration":
      return <>{spellDurations(text)}</>;
    case "binary":
      return <Hex hex={text} />;
    case "boolean":
      return <>{json === true ? "Yes" : "No"}</>;
    case "choice":
      return <>{humanize(text)}</>;
    default:
      return <bdi class="prose">{text}</bdi>;
  }
}

/** A scope (L-8) stores its operations and its spending limits as plain integers. */
function FieldValue({
  name,
  shape,
  json,
  context,
}: ValueProps & { readonly name: string; readonly context: Context }) {
  if (
    name === "ops" &&
    Array.isArray(json) &&
    json.length > 0 &&
    json.every((it) => typeof it === "number")
  ) {
    return <>{json.map(operationName).join(", ")}</>;
  }
  if (MEASURED_FIELDS.includes(name) && typeof json === "number" && context.unit !== undefined) {
    return <>{quantityText(json, context.unit)}</>;
  }
  if (name === "left" && typeof json === "number" && context.currency !== undefined) {
    return <Money amount={json} currency={context.currency} />;
  }
  return <Value shape={shape} json={json} context={context} />;
}

function contextOf(shapes: FieldShapes, json: JsonObject, outer: Context): Context {
  // A line of a bill is counted in the unit of its item.
  const { item = json, in: measuredIn } = json;
  const subject = isObject(item) ? item : json;
  const related = RELATED_FIELDS.map((name) => `${subject[name]}`).find(entityOfId);
  const own = unitsOf(shapes, json, related === undefined ? outer : { currency: outer.currency });
  const unit = [measuredIn, subject !== json && subject["unit"], own.unit].find(
    (it) => typeof it === "string",
  );
  return { ...outer, ...own, unit, related: related ?? outer.related };
}

/** The fields of a tuple, or of one kind of a variant. The JSON must have been validated against the shape. */
export function FieldList({ shape, json, context: outer = {} }: ValueProps) {
  if (!isObject(json)) return <Value shape={shape} json={json} context={outer} />;
  const variant = shape.kind === "variant" ? shape.kinds[`${json["kind"]}`] : undefined;
  const shapes = shape.kind === "tuple" ? shape.fields : (variant ?? {});
  const context = contextOf(shapes, json, outer);
  const { code, value: measured } = json;
  if (typeof code === "string" && typeof measured === "number") {
    return (
      <>
        <bdi>{code}</bdi>: <Measure value={measured} isMoney={false} context={context} code={code} />
      </>
    );
  }
  const items = Object.entries(shapes).flatMap(([name, fieldShape]) => {
    const value = json[name];
    if (value === undefined) return [];
    const isShare = typeof value === "number" && BASIS_POINTS_FIELD.test(name);
    const shown = isShare ? (
      formatShare(value)
    ) : (
      <FieldValue name={name} shape={fieldShape} json={value} context={context} />
    );
    return [[capitalize(fieldLabel(shownField(shapes, name, "text"))), shown] as const];
  });
  items.sort(([a], [b]) => Number(b === "Status") - Number(a === "Status"));
  return items.length === 0 ? null : (
    <div class="field-list">
      <Details items={items} />
    </div>
  );
}
