import { type Id, idToText } from "@touchmark/core";
import { acceptRemedy, readRemedyStep, requestRefund } from "@touchmark/tasks/internal/recalls";
import { Read } from "../../account/reads.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";

interface Props {
  readonly recall: Id<"rcll">;
  readonly unit: Id<"unit">;
  readonly onDone: () => void;
}

/** The next step for the owner of a recalled unit that has had no remedy. */
export function RemedyStep({ onDone, ...key }: Props) {
  const recall = idToText("rcll", key.recall);
  const unit = idToText("unit", key.unit);
  return (
    <Read inline live read={(client) => readRemedyStep(client, key)} inputs={[recall, unit]}>
      {({ offer, isRequested }) => (
        <div class="row">
          {offer && (
            <TaskButton small task={acceptRemedy} fixed={{ recall, unit }} onDone={onDone}>
              Accept the {offer.remedy.kind}
            </TaskButton>
          )}
          {isRequested && <Badge>Refund requested</Badge>}
          {!isRequested && offer?.remedy.kind !== "refund" && (
            <TaskButton small task={requestRefund} fixed={{ recall, units: unit }} />
          )}
        </div>
      )}
    </Read>
  );
}
