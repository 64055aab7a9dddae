/** Turns the values of a subscription into the gateway's items, and commits them with their position. */
import { timeToText } from "@touchmark/client/text";
import type { Nanos } from "@touchmark/core";
import type { ClientSession, DataValue } from "node-opcua-client";
import type { InputContext, Item } from "../../machine-data/input.ts";
import { catchUp, type PossibleGap, withShortChanges } from "./catch-up.ts";
import { historyOf } from "./history.ts";
import { followJobOrders } from "./job-orders.ts";
import { mergeByTime } from "./merge-by-time.ts";
import { markOf, type Position, positionFromText, positionToText } from "./position.ts";
import { type Sample, sampleOf } from "./sample.ts";
import type { Target } from "./subscription.ts";

type Entry = (Sample | PossibleGap) & { readonly target: Target };

const BATCH_ITEMS_MAX = 1_000;

/** One recorder serves one session. */
export class Recorder {
  private readonly session: ClientSession;
  private readonly context: InputContext;
  private readonly position: Position;
  /** The targets whose next live value directly follows their last stored value. */
  private readonly caughtUp = new Set<Target>();
  private readonly reportedAsUnsupported = new Set<Target>();

  constructor(session: ClientSession, context: InputContext) {
    this.session = session;
    this.context = context;
    this.position = positionFromText(context.position);
  }

  /** `values` has the new values of each target. */
  async record(targets: readonly Target[], values: readonly (readonly DataValue[])[]): Promise<void> {
    const items: Item[] = [];
    const commit = () =>
      this.context.commit({ items: items.splice(0), position: positionToText(this.position) });
    for await (const entry of mergeByTime(targets.map((it, at) => this.entriesOf(it, values[at] ?? [])))) {
      items.push(...this.apply(entry));
      // A gap does not move the position, so it must be committed together with the next value.
      if (items.length >= BATCH_ITEMS_MAX && "value" in entry) await commit();
    }
    await commit();
  }

  private async *entriesOf(target: Target, values: readonly DataValue[]): AsyncGenerator<Entry> {
    for (const value of values) {
      for await (const entry of this.upTo(target, value)) yield { ...entry, target };
      this.caughtUp.add(target);
    }
  }

  private upTo(target: Target, value: DataValue): readonly Sample[] | AsyncIterable<Sample | PossibleGap> {
    const live = sampleOf(value);
    const last = this.position.marks.get(target.address.text);
    if (last === undefined) return [live];
    const history = historyOf(this.session, target.nodeId);
    if (!this.caughtUp.has(target) || value.statusCode.hasOverflowBit) return catchUp(history, last, live);
    // A missed state would merge or lose steps. Measurements change too often to ask for their history each time.
    return typeof live.value === "number" ? [live] : withShortChanges(history, last, live);
  }

  private apply(entry: Entry): readonly Item[] {
    const { target, time } = entry;
    const { name, address, isJobOrderList } = target;
    if ("problem" in entry) return [this.gap(target, time, entry.problem)];
    this.position.marks.set(address.text, markOf(entry));
    const { value } = entry;
    if (value === undefined) return this.unsupported(target);
    if (typeof value !== "object") return [{ kind: "observation", time, name, value }];
    if (!isJobOrderList) return this.unsupported(target);
    const { active, items } = followJobOrders(this.position.jobOrder, value, time);
    this.position.jobOrder = active;
    return items;
  }

  private gap({ name, address }: Target, time: Nanos, problem: string): Item {
    const last = this.position.marks.get(address.text)?.time ?? time;
    return {
      kind: "gap",
      time,
      reason: `values of ${name} after ${timeToText(last)} may be missing: ${problem}`,
    };
  }

  private unsupported(target: Target): readonly Item[] {
    if (this.reportedAsUnsupported.has(target)) return [];
    this.reportedAsUnsupported.add(target);
    const expected = target.isJobOrderList ? "an ISA-95 job order list" : "one number, boolean, text or time";
    return [
      {
        kind: "malformed",
        reason: `${target.name}: the value is not ${expected}`,
        data: target.address.text,
      },
    ];
  }
}
