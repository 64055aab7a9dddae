import type { PassportLot, Product } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Time } from "../ui/time.tsx";
import { Party } from "./party.tsx";

export function Materials({ product: { materials } }: { readonly product: Product }) {
  return (
    <Card title="Materials">
      {materials.length === 0 && <p class="muted small">The maker recorded no material.</p>}
      {materials.map((material) => (
        <div class="stack-tight entry">
          <strong>{material.record.class}</strong>
          <ol class="trail small">
            {[material, ...material.origins].map((lot) => (
              <Lot {...lot} />
            ))}
          </ol>
        </div>
      ))}
    </Card>
  );
}

function Lot({
  id,
  record: { parents, producedAt, isBlocked, findings, recycledBps, recycledFrom },
  supplier,
}: PassportLot) {
  return (
    <li class={isBlocked ? "tone-danger" : "tone-neutral"}>
      <div class="row">
        <span>
          Lot <code>{shortId("lot", id)}</code>
        </span>
        {isBlocked && <Badge tone="danger">Blocked</Badge>}
        {findings.length > 0 && <Badge tone="warning">Has a failed certificate</Badge>}
        {recycledBps !== undefined && <Badge tone="success">{recycledBps / 100}% recycled</Badge>}
      </div>
      <p class="muted">
        {supplier === undefined ? (
          `${parents.length > 1 ? "Merged" : "Split"} from ${parents.map((it) => shortId("lot", it)).join(", ")}`
        ) : (
          <>
            {recycledFrom === undefined ? "Produced" : `Recovered from ${shortId("unit", recycledFrom)}`} by{" "}
            <Party party={supplier} /> on <Time value={producedAt} />
          </>
        )}
      </p>
    </li>
  );
}
