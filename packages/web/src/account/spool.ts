/** N-197: keeps the stored bytes of files in transit, so that a transfer resumes after a reload. */
import { blobSource, type Spool } from "@touchmark/client/files";
import { DURABLE, database, startingWith } from "./database.ts";

/** Each write waits for the disk, so small pieces are collected first. */
const CHUNK_BYTES = 4 * 1024 * 1024;
/** A transfer that started a week ago is assumed to be abandoned. */
const ABANDONED_AFTER_MS = 7 * 24 * 3_600_000;

async function saveChunk(owner: string, name: string, blob: Blob): Promise<void> {
  const { store, done } = (await database()).transaction("chunks", "readwrite", DURABLE);
  const index = await store.count(startingWith(owner, name));
  await Promise.all([store.add({ blob, savedAt: Date.now() }, [owner, name, index]), done]);
}

async function removeAbandoned(owner: string): Promise<void> {
  const db = await database();
  for (const [, name, index] of await db.getAllKeys("chunks", startingWith(owner))) {
    const first = index === 0 ? await db.get("chunks", [owner, name, index]) : undefined;
    if (first !== undefined && first.savedAt < Date.now() - ABANDONED_AFTER_MS) {
      await db.delete("chunks", startingWith(owner, name));
    }
  }
}

export function databaseSpool(owner: string): Spool {
  return {
    async read(name) {
      await removeAbandoned(owner);
      const db = await database();
      const chunks = await db.getAll("chunks", startingWith(owner, name));
      return chunks.length === 0 ? undefined : blobSource(new Blob(chunks.map((it) => it.blob)));
    },
    async append(name, bytes) {
      let pending = new Blob();
      try {
        for await (const piece of bytes) {
          pending = new Blob([pending, Uint8Array.from(piece)]);
          if (pending.size < CHUNK_BYTES) continue;
          const full = pending;
          pending = new Blob();
          await saveChunk(owner, name, full);
        }
      } finally {
        if (pending.size > 0) await saveChunk(owner, name, pending);
      }
    },
    async rename(from, to) {
      const { store, done } = (await database()).transaction("chunks", "readwrite", DURABLE);
      const chunks = await store.getAll(startingWith(owner, from));
      await Promise.all([
        store.delete(startingWith(owner, from)),
        store.delete(startingWith(owner, to)),
        ...chunks.map((chunk, index) => store.add(chunk, [owner, to, index])),
        done,
      ]);
    },
    remove: async (name) => await (await database()).delete("chunks", startingWith(owner, name)),
  };
}
