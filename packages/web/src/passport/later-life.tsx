/** The unit's condition, warranties and recycled content. */
import {
  type LaterLifeWarranty,
  type PassportParty,
  type Product,
  recycledShareText,
} from "@touchmark/client/light";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { dateOf } from "../ui/notation.ts";
import { capitalize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { Party } from "./party.tsx";

const MEANINGS = {
  remanufactured: "Restored under licence, and measured against the original specification.",
  reconditioned: "Returned to working order, without a check against the original specification.",
  repaired: "A fault was fixed, without a check against the original specification.",
  recycled: "The unit no longer exists. An item with this identity is not the original.",
} as const;

const BASES = {
  original: "Maker's warranty",
  remanufactured: "Remanufacturer's warranty",
  reconditioned: "Reconditioning warranty",
  repaired: "Repair warranty",
} as const;

export function ConditionBadges({ product: { laterLife } }: { readonly product: Product }) {
  const { label, recycledContent } = laterLife;
  return (
    <>
      {label && <Badge tone={label === "recycled" ? "warning" : "info"}>{capitalize(label)}</Badge>}
      {recycledContent.map((it) => (
        <Badge tone="success">{recycledShareText(it)}</Badge>
      ))}
    </>
  );
}

export function Condition({ product: { laterLife, unit } }: { readonly product: Product }) {
  const { work, warranties } = laterLife;
  if (work.length + warranties.length === 0) return null;
  const isInService = unit.status !== "RETIRED" && unit.status !== "SCRAPPED";
  return (
    <Card title="Condition and warranty">
      {work.map(({ label, by, at }) => (
        <div class="stack-tight entry">
          <strong>{capitalize(label)}</strong>
          <p class="muted small">
            By <Party party={by} /> on <Time value={at} />. {MEANINGS[label]}
          </p>
        </div>
      ))}
      {warranties.map((it) => (
        <Warranty {...it} isInForce={isInService && dateOf(it.until).getTime() >= Date.now()} />
      ))}
    </Card>
  );
}

function Warranty(props: LaterLifeWarranty<PassportParty> & { readonly isInForce: boolean }) {
  const { basis, warrantor, arbiter, from, until, isUnhonoured, warrantorUnhonoured, isInForce } = props;
  return (
    <div class="stack-tight entry">
      <div class="row-between">
        <strong>{BASES[basis]}</strong>
        <span class="row">
          {isUnhonoured && <Badge tone="danger">A claim was not honoured</Badge>}
          <Badge tone={isInForce ? "success" : "neutral"}>{isInForce ? "In force" : "Ended"}</Badge>
        </span>
      </div>
      <p class="muted small">
        Owed by <Party party={warrantor} /> from <Time value={from} /> to <Time value={until} />.{" "}
        {arbiter && (
          <>
            Disputes go to <Party party={arbiter} />.{" "}
          </>
        )}
        {warrantorUnhonoured > 0 &&
          `Across all units, this warrantor has not honoured ${warrantorUnhonoured} of its warranties.`}
      </p>
    </div>
  );
}
