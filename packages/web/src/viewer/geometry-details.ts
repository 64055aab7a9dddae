import type { Geometry } from "@touchmark/client/files";

import type { DetailItems } from "../ui/details.tsx";

const CUBIC_MM_PER_CUBIC_CM = 1_000;

function rounded(value: number): string {
  return value.toLocaleString("en-GB", { maximumSignificantDigits: 4 });
}

/** A model's measurements, as items for `Details`. */
export function geometryDetails(geometry: Geometry | undefined): DetailItems {
  if (geometry === undefined) return [];
  const { dimensions, volume, isWatertight } = geometry;
  return [
    ["Size", `${[dimensions.width, dimensions.depth, dimensions.height].map(rounded).join(" × ")} mm`],
    ["Volume", `${isWatertight ? "" : "about "}${rounded(volume / CUBIC_MM_PER_CUBIC_CM)} cm³`],
  ];
}
