/** The section of the publishing form for a bill of materials. */

import { Plus, Trash2 } from "lucide-preact";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";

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

interface PartFieldsProps {
  readonly value: readonly PartValues[];
  readonly onChange: (value: readonly PartValues[]) => void;
}

export function PartFields({ value, onChange }: PartFieldsProps) {
  return (
    <Card
      title="Bill of materials"
      description="Optional. An order ships only when each unit has these parts."
    >
      {value.map((part, at) => {
        const change = (changed: Partial<PartValues>) => onChange(value.with(at, { ...part, ...changed }));
        return (
          <fieldset class="filters" aria-label={`Part ${at + 1}`}>
            <Select
              label="Source"
              options={SOURCES}
              value={part.source}
              onChange={(source) => change({ source })}
            />
            <TextField
              required
              label={part.source === "design" ? "Design's title or id" : "Name of the part"}
              value={part.name}
              onChange={(name) => change({ name })}
            />
            <TextField
              required
              label="Per unit"
              inputMode="numeric"
              value={part.qty}
              onChange={(qty) => change({ qty })}
            />
            <Button
              icon={Trash2}
              label={`Remove part ${at + 1}`}
              onClick={() => onChange(value.toSpliced(at, 1))}
            />
          </fieldset>
        );
      })}
      <div>
        <Button
          small
          icon={Plus}
          onClick={() => onChange([...value, { source: "design", name: "", qty: "1" }])}
        >
          Add a part
        </Button>
      </div>
    </Card>
  );
}
