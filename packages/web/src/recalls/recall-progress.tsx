import type { RecallProgress } from "@touchmark/api";
import "./recall-progress.css";

export function Rate({ label, percent }: { readonly label: string; readonly percent: number }) {
  return (
    <div class="rate row-between small" style={{ "--done": `${percent}%` }}>
      {label} <strong>{Math.floor(percent)}%</strong>
    </div>
  );
}

/** Only the issuer gets these rates. */
export function OverallProgress({ overall }: Pick<RecallProgress, "overall">) {
  if (overall === undefined) return null;
  const { lots, units } = overall;
  return (
    <>
      {lots !== undefined && <Rate label="Quarantined, by lot count" percent={lots} />}
      {units !== undefined && <Rate label="Units remedied or out of service" percent={units} />}
      {(lots ?? units) === undefined && <p class="muted small">No affected stock or unit was found.</p>}
    </>
  );
}
