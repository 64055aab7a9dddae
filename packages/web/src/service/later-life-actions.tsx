/** What the owner of a unit can do in its later life: claim, remanufacture, refurbish and recycle. */

import { formatMeasurement, parseMeasurement } from "@touchmark/client/text";
import { designVersions, type Unit } from "@touchmark/state";
import type { Found, WorkflowClient } from "@touchmark/tasks";
import { textDocument } from "@touchmark/tasks/files";
import { formatTolerance } from "@touchmark/tasks/production";
import {
  claimableWarranties,
  claimWarranty,
  laterLifeOf,
  recyclableMaterial,
  recycleUnit,
  refurbishUnit,
  remanufactureUnit,
} from "@touchmark/tasks/service";
import { useState } from "preact/hooks";
import { type Me, useClient } from "../account/account.ts";
import { ActionPrompt } from "../account/action-controls.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { measurementOf } from "../production/inspect-units.tsx";
import { isMe } from "../records/own-records.tsx";
import { usePriceField } from "../records/price-field.tsx";
import { Badge } from "../ui/badge.tsx";
import { DurationField, inDays, parseOptionalDuration } from "../ui/forms/duration-field.tsx";
import { RadioGroup, TextArea, TextField } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import { capitalize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { familiarUnit } from "../units/labels.tsx";

type Props = Found<"unit", Unit>;

export function LaterLifeActions({ unit, me }: { readonly unit: Props; readonly me: Me }) {
  const client = useClient();
  const { id, record } = unit;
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
        {isOwner && warranty && <Claim {...unit} />}
        {isInHand && me.roles.includes("maker") && <Restore {...unit} />}
        {isInHand && me.roles.includes("supplier") && <Recycle {...unit} />}
      </div>
    </>
  );
}

function Claim({ id: unit, record }: Props) {
  const [text, setText] = useState("");
  return (
    <ActionPrompt
      small
      buttonLabel="Claim under warranty"
      title={`Warranty claim for ${record.serial}`}
      success="You sent the claim. Follow it under Warranties."
      run={(client) => claimWarranty(client, { unit, document: textDocument(text) })}
    >
      <TextArea
        label="What is wrong"
        required
        hint="Stored encrypted, for the warrantor and the arbiters."
        value={text}
        onChange={setText}
      />
    </ActionPrompt>
  );
}

const WORK = [
  { value: "repaired", label: "Repaired", hint: "A fault was fixed." },
  { value: "reconditioned", label: "Reconditioned", hint: "Returned to working order." },
  {
    value: "remanufactured",
    label: "Remanufactured",
    hint: "Restored to the original specification. Needs a licence.",
  },
] as const;

function Restore({ id: unit, record }: Props) {
  const client = useClient();
  const version = valueOfLoad(useLoad(() => client.require(designVersions, record.version), [client]));
  const characteristics = version?.characteristics ?? [];
  const [work, setWork] = useState<(typeof WORK)[number]["value"]>("repaired");
  const [term, setTerm] = useState(inDays(""));
  const [values, bind] = useForm<Readonly<Record<string, string>>>({});
  const fee = usePriceField("Arbiter's fee (optional)", "The side that loses a disputed claim pays it.");
  const run = async (signing: WorkflowClient) => {
    const warranty = { term: parseOptionalDuration("Warranty", term), fee: await fee.parse(signing) };
    if (work !== "remanufactured") return await refurbishUnit(signing, { unit, work, warranty });
    const measurements = characteristics.map((it) => measurementOf(it, values[it.code] ?? ""));
    return await remanufactureUnit(signing, { unit, measurements, warranty });
  };
  return (
    <ActionPrompt
      small
      buttonLabel="Record work"
      title={`Record work on ${record.serial}`}
      success="The passport now shows the work and your warranty."
      run={run}
    >
      <RadioGroup label="Work done" value={work} onChange={setWork} options={WORK} />
      {work === "remanufactured" &&
        characteristics.map((it) => (
          <TextField
            label={capitalize(it.code)}
            hint={`Tolerance: ${formatTolerance(it)}`}
            required
            inputMode="decimal"
            unit={familiarUnit(it.upper, it.unit)}
            {...bind(it.code)}
            value={values[it.code] ?? ""}
          />
        ))}
      <DurationField
        label="Warranty (optional)"
        hint="By default the design's full term for a remanufacture, half for reconditioning and a quarter for a repair."
        value={term}
        onChange={setTerm}
      />
      {fee.field}
    </ActionPrompt>
  );
}

function Recycle({ id: unit, record }: Props) {
  const client = useClient();
  const shares = valueOfLoad(useLoad(() => recyclableMaterial(client, unit), [client])) ?? [];
  const [values, bind] = useForm<Readonly<Record<string, string>>>({});
  const run = (signing: WorkflowClient) => {
    const yields = shares.flatMap(({ class: name, quantity, in: measure }) => {
      const text = values[name]?.trim() ?? "";
      return text === ""
        ? []
        : [{ name, measurement: parseMeasurement(text + familiarUnit(quantity, measure)) }];
    });
    return recycleUnit(signing, { unit, yields });
  };
  return (
    <ActionPrompt
      small
      buttonLabel="Recycle"
      title={`Recycle ${record.serial}`}
      success="The recovered material is in your workshop."
      run={run}
    >
      <p>The unit is retired. Each material that you recovered becomes a lot of recycled material.</p>
      {shares.map((it) => (
        <TextField
          label={`${it.class} recovered`}
          hint={`At most ${formatMeasurement(it.quantity, it.in)}.`}
          inputMode="decimal"
          unit={familiarUnit(it.quantity, it.in)}
          {...bind(it.class)}
          value={values[it.class] ?? ""}
        />
      ))}
    </ActionPrompt>
  );
}
