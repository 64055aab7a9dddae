/** The loading, empty and error states. */
import { KeyRound, LoaderCircle, Lock, type LucideIcon } from "lucide-preact";
import type { ComponentChildren } from "preact";
import type { Load } from "../network/use-load.ts";
import { Button, ButtonLink } from "./button.tsx";
import { Card } from "./card.tsx";
import { CodeText } from "./code-text.tsx";
import { Notice } from "./notice.tsx";
import { signInLink } from "./sign-in-link.ts";
import { capitalize } from "./text.ts";

export function Spinner() {
  return <LoaderCircle class="spinner" size={18} />;
}

export function Loading({ lines = 4 }: { readonly lines?: number }) {
  return (
    <div class="stack" role="status" aria-busy="true">
      <span class="visually-hidden">Loading</span>
      {Array.from({ length: lines }, () => (
        <div class="skeleton" />
      ))}
    </div>
  );
}

/** Stands in for a word or two. */
export function LoadingText() {
  return <span class="skeleton skeleton-inline" role="img" aria-label="Loading" aria-busy="true" />;
}

interface EmptyProps {
  readonly icon: LucideIcon;
  readonly title: string;
  readonly children?: ComponentChildren;
  readonly actions?: ComponentChildren;
}

export function Empty({ icon: Icon, title, children, actions }: EmptyProps) {
  return (
    <div class="empty">
      <Icon size={22} />
      <strong>{title}</strong>
      {children && <p class="muted small">{children}</p>}
      {actions && <div class="row">{actions}</div>}
    </div>
  );
}

const UNAUTHORIZED = 401;

function fieldOf(error: unknown, name: string): unknown {
  return error instanceof Error ? Reflect.get(error, name) : undefined;
}

interface ErrorProps {
  readonly error: unknown;
  readonly onRetry?: () => void;
}

/** A node in members mode denies many reads, which is a result and not an error. */
export function LoadFailure(props: ErrorProps) {
  const signIn = (
    <ButtonLink variant="primary" href={signInLink()}>
      Sign in
    </ButtonLink>
  );
  if (fieldOf(props.error, "status") === UNAUTHORIZED) {
    return (
      <Empty icon={KeyRound} title="Sign in to see this" actions={signIn}>
        This node does not show it to visitors.
      </Empty>
    );
  }
  if (fieldOf(props.error, "code") === "ACCESS_DENIED") {
    return (
      <Empty icon={Lock} title="You cannot see this">
        It is private to its parties, or it does not exist.
      </Empty>
    );
  }
  return <ErrorNotice {...props} />;
}

/** Shows an error with the SDK's advice. */
export function ErrorNotice({ error, onRetry }: ErrorProps) {
  if (fieldOf(error, "status") === UNAUTHORIZED) {
    return (
      <Notice tone="danger" title="You are not signed in to this node">
        Your session may have ended. <a href={signInLink()}>Sign in</a>, then try again.
      </Notice>
    );
  }
  const advice = String(fieldOf(error, "advice") ?? "");
  return (
    <Notice tone="danger" title={capitalize(error instanceof Error ? error.message : String(error))}>
      <div class="stack-tight">
        {advice !== "" && (
          <p class="prose">
            <CodeText text={advice} />
          </p>
        )}
        {onRetry && (
          <div>
            <Button small onClick={onRetry}>
              Try again
            </Button>
          </div>
        )}
      </div>
    </Notice>
  );
}

export interface LoadedProps<T> {
  readonly load: Load<T>;
  /** Replaces the default loading state. */
  readonly loading?: ComponentChildren;
  /** The value is a word or two, or a button. */
  readonly inline?: boolean;
  /** It must not call hooks. Render a component instead. */
  readonly children: (value: T) => ComponentChildren;
}

/** Renders the value of `useLoad`, or its loading or error state. */
export function Loaded<T>({
  load,
  inline,
  loading = inline ? <LoadingText /> : <Loading />,
  children,
}: LoadedProps<T>) {
  if (load.status === "failed") return <LoadFailure error={load.error} onRetry={load.reload} />;
  return <>{load.status === "done" ? children(load.value) : loading}</>;
}

export function EmptyCard(props: EmptyProps) {
  return (
    <Card>
      <Empty {...props} />
    </Card>
  );
}
