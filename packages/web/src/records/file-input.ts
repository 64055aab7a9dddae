import { blobSource, type FileInput } from "@touchmark/client/files";

const inputs = new WeakMap<File, FileInput>();

/** The same file gives the same object, so that a model is measured only once. */
export function fileInputOf(file: File): FileInput {
  const input = inputs.get(file) ?? { name: file.name, source: blobSource(file) };
  inputs.set(file, input);
  return input;
}
