import type { Cut } from "@touchmark/consensus";
import { bytesToHex, bytesToKey } from "@touchmark/core";
import type { RunEvent, RunEventKind, RunListener } from "../world/events.ts";
import type { Expectation, ExpectedNumber } from "./scenario.ts";

class ObservedHost {
  readonly blocks = new Map<number, string>();
  /** The txids that the host has delivered, in order. */
  readonly order: string[] = [];
  height = 0;
  final = 0;
  epoch = 0;
  view = 0;
  viewChanges = 0;
  complaints = 0;
  readonly accused = new Set<number>();
}

/** Collects the observations that expectations and scripted proposals need. */
export class ScenarioObserver implements RunListener {
  readonly kinds: ReadonlySet<RunEventKind> = new Set(["sent", "delivered", "final", "replicaEvent"]);
  private readonly hosts = new Map<number, ObservedHost>();
  private readonly proposed = new Map<string, Cut>();
  /** Incremented whenever the result of an expectation may have changed. */
  version = 0;

  at(host: number): ObservedHost {
    const seen = this.hosts.get(host) ?? new ObservedHost();
    this.hosts.set(host, seen);
    return seen;
  }

  /** The first cut proposed for this height and view, whether or not any host received it. */
  cutOf(height: number, view: number): Cut | undefined {
    return this.proposed.get(`${view}/${height}`);
  }

  /** A height at which two hosts delivered different blocks. */
  get forkedAt(): number | undefined {
    const blocks = new Map<number, string>();
    for (const seen of this.hosts.values()) {
      for (const [height, hash] of seen.blocks) {
        if ((blocks.get(height) ?? hash) !== hash) return height;
        blocks.set(height, hash);
      }
    }
    return undefined;
  }

  observe(event: RunEvent): void {
    const { host } = event;
    switch (event.kind) {
      case "sent": {
        const { message } = event;
        const name = message.kind === "preprepare" ? `${message.view}/${message.cut.height}` : "";
        if (message.kind === "preprepare" && !this.proposed.has(name)) this.proposed.set(name, message.cut);
        return;
      }
      case "delivered":
        this.delivered(this.at(host), event);
        break;
      case "final":
        this.at(host).final = Math.max(this.at(host).final, event.finality.height);
        break;
      case "replicaEvent":
        this.replicaEvent(this.at(host), event);
        break;
      default:
        return;
    }
    this.version += 1;
  }

  private delivered(seen: ObservedHost, { block }: Extract<RunEvent, { readonly kind: "delivered" }>): void {
    const { height, epoch, blockHash, transactions } = block;
    const known = seen.blocks.get(height);
    const hash = bytesToHex(blockHash);
    if (known !== undefined) {
      // A restart redelivers the blocks in the WAL.
      if (known !== hash) seen.blocks.set(height, `${known} and ${hash}`);
      return;
    }
    seen.blocks.set(height, hash);
    seen.height = Math.max(seen.height, height);
    seen.epoch = epoch;
    seen.order.push(...transactions.map((it) => bytesToKey(it.txid)));
  }

  private replicaEvent(
    seen: ObservedHost,
    { replicaEvent }: Extract<RunEvent, { readonly kind: "replicaEvent" }>,
  ): void {
    if (replicaEvent.kind === "newView") {
      seen.view = replicaEvent.view;
    } else if (replicaEvent.kind === "viewChange") {
      seen.viewChanges += 1;
    } else if (replicaEvent.kind === "complained") {
      seen.complaints += 1;
    } else if (replicaEvent.kind === "equivocation" && replicaEvent.lane !== undefined) {
      seen.accused.add(replicaEvent.lane);
    }
  }
}

export interface Observations {
  readonly observer: ScenarioObserver;
  /** The hosts that the expectation applies to. */
  readonly hosts: readonly number[];
  /** The txids submitted under a name, as map keys. */
  readonly keysOf: (name: string) => readonly string[];
  /** K-5: a final block that a recovery from the hosts' disks would lose. */
  readonly lostBlock: () => string | undefined;
}

function isMet({ number, orMore }: ExpectedNumber, actual: number): boolean {
  return actual === number || (orMore && actual > number);
}

/** Describes how the run differs from the expectation, or returns undefined if the expectation is met. */
export function findMismatch(expectation: Expectation, observations: Observations): string | undefined {
  const { observer, hosts } = observations;
  if (expectation.of === "no fork") {
    const height = observer.forkedAt;
    return height === undefined ? undefined : `two blocks at height ${height}`;
  }
  if (expectation.of === "recoverable") return observations.lostBlock();
  if (hosts.length === 0) return "no correct host is running";
  const mismatches = hosts.flatMap((host) => {
    const reason = mismatchAt(expectation, observer.at(host), observations);
    return reason === undefined ? [] : [`host ${host} ${reason}`];
  });
  return mismatches.length === 0 ? undefined : mismatches.join("; ");
}

function mismatchAt(
  expectation: Expectation,
  seen: ObservedHost,
  observations: Observations,
): string | undefined {
  switch (expectation.of) {
    case "height":
    case "final":
    case "view":
    case "epoch": {
      const { of, expected } = expectation;
      return isMet(expected, seen[of]) ? undefined : `has ${of} ${seen[of]}`;
    }
    case "delivered":
    case "undelivered":
      return deliveryMismatch(expectation.of === "delivered", expectation.names, seen, observations);
    case "order":
      return orderMismatch(expectation.names, seen, observations);
    case "evidence":
      return seen.accused.has(expectation.against) ? undefined : "has no evidence";
    case "no view change":
      return seen.viewChanges === 0 ? undefined : `started ${seen.viewChanges} view changes`;
    case "no complaint":
      return seen.complaints === 0 ? undefined : "complained";
    case "no fork":
    case "recoverable":
      return undefined;
  }
}

function deliveryMismatch(
  expectDelivered: boolean,
  names: readonly string[],
  seen: ObservedHost,
  { keysOf }: Observations,
): string | undefined {
  for (const name of names) {
    const keys = keysOf(name);
    const count = keys.filter((key) => seen.order.includes(key)).length;
    if (expectDelivered ? count < keys.length : count > 0) {
      return `has delivered ${count} of ${keys.length} ${name}`;
    }
  }
  return undefined;
}

function orderMismatch(
  names: readonly string[],
  seen: ObservedHost,
  { keysOf }: Observations,
): string | undefined {
  const positions = names.flatMap((name) => keysOf(name).map((key) => seen.order.indexOf(key)));
  const isInOrder = positions.every((position, i) => position >= 0 && position > (positions[i - 1] ?? -1));
  return isInOrder ? undefined : `has them at positions ${positions.join(", ")}`;
}
