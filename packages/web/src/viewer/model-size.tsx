/** A model's unit and measurements, as the upload and publishing forms show them. */
import {
  type Geometry,
  inMillimetres,
  LENGTH_UNITS,
  type LengthUnit,
  likelyUnit,
  type ModelMeasurements,
} from "@touchmark/client/files";
import { useMemo, useState } from "preact/hooks";
import { Details } from "../ui/details.tsx";
import { Select } from "../ui/forms/fields.tsx";
import { Notice } from "../ui/notice.tsx";
import { ErrorNotice } from "../ui/states.tsx";
import { geometryDetails } from "./geometry-details.ts";

const UNIT_NAMES: Readonly<Record<LengthUnit, string>> = {
  mm: "Millimetres",
  cm: "Centimetres",
  m: "Metres",
  in: "Inches",
  ft: "Feet",
  um: "Micrometres",
};

export interface ModelSize {
  readonly unit: LengthUnit;
  readonly isUnitStated: boolean;
  readonly bodies: number | undefined;
  readonly setUnit: (unit: LengthUnit) => void;
  /** Undefined if the unit gives an impossible size, which `error` explains. */
  readonly geometry?: Geometry;
  readonly error?: unknown;
}

/** Each new model starts with `initialUnit`, or else its likely unit. The result changes only with the model and the unit. */
export function useModelSize(
  measurements: ModelMeasurements | undefined,
  initialUnit?: LengthUnit,
): ModelSize | undefined {
  const [chosen, choose] = useState<{ readonly of: ModelMeasurements; readonly unit: LengthUnit }>();
  return useMemo(() => {
    if (measurements === undefined) return undefined;
    const size = {
      unit: chosen?.of === measurements ? chosen.unit : (initialUnit ?? likelyUnit(measurements)),
      isUnitStated: measurements.unit !== undefined,
      bodies: measurements.bodies,
      setUnit: (unit: LengthUnit) => choose({ of: measurements, unit }),
    };
    try {
      return { ...size, geometry: inMillimetres(measurements, size.unit) };
    } catch (error) {
      return { ...size, error };
    }
  }, [measurements, chosen, initialUnit]);
}

export function SizeFields({ unit, isUnitStated, setUnit, geometry, error, bodies = 1 }: ModelSize) {
  return (
    <div class="stack">
      {!isUnitStated && (
        <Select
          label="Unit"
          hint="This file does not state its unit. Check that the size below is right."
          options={LENGTH_UNITS.map((value) => ({ value, label: UNIT_NAMES[value] }))}
          value={unit}
          onChange={setUnit}
        />
      )}
      <Details
        items={[
          ["Unit", isUnitStated && `${UNIT_NAMES[unit]}, as the file states`],
          ...geometryDetails(geometry),
        ]}
      />
      {geometry === undefined && <ErrorNotice error={error} />}
      {bodies > 1 && (
        <Notice tone="warning" title={`This file has ${bodies} loose bodies`}>
          Unless they overlap, they are made as separate pieces. If you want one piece, join them in your CAD
          program.
        </Notice>
      )}
      {geometry?.isWatertight === false && (
        <Notice tone="warning" title="This part is not watertight">
          Its surface has holes or faces that point the wrong way. The volume is an estimate, and a maker may
          decline the part. Repair it in your CAD program or slicer.
        </Notice>
      )}
    </div>
  );
}
