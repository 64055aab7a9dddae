import { equalBytes, Height } from "@touchmark/core";
import type { Committee, ValidatorKey } from "../protocol/committee.ts";
import type { JoinersFrom } from "../protocol/messages.ts";

/**
 * E-1: by height, the lanes that are part of the cuts but do not count until their owners become validators.
 * They decide which cuts are valid, so the digest of the rules covers this file (L-1005).
 */
export class JoinerSchedule {
  /** In height order. */
  private lists: readonly JoinersFrom[] = [];

  /** Y-1: starts from a checkpoint's lists. */
  restore(lists: readonly JoinersFrom[]): void {
    this.lists = lists;
  }

  has(key: ValidatorKey): boolean {
    return this.lists.some(({ keys }) => keys.some((it) => equalBytes(it, key)));
  }

  /** The lanes in the cut at a height: the committee, then the joiners. */
  rosterAt(height: number, committee: Committee): readonly ValidatorKey[] {
    const admitted = this.inForceAt(height)?.keys ?? [];
    return admitted.length === 0 ? committee.keys : [...committee.keys, ...admitted];
  }

  /** Makes `outside` the joiners from a height on. */
  admit(from: Height, outside: readonly ValidatorKey[], finalHeight: Height): void {
    const last = this.lists.at(-1)?.keys ?? [];
    if (last.length === outside.length && outside.every((key, i) => equalBytes(last[i] ?? key, key))) return;

    // Drop the lists that apply only to heights that are already final.
    const inForce = this.inForceAt(finalHeight + 1)?.from ?? 0;
    this.lists = [...this.lists.filter((it) => it.from >= inForce), { from, keys: outside }];
  }

  /** Y-1: the joiners for the heights after `height`, as known from execution so far. */
  after(height: number): readonly JoinersFrom[] {
    const first = Height.of(height + 1);
    const inForce = this.inForceAt(first)?.keys ?? [];
    const later = this.lists.filter((it) => it.from > first);
    return inForce.length === 0 ? later : [{ from: first, keys: inForce }, ...later];
  }

  /** A joiner that is not yet in the new committee keeps its lane without interruption. */
  startEpoch(committee: Committee): void {
    const admitted = this.lists.at(-1)?.keys.filter((key) => committee.indexOf(key) === undefined) ?? [];
    this.lists = admitted.length === 0 ? [] : [{ from: Height.of(0), keys: admitted }];
  }

  private inForceAt(height: number): JoinersFrom | undefined {
    return this.lists.findLast((it) => it.from <= height);
  }
}
