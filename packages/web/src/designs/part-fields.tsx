import { Card } from "../ui/card.tsx";
import { Select, TextField, type ValueProps } from "../ui/forms/fields.tsx";
import { RowsField } from "./rows-field.tsx";

const SOURCES = [
  { value: "design", label: "A design" },
  { value: "bought", label: "Bought in" },
] as const;

export interface PartValues {
  readonly source: (typeof SOURCES)[number]["value"];
  /** A design's title or id, or the class of a bought-in part. */
  readonly name: string;
  readonly qty: string;
}

/** The parts from one source, as texts such as "Wheel hub=2". */
export function partEntries(parts: readonly PartValues[], source: PartValues["source"]): readonly string[] {
  return parts.filter((it) => it.source === source).map((it) => `${it.name.trim()}=${it.qty.trim()}`);
}

const BLANK: PartValues = { source: "design", name: "", qty: "1" };

export function PartFields(props: Pick<ValueProps<readonly PartValues[]>, "value" | "onChange">) {
  return (
    <Card
      title="Bill of materials"
      description="Optional. An order ships only when each unit has these parts."
    >
      <RowsField noun="part" addLabel="Add a part" blank={BLANK} {...props}>
        {(bind, { source }) => (
          <>
            <Select label="Source" options={SOURCES} {...bind("source")} />
            <TextField
              required
              label={source === "design" ? "Design's title or id" : "Name of the part"}
              {...bind("name")}
            />
            <TextField required label="Per unit" inputMode="numeric" {...bind("qty")} />
          </>
        )}
      </RowsField>
    </Card>
  );
}
