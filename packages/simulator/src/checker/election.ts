import type { RunEvent, RunEventKind } from "../world/events.ts";
import type { Property, PropertyName } from "./property.ts";
import type { RunLog } from "./run-log.ts";

/** P-20: a correct host signs a proposal or a NEW-VIEW only in a view that the declared election gives it. */
export class ElectionIsFollowed implements Property {
  readonly name: PropertyName = "election";
  readonly kinds: readonly RunEventKind[] = ["signed"];
  private readonly log: RunLog;
  private readonly led = new Map<string, Readonly<Record<"host" | "epoch" | "view", number>>>();

  constructor(log: RunLog) {
    this.log = log;
  }

  observe(event: RunEvent): void {
    if (event.kind !== "signed") return;
    const { host, message } = event;
    if (message.kind !== "preprepare" && message.kind !== "newView") return;
    const { epoch, view } = message;
    this.led.set(`${host} ${epoch} ${view}`, { host, epoch, view });
  }

  finish(): readonly string[] {
    const { hosts, sets } = this.log;
    return [...this.led.values()].flatMap(({ host, epoch, view }) => {
      const key = hosts.correct(host)?.key;
      const leader = sets.of(epoch)?.leaderOf(view);
      if (key === undefined || leader === undefined || key === leader) return [];
      return `host ${host} led view ${view} of epoch ${epoch}, but the declared election chooses another validator. A fork must export the rules that its replica uses`;
    });
  }
}
