import { blobSource, type FileInput } from "@touchmark/client/files";

export function fileInputOf(file: File): FileInput {
  return { name: file.name, source: blobSource(file) };
}
