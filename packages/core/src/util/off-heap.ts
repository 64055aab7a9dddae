import { must } from "./errors.ts";

/**
 * V8 stores typed arrays of up to this size on its heap. When native code first needs the address of one, V8
 * allocates memory for it, and must later free that memory. A copy into a reused buffer costs far less.
 */
const IN_HEAP_BYTES_MAX = 64;

/** Returns a function that prepares bytes for a native call. Each result is valid until its next call. */
export function offHeapCopier(): (bytes: Uint8Array) => Uint8Array {
  const buffer = new Uint8Array(new ArrayBuffer(IN_HEAP_BYTES_MAX));
  const views = Array.from({ length: IN_HEAP_BYTES_MAX + 1 }, (_, length) => buffer.subarray(0, length));
  return (bytes) => {
    if (bytes.length > IN_HEAP_BYTES_MAX) return bytes;
    buffer.set(bytes);
    return must(views[bytes.length], "a view of the off-heap buffer");
  };
}
