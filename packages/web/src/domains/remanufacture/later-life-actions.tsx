/** What the owner of a unit can do in its later life: remanufacture, refurbish and recycle. */

import { quantityText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions, type Unit } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { formatTolerance } from "@touchmark/tasks/internal/production";
import {
  reconditionUnit,
  recyclableMaterial,
  recycleUnit,
  remanufactureUnit,
  repairUnit,
} from "@touchmark/tasks/internal/remanufacture";
import { laterLifeOf } from "@touchmark/tasks/internal/service";
import { useLiveRead, useRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { isMe } from "../../records/own-records.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { capitalize } from "../../ui/text.ts";
import { familiarUnit } from "../units/labels.tsx";
import { useQuantities } from "../units/quantities.tsx";
import type { UnitProps } from "../units/slots.ts";

type Props = Found<"unit", Unit>;

export function LaterLifeActions({ unit, me }: UnitProps) {
  const { id, record } = unit;
  const fixed = { unit: idToText("unit", id) };
  const label = valueOfLoad(useLiveRead((client) => laterLifeOf(client, id)))?.label;

  const isOwner = record.status === "LIVE" && isMe(me, record.owner);
  const isInHand =
    isOwner && isMe(me, record.custodian) && record.offer === undefined && record.flag === "none";
  const canWork = isInHand && me.roles.some((it) => it === "maker" || it === "supplier");
  if (!canWork && label === undefined) return null;

  return (
    <div class="row">
      {label && <Badge tone="info">{capitalize(label)}</Badge>}
      {isInHand && me.roles.includes("maker") && (
        <>
          <TaskButton small task={[repairUnit, reconditionUnit]} fixed={fixed}>
            Record work
          </TaskButton>
          <Remanufacture {...unit} />
        </>
      )}
      {isInHand && me.roles.includes("supplier") && <Recycle {...unit} />}
    </div>
  );
}

function Remanufacture({ id, record }: Props) {
  const version = valueOfLoad(useRead((client) => client.require(designVersions, record.version)));
  const quantities = (version?.characteristics ?? []).map((it) => ({
    name: it.code,
    label: capitalize(it.code),
    hint: `Tolerance: ${formatTolerance(it)}`,
    unit: familiarUnit(it.upper, it.unit),
    required: true,
  }));
  const { entries: measurements, controls } = useQuantities(quantities);
  return (
    <TaskButton
      small
      task={remanufactureUnit}
      fixed={{ unit: idToText("unit", id), measurements }}
      note={controls}
    />
  );
}

function Recycle({ id }: Props) {
  const shares = valueOfLoad(useRead((client) => recyclableMaterial(client, id))) ?? [];
  const quantities = shares.map((it) => ({
    name: it.class,
    label: `${it.class} recovered`,
    hint: `At most ${quantityText(it.quantity, it.in)}.`,
    unit: familiarUnit(it.quantity, it.in),
    required: false,
  }));
  const { entries: yields, controls } = useQuantities(quantities);
  return (
    <TaskButton small task={recycleUnit} fixed={{ unit: idToText("unit", id), yields }} note={controls} />
  );
}
