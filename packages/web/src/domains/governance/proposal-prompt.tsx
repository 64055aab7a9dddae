/** The dialog in which an operator chooses a kind of proposal and fills in its fields. */

import { MINUTE } from "@touchmark/core";
import { namesOnlyIn, PARAMETER_NAMES, parameterOf } from "@touchmark/state";
import { type AnyTask, type TaskResult, tasksIn } from "@touchmark/tasks/internal";
import { spellDurations } from "@touchmark/tasks/internal/forms";
import * as governance from "@touchmark/tasks/internal/governance";
import { Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useRead } from "../../account/reads.tsx";
import { disabledDomains } from "../../declarations/registry.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { useStartTask } from "../../tasks/task-controls.tsx";
import { type TaskFields, useTaskFields } from "../../tasks/task-fields.tsx";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Select } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { parameterLabel, parameterValueText } from "./parameter-labels.ts";

const KINDS = tasksIn(governance)
  .filter((it) => it.name.startsWith("governance.proposal.create."))
  .toSorted((a, b) => a.title.localeCompare(b.title));
const FIRST_PARAMETER = "fundBps";

const UNIT_HINTS = {
  basisPoints: "Enter hundredths of a percent: 150 is 1.5%.",
  minorUnits: "Enter minor units, such as cents.",
  mebibytes: "Enter a number of MiB.",
  switch: "Enter 1 for yes or 0 for no.",
} as const;

function ParameterFields({ fields }: { readonly fields: TaskFields }) {
  const textOf = (name: string) => [fields.entries[name] ?? []].flat().join("");
  const parameter = PARAMETER_NAMES.find((it) => it === textOf("parameter")) ?? FIRST_PARAMETER;
  const row = valueOfLoad(useRead((client) => governance.readParameter(client, parameter), [parameter]));
  const omitted = namesOnlyIn(disabledDomains.value, "parameter");
  const options = PARAMETER_NAMES.filter((it) => !omitted.includes(it) && parameterOf(it).by !== "genesis")
    .map((it) => ({ value: it, label: parameterLabel(it).label }))
    .sort((a, b) => a.label.localeCompare(b.label));
  const { unit } = parameterLabel(parameter);
  const isShortDuration = parameterOf(parameter).unit === "duration" && parameterOf(parameter).max <= MINUTE;
  const bounds =
    row &&
    `It is now ${parameterValueText(parameter, row.value)}, and can be from ${row.min} to ${row.max}. The default is ${row.default}.`;
  return (
    <>
      <Select
        label="Parameter"
        options={options}
        value={parameter}
        onChange={(it) => {
          fields.set("parameter", it);
          fields.set("value", "");
        }}
      />
      {fields.render("value")}
      <p class="muted small">
        {isShortDuration && "Enter a number and its unit, such as 5s or 1500ms."}
        {unit && UNIT_HINTS[unit]} {bounds && spellDurations(bounds)}
      </p>
    </>
  );
}

interface ProposalFormProps {
  readonly task: AnyTask;
  readonly onCancel: () => void;
}

function ProposalForm({ task, onCancel }: ProposalFormProps) {
  const { route } = useLocation();
  const start = useStartTask();
  const fields = useTaskFields(task, { initial: { parameter: FIRST_PARAMETER }, fixed: { wait: "false" } });
  const onDone = (report: TaskResult) => route(`/governance/${report.fields["proposal"]}`);
  return (
    <Form
      submitLabel="Continue"
      onCancel={onCancel}
      onSubmit={() => start(task, fields.entries, { onError: fields.showError, onDone })}
    >
      <p class="muted">{task.summary}.</p>
      {task === governance.proposeParameter && <ParameterFields fields={fields} />}
      {fields.renderRest("parameter", "value")}
    </Form>
  );
}

export function ProposalPrompt() {
  const [name, setName] = useState<string>();
  const task = KINDS.find((it) => it.name === name);
  const close = () => setName(undefined);
  return (
    <>
      <Button variant="primary" icon={Plus} onClick={() => setName(governance.proposeParameter.name)}>
        New proposal
      </Button>
      {task && (
        <Dialog title="Open a proposal" onClose={close}>
          <Select
            label="Kind of proposal"
            hint="Opening a proposal counts as your vote in favour."
            options={KINDS.map((it) => ({ value: it.name, label: it.title }))}
            value={task.name}
            onChange={setName}
          />
          <ProposalForm key={task.name} task={task} onCancel={close} />
        </Dialog>
      )}
    </>
  );
}
