/** The controls for one production step of the viewer. */

import { type Id, idToText } from "@touchmark/core";
import type { OrderProduction, ProductionStep, SealedUnit } from "@touchmark/tasks/internal/production";
import { assembleOrder, deliverOrder, receiveOrder, shipOrder } from "@touchmark/tasks/internal/trade";
import { activateSeals, reworkUnit, scrapUnit } from "@touchmark/tasks/units";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { PassportLink } from "../units/labels.tsx";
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
      return <StartJob key={step.quantity} order={order} production={production} quantity={step.quantity} />;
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
    case "askCertifier":
      // A certifier cannot open the order, so it needs these links.
      return (
        <div class="row">
          {step.units.map(({ id, record }) => (
            <PassportLink key={record.serial} unit={id} serial={record.serial} />
          ))}
        </div>
      );
    case "ship":
      return (
        <TaskButton
          variant="primary"
          task={shipOrder}
          fixed={{ order: idToText("ordr", order), carrier: [], number: [], link: [] }}
        />
      );
    case "deliver":
      return <TaskButton variant={variant} task={deliverOrder} fixed={{ order: idToText("ordr", order) }} />;
    case "receive":
      return <Receive order={order} production={production} />;
    case "takeCustody":
      return <TakeCustody order={order} />;
  }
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
  const { units, received } = production.order;
  const seals = production.units.flatMap((it) => it.seals);
  return (
    <div class="row">
      <WithChips seals={seals}>
        <TaskButton
          variant="primary"
          task={receiveOrder}
          // The confirmation lists each warning.
          fixed={{ order: idToText("ordr", order), isCustodyOnly: "", acknowledgeWarnings: "true" }}
        >
          {seals.length === 0 ? "Receive and pay" : "Scan, receive and pay"}
        </TaskButton>
      </WithChips>
      {received.length < units.length && <TakeCustody order={order} />}
    </div>
  );
}

function TakeCustody({ order }: Pick<OrderProps, "order">) {
  return (
    <TaskButton
      task={receiveOrder}
      fixed={{ order: idToText("ordr", order), isCustodyOnly: "true", acknowledgeWarnings: "" }}
    >
      Take custody only
    </TaskButton>
  );
}
