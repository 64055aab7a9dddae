/** F-12: the ledger cannot see an upload, so the validators report the customers' files that they never received. */
import { DAY, list, type Nanos } from "@touchmark/core";
import {
  check,
  includesId,
  operation,
  parameters,
  participants,
  readValidatorSet,
  type StateView,
} from "@touchmark/engine";
import { type FileRecord, fileId, files, missingReports } from "../../records/files.ts";
import { filesParameters } from "./parameters.ts";
import { removed, removeUnusedFile } from "./storage.ts";

export const REPORTED_FILES_MAX = 32;
/** An older file keeps its record and key shares, so that a backup can restore it if every copy is lost. */
const REPORTING_PERIOD = 7n * DAY;

/** Uploads close one whole term before the reports start, so that no report can precede an upload. */
export function uploadStage(state: StateView, file: FileRecord, now: Nanos): "open" | "closed" | "overdue" {
  const { number, defaultValue } = filesParameters.uploadTerm;
  const term = BigInt(state.get(parameters, number)?.value ?? defaultValue);
  const age = now - file.registeredAt;
  if (file.status !== "LIVE" || age <= term || age > 2n * term + REPORTING_PERIOD) return "open";
  // A verified participant reserves only its own quota.
  if (state.get(participants, file.registrant)?.memberSince !== undefined) return "open";
  return age > 2n * term ? "overdue" : "closed";
}

export const reportMissing = operation({
  name: "file.reportMissing",
  number: 1109,
  fields: { files: list(fileId, 1, REPORTED_FILES_MAX) },
  who: "The key of a current validator",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Report customers' files that are still not uploaded after twice the `uploadTerm` parameter. A file is removed once more than two thirds of the validators have reported it. Other files are ignored. A node sends the operation by itself.",
  events: [removed],
  alwaysAllowed: true,
  by: ["validator"],
  run(ctx, fields) {
    const { current } = readValidatorSet(ctx);
    check(includesId(current, ctx.sender), "NOT_PERMITTED");
    for (const id of fields.files) {
      const file = ctx.get(files, id);
      if (file === undefined || uploadStage(ctx, file, ctx.now) !== "overdue") continue;
      const keys = [...(ctx.get(missingReports, id) ?? []), ctx.sender];
      const reporters = current.filter((it) => includesId(keys, it));
      ctx.put(missingReports, id, reporters);
      if (3 * reporters.length > 2 * current.length) {
        ctx.attempt(() => removeUnusedFile(ctx, id, file), "apply");
      }
    }
  },
});
