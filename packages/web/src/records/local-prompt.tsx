import { useState } from "preact/hooks";
import { refreshPages } from "../network/updates.ts";
import { Button, type ButtonStyle } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Form, type FormProps } from "../ui/forms/form.tsx";
import { showToast } from "../ui/toasts.tsx";

interface LocalPromptProps extends Pick<FormProps, "variant" | "children">, Pick<ButtonStyle, "small"> {
  readonly buttonLabel: string;
  readonly title: string;
  readonly submitLabel: string;
  readonly success: string;
  readonly run: () => Promise<void>;
}

/** A button that opens a form, for work in this browser that signs nothing. */
export function LocalPrompt({ buttonLabel, title, success, run, small, ...form }: LocalPromptProps) {
  const [isOpen, setOpen] = useState(false);
  const close = () => setOpen(false);
  const submit = async (): Promise<void> => {
    await run().finally(refreshPages);
    close();
    showToast(success);
  };
  return (
    <>
      <Button
        variant={form.variant === "danger" ? "quiet" : form.variant}
        small={small}
        onClick={() => setOpen(true)}
      >
        {buttonLabel}
      </Button>
      {isOpen && (
        <Dialog title={title} onClose={close}>
          <Form {...form} onSubmit={submit} onCancel={close} />
        </Dialog>
      )}
    </>
  );
}
