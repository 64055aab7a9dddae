import type { LucideIcon } from "lucide-preact";
import type { ComponentChildren } from "preact";

export interface ButtonStyle {
  /** A page or card has at most one primary button. */
  readonly variant?: "primary" | "danger" | "quiet" | undefined;
  readonly small?: boolean | undefined;
  readonly icon?: LucideIcon | undefined;
  /** The accessible name. Required if the button has no text. */
  readonly label?: string | undefined;
  readonly children?: ComponentChildren;
}

interface ButtonProps extends ButtonStyle {
  readonly onClick?: () => unknown;
  readonly submit?: boolean;
  readonly disabled?: boolean | undefined;
}

function classOf({ variant, small }: ButtonStyle): string {
  return ["button", variant && `button-${variant}`, small && "button-small"].filter(Boolean).join(" ");
}

export function Button(props: ButtonProps) {
  const { icon: Icon, label, onClick, submit, disabled, children } = props;
  return (
    <button
      type={submit ? "submit" : "button"}
      class={classOf(props)}
      aria-label={label}
      disabled={disabled}
      onClick={() => onClick?.()}
    >
      {Icon && <Icon size={16} />}
      {children}
    </button>
  );
}

/** A link that looks like a button. */
export function ButtonLink(props: ButtonStyle & { readonly href: string }) {
  const { icon: Icon, label, href, children } = props;
  return (
    <a class={classOf(props)} href={href} aria-label={label}>
      {Icon && <Icon size={16} />}
      {children}
    </a>
  );
}
