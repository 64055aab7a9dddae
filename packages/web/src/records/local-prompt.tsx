import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { refreshPages } from "../network/updates.ts";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Form } from "../ui/forms/fields.tsx";
import { useSubmit } from "../ui/forms/use-submit.ts";
import { ErrorNotice } from "../ui/states.tsx";
import { showToast } from "../ui/toasts.tsx";

interface LocalPromptProps {
  readonly buttonLabel: string;
  readonly title: string;
  readonly submitLabel: string;
  readonly success: string;
  readonly run: () => Promise<void>;
  readonly variant?: "primary" | "danger" | undefined;
  readonly small?: boolean | undefined;
  readonly children: ComponentChildren;
}

/** A button that opens a form, for a change to this browser's storage, which signs nothing. */
export function LocalPrompt(props: LocalPromptProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button
        variant={props.variant === "danger" ? "quiet" : props.variant}
        small={props.small}
        onClick={() => setOpen(true)}
      >
        {props.buttonLabel}
      </Button>
      {isOpen && <LocalDialog {...props} close={() => setOpen(false)} />}
    </>
  );
}

function LocalDialog(props: LocalPromptProps & { readonly close: () => void }) {
  const { title, submitLabel, success, run, variant = "primary", children, close } = props;
  const { submit, isBusy, error } = useSubmit(async () => {
    await run().finally(refreshPages);
    close();
    showToast(success);
  });
  return (
    <Dialog title={title} onClose={close}>
      <Form onSubmit={submit}>
        {children}
        {error !== undefined && <ErrorNotice error={error} />}
        <div class="dialog-actions">
          <Button onClick={close}>Cancel</Button>
          <Button submit variant={variant} disabled={isBusy}>
            {submitLabel}
          </Button>
        </div>
      </Form>
    </Dialog>
  );
}
