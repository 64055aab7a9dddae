/** Identifies a design file by its extension, and checks and measures it if it is STL, 3MF or STEP. */
import { ContentError, InputError } from "../../errors.ts";
import type { FileInput } from "../file-source.ts";
import type { MeasuredModel } from "./geometry.ts";
import type { ModelMeasurements } from "./measurements.ts";
import { ModelDefect } from "./model-defect.ts";
import { readStep, type Tessellator } from "./step.ts";
import { readStl } from "./stl.ts";

/** The extensions of the files that can be measured. */
export const MODEL_FORMATS: readonly string[] = ["stl", "3mf", "step", "stp"];
/** The largest model that a host holds in memory. */
export const MODEL_BYTES_MAX = 200 * 2 ** 20;
/** A host that reads a model in a worker terminates it after this time. */
export const MODEL_READ_SECONDS_MAX = 120;

interface UnmeasuredModel {
  readonly measurements?: undefined;
  readonly mesh?: undefined;
  /** Completes "The file cannot be measured:". The file may still be valid. */
  readonly reason: string;
}

export type Model = MeasuredModel | UnmeasuredModel;

/** Throws `MODEL_INVALID` for an empty file, and for an STL or 3MF file that is corrupt or exceeds a limit. */
export type ModelReader = (file: FileInput) => Promise<Model>;

/** The lowercase extension, or `bin` if the name has none. */
export function formatOf(name: string): string {
  return /\.([a-z0-9][a-z0-9_]{0,15})$/.exec(name.toLowerCase())?.[1] ?? "bin";
}

/** A `ModelReader`. It measures STEP only with a tessellator, as `readModelInNode` and the web app have. */
export async function readModel(file: FileInput, tessellator?: Tessellator): Promise<Model> {
  try {
    return await read(file, tessellator);
  } catch (cause) {
    throw cause instanceof ModelDefect ? new ContentError("MODEL_INVALID", file.name, cause.message) : cause;
  }
}

async function read({ name, source }: FileInput, tessellator: Tessellator | undefined): Promise<Model> {
  if (source.size === 0) throw new ModelDefect("the file is empty");
  const format = formatOf(name);
  if (!MODEL_FORMATS.includes(format)) return { reason: "it is not an STL, 3MF or STEP file" };
  if (format === "stl") return await readStl(source);
  if (format === "3mf") {
    // Imported on demand, so that only programs that read 3MF load the ZIP and XML libraries.
    const { readThreeMf } = await import("./three-mf.ts");
    return (await readThreeMf(source)) ?? { reason: "it requires an unknown 3MF extension" };
  }
  if (tessellator === undefined) return { reason: "this client has no STEP reader" };
  // Open CASCADE cannot read every valid STEP file, so a failure does not prove that the file is invalid.
  return await readStep(source, tessellator).catch((cause: unknown) => {
    if (cause instanceof ModelDefect) return { reason: cause.message };
    throw cause;
  });
}

/** Throws `MODEL_INVALID` unless the model was measured. */
export function requireMeasured(name: string, model: Model): MeasuredModel {
  if (model.measurements !== undefined) return model;
  throw new InputError(
    `${name} cannot be measured: ${model.reason}`,
    "Export the part again from your CAD program, as STL, 3MF or STEP.",
    "MODEL_INVALID",
  );
}

/** Throws `MODEL_INVALID` if the file cannot be measured. In a task, `reader` is `client.readModel`. */
export async function measureModel(file: FileInput, reader: ModelReader): Promise<ModelMeasurements> {
  return requireMeasured(file.name, await reader(file)).measurements;
}
