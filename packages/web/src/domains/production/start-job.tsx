/** Opens a job for an order, with a choice of machine and material. */

import { InputError } from "@touchmark/client";
import { quantityText, shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { kits, type Lot, materialsOf } from "@touchmark/state";
import type { Found, TaskClient } from "@touchmark/tasks";
import {
  createJob,
  materialKindsOf,
  type OrderProduction,
  readLotLines,
  startJob,
  stockLots,
} from "@touchmark/tasks/internal/production";
import { ownFabricators } from "@touchmark/tasks/internal/trade";
import { useState } from "preact/hooks";
import { hasMachineKey } from "../../account/machine-keys.ts";
import { Read } from "../../account/reads.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Checkbox, Select } from "../../ui/forms/fields.tsx";
import { Notice } from "../../ui/notice.tsx";
import { machineOption } from "../units/labels.tsx";

interface StartJobProps {
  readonly order: Id<"ordr">;
  readonly production: OrderProduction;
  /** How many units the order still needs. */
  readonly quantity: number;
}

async function readResources(client: TaskClient, { order }: OrderProduction) {
  const lines = await readLotLines(client, order.terms.version);
  const materials = materialsOf(lines);
  const [owned, lots, kit] = await Promise.all([
    ownFabricators(client),
    // The task chooses the lots of parts itself.
    lines.length > 0 && materials.length === 0 ? [] : stockLots(client, lines),
    order.terms.kit && client.require(kits, order.terms.kit),
  ]);
  const fitting = owned.filter(({ record }) => kit === undefined || record.model === kit.machineModel);
  const machines = await Promise.all(
    fitting.map(async (it) => ({ ...it, hasKey: await hasMachineKey(it.record) })),
  );
  return {
    machines: machines.sort((a, b) => Number(b.hasKey) - Number(a.hasKey)),
    lots: lots.filter((it) => freeIn(it) > 0).sort((a, b) => freeIn(b) - freeIn(a)),
    materials,
    model: kit?.machineModel,
  };
}

type Resources = Awaited<ReturnType<typeof readResources>>;

function freeIn({ record }: Found<"lot", Lot>): number {
  return record.left - record.reserved;
}

export function StartJob(props: StartJobProps) {
  return (
    <Read live read={(client) => readResources(client, props.production)} inline>
      {(it) => <StartJobIfEquipped {...props} {...it} />}
    </Read>
  );
}

function StartJobIfEquipped(props: StartJobProps & Resources) {
  const { machines, lots, model, materials } = props;
  const [first] = machines;
  if (first === undefined) {
    return (
      <Notice
        tone="warning"
        title={`You need an active machine${model === undefined ? "" : ` of the model ${model}`}`}
      >
        <a href="/workshop">Register one in your workshop.</a>
      </Notice>
    );
  }
  const lacking = materials.find((it) => it.min > 0 && !lots.some(({ record }) => record.class === it.class));
  if (lacking !== undefined) {
    return (
      <Notice tone="warning" title={`You have no ${lacking.class} in stock`}>
        Ask a supplier to send you a lot, and <a href="/shipments">receive the shipment</a>.
      </Notice>
    );
  }
  return <StartJobForm {...props} first={first} />;
}

function StartJobForm(props: StartJobProps & Resources & { readonly first: Resources["machines"][number] }) {
  const { order, materials, machines, lots, first } = props;
  const [machineId, setMachineId] = useState("");
  const [ticks, setTicks] = useState<Readonly<Record<string, boolean>>>({});
  const machine = machines.find((it) => idToText("mach", it.id) === machineId) ?? first;
  const isChosen = (lot: Found<"lot", Lot>) =>
    ticks[idToText("lot", lot.id)] ??
    (materials.some((it) => it.class === lot.record.class) &&
      lots.find((it) => !it.isRecalled && it.record.class === lot.record.class) === lot);
  const unchosen = materials.find(
    (it) => it.min > 0 && !lots.some((lot) => isChosen(lot) && lot.record.class === it.class),
  );
  // Without a chosen lot, the task would choose one itself.
  const provide = () => {
    if (unchosen !== undefined) {
      throw new InputError(`no lot of ${unchosen.class} is selected`, "Select one.");
    }
    return {};
  };
  const fixed = {
    target: idToText("ordr", order),
    type: "",
    machine: idToText("mach", machine.id),
    lots: lots.filter(isChosen).map((it) => idToText("lot", it.id)),
  };
  const controls = (
    <>
      <Select
        label="Machine"
        hint={
          !machine.hasKey &&
          "This browser does not hold the machine's key, so the machine must start the job."
        }
        value={idToText("mach", machine.id)}
        onChange={setMachineId}
        options={machines.map(machineOption)}
      />
      {(materials.length > 0 ? materials : materialKindsOf(lots.map((it) => it.record))).map((material) => (
        <LotChoice
          material={material}
          lots={lots}
          isChosen={isChosen}
          onChange={(lot, value) => setTicks({ ...ticks, [idToText("lot", lot)]: value })}
        />
      ))}
    </>
  );
  return (
    <TaskButton
      variant="primary"
      task={machine.hasKey ? startJob : createJob}
      fixed={fixed}
      initial={{ quantity: `${props.quantity}` }}
      note={controls}
      provide={provide}
    >
      Start a job
    </TaskButton>
  );
}

interface LotChoiceProps {
  /** It has no range if the design lists no materials. */
  readonly material: Pick<Lot, "class" | "unit"> & { readonly min?: number; readonly max?: number };
  readonly lots: Resources["lots"];
  readonly isChosen: (lot: Found<"lot", Lot>) => boolean;
  readonly onChange: (lot: Id<"lot">, isChosen: boolean) => void;
}

function LotChoice({ material: { class: name, unit, min, max }, lots, isChosen, onChange }: LotChoiceProps) {
  return (
    <fieldset class="stack-tight">
      <legend>
        {min === undefined || max === undefined
          ? `${name} (optional): the job reserves all of a selected lot until it ends`
          : `${name}: ${quantityText(min, unit)} to ${quantityText(max, unit)} for each unit`}
      </legend>
      {lots
        .filter((it) => it.record.class === name)
        .map((lot) => (
          <Checkbox
            label={`${quantityText(freeIn(lot), unit)} ${lot.isRecalled ? "with a warning" : "in stock"}`}
            hint={shortId("lot", lot.id)}
            value={isChosen(lot)}
            onChange={(value) => onChange(lot.id, value)}
          />
        ))}
    </fieldset>
  );
}
