/** N-188: the `touchmark node admin file` commands. */
import { bytesToHex, type Digest, digestSchema, optional, text, tuple, type ValueOf } from "@touchmark/core";
import { countSchema } from "@touchmark/state";
import type { FileService } from "./file-service.ts";

/** The admin requests for files, for `adminRequest`. */
export const FILE_ADMIN_REQUESTS = {
  fileBlock: [20, { digest: digestSchema }],
  fileUnblock: [21, { digest: digestSchema }],
  fileScrub: [22, {}],
  fileStatus: [23, {}],
  fileHealth: [24, {}],
} as const;

export type FileAdminRequest =
  | { readonly kind: "fileBlock"; readonly digest: Digest }
  | { readonly kind: "fileUnblock"; readonly digest: Digest }
  | { readonly kind: "fileScrub" }
  | { readonly kind: "fileStatus" }
  | { readonly kind: "fileHealth" };

const FAILURE_CHARS_MAX = 512;

/** N-534: the result of the latest sweep. Unlike `fileStatus`, asking for it starts no sweep. */
export const fileHealth = tuple({
  files: countSchema,
  overdue: optional(countSchema),
  failure: optional(text(0, 4 * FAILURE_CHARS_MAX)),
});
export type FileHealth = ValueOf<typeof fileHealth>;

export function isFileAdminRequest(request: { readonly kind: string }): request is FileAdminRequest {
  return Object.hasOwn(FILE_ADMIN_REQUESTS, request.kind);
}

export async function executeFileAdmin(service: FileService, request: FileAdminRequest): Promise<object> {
  const { blocked, maintenance, replicator, telemetry } = service;
  if (request.kind === "fileHealth") {
    const { totals, overdue } = telemetry;
    const failure = maintenance.failure?.slice(0, FAILURE_CHARS_MAX);
    return { files: totals.files, overdue, failure } satisfies FileHealth;
  }

  if (request.kind === "fileStatus") {
    const error = await maintenance.sweep();
    if (error !== undefined) return { ok: false, message: `The file store failed: ${error}` };
    const activity = { fetching: replicator.size, scrubbing: maintenance.isScrubbing };
    return { ok: true, ...telemetry.totals, ...activity, blocked: blocked.all };
  }

  if (request.kind === "fileScrub") {
    void maintenance.scrub();
    return {
      ok: true,
      message: "Verifying every stored file. The node logs the result and repairs bad copies.",
    };
  }

  const digest = bytesToHex(request.digest);
  const isBlocked = request.kind === "fileBlock";
  if (!isBlocked && !blocked.has(request.digest)) return { ok: false, message: `${digest} is not blocked.` };

  blocked.set(request.digest, isBlocked);
  telemetry.log("info", isBlocked ? "file blocked" : "file unblocked", { digest });
  void maintenance.sweep();

  const message = isBlocked
    ? `Blocked ${digest}. This node deletes its copy. Other nodes keep theirs.`
    : `Unblocked ${digest}.`;
  return { ok: true, message };
}
