/** The controls for one production step of the viewer. */

import { type Id, idToText } from "@touchmark/core";
import { InputError } from "@touchmark/client";
import { type WorkflowClient } from "@touchmark/tasks";
import { type OrderProduction, type ProductionStep, type SealedUnit } from "@touchmark/tasks/production";
import { assembleOrder, deliverOrder, receiveOrder, settlesOnCustody, shipOrder } from "@touchmark/tasks/trade";
import { activateSeals, reworkUnit, scrapUnit } from "@touchmark/tasks/units";
import { ActionButton } from "../account/action-controls.tsx";
import { chipsInReach } from "../account/chips.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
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
      return <Assemble order={order} />;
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
      return (
        <ActionButton
          variant="primary"
          title="Ship the order"
          success="You shipped the order."
          run={(it) => shipOrder(it, { order })}
        >
          Ship the order
        </ActionButton>
      );
    case "deliver":
      return (
        <ActionButton
          variant={variant}
          title="Mark as delivered"
          success="You reported the delivery."
          run={(it) => deliverOrder(it, { order })}
        >
          Mark as delivered
        </ActionButton>
      );
    case "receive":
      return <Receive order={order} production={production} />;
    case "takeCustody":
      return <TakeCustody order={order} />;
  }
}

function Assemble({ order }: Pick<OrderProps, "order">) {
  const run = async (client: WorkflowClient): Promise<void> => {
    const { installed, missing } = await assembleOrder(client, { order });
    if (installed > 0) return;
    throw new InputError(
      "you have no further parts to install",
      missing.length === 0
        ? "Remove the parts that have failed, or that the bill does not list."
        : `Order or make ${missing.map((it) => `${it.qty} × ${it.title}`).join(", ")}.`,
    );
  };
  return (
    <ActionButton
      variant="primary"
      title="Install the parts"
      success="You installed the available parts."
      run={run}
    >
      Install the parts
    </ActionButton>
  );
}

function ReplaceUnit({ unit: { id, record } }: { readonly unit: SealedUnit }) {
  const unit = idToText("unit", id);
  return (
    <div class="row">
      <bdi>{record.serial}</bdi>
      {record.quality === "FAIL" && <TaskButton small task={reworkUnit} fixed={{ unit }} />}
      <TaskButton small variant="danger" task={scrapUnit} fixed={{ unit, how: "destroyed" }} />
    </div>
  );
}

function ActivateSeals({ units }: { readonly units: readonly SealedUnit[] }) {
  return (
    <WithChips seals={units.flatMap((it) => it.seals).filter((it) => it.record.status === "BOUND")}>
      <TaskButton
        variant="primary"
        task={activateSeals}
        fixed={{ units: units.map((it) => idToText("unit", it.id)) }}
      />
    </WithChips>
  );
}

function Receive({ order, production }: OrderProps) {
  const { terms, units, received } = production.order;
  const seals = production.units.flatMap((it) => it.seals);
  return (
    <div class="row">
      <WithChips seals={seals}>
        <ActionButton
          variant="primary"
          title="Receive the order"
          success="You received the order."
          run={async (client) => receiveOrder(client, { order, chips: await chipsInReach() })}
        >
          {seals.length === 0 ? "Receive and pay" : "Scan, receive and pay"}
        </ActionButton>
      </WithChips>
      {received.length < units.length && !settlesOnCustody(terms) && <TakeCustody order={order} />}
    </div>
  );
}

function TakeCustody({ order }: Pick<OrderProps, "order">) {
  return (
    <ActionButton
      title="Take custody without releasing the payment"
      success="You have custody of the units."
      run={(client) => receiveOrder(client, { order, chips: [], isCustodyOnly: true })}
    >
      Take custody only
    </ActionButton>
  );
}
