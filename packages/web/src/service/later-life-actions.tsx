/** What the owner of a unit can do in its later life: claim, remanufacture, refurbish and recycle. */

import { formatMeasurement } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions, type Unit } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { formatTolerance } from "@touchmark/tasks/production";
import {
  claimableWarranties,
  createWarrantyClaim,
  laterLifeOf,
  reconditionUnit,
  recyclableMaterial,
  recycleUnit,
  remanufactureUnit,
  repairUnit,
} from "@touchmark/tasks/service";
import { type Me, useClient } from "../account/account.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { isMe } from "../records/own-records.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { capitalize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { familiarUnit } from "../units/labels.tsx";

type Props = Found<"unit", Unit>;

export function LaterLifeActions({ unit, me }: { readonly unit: Props; readonly me: Me }) {
  const client = useClient();
  const { id, record } = unit;
  const fixed = { unit: idToText("unit", id) };
  const read = () => Promise.all([laterLifeOf(client, id), claimableWarranties(client, id)]);
  const [life, [warranty] = []] = valueOfLoad(useLoad(read, [client], { live: true })) ?? [];
  const isOwner = record.status === "LIVE" && isMe(me, record.owner);
  const isInHand =
    isOwner && isMe(me, record.custodian) && record.offer === undefined && record.flag === "none";
  const canWork = isInHand && me.roles.some((it) => it === "maker" || it === "supplier");
  if (!canWork && (life?.label ?? warranty) === undefined) return null;
  return (
    <>
      {(life?.label ?? warranty) !== undefined && (
        <p class="row small">
          {life?.label && <Badge tone="info">{capitalize(life.label)}</Badge>}
          {warranty && (
            <span>
              Under warranty until <Time value={warranty.until} />
            </span>
          )}
        </p>
      )}
      <div class="row">
        {isOwner && warranty && <TaskButton small task={createWarrantyClaim} fixed={fixed} />}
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
    </>
  );
}

interface Quantity {
  readonly name: string;
  readonly label: string;
  readonly hint: string;
  readonly unit: string;
}

/** One input for each quantity. The entries have the form "width=40.02mm". */
function useQuantities(quantities: readonly Quantity[], required: boolean) {
  const [values, bind] = useForm<Readonly<Record<string, string>>>({});
  return {
    entries: quantities.flatMap(({ name, unit }) => {
      const text = values[name]?.trim();
      return text ? [`${name}=${text}${unit}`] : [];
    }),
    controls: quantities.map(({ name, ...props }) => (
      <TextField
        {...props}
        required={required}
        inputMode="decimal"
        {...bind(name)}
        value={values[name] ?? ""}
      />
    )),
  };
}

function Remanufacture({ id, record }: Props) {
  const client = useClient();
  const version = valueOfLoad(useLoad(() => client.require(designVersions, record.version), [client]));
  const quantities = (version?.characteristics ?? []).map((it) => ({
    name: it.code,
    label: capitalize(it.code),
    hint: `Tolerance: ${formatTolerance(it)}`,
    unit: familiarUnit(it.upper, it.unit),
  }));
  const { entries: measurements, controls } = useQuantities(quantities, true);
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
  const client = useClient();
  const shares = valueOfLoad(useLoad(() => recyclableMaterial(client, id), [client])) ?? [];
  const quantities = shares.map((it) => ({
    name: it.class,
    label: `${it.class} recovered`,
    hint: `At most ${formatMeasurement(it.quantity, it.in)}.`,
    unit: familiarUnit(it.quantity, it.in),
  }));
  const { entries: yields, controls } = useQuantities(quantities, false);
  return (
    <TaskButton small task={recycleUnit} fixed={{ unit: idToText("unit", id), yields }} note={controls} />
  );
}
