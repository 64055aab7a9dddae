/** Records measurements, and compares each with its tolerance while it is typed. */

import { type NamedMeasurement, parseMeasurement, quantityText } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { type Machine, machines, type Version } from "@touchmark/state";
import { type Found, findMine, type TaskClient } from "@touchmark/tasks/internal";
import {
  compareWithTolerances,
  inspectUnits,
  isCalibrated,
  type SealedUnit,
} from "@touchmark/tasks/internal/production";
import { useState } from "preact/hooks";
import { Read } from "../../account/reads.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import type { ButtonStyle } from "../../ui/button.tsx";
import { Select } from "../../ui/forms/fields.tsx";
import { familiarUnit, machineOption } from "../units/labels.tsx";
import { type Quantity, useQuantities } from "../units/quantities.tsx";

type Characteristic = Version["characteristics"][number];

interface InspectProps extends Pick<ButtonStyle, "variant"> {
  readonly units: readonly SealedUnit[];
  readonly version: Version;
}

const ALL_UNITS = "all";

function calibratedInstruments(client: TaskClient) {
  return findMine(
    client,
    machines,
    (it, me) => equalBytes(it.owner, me) && it.kind === "instrument" && isCalibrated(it, client.now()),
  );
}

export function InspectUnits(props: InspectProps) {
  return (
    <Read live read={calibratedInstruments} inline>
      {(found) =>
        found.length === 0 ? (
          <p class="muted small">
            You need a calibrated instrument. <a href="/workshop">Open your workshop</a>
          </p>
        ) : (
          <InspectionForm {...props} instruments={found} />
        )
      }
    </Read>
  );
}

function measurementOf({ code, upper, unit }: Characteristic, text: string): NamedMeasurement {
  return { name: code, measurement: parseMeasurement(text.trim() + familiarUnit(upper, unit)) };
}

function InspectionForm(props: InspectProps & { readonly instruments: readonly Found<"mach", Machine>[] }) {
  const { units, instruments, variant } = props;
  const { characteristics } = props.version;
  const [unitId, setUnitId] = useState("");
  const [instrumentId, setInstrumentId] = useState("");
  const measured = useQuantities(characteristics.map(quantityOf));
  const unitOptions = units.map(({ id, record }) => ({ value: idToText("unit", id), label: record.serial }));
  const options = [...unitOptions, { value: ALL_UNITS, label: `All ${units.length}, with the same values` }];
  const chosen = (options.find((it) => it.value === unitId) ?? options[0])?.value ?? ALL_UNITS;
  const instrument = instruments.find((it) => idToText("mach", it.id) === instrumentId) ?? instruments[0];
  const fixed = {
    units: unitOptions.map((it) => it.value).filter((it) => chosen === ALL_UNITS || it === chosen),
    instrument: instrument && idToText("mach", instrument.id),
    measurements: measured.entries,
  };
  const controls = (
    <>
      {units.length > 1 && <Select label="Unit" value={chosen} onChange={setUnitId} options={options} />}
      <Select
        label="Instrument"
        value={instrument === undefined ? "" : idToText("mach", instrument.id)}
        onChange={setInstrumentId}
        options={instruments.map(machineOption)}
      />
      {characteristics.length === 0 && (
        <p>The design has no tolerances, so the unit passes unless you report a defect.</p>
      )}
      {measured.controls}
    </>
  );
  return (
    <TaskButton variant={variant} task={inspectUnits} fixed={fixed} note={controls} onDone={measured.clear} />
  );
}

function problemWith(characteristic: Characteristic, text: string): string | undefined {
  if (text.trim() === "") return undefined;
  try {
    const [result] = compareWithTolerances([characteristic], [measurementOf(characteristic, text)]);
    return result?.isWithin === true ? undefined : "This value fails the inspection.";
  } catch {
    return `Write a number in steps of ${quantityText(1, characteristic.unit)}.`;
  }
}

function quantityOf(characteristic: Characteristic): Quantity {
  const { code, lower, upper, unit } = characteristic;
  const hint = `Tolerance: ${quantityText(lower, unit)} to ${quantityText(upper, unit)}.`;
  const explain = (text: string) => {
    const problem = problemWith(characteristic, text);
    return problem && `${hint} ${problem}`;
  };
  return {
    name: code,
    label: code,
    hint,
    unit: familiarUnit(upper, unit),
    required: true,
    problemWith: explain,
  };
}
