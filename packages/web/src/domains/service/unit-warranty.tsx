import { idToText } from "@touchmark/core";
import { claimableWarranties, createWarrantyClaim } from "@touchmark/tasks/internal/service";
import { useLiveRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { isMe } from "../../records/own-records.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Time } from "../../ui/time.tsx";
import type { UnitProps } from "../units/slots.ts";

export function UnitWarranty({ unit: { id, record }, me }: UnitProps) {
  const [warranty] = valueOfLoad(useLiveRead((client) => claimableWarranties(client, id))) ?? [];
  if (warranty === undefined) return null;
  const isOwner = record.status === "LIVE" && isMe(me, record.owner);
  return (
    <div class="row">
      <span class="small">
        Under warranty until <Time value={warranty.until} />
      </span>
      {isOwner && <TaskButton small task={createWarrantyClaim} fixed={{ unit: idToText("unit", id) }} />}
    </div>
  );
}
