/**
 * Stores captured documents as files, and adds their events in the order in which the ledger
 * registered those files. A rebuilt database therefore gives each event id to the same partner as before.
 */
import { InputError, systemTimer, TransactionError } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { bytesToHex, idToText, MILLISECOND } from "@touchmark/core";
import { contentDigestOf, type FileRecord, files } from "@touchmark/state";
import { fetchFile, storeFile } from "@touchmark/tasks/files";
import { reasonOf } from "../server/background.ts";
import { SERVER_CALLER } from "../workers/worker-pool.ts";
import { CAPTURE_FILE_BYTES_MAX, type Capture } from "./capture-file.ts";
import type { Anchor, CaptureError, CaptureJob } from "./capture-jobs.ts";
import { isCaptureType, isSignedBy, signedCaptureType } from "./capture-signature.ts";
import type { Repository } from "./indexer.ts";
import type { EpcisContext } from "./pool.ts";

const IDLE_MS = 100;
/** After this many failures, a file that cannot be fetched stops holding up later captures. */
const BLOCKING_FAILURES_MAX = 5;
const RESTORE_RETRY_MS = 600_000;

interface CaptureSettings {
  readonly isEncrypted: boolean;
  /** The public keys whose captures the server restores, including its own. */
  readonly trustedKeys: readonly Uint8Array[];
}

function isCaptureFile({ mediaType, status, size }: FileRecord): boolean {
  return isCaptureType(mediaType) && status === "LIVE" && size <= CAPTURE_FILE_BYTES_MAX;
}

export function conflictsOf({ store }: Repository, { partner, events }: Capture): readonly CaptureError[] {
  return store.conflicts(partner, events).map((detail) => ({ status: 409, detail }));
}

export class CaptureWorker {
  private readonly server: EpcisContext;
  private readonly repository: Repository;
  private readonly settings: CaptureSettings;

  constructor(server: EpcisContext, repository: Repository, settings: CaptureSettings) {
    this.server = server;
    this.repository = repository;
    this.settings = settings;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { jobs } = this.repository;
    while (!signal.aborted) {
      const anchor = jobs.nextAnchor();
      const job = jobs.nextToStore();
      if (anchor !== undefined) await this.processAnchor(anchor);
      else if (job !== undefined) await this.store(job);
      else await systemTimer.sleep(IDLE_MS, signal);
    }
  }

  private async store(job: CaptureJob): Promise<void> {
    const { jobs } = this.repository;
    const mediaType = await signedCaptureType(this.server.client, Buffer.from(job.id, "hex"));
    // The key makes a restart resume the same file instead of registering another, unless the signature has changed.
    const client = this.server.clientWith({ idempotencyKey: `epcis ${mediaType} ${job.createdAt}` });
    const source = bytesSource(new TextEncoder().encode(jobs.contentOf(job)));
    try {
      const file = { source, name: "the EPCIS document", mediaType };
      const { id } = await storeFile(client, { ...file, isPublic: !this.settings.isEncrypted });
      jobs.setFile(job.id, idToText("file", id));
    } catch (error) {
      // The document was acknowledged, so it stays queued until the operator has fixed the cause.
      if (!(error instanceof InputError || error instanceof TransactionError)) throw error;
      if (error.code === "UPLOAD_LOST") {
        return jobs.add(await this.parse(jobs.contentOf(job)), new Date().toISOString());
      }
      throw new Error(
        `cannot store a captured document: ${error.message}. ${error.advice.replace(/\.$/, "")}`,
        { cause: error },
      );
    }
  }

  private async processAnchor(anchor: Anchor): Promise<void> {
    const { jobs } = this.repository;
    const record = await this.server.client.require(files, anchor.file);
    const job = jobs.find(bytesToHex(contentDigestOf(record)));
    if (job === undefined && isCaptureFile(record)) await this.restore(anchor, record);
    else if (job === undefined || job.finishedAt !== undefined) jobs.removeAnchor(anchor);
    // The next round commits the job, once its file is replicated.
    else if (job.file === undefined) await this.store(job);
    else this.commit(anchor, await this.parse(jobs.contentOf(job)), job.file);
  }

  private async download({ file }: Anchor): Promise<string> {
    const chunks: Uint8Array[] = [];
    const save = async (bytes: AsyncIterable<Uint8Array>) => {
      for await (const chunk of bytes) chunks.push(chunk);
    };
    await fetchFile(this.server.client, { file, save });
    return Buffer.concat(chunks).toString();
  }

  private async restore(anchor: Anchor, record: FileRecord): Promise<void> {
    const { client, db, log } = this.server;
    const { jobs } = this.repository;
    const file = idToText("file", anchor.file);

    const isTrusted = this.settings.trustedKeys.some((it) => isSignedBy(client, record, it));
    if (!isTrusted) {
      log.warn(
        `cannot restore the EPCIS capture ${file}: no trusted key has signed it. If your server stored it with another key, add that key to \`epcis.trusted-keys\`. Otherwise remove the file.`,
      );
      return jobs.retryAnchor(anchor, RESTORE_RETRY_MS);
    }

    try {
      const downloaded = await this.download(anchor);
      const capture = await this.parse(downloaded);
      db.transaction(() => {
        jobs.add(capture, new Date(Number(record.registeredAt / MILLISECOND)).toISOString());
        jobs.setFile(capture.id, file);
        this.commit(anchor, capture, file);
      });
    } catch (error) {
      client.checkAborted();
      const problem = `cannot restore the EPCIS capture ${file}: ${reasonOf(error)}`;
      const isBlocking = anchor.failures < BLOCKING_FAILURES_MAX;
      jobs.retryAnchor(anchor, isBlocking ? 0 : RESTORE_RETRY_MS);
      if (isBlocking) throw new Error(problem, { cause: error });
      log.warn(`${problem} (will be retried later)`);
    }
  }

  private parse(content: string): Promise<Capture> {
    return this.server.pool.run(SERVER_CALLER, "parseCapture", content);
  }

  private commit(anchor: Anchor, capture: Capture, file: string): void {
    const { store, jobs } = this.repository;
    this.server.db.transaction(() => {
      const errors = conflictsOf(this.repository, capture);
      if (errors.length === 0) store.addCaptured(capture.partner, file, capture.events);
      jobs.finish(capture.id, errors);
      jobs.removeAnchor(anchor);
    });
  }
}
