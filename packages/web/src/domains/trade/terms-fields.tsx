/** The terms of an order, an offer or an RFQ, with the presets as a choice. */

import type { TaskFields } from "../../tasks/task-fields.tsx";
import { RadioGroup } from "../../ui/forms/fields.tsx";

const OFFERED = {
  value: "",
  label: "As offered",
  hint: "The maker's own terms. If you change a term, the maker must accept the order first.",
} as const;
const PRESETS = [
  { value: "basic", label: "Basic", hint: "The units need no seal and no inspection." },
  {
    value: "sealed",
    label: "Sealed",
    hint: "Each unit gets a chip that proves it is genuine, before it ships.",
  },
  {
    value: "inspected",
    label: "Sealed and inspected",
    hint: "An independent inspector also measures each unit against the design's tolerances. If the design has none, every unit passes.",
  },
] as const;

interface TermsFieldsProps {
  readonly fields: TaskFields;
  /** The fields that the page shows elsewhere. All others follow the presets. */
  readonly except: readonly string[];
  /** Adds the choice of keeping an offer's terms. */
  readonly hasOffer?: boolean;
}

export function OrderTermsFields({ fields, except, hasOffer }: TermsFieldsProps) {
  const options = hasOffer ? [OFFERED, ...PRESETS] : PRESETS;
  const [entered] = [fields.entries["terms"]].flat();
  const preset = PRESETS.find((it) => it.value === entered)?.value ?? (hasOffer ? "" : "basic");
  const inspection = preset === "inspected" ? ["inspector", "inspectionFee"] : [];
  return (
    <>
      <RadioGroup
        label="Checks before shipping"
        options={options}
        value={preset}
        onChange={(it) => fields.set("terms", it)}
      />
      {inspection.length > 0 && <div class="columns">{fields.render(...inspection)}</div>}
      {fields.renderRest("terms", "currency", ...inspection, ...except)}
    </>
  );
}
