/** A model's measurements, and their conversion to millimetres. */
import { InputError } from "../../errors.ts";

export const LENGTH_UNITS = ["mm", "cm", "m", "in", "ft", "um"] as const;
export type LengthUnit = (typeof LENGTH_UNITS)[number];

export const MILLIMETRES_PER_UNIT: Readonly<Record<LengthUnit, number>> = {
  mm: 1,
  cm: 10,
  m: 1_000,
  in: 25.4,
  ft: 304.8,
  um: 0.001,
};

/** Ten kilometres. The limit keeps volumes and conversions to micrometres well inside a double's range. */
export const DIMENSION_MM_MAX = 10_000_000;
/** For a volume in mm³ and a surface in mm². */
export const MAGNITUDE_MAX = DIMENSION_MM_MAX ** 3;
/** Few parts are shorter than this along their longest side. Smaller numbers suggest a larger unit. */
const PLAUSIBLE_LENGTH_MM_MIN = 8;

/** The size of a model's bounding box along x, y and z. */
export interface Dimensions {
  readonly width: number;
  readonly depth: number;
  readonly height: number;
}

/** Measurements in millimetres, square millimetres and cubic millimetres. */
export interface Geometry {
  readonly dimensions: Dimensions;
  /** An estimate unless the model is watertight. */
  readonly volume: number;
  readonly surface: number;
  /** False if the surface has holes, or triangles that face the other way than their neighbours. */
  readonly isWatertight: boolean;
  readonly triangles: number;
}

/** Measurements in the unit of a file's coordinates. */
export interface ModelMeasurements {
  /** Undefined if the file states no unit, as STL never does. */
  readonly unit: LengthUnit | undefined;
  readonly inFileUnits: Geometry;
  /** False if the model has holes or is too complex to check. A crafted one can then print far more than its volume. */
  readonly isVolumeVerified: boolean;
  /** The number of bodies that share no corner. Undefined if the model is too complex to count them. */
  readonly bodies: number | undefined;
}

export function longestSide({ width, depth, height }: Dimensions): number {
  return Math.max(width, depth, height);
}

/** The unit that the file states, or else a common unit that gives the part a plausible size. */
export function likelyUnit({ unit, inFileUnits }: ModelMeasurements): LengthUnit {
  const length = longestSide(inFileUnits.dimensions);
  const isPlausible = (it: LengthUnit) => length * MILLIMETRES_PER_UNIT[it] >= PLAUSIBLE_LENGTH_MM_MIN;
  return unit ?? (["mm", "in"] as const).find(isPlausible) ?? "m";
}

function toThousandths(value: number): number {
  return Math.round(value * 1_000) / 1_000;
}

/**
 * Converts measurements from the unit that the user confirmed. The default is the file's own unit, or else
 * millimetres. A file's own unit cannot be overridden, because the maker's software applies it.
 */
export function inMillimetres(
  { unit: stated, inFileUnits }: ModelMeasurements,
  unit: LengthUnit = stated ?? "mm",
): Geometry {
  if (stated !== undefined && unit !== stated) {
    throw new InputError(
      `the file states that its unit is ${stated}, not ${unit}`,
      "Leave out the unit, or export the model again at the right size.",
    );
  }
  const scale = MILLIMETRES_PER_UNIT[unit];
  const { width, depth, height } = inFileUnits.dimensions;
  const dimensions = {
    width: toThousandths(width * scale),
    depth: toThousandths(depth * scale),
    height: toThousandths(height * scale),
  };
  const length = longestSide(dimensions);
  if (length === 0 || length > DIMENSION_MM_MAX) {
    throw new InputError(
      `with the unit ${unit}, the model is ${length === 0 ? "smaller than a micrometre" : `${length} mm long`}`,
      "Choose another unit, or export the model again at the right size.",
    );
  }
  return {
    ...inFileUnits,
    dimensions,
    volume: toThousandths(inFileUnits.volume * scale ** 3),
    surface: toThousandths(inFileUnits.surface * scale ** 2),
  };
}
