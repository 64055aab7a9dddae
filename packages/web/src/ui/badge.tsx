import type { ComponentChildren } from "preact";

export type Tone = "neutral" | "info" | "success" | "warning" | "danger";

export function Badge({
  tone = "neutral",
  children,
}: {
  readonly tone?: Tone;
  readonly children: ComponentChildren;
}) {
  return <span class={`badge tone-${tone}`}>{children}</span>;
}

export function StateBadge({
  state,
}: {
  readonly state: { readonly badge: readonly [string, Tone] } | undefined;
}) {
  return state ? <Badge tone={state.badge[1]}>{state.badge[0]}</Badge> : null;
}

/** Makes the badge of one kind of record from the label and the tone of each status. */
export function statusBadge<Status extends string>(
  statuses: Readonly<Record<Status, readonly [label: string, tone: Tone]>>,
) {
  return ({ status }: { readonly status: Status }) => (
    <Badge tone={statuses[status][1]}>{statuses[status][0]}</Badge>
  );
}
