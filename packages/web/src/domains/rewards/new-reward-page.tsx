import { REWARD_ACTIVITIES } from "@touchmark/state/rewards";
import type { TaskResult } from "@touchmark/tasks";
import { createReward } from "@touchmark/tasks/rewards";
import { useLocation } from "preact-iso";
import { signedInPage } from "../../account/signed-in.tsx";
import { useStartTask } from "../../tasks/task-controls.tsx";
import { useTaskFields } from "../../tasks/task-fields.tsx";
import { Card } from "../../ui/card.tsx";
import { Form } from "../../ui/forms/form.tsx";

const BUDGET = ["currency", "ends", "budget", "cap"];
const REVIEW = ["attestors", "reviewWithin"];

function NewRewardForm() {
  const { route } = useLocation();
  const fields = useTaskFields(createReward);
  const start = useStartTask();
  const onDone = (report: TaskResult) => route(`/rewards/${report.fields["reward"]}`);
  return (
    <Form
      submitLabel="Review the programme"
      onSubmit={() => start(createReward, fields.entries, { onError: fields.showError, onDone })}
    >
      <Card title="Budget">
        {fields.render("name")}
        <div class="columns">{fields.render(...BUDGET)}</div>
      </Card>
      <Card
        title="Rewards"
        description="The amount for each unit or kit. Leave a field empty to pay nothing for it."
      >
        <div class="columns">{fields.render(...REWARD_ACTIVITIES)}</div>
        {fields.renderRest("name", ...BUDGET, ...REWARD_ACTIVITIES, ...REVIEW)}
      </Card>
      <Card title="Review of claims">{fields.render(...REVIEW)}</Card>
    </Form>
  );
}

export const NewRewardPage = signedInPage("fund a programme", NewRewardForm, {
  narrow: true,
  title: "Fund a reward programme",
  description: "The budget is held until the programme ends. What is left then returns to you.",
  back: { href: "/rewards", label: "Rewards" },
});
