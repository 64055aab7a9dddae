/** Records measurements, and compares each with its tolerance while it is typed. */

import { type NamedMeasurement, parseMeasurement } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { type Machine, machines, type Version } from "@touchmark/state";
import { type Found, findMine, type TaskClient } from "@touchmark/tasks";
import {
  compareWithTolerances,
  inspectUnits,
  isCalibrated,
  type SealedUnit,
} from "@touchmark/tasks/production";
import { useState } from "preact/hooks";
import { useClient } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
import type { ButtonStyle } from "../ui/button.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { Loaded, LoadingText } from "../ui/states.tsx";
import { familiarUnit, machineOption, quantityText } from "../units/labels.tsx";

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
  const client = useClient();
  const instruments = useLoad(() => calibratedInstruments(client), [client], { live: true });
  return (
    <Loaded load={instruments} loading={<LoadingText />}>
      {(found) =>
        found.length === 0 ? (
          <p class="muted small">
            You need a calibrated instrument. <a href="/workshop">Open your workshop</a>
          </p>
        ) : (
          <InspectionForm {...props} instruments={found} />
        )
      }
    </Loaded>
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
  const [values, setValues] = useState<Readonly<Record<number, string>>>({});
  const unitOptions = units.map(({ id, record }) => ({ value: idToText("unit", id), label: record.serial }));
  const options = [...unitOptions, { value: ALL_UNITS, label: `All ${units.length}, with the same values` }];
  const chosen = (options.find((it) => it.value === unitId) ?? options[0])?.value ?? ALL_UNITS;
  const instrument = instruments.find((it) => idToText("mach", it.id) === instrumentId) ?? instruments[0];
  const fixed = {
    units: unitOptions.map((it) => it.value).filter((it) => chosen === ALL_UNITS || it === chosen),
    instrument: instrument && idToText("mach", instrument.id),
    measurements: characteristics.map(
      ({ code, upper, unit }, at) => `${code}=${values[at]?.trim()}${familiarUnit(upper, unit)}`,
    ),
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
      {characteristics.map((it, at) => (
        <MeasurementField
          characteristic={it}
          value={values[at] ?? ""}
          onChange={(text) => setValues({ ...values, [at]: text })}
        />
      ))}
    </>
  );
  return (
    <TaskButton
      variant={variant}
      task={inspectUnits}
      fixed={fixed}
      note={controls}
      onDone={() => setValues({})}
    />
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

interface MeasurementFieldProps {
  readonly characteristic: Characteristic;
  readonly value: string;
  readonly onChange: (text: string) => void;
}

function MeasurementField({ characteristic, value, onChange }: MeasurementFieldProps) {
  const { code, lower, upper, unit } = characteristic;
  const tolerance = `Tolerance: ${quantityText(lower, unit)} to ${quantityText(upper, unit)}.`;
  const problem = problemWith(characteristic, value);
  return (
    <TextField
      label={code}
      hint={tolerance}
      error={problem && `${tolerance} ${problem}`}
      inputMode="decimal"
      unit={familiarUnit(upper, unit)}
      required
      value={value}
      onChange={onChange}
    />
  );
}
