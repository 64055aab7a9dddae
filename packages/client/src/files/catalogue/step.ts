/** Reads a STEP file with Open CASCADE, which the host loads as WebAssembly. */
import { type FileSource, readAllBytes } from "../file-source.ts";
import { type MeasuredModel, Measurer } from "./geometry.ts";
import { type LengthUnit, MILLIMETRES_PER_UNIT } from "./measurements.ts";
import type { Point } from "./mesh.ts";
import { ModelDefect } from "./model-defect.ts";

/** Open CASCADE needs about 30 times the file's size in memory, and WebAssembly gives it 2 GiB. */
const STEP_BYTES_MAX = 50_000_000;
/** The triangles deviate from a curved face by at most 0.1% of the part's size, and 0.3 radians. */
const TESSELLATION = {
  linearUnit: "millimeter",
  linearDeflectionType: "bounding_box_ratio",
  linearDeflection: 0.001,
  angularDeflection: 0.3,
} as const;
/** A file in inches also defines the metre, so the order matters. */
const UNIT_DECLARATIONS: readonly (readonly [LengthUnit, RegExp])[] = [
  ["in", /CONVERSION_BASED_UNIT\s*\(\s*'INCH'/i],
  ["ft", /CONVERSION_BASED_UNIT\s*\(\s*'FOOT'/i],
  ["mm", /\.MILLI\.\s*,\s*\.METRE\./],
  ["cm", /\.CENTI\.\s*,\s*\.METRE\./],
  ["um", /\.MICRO\.\s*,\s*\.METRE\./],
  ["m", /\$\s*,\s*\.METRE\./],
];

/** A body in its place in the assembly, in millimetres. */
export interface StepBody {
  /** Three for each vertex. */
  readonly coordinates: Float64Array;
  /** Three vertex indexes for each triangle. */
  readonly corners: Uint32Array;
}

/** Returns no bodies if Open CASCADE fails. */
export type Tessellator = (bytes: Uint8Array) => Promise<readonly StepBody[]>;

/** The default export of the package `occt-import-js`. */
export type OpenCascadeFactory = (options: {
  readonly print: () => void;
  readonly printErr: () => void;
  readonly wasmBinary?: ArrayBuffer | undefined;
}) => Promise<{
  ReadStepFile(
    bytes: Uint8Array,
    parameters: typeof TESSELLATION,
  ): {
    readonly meshes?: readonly {
      readonly attributes: { readonly position: { readonly array: readonly number[] } };
      readonly index: { readonly array: readonly number[] };
    }[];
  };
}>;

/** It blocks its thread, and may never return for a malicious file. Call it in a worker that can be terminated. */
export async function tessellate(
  factory: OpenCascadeFactory,
  bytes: Uint8Array,
  wasmBinary?: ArrayBuffer,
): Promise<readonly StepBody[]> {
  const library = await factory({ print: () => undefined, printErr: () => undefined, wasmBinary });
  try {
    return (library.ReadStepFile(bytes, TESSELLATION).meshes ?? []).map(({ attributes, index }) => ({
      coordinates: Float64Array.from(attributes.position.array),
      corners: Uint32Array.from(index.array),
    }));
  } catch {
    // A C++ exception arrives as a number, and a crash as a `WebAssembly.RuntimeError`.
    return [];
  }
}

export async function readStep(source: FileSource, tessellator: Tessellator): Promise<MeasuredModel> {
  if (source.size > STEP_BYTES_MAX) {
    throw new ModelDefect(`it has ${source.size} bytes, and the limit for STEP is ${STEP_BYTES_MAX}`);
  }
  const bytes = await readAllBytes(source.stream(0));
  const text = new TextDecoder().decode(bytes);
  if (!text.trimStart().startsWith("ISO-10303-21")) {
    throw new ModelDefect('it is not a STEP file, which begins with "ISO-10303-21"');
  }
  if (!text.includes("END-ISO-10303-21")) throw new ModelDefect('it is truncated before "END-ISO-10303-21"');
  // Open CASCADE converts every unit itself, so this one only selects how the result is expressed.
  const unit = UNIT_DECLARATIONS.find(([, pattern]) => pattern.test(text))?.[0] ?? "mm";
  const measurer = new Measurer();
  for (const { coordinates, corners } of await tessellator(bytes)) {
    const coordinate = (at: number) => (coordinates[at] ?? 0) / MILLIMETRES_PER_UNIT[unit];
    const vertex = (index = 0): Point => [
      coordinate(3 * index),
      coordinate(3 * index + 1),
      coordinate(3 * index + 2),
    ];
    for (let at = 0; at < corners.length; at += 3) {
      measurer.add(vertex(corners[at]), vertex(corners[at + 1]), vertex(corners[at + 2]));
    }
    measurer.endBody();
  }
  if (measurer.triangles === 0) {
    throw new ModelDefect("it is corrupt, has no shape, or keeps its parts in other files");
  }
  return measurer.finish(unit);
}
