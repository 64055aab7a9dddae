/** The form fields for the terms of an order, an offer or an RFQ. */
import type { CurrencyFormat } from "@touchmark/client/text";
import { durationToText } from "@touchmark/core";
import type { WorkflowClient } from "@touchmark/tasks";
import {
  type OrderTerms,
  type PresetName,
  presetTerms,
  readTerms,
  writtenTerms,
} from "@touchmark/tasks/trade";
import type { ComponentChildren } from "preact";
import {
  DurationField,
  type DurationText,
  inDays,
  parseOptionalDuration,
} from "../ui/forms/duration-field.tsx";
import { RadioGroup, TextField } from "../ui/forms/fields.tsx";
import type { Bind } from "../ui/forms/use-form.ts";
import { humanize } from "../ui/text.ts";
import { ParticipantField } from "./participant-field.tsx";

/** An empty field keeps the term of the offer, or the default. */
export interface TermsForm {
  readonly preset: PresetName | "offered";
  readonly inspector: string;
  readonly inspectionFee: string;
  readonly carrier: string;
  readonly reviewWindow: DurationText;
  readonly bond: string;
  readonly paymentPeriod: DurationText;
  readonly lateInterest: string;
}

export const DEFAULT_TERMS: TermsForm = {
  preset: "basic",
  inspector: "",
  inspectionFee: "",
  carrier: "",
  reviewWindow: inDays(""),
  bond: "",
  paymentPeriod: inDays(""),
  lateInterest: "",
};

const OFFERED = {
  value: "offered",
  label: "As offered",
  hint: "The maker's own terms. If you change a term, the maker must accept the order first.",
} as const;
const PRESETS = [
  { value: "basic", label: "Basic", hint: "The maker is paid when the buyer confirms the delivery." },
  {
    value: "sealed",
    label: "Sealed",
    hint: "Each unit gets a chip that proves it is genuine. The maker is paid when the buyer has scanned them all.",
  },
  {
    value: "inspected",
    label: "Sealed and inspected",
    hint: "An independent inspector also measures each unit against the design's tolerances. If the design has none, every unit passes.",
  },
] as const;
const REVIEW_LABEL = "Time to dispute after delivery";
const PAYMENT_LABEL = "Payment terms";

export function lacksInspector({ preset, inspector }: TermsForm): boolean {
  return preset === "inspected" && inspector.trim() === "";
}

export function readTermsForm(
  client: WorkflowClient,
  form: TermsForm,
  currency: CurrencyFormat,
): Promise<OrderTerms> {
  const { preset } = form;
  if (preset === "offered") return Promise.resolve({});
  const filled = (text: string) => text.trim() || undefined;
  const reviewWindow = parseOptionalDuration(REVIEW_LABEL, form.reviewWindow);
  const paymentPeriod = parseOptionalDuration(PAYMENT_LABEL, form.paymentPeriod);
  const values = {
    ...(preset === "inspected" && {
      inspector: filled(form.inspector),
      "inspection-fee": filled(form.inspectionFee),
    }),
    carrier: filled(form.carrier),
    "review-window": reviewWindow && durationToText(reviewWindow),
    bond: filled(form.bond) && `${form.bond.trim()}%`,
    "payment-terms": paymentPeriod && durationToText(paymentPeriod),
    "late-interest": filled(form.lateInterest) && `${form.lateInterest.trim()}%`,
  };
  return readTerms(client, { ...presetTerms(preset), ...writtenTerms(values, humanize) }, currency);
}

interface TermsFieldsProps {
  readonly value: TermsForm;
  readonly onChange: (value: TermsForm) => void;
  readonly currency: string;
  /** Adds the choice of keeping an offer's terms. */
  readonly hasOffer?: boolean;
  /** More fields for the section with the optional terms. */
  readonly children?: ComponentChildren;
}

export function TermsFields({ value, onChange, currency, hasOffer, children }: TermsFieldsProps) {
  const bind: Bind<TermsForm> = (name) => ({
    value: value[name],
    onChange: (changed) => onChange({ ...value, [name]: changed }),
  });
  return (
    <>
      <RadioGroup
        label="Checks before payment"
        options={hasOffer ? [OFFERED, ...PRESETS] : PRESETS}
        {...bind("preset")}
      />
      {value.preset === "inspected" && (
        <div class="columns">
          <ParticipantField
            label="Inspector"
            hint="The participant's name."
            required
            {...bind("inspector")}
          />
          <TextField
            label="Inspection fee"
            hint="For the whole order. Optional."
            inputMode="decimal"
            unit={currency}
            {...bind("inspectionFee")}
          />
        </div>
      )}
      {value.preset !== "offered" && (
        <details>
          <summary>More terms</summary>
          <div class="stack disclosed">
            <ParticipantField
              label="Carrier"
              hint="Without one, the maker delivers."
              withRole="carrier"
              {...bind("carrier")}
            />
            <div class="columns">
              <DurationField label={REVIEW_LABEL} hint="Usually 3 days." {...bind("reviewWindow")} />
              <TextField
                label="Maker's bond"
                hint="Lost if the maker does not ship. Usually 10%."
                inputMode="decimal"
                unit="%"
                {...bind("bond")}
              />
            </div>
            <div class="columns">
              <DurationField
                label={PAYMENT_LABEL}
                hint="The maker is paid this long after settlement, by invoice. Without them, its share is held in escrow."
                {...bind("paymentPeriod")}
              />
              <TextField
                label="Interest on an overdue invoice"
                hint="Per year. Usually 8%."
                inputMode="decimal"
                unit="%"
                {...bind("lateInterest")}
              />
            </div>
            {children}
          </div>
        </details>
      )}
    </>
  );
}
