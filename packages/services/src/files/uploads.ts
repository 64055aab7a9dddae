import type { UploadResponse } from "@touchmark/api";
import type { StoredFile } from "@touchmark/client/files";
import { type Id, idFromText, idToText, isRejection } from "@touchmark/core";
import { ContentMismatch, nameOf } from "./content.ts";
import type { FileTelemetry } from "./file-telemetry.ts";
import type { LocalCopies } from "./local-copies.ts";
import type { PartialFiles } from "./partial-files.ts";

export interface UploadsOptions {
  readonly local: LocalCopies;
  readonly partials: PartialFiles;
  readonly telemetry: FileTelemetry;
  onStored(file: StoredFile): void;
}

/** N-182: named after the record, because anyone can register another record with the same digest. */
function uploadNameOf({ id }: StoredFile): string {
  return idToText("file", id);
}

export function fileOfUpload(name: string): Id<"file"> | undefined {
  const id = idFromText("file", name);
  return isRejection(id) ? undefined : id;
}

/** F-2, N-181: assembles uploaded chunks. The caller has checked the record and the sender. */
export class Uploads {
  private readonly options: UploadsOptions;
  private readonly writing = new Map<string, Promise<UploadResponse>>();

  constructor(options: UploadsOptions) {
    this.options = options;
  }

  /**
   * Ignores a chunk that does not start at the end of the bytes received so far. Throws `ContentMismatch` or
   * `DiskFull`. The last chunk takes as long as verifying and storing the file.
   */
  async receive(file: StoredFile, offset: number, bytes: Uint8Array): Promise<UploadResponse> {
    const { local, partials } = this.options;
    const name = uploadNameOf(file);
    const received = await partials.sizeOf(name);
    const continues = offset === received && bytes.length > 0;
    if (!(continues && offset > 0) && (await local.has(file))) return { received: file.size, isStored: true };
    // A complete partial file is being stored, or the node stopped before storing it.
    if (!continues && received < file.size) return { received, isStored: false };
    const pending =
      this.writing.get(name) ?? this.write(file, offset, bytes).finally(() => this.writing.delete(name));
    this.writing.set(name, pending);
    return await pending;
  }

  async idle(): Promise<void> {
    await Promise.allSettled(this.writing.values());
  }

  private async write(file: StoredFile, offset: number, bytes: Uint8Array): Promise<UploadResponse> {
    const { local, partials, telemetry, onStored } = this.options;
    const name = uploadNameOf(file);
    // Another request may have written since the caller looked.
    let received = await partials.sizeOf(name);
    if (offset === received) {
      received = await partials.append(name, bytes);
      telemetry.transferred.inc({ kind: "upload" }, bytes.length);
    }
    if (received < file.size) return { received, isStored: false };
    if (!(await local.commit(file, name))) throw new ContentMismatch(nameOf(file));
    onStored(file);
    return { received, isStored: true };
  }
}
