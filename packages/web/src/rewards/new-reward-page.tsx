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











const BUDGET = ["currency", "ends", "budget", "cap"];
const REVIEW = ["attestors", "reviewWithin"];

function NewRewardForm() {
  const [{ route }, fields, start] = [useLocation(), useTaskFields(createReward), useStartTask()];
  const onDone = (report: TaskReport) => route(`/rewards/${report.fields?.["reward"]}`);
  return (
    <Form onSubmit={() => start(createReward, fields.entries, { onDone })}>
      <Card title="Budget">
        {fields.render("name")}
        <div class="columns">{fields.render(...BUDGET)}</div>
      </Card>
      <Card title="Rewards" description="The amount for each unit or kit. Leave a field empty to pay nothing for it.">
        <div class="columns">{fields.render(...REWARD_ACTIVITIES)}</div>
        {fields.renderRest("name", ...BUDGET, ...REWARD_ACTIVITIES, ...REVIEW)}
      </Card>
      <Card title="Review of claims">{fields.render(...REVIEW)}</Card>
      <div><Button submit variant="primary">Review the programme</Button></div>
    </Form>
  );
}

export function NewRewardPage() {
  
  return (
    <Page
      narrow
      title="Fund a reward programme"
      description="The budget is held until the programme ends. What is left then returns to you."
      back={{ href: "/rewards", label: "Rewards" }}
    >
      <SignedIn to="fund a programme">
        {() => <NewRewardForm />}
      </SignedIn>
    </Page>
  );
}
