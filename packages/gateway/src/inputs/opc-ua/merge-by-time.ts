import type { Nanos } from "@touchmark/core";

/** Merges streams that are each in time order. Each stream keeps its order, and an earlier stream wins a tie. */
export async function* mergeByTime<T extends { readonly time: Nanos }>(
  streams: readonly AsyncIterator<T>[],
): AsyncGenerator<T> {
  const heads: { value: T; readonly rest: AsyncIterator<T> }[] = [];
  for (const rest of streams) {
    const first = await rest.next();
    if (!first.done) heads.push({ value: first.value, rest });
  }
  while (heads.length > 0) {
    const earliest = heads.reduce((a, b) => (b.value.time < a.value.time ? b : a));
    yield earliest.value;
    const next = await earliest.rest.next();
    if (next.done) heads.splice(heads.indexOf(earliest), 1);
    else earliest.value = next.value;
  }
}
