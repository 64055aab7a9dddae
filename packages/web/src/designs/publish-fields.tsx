/** The sections of the publishing form after the file and its pictures. */
import { Plus, Trash2 } from "lucide-preact";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { RadioGroup, Select, TextArea, TextField } from "../ui/forms/fields.tsx";
import type { Bind } from "../ui/forms/use-form.ts";
import { POLICIES, REMIX_RULES } from "./policies.tsx";
import type { DimensionValues, PublishValues } from "./publish-values.ts";

interface SectionProps {
  readonly values: PublishValues;
  readonly bind: Bind<PublishValues>;
}

const LICENCES = [
  { value: "", label: "No public licence" },
  { value: "CC-BY-4.0", label: "Creative Commons Attribution" },
  { value: "CC-BY-SA-4.0", label: "Creative Commons Attribution-ShareAlike" },
  { value: "CERN-OHL-S-2.0", label: "CERN Open Hardware, strongly reciprocal" },
  { value: "CC0-1.0", label: "Public domain (CC0)" },
];

export function ListingFields(form: SectionProps) {
  return (
    <Card title="Listing" description="Everyone can read this part.">
      <TextField required label="Title" {...form.bind("title")} />
      <TextArea
        label="Description"
        hint="What it is for, and how to make or use it."
        {...form.bind("description")}
      />
      <TextField
        label="Tags"
        example="gear, robotics"
        hint="Separate them with commas."
        {...form.bind("tags")}
      />
    </Card>
  );
}

export function TermsFields(form: SectionProps & { readonly currencies: readonly string[] }) {
  const { currency, policy, remix } = form.values;
  const choosePolicy = (value: PublishValues["policy"]) => {
    form.bind("policy").onChange(value);
    if (value === "private") form.bind("remix").onChange("none");
  };
  return (
    <Card title="Terms">
      <RadioGroup label="Access" options={POLICIES} value={policy} onChange={choosePolicy} />
      {form.currencies.length > 1 && (
        <Select
          label="Currency"
          options={form.currencies.map((it) => ({ value: it, label: it }))}
          {...form.bind("currency")}
        />
      )}
      <div class="columns">
        <TextField
          required
          label="Royalty per unit"
          inputMode="decimal"
          unit={currency}
          hint="For example 2.50, or 0 for none."
          {...form.bind("price")}
        />
        {policy !== "open" && (
          <TextField
            label="Access fee"
            inputMode="decimal"
            unit={currency}
            hint="Optional. Each maker pays it once."
            {...form.bind("accessFee")}
          />
        )}
      </div>
      <div class="columns">
        <Select label="Who may remix it" options={REMIX_RULES} {...form.bind("remix")} />
        {remix !== "none" && (
          <TextField
            required
            label="Your share of a remix's royalty"
            inputMode="decimal"
            unit="%"
            {...form.bind("remixPercent")}
          />
        )}
      </div>
      <Select label="Legal licence" options={LICENCES} {...form.bind("licence")} />
    </Card>
  );
}

export function ProductionFields(form: SectionProps & { readonly isMeasured: boolean }) {
  const { material, dimensions } = form.values;
  const hasMaterial = material.trim() !== "";
  return (
    <Card
      title="Production"
      description="Optional. Makers must use this material, and inspectors check these tolerances."
    >
      <div class="columns field-columns">
        <TextField label="Material" example="PLA" {...form.bind("material")} />
        <TextField
          required={hasMaterial}
          label="Minimum weight"
          inputMode="decimal"
          unit="g"
          {...form.bind("gramsMin")}
        />
        <TextField
          required={hasMaterial}
          label="Maximum weight"
          inputMode="decimal"
          unit="g"
          {...form.bind("gramsMax")}
        />
      </div>
      {form.isMeasured && (
        <TextField
          label="Size tolerance (±)"
          inputMode="decimal"
          unit="mm"
          hint="For example 0.2. It applies to the model's width, depth and height."
          {...form.bind("sizeDeviation")}
        />
      )}
      {dimensions.map((it, at) => (
        <DimensionFields
          number={at + 1}
          values={it}
          onChange={(changed) => form.bind("dimensions").onChange(dimensions.with(at, changed))}
          onRemove={() => form.bind("dimensions").onChange(dimensions.toSpliced(at, 1))}
        />
      ))}
      <div>
        <Button
          small
          icon={Plus}
          onClick={() =>
            form.bind("dimensions").onChange([...dimensions, { name: "", nominal: "", deviation: "" }])
          }
        >
          Add a dimension to inspect
        </Button>
      </div>
    </Card>
  );
}

interface DimensionProps {
  readonly number: number;
  readonly values: DimensionValues;
  readonly onChange: (values: DimensionValues) => void;
  readonly onRemove: () => void;
}

function DimensionFields({ number, values, onChange, onRemove }: DimensionProps) {
  const field = (name: keyof DimensionValues) => ({
    required: true,
    value: values[name],
    onChange: (value: string) => onChange({ ...values, [name]: value }),
  });
  return (
    <fieldset class="filters" aria-label={`Dimension ${number}`}>
      <TextField label="Name" example="bore" {...field("name")} />
      <TextField label="Nominal" inputMode="decimal" unit="mm" {...field("nominal")} />
      <TextField label="Deviation (±)" inputMode="decimal" unit="mm" {...field("deviation")} />
      <Button icon={Trash2} label={`Remove dimension ${number}`} onClick={onRemove} />
    </fieldset>
  );
}
