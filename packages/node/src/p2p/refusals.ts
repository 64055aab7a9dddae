import { bytesToHex, must } from "@touchmark/core";
import { hostOf } from "./host.ts";
import type { RefusalNotice } from "./transport.ts";

const SAID_MAX = 1_024;
const AGAIN_MS = 600_000;

/** N-51: the same refusal is said once in a while; whoever tries every second must not fill the log. */
export class Refusals {
  private readonly saidAt = new Map<string, number>();
  private readonly say: (notice: RefusalNotice) => void;
  private readonly hear: (notice: RefusalNotice) => void;

  /** `hear` is told of every one. */
  constructor(say: (notice: RefusalNotice) => void, hear: (notice: RefusalNotice) => void) {
    this.say = say;
    this.hear = hear;
  }

  notice(notice: RefusalNotice): void {
    this.hear(notice);
    const who = notice.key === undefined ? hostOf(notice.address) : bytesToHex(notice.key);
    const name = `${notice.by} ${notice.code} ${who}`;
    const now = performance.now();
    const saidAt = this.saidAt.get(name);
    if (saidAt !== undefined && now - saidAt < AGAIN_MS) return;
    if (this.saidAt.size >= SAID_MAX) this.saidAt.clear();
    this.saidAt.set(name, now);
    this.say(notice);
  }

  /** A peer has come up: what goes wrong with it later is news. */
  forget(key: Uint8Array): void {
    const who = bytesToHex(key);
    for (const name of this.saidAt.keys()) if (name.endsWith(who)) this.saidAt.delete(name);
  }
}

/** N-53: who gives way to others: the newest of the host that has most, so a flood keeps out nobody but its own host. */
export function oneOfTheMost<T>(all: readonly T[], hostOfOne: (one: T) => string): T {
  const [first, ...others] = Map.groupBy(all, hostOfOne).values();
  const most = others.reduce((a, b) => (b.length > a.length ? b : a), must(first, "a host"));
  return must(most.at(-1), "one of a host");
}
