import { parseMoney } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { REWARD_ACTIVITIES } from "@touchmark/state";
import { resolveParticipant, resolveVersion, type WorkflowClient } from "@touchmark/tasks";
import { openReward, REWARD_ACTIVITY_NAMES, type RewardInput } from "@touchmark/tasks/rewards";
import { useLocation } from "preact-iso";
import { ActionForm } from "../account/action-controls.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { useCurrencyCodes } from "../records/currencies.ts";
import { Card } from "../ui/card.tsx";
import { DurationField, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { parseList } from "../ui/forms/form-input.ts";
import { type Bind, useForm } from "../ui/forms/use-form.ts";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";

const ENDS_LABEL = "Open for";
const REVIEW_LABEL = "Time to decide a claim";

const INITIAL_FORM = {
  ...{ name: "", currency: "", budget: "", cap: "", ends: inDays("90") },
  ...{ production: "", kit: "", repair: "", remanufacture: "", recycling: "" },
  ...{ regions: "", designs: "", attestors: "", review: inDays("14") },
};
type RewardForm = typeof INITIAL_FORM;

async function rewardInputOf(client: WorkflowClient, form: RewardForm): Promise<RewardInput> {
  const currency = await client.currency(form.currency);
  const money = (text: string) => parseMoney(text.trim(), currency);
  const rewarded = REWARD_ACTIVITIES.filter((it) => form[it].trim() !== "");
  return {
    name: form.name.trim(),
    currency: currency.code,
    budget: money(form.budget),
    cap: money(form.cap),
    rates: rewarded.map((activity) => ({ activity, amount: money(form[activity]) })),
    attestors: await Promise.all(parseList(form.attestors).map((it) => resolveParticipant(client, it))),
    designs: await Promise.all(
      parseList(form.designs).map(async (it) => (await resolveVersion(client, it)).record.design),
    ),
    regions: parseList(form.regions),
    endsIn: parseDuration(ENDS_LABEL, form.ends),
    reviewWithin: parseDuration(REVIEW_LABEL, form.review),
  };
}

function RatesCard({ bind }: { readonly bind: Bind<RewardForm> }) {
  return (
    <Card
      title="Rewards"
      description="The amount for each unit or kit. Leave a field empty to pay nothing for it."
    >
      <div class="columns">
        {REWARD_ACTIVITIES.map((it) => (
          <TextField
            label={REWARD_ACTIVITY_NAMES[it]}
            inputMode="decimal"
            unit={bind("currency").value}
            {...bind(it)}
          />
        ))}
      </div>
      <TextField
        label="Local regions"
        hint="Required for local production, with commas between them. DE includes DE-BY."
        example="DE-BY, AT"
        {...bind("regions")}
      />
      <TextField
        label="Eligible designs"
        hint="Their titles, with commas between them. The default is every design."
        {...bind("designs")}
      />
    </Card>
  );
}

function NewRewardForm({ currencies }: { readonly currencies: readonly string[] }) {
  const { route } = useLocation();
  const [form, bind] = useForm({ ...INITIAL_FORM, currency: currencies[0] ?? "" });
  const amount = { required: true, inputMode: "decimal", unit: form.currency } as const;
  return (
    <ActionForm
      submitLabel="Review the programme"
      title="Fund a reward programme"
      success="Your programme is open for claims."
      run={async (client) => openReward(client, await rewardInputOf(client, form))}
      onDone={({ reward }) => route(`/rewards/${idToText("rwrd", reward)}`)}
    >
      <Card title="Budget">
        <TextField label="Name" required example="Repair bonus 2027" {...bind("name")} />
        <div class="columns">
          <Select
            label="Currency"
            options={currencies.map((it) => ({ value: it, label: it }))}
            {...bind("currency")}
          />
          <DurationField label={ENDS_LABEL} required {...bind("ends")} />
          <TextField label="Budget" {...amount} {...bind("budget")} />
          <TextField label="Cap for each legal entity" {...amount} {...bind("cap")} />
        </div>
      </Card>
      <RatesCard bind={bind} />
      <Card title="Review of claims">
        <TextField
          label="Attestors"
          hint="The participants that check the work, with commas between them. You can name yourself."
          required
          {...bind("attestors")}
        />
        <DurationField label={REVIEW_LABEL} required {...bind("review")} />
      </Card>
    </ActionForm>
  );
}

export function NewRewardPage() {
  const currencies = useCurrencyCodes();
  return (
    <Page
      narrow
      title="Fund a reward programme"
      description="The budget is held until the programme ends. What is left then returns to you."
      back={{ href: "/rewards", label: "Rewards" }}
    >
      <SignedIn to="fund a programme">
        {() => <Loaded load={currencies}>{(codes) => <NewRewardForm currencies={codes} />}</Loaded>}
      </SignedIn>
    </Page>
  );
}
