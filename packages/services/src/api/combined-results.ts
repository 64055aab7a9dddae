/** N-740: the response to a combined submission. */
import {
  type CombinedResult,
  combinedResult,
  documentOf,
  type Problem,
  STREAM_TYPE,
  type SubmitResponse,
} from "@touchmark/api";
import { toJson } from "@touchmark/core";
import type { Reply } from "./router.ts";

/** With buffering, nginx would hold every result back until the slowest transaction has ended. */
const HEAD = { status: 200, headers: { "content-type": STREAM_TYPE, "x-accel-buffering": "no" } };

function failedResult(index: number, problem: Problem): CombinedResult {
  const seconds = problem.headers["retry-after"];
  const retryAfter = seconds === undefined ? undefined : Number(seconds);
  return { index, response: undefined, problem: documentOf(problem, true), retryAfter };
}

/** Submits each transaction independently, and sends its result as soon as it is known. */
export function streamResults(
  transactions: readonly Uint8Array[],
  submit: (bytes: Uint8Array) => Promise<SubmitResponse>,
): Reply {
  return {
    kind: "stream",
    head: HEAD,
    defersHead: true,
    async start(stream, problemOf) {
      const unsent: string[] = [];
      let remaining = transactions.length;
      const send = async (result: CombinedResult) => {
        remaining--;
        unsent.push(`data: ${JSON.stringify(toJson(combinedResult, result))}\n\n`);
        if (unsent.length > 1) return;
        // This tick follows all pending microtasks, so the results of one block share a write.
        await new Promise((resolve) => process.nextTick(resolve));
        const text = unsent.splice(0).join("");
        if (remaining === 0) stream.end(text);
        else stream.write(text);
      };
      await Promise.all(
        transactions.map((bytes, index) =>
          submit(bytes).then(
            (response) => send({ index, response, problem: undefined, retryAfter: undefined }),
            (error: unknown) => send(failedResult(index, problemOf(error))),
          ),
        ),
      );
    },
  };
}
