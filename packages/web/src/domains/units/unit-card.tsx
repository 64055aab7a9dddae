/** One unit that the viewer owns, holds or is offered. */

import { type Id, idToText } from "@touchmark/core";
import { units } from "@touchmark/state";
import { sealsOnUnits, type TaskClient } from "@touchmark/tasks/internal";
import { flagBadge } from "@touchmark/tasks/internal/units";
import { Nfc } from "lucide-preact";
import type { Me } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { DesignImage } from "../../records/designs/design-image.tsx";
import { DesignTitle, ParticipantLink } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { isMe } from "../../records/own-records.tsx";
import { PassportButton } from "../../records/passport-link.tsx";
import { WarningBadges } from "../../records/warnings.tsx";
import { Badge, StateBadge } from "../../ui/badge.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Details } from "../../ui/details.tsx";
import { HandOverChip } from "./chip-controls.tsx";
import { InspectionResult } from "./inspection-result.tsx";
import { OfferPrice, SealBadge } from "./labels.tsx";
import { UNIT_ACTIONS, UNIT_FACTS, type UnitProps } from "./slots.ts";
import { UnitActions } from "./unit-actions.tsx";
import { hasWarnings, UnitWarnings, useAuthenticity } from "./unit-warnings.tsx";

const RIGHTS = {
  both: "To own and to hold",
  ownership: "To own, while someone else holds it",
  custody: "To hold, without owning it",
} as const;

export async function readHeldUnit(client: TaskClient, { unit, me }: UnitProps) {
  const [seals, facts, actions] = await Promise.all([
    sealsOnUnits(client, [unit.id]),
    UNIT_FACTS.load(),
    UNIT_ACTIONS.render({ unit, me }),
  ]);
  return { unit, me, seals, facts: facts.flatMap((factsOf) => factsOf(unit.record)), actions };
}

/** The list is not verified, so each card proves its unit before it offers an action on it. */
export function UnitCard({ id, me }: { readonly id: Id<"unit">; readonly me: Me }) {
  const read = async (client: TaskClient) =>
    readHeldUnit(client, { unit: { id, record: await client.require(units, id) }, me });
  return (
    <li class="card unit-card">
      <Read live read={read} inputs={[idToText("unit", id), me.roles.join()]}>
        {(held) => <HeldUnit {...held} />}
      </Read>
    </li>
  );
}

export function HeldUnit({ unit, me, seals, facts, actions }: Awaited<ReturnType<typeof readHeldUnit>>) {
  const { id, record } = unit;
  const { serial, version, maker, owner, custodian, quality, flag, offer } = record;
  const check = useAuthenticity(id, record.seq);
  const authenticity = valueOfLoad(check);

  const reported = flagBadge({ flag });
  const sealBadges = seals.length > 0 && seals.map((it) => <SealBadge status={it.record.status} />);
  const isDelivery =
    offer?.what === "custody" && isMe(me, offer.to) && (record.status === "MADE" || isMe(me, owner));

  return (
    <>
      <div class="with-picture">
        <DesignImage version={version} />
        <div>
          <h2>
            <DesignTitle version={version} />
          </h2>
          <p class="muted small">
            <a href={`/records/${idToText("unit", id)}`}>
              <bdi>{serial}</bdi>
            </a>
          </p>
          {isMe(me, offer?.to) && <Badge tone="info">{isDelivery ? "Shipped" : "Offered to you"}</Badge>}
          {reported && <StateBadge state={{ badge: reported }} />}
          <WarningBadges of={idToText("unit", id)} />
        </div>
      </div>
      <UnitWarnings authenticity={authenticity} isOwner={isMe(me, owner)} onRemedied={check.reload} />
      <Details
        items={[
          ["Maker", <ParticipantLink id={maker} />],
          ["Owner", !isDelivery && owner && !isMe(me, owner) && <ParticipantLink id={owner} />],
          ["Held by", !isDelivery && custodian && !isMe(me, custodian) && <ParticipantLink id={custodian} />],
          ["Inspection", quality !== "NONE" && <InspectionResult {...unit} />],
          ["Seal", sealBadges],
          ...facts,
          ["Offered to", offer && !isMe(me, offer.to) && <ParticipantLink id={offer.to} />],
          ["Offer", !isDelivery && offer && RIGHTS[offer.what]],
          ["Price", !isDelivery && offer && record.status === "LIVE" && <OfferPrice price={offer.price} />],
          ["Core deposit", offer?.coreCharge && <Money {...offer.coreCharge} />],
        ]}
      />
      <div class="row unit-actions">
        <PassportButton small of={idToText("unit", id)} label={`Passport of ${serial}`} />
        <ButtonLink small href={`/maintenance/${idToText("unit", id)}`} label={`Maintenance of ${serial}`}>
          Maintenance
        </ButtonLink>
        {seals.map(({ seal, record: { status, uid, slot } }) => (
          <>
            {status === "ACTIVE" && (
              <ButtonLink small icon={Nfc} href={`/units/check/${idToText("seal", seal)}`}>
                Check the chip{seals.length > 1 && ` (${slot})`}
              </ButtonLink>
            )}
            <HandOverChip uid={uid} />
          </>
        ))}
      </div>
      <UnitActions
        seals={seals}
        unit={unit}
        me={me}
        hasWarnings={authenticity !== undefined && hasWarnings(authenticity, record)}
      />
      {actions}
    </>
  );
}
