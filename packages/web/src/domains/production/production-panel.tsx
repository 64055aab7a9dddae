/** An order's jobs, units, inspections and seals, with the next actions from making to receiving. */

import { type Id, idToText } from "@touchmark/core";
import type { Job } from "@touchmark/state";
import type { Found, TaskClient } from "@touchmark/tasks";
import { defaultFileName, resolveFile } from "@touchmark/tasks/internal/files";
import {
  type OrderProduction,
  type ProductionStep,
  productionSteps,
  readOrderProduction,
  type SealedUnit,
} from "@touchmark/tasks/internal/production";
import { Clock, Download } from "lucide-preact";
import { useMe } from "../../account/account.ts";
import { ActionButton } from "../../account/action-button.tsx";
import { useLiveRead } from "../../account/reads.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { isMe } from "../../records/own-records.tsx";
import { saveFile } from "../../records/save-file.ts";
import { Badge } from "../../ui/badge.tsx";
import { Card } from "../../ui/card.tsx";
import { Loaded } from "../../ui/states.tsx";
import { PagedTable } from "../../ui/tables/paged.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";
import { capitalize } from "../../ui/text.ts";
import { HandOverChip } from "../units/chip-controls.tsx";
import { InspectionResult } from "../units/inspection-result.tsx";
import { JobBadge, JobMachine, PassportLink, SealBadge } from "../units/labels.tsx";
import { StepActions } from "./step-actions.tsx";
import { stepText } from "./step-text.ts";
import "./production.css";

interface PanelProps {
  readonly order: Id<"ordr">;
  readonly production: OrderProduction;
}

export function ProductionPanel({ order }: Pick<PanelProps, "order">) {
  const load = useLiveRead((client) => readOrderProduction(client, order), [idToText("ordr", order)]);
  return <Loaded load={load}>{(production) => <Production order={order} production={production} />}</Loaded>;
}

const UNIT_COLUMNS: readonly Column<SealedUnit>[] = [
  {
    header: "Unit and passport",
    cell: ({ id, record, seals }) => (
      <div class="row">
        <PassportLink unit={id} serial={record.serial} />
        {seals.map((it) => (
          <HandOverChip uid={it.record.uid} />
        ))}
      </div>
    ),
  },
  { header: "Inspection", cell: (it) => <InspectionResult {...it} /> },
  {
    header: "Seal",
    cell: ({ seals }) => (
      <div class="row">
        {seals.length === 0 && <Badge>No seal</Badge>}
        {seals.map(({ record }) => (
          <SealBadge status={record.status} />
        ))}
      </div>
    ),
  },
];

const JOB_COLUMNS: readonly Column<Found<"job", Job>>[] = [
  { header: "Job on machine", cell: ({ record }) => <JobMachine job={record} /> },
  { header: "Status", cell: ({ record }) => <JobBadge status={record.status} /> },
  { header: "Failed pieces", number: true, wideOnly: true, cell: ({ record }) => record.scrapped },
  { header: "Made", number: true, cell: ({ record }) => `${record.made} of ${record.quantity}` },
];

function Production({ order, production }: PanelProps) {
  const me = useMe();
  const { units, jobs } = production;
  const { terms, status } = production.order;
  const isMine = (party: Id<"acct">) => isMe(me, party);
  // The viewer's required steps come first, and its optional ones next.
  const rank = (it: ProductionStep) => (isMine(it.by) ? Number(it.isOptional === true) : 2);
  const steps = productionSteps(production)
    .filter((it) => isMine(it.by) || !it.isOptional)
    .sort((a, b) => rank(a) - rank(b));
  if (steps.length === 0 && units.length === 0 && jobs.length === 0) return null;
  const downloads = isMine(terms.maker) && (status === "ACCEPTED" || status === "MAKING") && (
    <>
      <DownloadButton subject={idToText("vers", terms.version)} name="design file" />
      {terms.kit && <DownloadButton subject={idToText("kit", terms.kit)} name="machine settings" />}
    </>
  );
  return (
    <Card
      title="Production and delivery"
      description={`${units.length} of ${terms.quantity} made`}
      actions={downloads}
    >
      {steps.length > 0 && (
        <ul class="stack-tight" aria-label="Next steps">
          {steps.map((step) => (
            <li key={"job" in step ? idToText("job", step.job.id) : step.kind}>
              {isMine(step.by) ? (
                <OwnStep order={order} production={production} step={step} />
              ) : (
                <p class="with-icon muted">
                  <Clock size={16} />
                  <span>
                    Waiting for <ParticipantName id={step.by} /> to {stepText(step, production).task}.
                  </span>
                </p>
              )}
            </li>
          ))}
        </ul>
      )}
      <PagedTable label="Units" columns={UNIT_COLUMNS} rows={units} keyOf={(it) => idToText("unit", it.id)} />
      <Table label="Jobs" columns={JOB_COLUMNS} rows={jobs} keyOf={(it) => idToText("job", it.id)} />
    </Card>
  );
}

function OwnStep(props: PanelProps & { readonly step: ProductionStep }) {
  const { task, help } = stepText(props.step, props.production);
  const { isOptional } = props.step;
  return (
    <div class={isOptional ? "production-step" : "production-step is-required"}>
      <div>
        <h3 class="row">
          {capitalize(task)} {isOptional && <Badge>Optional</Badge>}
        </h3>
        <p class="muted small">{help}</p>
      </div>
      <StepActions {...props} />
    </div>
  );
}

/** `subject` is the id of a version or a kit. */
function DownloadButton({ subject, name }: { readonly subject: string; readonly name: string }) {
  const run = async (client: TaskClient): Promise<void> => {
    const file = await resolveFile(client, { text: subject });
    await saveFile(client, file, await defaultFileName(client, file));
  };
  return (
    <ActionButton
      small
      icon={Download}
      title={`Download the ${name}`}
      success="The file matches its digest on the ledger."
      run={run}
    >
      Download the {name}
    </ActionButton>
  );
}
