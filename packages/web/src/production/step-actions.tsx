/** The controls for one production step of the viewer. */

import { type Id, idToText } from "@touchmark/core";
import { textDocument } from "@touchmark/tasks/files";
import { type OrderProduction, type ProductionStep, type SealedUnit } from "@touchmark/tasks/production";
import { assembleOrder, deliverOrder, receiveOrder, settlesOnCustody, shipOrder } from "@touchmark/tasks/trade";
import { activateSeals, disposeOfUnit, reworkUnit } from "@touchmark/tasks/units";
import { useState } from "preact/hooks";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { chipsInReach } from "../account/chips.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
import { TextArea } from "../ui/forms/fields.tsx";
import { AttachSeals, WithChips } from "../units/seal-actions.tsx";
import { InspectUnits } from "./inspect-units.tsx";
import { JobActions } from "./job-actions.tsx";
import { StartJob } from "./start-job.tsx";

interface OrderProps {
  readonly order: Id<"ordr">;
  readonly production: OrderProduction;
}

export function StepActions({ order, production, step }: OrderProps & { readonly step: ProductionStep }) {
  const variant = step.isOptional ? undefined : "primary";
  switch (step.kind) {
    case "openJob":
      return <StartJob key={step.qty} order={order} production={production} qty={step.qty} />;
    case "startJob":
    case "finishJob":
      return <JobActions job={step.job} />;
    case "assemble":
      return (
        <TaskButton
          variant="primary"
          task={assembleOrder}
          fixed={{ order: idToText("ordr", order), parts: [] }}
        />
      );
    case "inspect":
      return <InspectUnits variant={variant} units={step.units} version={production.version} />;
    case "replace":
    case "unblock":
      return (
        <div class="stack-tight">
          {step.units.map((unit) => (
            <ReplaceUnit key={idToText("unit", unit.id)} unit={unit} />
          ))}
        </div>
      );
    case "attachSeals":
      return <AttachSeals variant={variant} units={step.units} />;
    case "activateSeals":
      return <ActivateSeals units={step.units} />;
    case "ship":
      return <TaskButton variant="primary" task={shipOrder} fixed={{ order: idToText("ordr", order) }} />;
    case "deliver":
      return <TaskButton variant={variant} task={deliverOrder} fixed={{ order: idToText("ordr", order) }} />;
    case "receive":
      return <Receive order={order} production={production} />;
    case "takeCustody":
      return <TakeCustody order={order} />;
  }
}

function ReplaceUnit({ unit: { id: unit, record } }: { readonly unit: SealedUnit }) {
  const [note, setNote] = useState("");
  return (
    <div class="row">
      <bdi>{record.serial}</bdi>
      {record.quality === "FAIL" && (
        <ActionPrompt
          small
          buttonLabel="Record rework"
          title={`Record the rework of ${record.serial}`}
          success="You recorded the rework. The unit must be inspected again."
          run={(it) => reworkUnit(it, { unit, document: textDocument(note) })}
        >
          <TextArea
            label="What you did"
            hint="The buyer and the design's owner can read this."
            required
            value={note}
            onChange={setNote}
          />
        </ActionPrompt>
      )}
      <ActionButton
        small
        variant="danger"
        title={`Scrap ${record.serial}`}
        success="You scrapped the unit. Start a job to replace it."
        run={(it) => disposeOfUnit(it, { unit, how: "destroyed", action: "scrap" })}
      >
        Scrap
      </ActionButton>
    </div>
  );
}

function ActivateSeals({ units }: { readonly units: readonly SealedUnit[] }) {
  return (
    <WithChips seals={units.flatMap((it) => it.seals).filter((it) => it.record.status === "BOUND")}>
      <ActionButton
        variant="primary"
        title="Activate the seals"
        success="You activated the seals."
        run={async (client) =>
          activateSeals(client, { units: units.map((it) => it.id), chips: await chipsInReach() })
        }
      >
        Scan and activate
      </ActionButton>
    </WithChips>
  );
}

function Receive({ order, production }: OrderProps) {
  const { terms, units, received } = production.order;
  const seals = production.units.flatMap((it) => it.seals);
  return (
    <div class="row">
      <WithChips seals={seals}>
        <TaskButton
          variant="primary"
          task={receiveOrder}
          fixed={{ order: idToText("ordr", order), isCustodyOnly: "" }}
        >
          {seals.length === 0 ? "Receive and pay" : "Scan, receive and pay"}
        </TaskButton>
      </WithChips>
      {received.length < units.length && !settlesOnCustody(terms) && <TakeCustody order={order} />}
    </div>
  );
}

function TakeCustody({ order }: Pick<OrderProps, "order">) {
  return (
    <TaskButton task={receiveOrder} fixed={{ order: idToText("ordr", order), isCustodyOnly: "true" }}>
      Take custody only
    </TaskButton>
  );
}
