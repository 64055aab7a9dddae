import { equalBytes, type Id, SECOND } from "@touchmark/core";
import { RESUBMIT_AFTER, type ValidatorDuties } from "@touchmark/node/membership/validator-duties";
import { encryptionKeys, missingReports, type Op, REPORTED_FILES_MAX } from "@touchmark/state";

/** F-12: at this rate, the reports fit in the storage budget of a validator key. */
const REPORT_INTERVAL = 900n * SECOND;

/** What a validator submits for the files domain: its encryption key (N-191), and missing files (F-12). */
export class FileDuties {
  private readonly duties: ValidatorDuties;
  private nextKeyAt = 0n;
  private nextReportAt = 0n;

  /** `key` is the newest public encryption key in the node's home. */
  constructor(duties: ValidatorDuties, key: Uint8Array | undefined) {
    this.duties = duties;
    // An operator has one active validator, so two of its nodes never replace each other's key.
    if (key !== undefined) duties.whileActive = (operator) => this.registerKey(operator, key);
  }

  /** Reports the first of these files that this validator has not reported yet. */
  reportMissing(ids: readonly Id<"file">[]): void {
    const { view, signer, clock } = this.duties.options;
    if (clock.now() < this.nextReportAt) return;
    const files = ids
      .filter((id) => !view.get(missingReports, id)?.some((it) => equalBytes(it, signer.publicKey)))
      .slice(0, REPORTED_FILES_MAX);
    if (files.length === 0) return;
    this.nextReportAt = clock.now() + REPORT_INTERVAL;
    const op = { kind: "file.reportMissing", files } satisfies Op;
    this.duties.signAndSubmit("reported files that were never uploaded", op);
  }

  private registerKey(operator: Id<"acct">, key: Uint8Array): void {
    const { view, clock } = this.duties.options;
    const registered = view.get(encryptionKeys, operator);
    if (clock.now() < this.nextKeyAt || (registered && equalBytes(registered, key))) return;
    this.nextKeyAt = clock.now() + RESUBMIT_AFTER;
    const op = { kind: "custodian.setKey", key } satisfies Op;
    this.duties.signAndSubmit("submitted this node's encryption key", op);
  }
}
