import { Card } from "../ui/card.tsx";
import { DecimalField, RadioGroup, Select, TextArea, TextField } from "../ui/forms/fields.tsx";
import type { Bind } from "../ui/forms/use-form.ts";
import { POLICIES, REMIX_RULES } from "./policies.tsx";
import type { PublishValues } from "./publish-values.ts";
import { RowsField } from "./rows-field.tsx";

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
        <DecimalField
          required
          label="Royalty per unit"
          unit={currency}
          hint="For example 2.50, or 0 for none."
          {...form.bind("price")}
        />
        {policy !== "open" && (
          <DecimalField
            label="Access fee"
            unit={currency}
            hint="Optional. Each maker pays it once."
            {...form.bind("accessFee")}
          />
        )}
      </div>
      <div class="columns">
        <Select label="Who may remix it" options={REMIX_RULES} {...form.bind("remix")} />
        {remix !== "none" && (
          <DecimalField
            required
            label="Your share of a remix's royalty"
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
  const { material } = form.values;
  const hasMaterial = material.trim() !== "";
  return (
    <Card
      title="Production"
      description="Optional. Makers must use this material, and inspectors check these tolerances."
    >
      <div class="columns field-columns">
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
