import type { CopiesResponse } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { ContentError } from "../errors.ts";
import type { Api } from "../http/api.ts";
import { systemTimer } from "../http/backoff.ts";
import { Retries, type StoredFile, type TransferOptions } from "./transfer.ts";

export interface WaitForCopiesOptions extends Omit<TransferOptions, "onProgress" | "hasher"> {
  readonly onProgress?: ((progress: CopiesResponse) => void) | undefined;
  /** The default is a minute, plus a second for each 256 KiB. */
  readonly timeoutMs?: number | undefined;
}

const TIMEOUT_BASE_MS = 60_000;
const SLOWEST_BYTES_PER_MS = 262;
const POLL_MIN_MS = 25;
const POLL_MAX_MS = 1_000;

/** F-3: resolves once f + 1 validators report a copy of the file. The count is one node's word. */
export async function waitForCopies(
  api: Pick<Api, "fileCopies">,
  { id, size }: Pick<StoredFile, "id" | "size">,
  options: WaitForCopiesOptions = {},
): Promise<CopiesResponse> {
  const { timer = systemTimer, signal = new AbortController().signal } = options;
  const { timeoutMs = TIMEOUT_BASE_MS + size / SLOWEST_BYTES_PER_MS } = options;
  const retries = new Retries(options);
  for (let waitedMs = 0; ;) {
    const found = await api.fileCopies(id, { signal }).catch((error: unknown) => retries.after(error));
    if (found === undefined) continue;
    retries.reset();
    options.onProgress?.(found);
    if (found.copies >= found.required) return found;
    if (waitedMs >= timeoutMs) {
      const detail = `${found.copies} of the required ${found.required}`;
      throw new ContentError("FILE_UNDER_REPLICATED", idToText("file", id), detail);
    }
    const pauseMs = Math.min(POLL_MAX_MS, POLL_MIN_MS + waitedMs / 4);
    await timer.sleep(pauseMs, signal);
    waitedMs += pauseMs;
  }
}
