import { describeProcessStep } from "@touchmark/client/files";
import {
  PROCESS_UNAVAILABLE,
  type StepResult,
  type StepStatus,
  stepStatusText,
} from "@touchmark/client/light";
import type { ComponentChildren } from "preact";
import { Badge, type Tone } from "./badge.tsx";
import { Card } from "./card.tsx";
import { Notice } from "./notice.tsx";
import { capitalize } from "./text.ts";

const TONES: Readonly<Record<StepStatus, Tone>> = {
  done: "success",
  missing: "warning",
  reordered: "warning",
  failed: "danger",
  hidden: "neutral",
};

interface Row extends StepResult {
  readonly signedBy: ComponentChildren;
  /** The units that have this result, if others do not. */
  readonly units?: string | undefined;
}

/** `rows` is undefined if the bill of process is unavailable. */
export function ProcessCard({ rows }: { readonly rows: readonly Row[] | undefined }) {
  if (rows === undefined) {
    return (
      <Notice tone="warning" title="Process not checked">
        {PROCESS_UNAVAILABLE}
      </Notice>
    );
  }
  if (rows.length === 0) return null;
  return (
    <Card title="Process" description="The steps that the design requires, in order.">
      {rows.map((it) => (
        <div>
          <div class="row-between">
            <bdi>{capitalize(describeProcessStep(it.step))}</bdi>
            <Badge tone={it.isOrderHidden ? "neutral" : TONES[it.status]}>
              {capitalize(stepStatusText(it))}
            </Badge>
          </div>
          {it.units && (
            <p class="muted small">
              For <bdi>{it.units}</bdi>
            </p>
          )}
          {it.signedBy && <p class="muted small">Signed by {it.signedBy}</p>}
        </div>
      ))}
    </Card>
  );
}
