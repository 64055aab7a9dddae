import type { PassportMaterial, Product } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Time } from "../ui/time.tsx";
import { Parties } from "./party.tsx";

export function Materials({ product: { materials } }: { readonly product: Product }) {
  return (
    <Card title="Materials">
      {materials.length === 0 && <p class="muted small">The maker recorded no material.</p>}
      {materials.map((material) => (
        <div class="stack-tight entry">
          <strong>{material.record.class}</strong>
          <ol class="trail small">
            <Lot {...material} />
          </ol>
        </div>
      ))}
    </Card>
  );
}

function Lot({ id, record: { producedAt, isBlocked, findings, recycledBps }, suppliers }: PassportMaterial) {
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
        Produced by {suppliers.length === 0 ? "an unnamed supplier" : <Parties parties={suppliers} />} on{" "}
        <Time value={producedAt} />
      </p>
    </li>
  );
}
