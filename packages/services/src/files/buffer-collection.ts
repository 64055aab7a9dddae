import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const COLLECT_AFTER_BYTES = 16 * 1_048_576;

let uncollectedBytes = 0;
let collectGarbage: (() => void) | undefined;

/**
 * N-185: collects this thread's garbage after every 16 MiB of file buffers. Their memory is outside the
 * JavaScript heap, so V8 would let more than 200 MB of dead buffers pile up during a large transfer.
 */
export function countBuffer({ length }: Uint8Array): void {
  uncollectedBytes += length;
  if (uncollectedBytes < COLLECT_AFTER_BYTES) return;
  uncollectedBytes = 0;
  if (collectGarbage === undefined) {
    setFlagsFromString("--expose-gc");
    collectGarbage = runInNewContext("gc");
  }
  collectGarbage?.();
}
