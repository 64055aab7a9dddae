/** Identifies a design file by its extension, and checks and measures it if it is STL or 3MF. */
import { ClientError } from "../../errors.ts";
import type { FileSource } from "../file-source.ts";
import { type Mesh, MeshBuilder } from "./mesh.ts";
import type { Geometry } from "./metadata.ts";
import { ModelDefect } from "./model-defect.ts";
import { readStl } from "./stl.ts";

export interface Model {
  /** The lowercase extension, or `bin` if the name has none. */
  readonly format: string;
  /** Undefined for a file that the SDK cannot measure. */
  readonly geometry: Geometry | undefined;
}

/** Throws `MODEL_INVALID` for an empty file, and for an STL or 3MF file that is corrupt or exceeds a limit. */
export function readModel(name: string, source: FileSource): Promise<Model> {
  return read(name, source, undefined);
}

/**
 * Reads a model's triangles. Returns undefined for a file that the SDK cannot measure. Throws like
 * `readModel`, and also for a model with more than `MESH_TRIANGLES_MAX` triangles.
 */
export async function readMesh(name: string, source: FileSource): Promise<Mesh | undefined> {
  const preview = new MeshBuilder();
  await read(name, source, preview);
  return preview.finish();
}

async function read(name: string, source: FileSource, preview: MeshBuilder | undefined): Promise<Model> {
  const format = /\.([a-z0-9][a-z0-9_]{0,15})$/.exec(name.toLowerCase())?.[1] ?? "bin";
  try {
    return { format, geometry: await measure(format, source, preview) };
  } catch (cause) {
    throw cause instanceof ModelDefect ? new ClientError("MODEL_INVALID", name, cause.message) : cause;
  }
}

async function measure(
  format: string,
  source: FileSource,
  preview: MeshBuilder | undefined,
): Promise<Geometry | undefined> {
  if (source.size === 0) throw new ModelDefect("the file is empty");
  if (format === "stl") return readStl(source, preview);
  if (format !== "3mf") return undefined;
  // Imported on demand, so that only programs that read 3MF load the ZIP and XML libraries.
  const { readThreeMf } = await import("./three-mf.ts");
  return readThreeMf(source, preview);
}
