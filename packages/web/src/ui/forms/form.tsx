import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { Button } from "../button.tsx";
import { ErrorNotice } from "../states.tsx";
import { useSubmit } from "./use-submit.ts";

const BUSY_POLL_MS = 20;

export interface FormProps {
  /** The form shows what this function throws. */
  readonly onSubmit: () => unknown;
  /** Leave it out if the children include the submit button. */
  readonly submitLabel?: string;
  /** Replaces `submitLabel` while `onSubmit` runs. */
  readonly busyLabel?: string;
  readonly variant?: "primary" | "danger" | undefined;
  /** Gives the form the buttons of a dialog. */
  readonly onCancel?: (() => void) | undefined;
  readonly cancelLabel?: string;
  readonly children: ComponentChildren;
}

/** A form that never leaves the page. It ignores a second submission while the first one runs. */
export function Form(props: FormProps) {
  const {
    submitLabel,
    busyLabel = submitLabel,
    variant = "primary",
    onCancel,
    cancelLabel = "Cancel",
  } = props;
  const form = useRef<HTMLFormElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const { submit, isBusy, error } = useSubmit(async () => {
    // A quantity is incomplete until the unit of its goods has been read.
    while (form.current?.querySelector("input[aria-busy=true]")) {
      await new Promise((resolve) => setTimeout(resolve, BUSY_POLL_MS));
    }
    if (form.current) await latest.current.onSubmit();
  });
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    void submit();
  };
  return (
    <form ref={form} class="stack" onSubmit={onSubmit}>
      {props.children}
      {error !== undefined && <ErrorNotice error={error} />}
      {submitLabel !== undefined && (
        <div class={onCancel && "dialog-actions"}>
          {onCancel && <Button onClick={onCancel}>{cancelLabel}</Button>}
          <Button submit variant={variant}>
            {isBusy ? busyLabel : submitLabel}
          </Button>
        </div>
      )}
    </form>
  );
}
