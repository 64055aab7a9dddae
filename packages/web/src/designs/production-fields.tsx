import { Card } from "../ui/card.tsx";
import { DecimalField, TextField } from "../ui/forms/fields.tsx";
import type { Bind } from "../ui/forms/use-form.ts";
import type { PublishValues } from "./publish-values.ts";
import { RowsField } from "./rows-field.tsx";

interface ProductionFieldsProps {
  readonly values: PublishValues;
  readonly bind: Bind<PublishValues>;
  readonly isMeasured: boolean;
}

export function ProductionFields(form: ProductionFieldsProps) {
  const { material } = form.values;
  const hasMaterial = material.trim() !== "";
  return (
    <Card
      title="Production"
      description="Optional. Makers must use this material, and inspectors check these tolerances."
    >
      <div class="columns columns-narrow">
        <TextField label="Material" example="PLA" {...form.bind("material")} />
        <DecimalField required={hasMaterial} label="Minimum weight" unit="g" {...form.bind("gramsMin")} />
        <DecimalField required={hasMaterial} label="Maximum weight" unit="g" {...form.bind("gramsMax")} />
      </div>
      {form.isMeasured && (
        <DecimalField
          label="Size tolerance (±)"
          unit="mm"
          hint="For example 0.2. It applies to the model's width, depth and height."
          {...form.bind("sizeDeviation")}
        />
      )}
      <RowsField
        noun="dimension"
        addLabel="Add a dimension to inspect"
        blank={{ name: "", nominal: "", deviation: "" }}
        {...form.bind("dimensions")}
      >
        {(bind) => (
          <>
            <TextField required label="Name" example="bore" {...bind("name")} />
            <DecimalField required label="Nominal" unit="mm" {...bind("nominal")} />
            <DecimalField required label="Deviation (±)" unit="mm" {...bind("deviation")} />
          </>
        )}
      </RowsField>
    </Card>
  );
}
