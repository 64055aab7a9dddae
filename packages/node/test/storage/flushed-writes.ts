import type { Write } from "@touchmark/engine";
import type { BufferedWrites } from "../../src/storage/buffered-store.ts";
import { WriteBuffer } from "../../src/storage/write-buffer.ts";

/** Everything that a call of `startWrite` must store, for a database in memory. The buffer's bytes are copied. */
export function flushedWrites(batch: readonly Write[], buffered?: BufferedWrites): readonly Write[] {
  if (buffered === undefined) return batch;

  const copies = Array.from(WriteBuffer.writesOf(buffered.all), ({ key, value }) => {
    return { key: key.slice(), value: value?.slice() };
  });
  return [...copies, ...batch];
}
