/** Decoded operations and events. */
import { operationTexts } from "@touchmark/client/text";
import { type Json, type Shape, toJson } from "@touchmark/core";
import { registry } from "@touchmark/state";
import { humanize } from "../ui/text.ts";
import { FieldList } from "./field-list.tsx";

/** For example "Order: accept" for `order.accept`. */
export function kindTitle(kind: string): string {
  const [subject = "", action = ""] = kind.split(".");
  return `${subject === "rfq" ? "RFQ" : humanize(subject)}: ${humanize(action).toLowerCase()}`;
}

interface EntryProps {
  readonly kind: string;
  readonly description?: string | undefined;
  readonly isPlain?: boolean | undefined;
  readonly shape: Shape;
  readonly json: Json;
}

function Entry({ kind, description, shape, json, isPlain }: EntryProps) {
  return (
    <div class="stack-tight">
      <div class="row-between">
        <h3>{kindTitle(kind)}</h3>
        {!isPlain && <code class="muted">{kind}</code>}
      </div>
      {description && <p class="muted small">{description}</p>}
      <FieldList shape={shape} json={json} context={{ isPlain }} />
    </div>
  );
}

export function OperationView({
  op,
  isPlain,
}: { readonly op: { readonly kind: string } } & Pick<EntryProps, "isPlain">) {
  const schema = registry.operationSchema;
  // The remaining sentences state preconditions, with the names of fields and parameters.
  const description = operationTexts()
    .find((it) => it.name === op.kind)
    ?.description.split(/(?<=\.) /)[0];
  return (
    <Entry
      kind={op.kind}
      isPlain={isPlain}
      description={description?.replaceAll("`", "")}
      shape={schema.shape}
      json={toJson(schema, op)}
    />
  );
}

export function EventView({ event }: { readonly event: { readonly kind: string } }) {
  const schema = registry.eventSchema;
  return <Entry kind={event.kind} shape={schema.shape} json={toJson(schema, event)} />;
}
