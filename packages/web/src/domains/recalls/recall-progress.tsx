import type { RecallProgress } from "@touchmark/api";
import "./recall-progress.css";

/** Only the issuer gets this rate. */
export function OverallProgress({ overall }: Pick<RecallProgress, "overall">) {
  if (overall === undefined) return null;
  return (
    <div class="rate row-between small" style={{ "--done": `${overall}%` }}>
      Units remedied or out of service <strong>{overall}%</strong>
    </div>
  );
}
