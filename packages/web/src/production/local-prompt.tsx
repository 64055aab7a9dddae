import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { refreshPages } from "../network/updates.ts";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Form } from "../ui/fields.tsx";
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

/** Like `ActionPrompt`, for a change to this browser's storage, which signs nothing. */
export function LocalPrompt(props: LocalPromptProps) {
  const { buttonLabel, title, submitLabel, success, run, variant, small, children } = props;
  const [state, setState] = useState<"closed" | "open" | "working" | { readonly error: unknown }>("closed");
  const close = () => setState("closed");
  const submit = async (): Promise<void> => {
    setState("working");
    try {
      await run();
      close();
      showToast(success);
    } catch (error) {
      setState({ error });
    }
    refreshPages();
  };
  return (
    <>
      <Button variant={variant} small={small} onClick={() => setState("open")}>
        {buttonLabel}
      </Button>
      {state !== "closed" && (
        <Dialog title={title} onClose={close}>
          <Form onSubmit={submit}>
            {children}
            {typeof state === "object" && <ErrorNotice error={state.error} />}
            <div class="dialog-actions">
              <Button onClick={close}>Cancel</Button>
              <Button submit variant={variant ?? "primary"} disabled={state === "working"}>
                {submitLabel}
              </Button>
            </div>
          </Form>
        </Dialog>
      )}
    </>
  );
}
