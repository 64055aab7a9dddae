import { setTimeout as sleep } from "node:timers/promises";
import { type Api, ApiError } from "@touchmark/client";

const RETRY_MS = 50;
const RETRIES_MAX = 600;

/** A node serves its API before consensus has started, and until then asks clients to resend. */
export async function submitAfterStart(
  api: Api,
  ...args: Parameters<Api["submit"]>
): ReturnType<Api["submit"]> {
  for (let retries = 0; ; retries++) {
    try {
      return await api.submit(...args);
    } catch (error) {
      if (!(error instanceof ApiError && error.code === "NODE_BUSY") || retries === RETRIES_MAX) throw error;
      await sleep(RETRY_MS);
    }
  }
}
