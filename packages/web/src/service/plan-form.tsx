import { DAY } from "@touchmark/core";
import { METER_TOTAL_MAX, METERS, type Meter } from "@touchmark/state";
import { resolveVersion, type WorkflowClient } from "@touchmark/tasks";
import { declareServicePlan } from "@touchmark/tasks/service";
import { ActionPrompt } from "../account/action-controls.tsx";
import {
  DurationField,
  type DurationText,
  inDays,
  parseOptionalDuration,
} from "../ui/forms/duration-field.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { parseCount } from "../ui/forms/form-input.ts";
import { useForm } from "../ui/forms/use-form.ts";
import { capitalize } from "../ui/text.ts";

const METER_OPTIONS = METERS.map((value) => ({ value, label: capitalize(value) }));

function optionalCount(label: string, text: string): number | undefined {
  return text.trim() === "" ? undefined : parseCount(label, text, 1, METER_TOTAL_MAX);
}

export function DeclarePlan() {
  const [values, bind] = useForm<
    Record<"design" | "rate" | "interval" | "life", string> & { meter: Meter; warranty: DurationText }
  >({
    design: "",
    meter: "hours",
    rate: "",
    interval: "",
    life: "",
    warranty: inDays(""),
  });
  const { meter } = values;
  const run = async (client: WorkflowClient) => {
    const amount = optionalCount("Maximum per day", values.rate);
    const limits = {
      maxRate: amount === undefined ? undefined : { amount, per: DAY },
      serviceInterval: optionalCount("Service every", values.interval),
      lifeLimit: optionalCount("Life limit", values.life),
    };
    const warranty = parseOptionalDuration("Warranty", values.warranty);
    const { id: version } = await resolveVersion(client, values.design.trim());
    return await declareServicePlan(client, { version, meters: [{ meter, ...limits }], warranty });
  };
  return (
    <ActionPrompt
      buttonLabel="Declare a service plan"
      title="Declare a service plan"
      success="You declared the plan."
      run={run}
    >
      <TextField label="Design" hint="Its title, or the id of a version." required {...bind("design")} />
      <Select label="Meter" options={METER_OPTIONS} {...bind("meter")} />
      <TextField
        label="Maximum per day (optional)"
        hint="Only for a unit with a meter of its own. A part counts the usage of its assembly."
        inputMode="numeric"
        unit={meter}
        {...bind("rate")}
      />
      <div class="columns field-pair">
        <TextField label="Service every (optional)" inputMode="numeric" unit={meter} {...bind("interval")} />
        <TextField label="Life limit (optional)" inputMode="numeric" unit={meter} {...bind("life")} />
      </div>
      <DurationField label="Warranty (optional)" {...bind("warranty")} />
      <p class="muted small">
        A plan cannot be changed, and its warranty does not cover earlier orders or jobs. For several meters,
        condition bounds or certified workshops, use <code>touchmark service plan</code>.
      </p>
    </ActionPrompt>
  );
}
