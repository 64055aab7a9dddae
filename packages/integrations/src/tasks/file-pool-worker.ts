/** Parses the files of tasks and draws labels, outside the server's process. */
import { bytesSource, type FileInput, renderThumbnail } from "@touchmark/client/files";
import { readModelInNode } from "@touchmark/client/native";
import { readQif } from "@touchmark/standards/qif";
import type { labelsToPdf } from "@touchmark/tasks/internal/labels";
import { serveJobs } from "../workers/serve-jobs.ts";

interface FileBytes {
  readonly name: string;
  readonly bytes: Uint8Array;
}

function inputOf({ name, bytes }: FileBytes): FileInput {
  return { name, source: bytesSource(bytes) };
}

const jobs = {
  readModel: (file: FileBytes) => readModelInNode(inputOf(file)),
  readQif: (file: FileBytes, units?: readonly string[]) => readQif(inputOf(file), units),
  renderThumbnail,
  labelsToPdf: async (...args: Parameters<typeof labelsToPdf>) =>
    (await import("@touchmark/tasks/internal/labels")).labelsToPdf(...args),
};

export type FileJobs = typeof jobs;

serveJobs(jobs);
