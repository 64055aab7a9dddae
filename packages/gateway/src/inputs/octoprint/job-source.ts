/** The machine's jobs and their G-code, from the ledger. */
import { InputError } from "@touchmark/client";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { bytesToHex, type Digest, equalBytes, type Id } from "@touchmark/core";
import { attachments, files } from "@touchmark/state";
import { acceptAnyTerms, memoryStore, TaskClient } from "@touchmark/tasks";
import { fetchFile } from "@touchmark/tasks/files";
import { requireUsableMaterial, startJob } from "@touchmark/tasks/internal/production";
import type { Ledger, MachineJob } from "../../machine-data/input.ts";

export interface GcodeFile {
  readonly id: Id<"file">;
  readonly digest: Digest;
}

export interface JobSource {
  jobs(): Promise<readonly MachineJob[]>;
  /** Throws if the job must not be printed, for example because its material is recalled. */
  findGcode(job: MachineJob): Promise<GcodeFile>;
  /** Throws an `InputError` with the code FILE_MISMATCH unless the content has the digest. */
  fetch(file: GcodeFile): Promise<Blob>;
  start(job: MachineJob, file: GcodeFile): Promise<void>;
}

const GCODE_MEDIA_TYPE = "text/x-gcode";
const GCODE_MIB_MAX = 256;

async function findGcode(client: TaskClient, { version, settingsDigest }: MachineJob): Promise<GcodeFile> {
  const found: (GcodeFile & { readonly size: number })[] = [];
  for (const { role, digest, file: id } of (await client.get(attachments, {
    kind: "version",
    id: version,
  })) ?? []) {
    if (role !== "content" && role !== "representation") continue;
    const { mediaType, size } = await client.require(files, id);
    if (mediaType === GCODE_MEDIA_TYPE) found.push({ id, digest, size });
  }
  // G-code for another printer model can damage this one, so the gateway never guesses.
  const file = found.length === 1 ? found[0] : found.find((it) => equalBytes(it.digest, settingsDigest));
  if (file === undefined) {
    throw new InputError(
      `its design has ${found.length === 0 ? "no" : found.length} G-code files`,
      found.length === 0
        ? "The designer can add a .gcode file with `touchmark design add-file`."
        : "Abort the job, and choose one with `touchmark production job create --settings FILE`.",
    );
  }
  if (file.size > GCODE_MIB_MAX * 2 ** 20) {
    throw new InputError(`its G-code is larger than ${GCODE_MIB_MAX} MiB`, "Print it without the gateway.");
  }
  return file;
}

async function fetchGcode(
  client: TaskClient,
  file: GcodeFile,
  machineKeys: readonly EncryptionKeyPair[],
): Promise<Blob> {
  const hash = client.hasher.createSha256();
  const parts: Blob[] = [];
  const save = async (chunks: AsyncIterable<Uint8Array>) => {
    for await (const chunk of chunks) {
      hash.update(chunk);
      parts.push(new Blob([new Uint8Array(chunk)]));
    }
  };
  await fetchFile(client, { file: file.id, machineKeys, save });
  if (equalBytes(hash.digest(), file.digest)) return new Blob(parts);
  throw new InputError(
    `${shortId("file", file.id)} does not have the design's digest ${bytesToHex(file.digest)}`,
    "Ask the designer to store the file again.",
    "FILE_MISMATCH",
  );
}

/** `machineKeys` open files that are restricted to certified machines. */
export function ledgerJobSource(ledger: Ledger, machineKeys: readonly EncryptionKeyPair[]): JobSource {
  // Without a spool and a store on disk, a crash leaves neither the file nor its key behind.
  const inMemory = new TaskClient({
    ...ledger.client.options,
    store: memoryStore(),
    spool: undefined,
    // The ledger never lets a machine's key pay an access fee.
    confirm: acceptAnyTerms,
  });
  return {
    jobs: () => ledger.jobs(),
    async findGcode(job) {
      await requireUsableMaterial(ledger.client, job.id, job);
      return await findGcode(ledger.client, job);
    },
    fetch: (file) => fetchGcode(inMemory, file, machineKeys),
    start: async (job, file) =>
      void (await startJob(ledger.client, { target: { job: job.id }, content: file.digest })),
  };
}
