/** One unit that the viewer owns, holds or is offered. */

import { type Id, idToText } from "@touchmark/core";
import { orders, type Unit, units } from "@touchmark/state";
import {
  type Found,
  getIfReadable,
  sealsOnUnits,
  type UnitSeal,
  type WorkflowClient,
} from "@touchmark/tasks";
import { acceptUnit, changeUnit, flagUnit, offerUnit } from "@touchmark/tasks/units";
import { Nfc } from "lucide-preact";
import { useState } from "preact/hooks";
import { type Me, useClient } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { useTransferFields } from "../production/transfer-fields.tsx";
import { UnitWarnings, useAuthenticity } from "../recalls/unit-warnings.tsx";
import { DesignImage } from "../records/design-image.tsx";
import { DesignTitle, ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { isMe } from "../records/own-records.tsx";
import { usePriceField } from "../records/price-field.tsx";
import { LaterLifeActions } from "../service/later-life-actions.tsx";
import { Badge } from "../ui/badge.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Details } from "../ui/details.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { DurationField, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { RadioGroup } from "../ui/forms/fields.tsx";
import { Loaded, LoadingText } from "../ui/states.tsx";
import { HandOverChip } from "../units/chip-controls.tsx";
import { OfferPrice, QualityBadge, SealBadge } from "../units/labels.tsx";

interface UnitProps {
  readonly unit: Found<"unit", Unit>;
  readonly me: Me;
}

const RIGHTS = {
  both: "Ownership and custody",
  ownership: "Ownership only",
  custody: "Custody only",
} as const;

/** The list is not verified, so each card proves its unit before it offers an action on it. */
export function UnitCard({ id, me }: { readonly id: Id<"unit">; readonly me: Me }) {
  const client = useClient();
  const read = () => Promise.all([client.require(units, id), sealsOnUnits(client, [id])]);
  const load = useLoad(read, [client, idToText("unit", id)], { live: true });
  return (
    <li class="card unit-card">
      <Loaded load={load}>
        {([record, seals]) => <ProvenUnit unit={{ id, record }} seals={seals} me={me} />}
      </Loaded>
    </li>
  );
}

function ProvenUnit({ unit, seals, me }: UnitProps & { readonly seals: readonly UnitSeal[] }) {
  const { id, record } = unit;
  const { serial, version, maker, owner, custodian, quality, flag, offer } = record;
  const check = useAuthenticity(id, record.seq);
  const authenticity = valueOfLoad(check);
  const sealBadges =
    seals.length === 0 ? <Badge>No seal</Badge> : seals.map((it) => <SealBadge status={it.record.status} />);
  return (
    <>
      <div class="unit-heading">
        <DesignImage version={version} />
        <div>
          <h2>
            <DesignTitle version={version} />
          </h2>
          <p class="muted small">
            <bdi>{serial}</bdi>
          </p>
          {flag !== "none" && <Badge tone="danger">Reported {flag}</Badge>}
        </div>
      </div>
      <UnitWarnings authenticity={authenticity} isOwner={isMe(me, owner)} onRemedied={check.reload} />
      <Details
        items={[
          ["Maker", <ParticipantLink id={maker} />],
          ["Owner", owner && !isMe(me, owner) && <ParticipantLink id={owner} />],
          ["Held by", custodian && !isMe(me, custodian) && <ParticipantLink id={custodian} />],
          ["Inspection", <QualityBadge status={quality} />],
          ["Seal", sealBadges],
          [
            "Contract",
            record.contract && <a href={`/contracts/${idToText("ctrt", record.contract)}`}>Open</a>,
          ],
          ["Offered to", offer && !isMe(me, offer.to) && <ParticipantLink id={offer.to} />],
          ["Offer", offer && RIGHTS[offer.what]],
          ["Price", offer && record.status === "LIVE" && <OfferPrice price={offer.price} />],
          ["Core deposit", offer?.coreCharge && <Money {...offer.coreCharge} />],
        ]}
      />
      <div class="row unit-actions">
        <ButtonLink small href={`/p/${idToText("unit", id)}`} label={`Passport of ${serial}`}>
          Passport
        </ButtonLink>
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
      <div class="row">
        <HolderActions
          unit={unit}
          me={me}
          isRecalled={authenticity?.reasons.some((it) => it.result === "recalled") ?? false}
        />
      </div>
      <LaterLifeActions unit={unit} me={me} />
    </>
  );
}

/** Whether the card shows a recall. Accepting the unit then acknowledges it. */
interface RecallProps {
  readonly isRecalled: boolean;
}

function HolderActions({ unit, me, isRecalled }: UnitProps & RecallProps) {
  const client = useClient();
  const { status, order, offer, owner, flag } = unit.record;
  const isInOrder = status === "MADE" && order !== undefined;
  const isHandledByOrder = useLoad(async () => {
    if (!isInOrder) return false;
    const record = await getIfReadable(client, orders, order);
    if (record === undefined || record.status === "SETTLED" || record.status === "CANCELLED") return false;
    return record.shippedAt !== undefined || (offer === undefined && isMe(me, record.terms.maker));
  }, [client, unit.record.seq]);
  return (
    <Loaded load={isHandledByOrder} loading={<LoadingText />}>
      {(it) => {
        // Accepting a delivery can release the payment, so it belongs on the order's page, after the scans.
        if (it && order !== undefined)
          return (
            <ButtonLink small variant="primary" href={`/orders/${idToText("ordr", order)}`}>
              Open the order
            </ButtonLink>
          );
        if (isMe(me, offer?.to)) return <AnswerOffer unit={unit} isRecalled={isRecalled} />;
        return (
          <>
            {offer !== undefined && <Rescind unit={unit} verb="Cancel" />}
            {offer === undefined && flag === "none" && <Transfer unit={unit} me={me} />}
            {isMe(me, owner) && <Flag unit={unit} />}
          </>
        );
      }}
    </Loaded>
  );
}

function Rescind({ unit: { id }, verb }: Pick<UnitProps, "unit"> & { readonly verb: "Cancel" | "Decline" }) {
  return (
    <ActionButton
      small
      title={`${verb} the transfer`}
      success="The transfer will not take place."
      run={(client) => changeUnit(client, { unit: id, action: "rescind" })}
    >
      {verb} the transfer
    </ActionButton>
  );
}

function AnswerOffer({ unit, isRecalled }: Pick<UnitProps, "unit"> & RecallProps) {
  const { serial } = unit.record;
  return (
    <>
      <ActionButton
        small
        variant="primary"
        title={`Accept ${serial}`}
        success={`You accepted ${serial}.`}
        run={(client) => acceptUnit(client, { unit: unit.id, acknowledgeRecall: isRecalled })}
      >
        {isRecalled ? "Accept despite the recall" : "Accept"}
      </ActionButton>
      <Rescind unit={unit} verb="Decline" />
    </>
  );
}

const HINTS = {
  both: "To sell the item or give it away.",
  ownership: "The item stays with its current holder.",
  custody: "To lend it, or to hand it to a carrier or repairer.",
} as const;

function Transfer({ unit: { id, record }, me }: UnitProps) {
  const [isOwner, isHolder] = [isMe(me, record.owner), isMe(me, record.custodian)];
  const allowed = { both: isOwner && isHolder, ownership: isOwner, custody: isHolder };
  const rights = (["both", "ownership", "custody"] as const).filter((it) => allowed[it]);
  const [chosen, setChosen] = useState<keyof typeof RIGHTS>();
  const what = rights.find((it) => it === chosen) ?? rights[0] ?? "both";
  const transfer = useTransferFields();
  const deposit = usePriceField(
    "Core deposit (optional)",
    "The buyer gets it back for a used unit of this design.",
  );
  const [term, setTerm] = useState(inDays("90"));
  const run = async (client: WorkflowClient) => {
    const charge = what === "custody" ? undefined : await deposit.parse(client);
    const coreCharge = charge && { ...charge, term: parseDuration("Time to return a core", term) };
    await offerUnit(client, { unit: id, what, coreCharge, ...(await transfer.parse(client)) });
  };
  return (
    <ActionPrompt
      small
      buttonLabel="Transfer"
      title={`Transfer ${record.serial}`}
      success="You offered the unit. The recipient must accept it."
      run={run}
    >
      {transfer.fields}
      <RadioGroup
        label="What to transfer"
        value={what}
        onChange={setChosen}
        options={rights.map((value) => ({ value, label: RIGHTS[value], hint: HINTS[value] }))}
      />
      {what !== "custody" && (
        <Disclosure summary="Ask for a used unit in return">
          {deposit.field}
          <DurationField label="Time to return a core" value={term} onChange={setTerm} />
        </Disclosure>
      )}
    </ActionPrompt>
  );
}

function Flag({ unit: { id: unit, record } }: Pick<UnitProps, "unit">) {
  const [flag, setFlag] = useState<"stolen" | "lost">("stolen");
  if (record.flag !== "none")
    return (
      <ActionButton
        small
        title={`Report ${record.serial} as found`}
        success="The passport no longer shows a warning."
        run={(client) => changeUnit(client, { unit, action: "unflag" })}
      >
        Report as found
      </ActionButton>
    );
  return (
    <ActionPrompt
      small
      buttonLabel="Report missing"
      title={`Report ${record.serial} as missing`}
      success="The passport now shows a warning."
      run={(client) => flagUnit(client, { unit, flag })}
    >
      <p>
        The passport warns everyone who opens it, and the unit cannot be sold until you report it as found.
      </p>
      <RadioGroup
        label="What happened"
        value={flag}
        onChange={setFlag}
        options={[
          { value: "stolen", label: "Stolen" },
          { value: "lost", label: "Lost" },
        ]}
      />
    </ActionPrompt>
  );
}
