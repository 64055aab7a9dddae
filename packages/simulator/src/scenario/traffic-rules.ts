import type { Message } from "@touchmark/consensus";
import type { Prng } from "@touchmark/core";
import type { Protocol } from "../run/run.ts";
import type { Network, Packet } from "../world/network.ts";
import type { Scheduler } from "../world/time.ts";
import type { TrafficFilter, TrafficRule } from "./scenario.ts";

type MessageRoles = Protocol["messageRoles"];

function heightOf(message: Message | undefined): number | undefined {
  if (message === undefined) return undefined;
  if ("cut" in message) return message.cut.height;
  if ("finality" in message) return message.finality?.height;
  return "height" in message ? message.height : undefined;
}

function viewOf(message: Message | undefined): number | undefined {
  return message !== undefined && "view" in message ? message.view : undefined;
}

export function matches(
  { kinds, from, to, height, view }: TrafficFilter,
  packet: Packet,
  roles: MessageRoles,
): boolean {
  const name = packet.message?.kind === "custom" ? packet.message.name : undefined;
  const isAlias = name !== undefined && (kinds?.has(`custom:${name}`) || kinds?.has(roles?.[name] ?? ""));
  return (
    (kinds?.has(packet.traffic) !== false || isAlias === true) &&
    from?.has(packet.from) !== false &&
    to?.has(packet.to) !== false &&
    (height === undefined || height === heightOf(packet.message)) &&
    (view === undefined || view === viewOf(packet.message))
  );
}

/** Applies a scenario's traffic rules to the network and stores held packets. */
export class ScriptedGate {
  private readonly scheduler: Scheduler;
  private readonly prng: Prng;
  private readonly roles: MessageRoles;
  private rules: readonly TrafficRule[] = [];
  private held: { readonly packet: Packet; readonly forward: () => void }[] = [];

  constructor(scheduler: Scheduler, network: Network, prng: Prng, roles: MessageRoles) {
    this.roles = roles;
    this.prng = prng;
    this.scheduler = scheduler;
    network.gate = (packet, forward) => this.decide(packet, forward);
  }

  add(rule: TrafficRule): void {
    this.rules = [...this.rules, rule];
  }

  private decide(packet: Packet, forward: () => void): void {
    const applies = ({ filter, share }: TrafficRule) =>
      matches(filter, packet, this.roles) && (share === 1 || this.prng.chance(share));
    const action = this.rules.findLast(applies)?.action ?? "pass";
    if (action === "pass") forward();
    else if (action === "hold") this.held.push({ packet, forward });
    else if (action !== "drop") this.scheduler.after(action.delay, forward);
  }

  /**
   * Forwards the held packets that match. Without a filter, forwards all of them and removes the `hold`
   * rules.
   */
  release(filter?: TrafficFilter): void {
    const { held } = this;
    const isReleased = ({ packet }: { readonly packet: Packet }) =>
      filter === undefined || matches(filter, packet, this.roles);
    this.held = held.filter((it) => !isReleased(it));
    if (filter === undefined) this.rules = this.rules.filter(({ action }) => action !== "hold");
    for (const it of held) if (isReleased(it)) it.forward();
  }

  heal(): void {
    this.rules = [];
    this.release();
  }
}
