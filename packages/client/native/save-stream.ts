import { open, rename, rm } from "node:fs/promises";

/** N-198: writes a stream to `path`, which appears only if the stream ends without an error. */
export async function saveStream(path: string, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  const partial = `${path}.part`;
  // A killed process leaves this file behind. Creating it anew never writes through a link or to a wider mode.
  await rm(partial, { force: true });
  await using handle = await open(partial, "wx", 0o600);
  try {
    for await (const chunk of bytes) await handle.appendFile(chunk);
    await handle.sync();
    await rename(partial, path);
  } catch (error) {
    await rm(partial, { force: true });
    throw error;
  }
}
