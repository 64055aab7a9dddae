import type { PublicUnit } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { findConfidentialResults } from "@touchmark/tasks/internal/production";
import { Confidential } from "../../records/confidential.tsx";
import { QualityBadge } from "./labels.tsx";

export function InspectionResult({
  id,
  record: { quality, isVerdictStated, serial },
}: Found<"unit", PublicUnit>) {
  if (!isVerdictStated || quality === "NONE") return <QualityBadge status={quality} />;
  return (
    <div class="row">
      <QualityBadge status={quality} /> as the inspector states
      <Confidential
        label="Show the results"
        find={(client) => findConfidentialResults(client, id)}
        only={serial}
      />
    </div>
  );
}
