import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";

interface DialogProps {
  readonly title: string;
  /** Called when the user presses Escape. */
  readonly onClose: () => void;
  readonly class?: string;
  readonly children: ComponentChildren;
}

/** A modal dialog that is open while it is rendered. The browser traps the focus and restores it afterwards. */
export function Dialog({ title, onClose, class: name = "", children }: DialogProps) {
  const ref = useRef<HTMLDialogElement>(null);
  const id = useId();

  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);

  const cancel = (event: Event): void => {
    // A file input inside the dialog also sends this event.
    if (event.target !== ref.current) return;
    event.preventDefault();
    onClose();
  };

  // A browser closes the dialog on a second Escape, even if the first one was prevented.
  const reopen = (): void => ref.current?.showModal();

  return (
    <dialog ref={ref} class={`dialog ${name}`} aria-labelledby={id} onCancel={cancel} onClose={reopen}>
      <div class="stack">
        <h2 id={id}>{title}</h2>
        {children}
      </div>
    </dialog>
  );
}
