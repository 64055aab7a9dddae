import { designTitle, type PassportMaterial, type Product } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { countOf } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { Parties, Party } from "./party.tsx";

/** The proven inputs, the maker and the product. It needs no layout library, which the passport has no space for. */
export function SupplyChain({ product }: { readonly product: Product }) {
  const { materials, parts, hiddenParts, maker, design } = product;
  const partCount = parts.length + hiddenParts;
  return (
    <Card title="Supply chain" description="Earlier suppliers and customers are not shown.">
      <div class="flow small">
        <ul>
          {materials.length === 0 && <li class="muted">The maker recorded no material.</li>}
          {materials.map((it) => (
            <Lot {...it} />
          ))}
          {partCount > 0 && <li>{countOf(partCount, "installed part")}</li>}
        </ul>
        <p>
          Made by <Party party={maker} />
        </p>
        <p>
          <strong>{designTitle(design)}</strong>
        </p>
      </div>
    </Card>
  );
}

function Lot({ id, record, suppliers }: PassportMaterial) {
  const { producedAt, isBlocked, recycledBps } = record;
  return (
    <li>
      <div class="row">
        <strong>{record.class}</strong>
        <span>
          Lot <code>{shortId("lot", id)}</code>
        </span>
        {isBlocked && <Badge tone="danger">Blocked</Badge>}
        {recycledBps !== undefined && <Badge tone="success">{recycledBps / 100}% recycled</Badge>}
      </div>
      <p class="muted">
        Produced by {suppliers.length === 0 ? "an unnamed supplier" : <Parties parties={suppliers} />} on{" "}
        <Time value={producedAt} />
      </p>
    </li>
  );
}
