/** The model checker divides a run into *phases*. Each delivers some kinds of message or fires the timers. */
import type { Message } from "@touchmark/consensus";

type HeightMessageKind = "preprepare" | "prepare" | "commit" | "final";

/** Identifies a message that a validator signs at most once. `height` is 0 for view change messages. */
export interface MessageSlot {
  readonly kind: HeightMessageKind | "viewChange" | "newView";
  readonly view: number;
  readonly height: number;
}

/** A phase that delivers messages. Each replica receives its own messages and a subset of its peers'. */
export interface DeliveryPhase {
  readonly kind: "deliver";
  readonly name: string;
  /** The messages to deliver. From any one sender, a replica receives either all of them or none. */
  readonly slots: readonly MessageSlot[];
  readonly view: number;
  /** The recipients: all replicas, only the view's leader, or all except the leader. */
  readonly recipients: "all" | "leader" | "others";
  /** Which senders a replica may hear from: any subset of its peers, all or none of them, or always all. */
  readonly subsets: "any" | "all or none" | "all";
}

/** A phase in which every running timer fires. */
interface TimeoutPhase {
  readonly kind: "timeout";
  readonly name: string;
}

export type Phase = DeliveryPhase | TimeoutPhase;

function nameOf({ kind, height }: MessageSlot): string {
  return height === 0 ? kind : `${kind} ${height}`;
}

export function delivery(
  view: number,
  ...messages: readonly (readonly [kind: MessageSlot["kind"], height: number])[]
): DeliveryPhase {
  const slots = messages.map(([kind, height]) => ({ kind, view, height }));
  const name = `${slots.map(nameOf).join(" and ")}, view ${view}`;
  return { kind: "deliver", name, slots, view, recipients: "all", subsets: "any" };
}

/**
 * The phases of a view change. The new leader receives its messages last, because a replica may wait for
 * other replicas' VIEW-CHANGE messages before it sends its own VIEW-CHANGE.
 */
export function viewChangePhases(view: number, subsets: DeliveryPhase["subsets"]): readonly Phase[] {
  const changes = delivery(view, ["viewChange", 0]);
  return [
    { kind: "timeout", name: `timeout, to view ${view}` },
    { ...changes, name: `${changes.name}, to all but its leader`, recipients: "others", subsets },
    { ...changes, name: `${changes.name}, to its leader`, recipients: "leader" },
  ];
}

/** A FINAL matches in any view, because it is resent in later ones and still counts there (P-6). */
function matchesSlot({ kind, view, height }: MessageSlot, message: Message): boolean {
  if (message.kind !== kind) return false;
  switch (message.kind) {
    case "preprepare":
      return message.view === view && message.cut.height === height;
    case "prepare":
    case "commit":
      return message.view === view && message.height === height;
    case "final":
      return message.height === height;
    case "viewChange":
    case "newView":
      return message.view === view;
    default:
      return false;
  }
}

export function isDeliveredIn(phase: Phase, message: Message): boolean {
  return phase.kind === "deliver" && phase.slots.some((it) => matchesSlot(it, message));
}
