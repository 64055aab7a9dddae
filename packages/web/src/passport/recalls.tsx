/** The unit's recalls and the state of its scratch-off code. */
import type { PassportRecall, Product } from "@touchmark/client/light";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Time } from "../ui/time.tsx";
import { Party } from "./party.tsx";

const REMEDIES = { repair: "Repaired", replacement: "Replaced", refund: "Refunded" } as const;

function Recall({ record, serial, isInPart, mayContain, issuer, remedy }: PassportRecall) {
  return (
    <div class="stack-tight entry">
      <div class="row-between">
        <strong>
          <bdi>{record.reason}</bdi>
        </strong>
        <Badge tone={remedy?.kind === "repair" ? "success" : "danger"}>
          {remedy ? REMEDIES[remedy.kind] : "No remedy yet"}
        </Badge>
      </div>
      <p class="muted small">
        <Party party={issuer} /> opened this recall on <Time value={record.openedAt} />. It{" "}
        {mayContain ? "may affect" : "affects"} {isInPart && "a part of "}
        <bdi>{serial}</bdi>.
      </p>
    </div>
  );
}

export function Recalls({ product: { recalls } }: { readonly product: Product }) {
  return recalls.length === 0 ? null : (
    <Card title="Recalls">
      {recalls.map((it) => (
        <Recall {...it} />
      ))}
    </Card>
  );
}

export function ScratchCode({ product: { code, seals, unit } }: { readonly product: Product }) {
  if (code === undefined) return null;

  const isSealed = seals.length > 0 || unit.unsealedSlots.length > 0;
  const advice = isSealed
    ? "A seal identifies this unit, so scan the seal instead."
    : "Its first check shows whether the label is genuine.";
  return (
    <Card title="Scratch-off code">
      {code.firstUse === undefined ? (
        <p class="small">The code on this unit's label has not been used. {advice}</p>
      ) : (
        <p class="small">
          The code was first used on <Time value={code.firstUse.at} />. If your label is still covered, it is
          a copy.
        </p>
      )}
    </Card>
  );
}
