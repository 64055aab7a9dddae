/** Runs a workflow in a dialog that shows what will be signed, the progress and any error. */
import { signal } from "@preact/signals";
import { InputError, type Summary, WorkflowClient } from "@touchmark/client";
import { refreshPages } from "../network/updates.ts";
import { Button } from "../ui/button.tsx";
import { Details } from "../ui/details.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { ErrorNotice, Spinner } from "../ui/states.tsx";
import { showToast } from "../ui/toasts.tsx";
import { useClient } from "./account.ts";

export interface Action<T> {
  /** For example "Accept the order". */
  readonly title: string;
  /** For example "You accepted the order." */
  readonly success: string;
  /** Parse the form here too, so that an `InputError` appears in the dialog. */
  readonly run: (client: WorkflowClient) => Promise<T>;
  readonly onDone?: ((result: T) => void) | undefined;
}

type Step =
  | { readonly kind: "working"; readonly message: string }
  | { readonly kind: "review"; readonly summary: Summary; readonly answer: (isApproved: boolean) => void }
  | { readonly kind: "failed"; readonly error: unknown };

const shown = signal<{ readonly title: string; readonly step: Step } | undefined>(undefined);

function close(): void {
  shown.value = undefined;
}

/** Returns the function that starts an action. It never throws. */
export function useAction(): <T>(action: Action<T>) => Promise<void> {
  const reader = useClient();
  return async ({ title, success, run, onDone }) => {
    const show = (step: Step): void => {
      shown.value = { title, step };
    };
    let isReviewed = false;
    const confirm = async (summary: Summary): Promise<boolean> => {
      isReviewed = await new Promise<boolean>((answer) => show({ kind: "review", summary, answer }));
      show({ kind: "working", message: "Waiting for the network" });
      return isReviewed;
    };
    const signer = async () => {
      if (!isReviewed) await client.confirm({ title, lines: [] });
      return await reader.signer();
    };
    const client: WorkflowClient = new WorkflowClient({
      ...reader.options,
      key: { publicKey: () => reader.publicKey(), signer },
      confirm,
      onProgress: ({ message }) => show({ kind: "working", message }),
      onWarning: (message) => showToast(message, "warning"),
    });
    show({ kind: "working", message: "Preparing" });
    try {
      const result = await run(client);
      close();
      showToast(success);
      onDone?.(result);
    } catch (error) {
      if (error instanceof InputError && error.code === "CANCELLED") close();
      else show({ kind: "failed", error });
    }
    refreshPages();
  };
}

export function ActionDialog() {
  if (shown.value === undefined) return null;
  const { title, step } = shown.value;
  const dismiss = (): void => {
    if (step.kind === "review") step.answer(false);
    if (step.kind === "failed") close();
  };
  return (
    <Dialog class="action-dialog" title={title} onClose={dismiss}>
      {step.kind === "working" && (
        <p class="row" role="status">
          <Spinner /> {step.message}
        </p>
      )}
      {step.kind === "review" && (
        <>
          <p>{step.summary.title}</p>
          <Details items={step.summary.lines.map((it) => [it.label, it.value])} />
          {step.summary.notes?.map((note) => (
            <p class="muted small">{note}</p>
          ))}
        </>
      )}
      {step.kind === "failed" && <ErrorNotice error={step.error} />}
      <div class="dialog-actions">
        {step.kind !== "working" && (
          <Button onClick={dismiss}>{step.kind === "review" ? "Cancel" : "Close"}</Button>
        )}
        {step.kind === "review" && (
          <Button variant="primary" onClick={() => step.answer(true)}>
            Sign
          </Button>
        )}
      </div>
    </Dialog>
  );
}
