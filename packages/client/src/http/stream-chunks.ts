/**
 * Safari before version 27 cannot iterate over a stream, although the types allow it. In code that a browser loads,
 * use this for `for await`, and to pass a stream as an `AsyncIterable`. Leaving the loop early cancels the stream.
 */
export async function* chunksOf(body: ReadableStream<Uint8Array> | null): AsyncGenerator<Uint8Array> {
  if (body === null) return;
  const reader = body.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
  } finally {
    // A stream that failed has already thrown its error from `read`.
    await reader.cancel().catch(() => undefined);
  }
}
