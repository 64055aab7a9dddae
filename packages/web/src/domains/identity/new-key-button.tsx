import { encryptKeyFile, type KeyFile, newKey } from "@touchmark/client/keys";
import type { AnyTask, TaskClient, TaskResult } from "@touchmark/tasks";
import { useState } from "preact/hooks";
import { TaskForm } from "../../tasks/task-controls.tsx";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { download } from "../../ui/download.ts";
import { Form } from "../../ui/forms/form.tsx";
import { useBackupFields } from "./backup-fields.tsx";
import { checkedPassphrase, NewPassphraseFields } from "./key-parts.tsx";

interface NewKeyButtonProps {
  /** Its field `signer` takes the new key. */
  readonly task: AnyTask;
  readonly fileName: string;
  readonly note?: string;
  /** Stores the key in this browser, before the task starts. */
  readonly keep?: (client: TaskClient, file: KeyFile) => Promise<void>;
  readonly onDone?: (report: TaskResult) => void;
  readonly children: string;
}

type StepProps = NewKeyButtonProps & { readonly onLeave: () => void };

function CreateKeyFile({ fileName, note = "This browser keeps no copy.", onLeave }: StepProps) {
  const [passphrase, setPassphrase] = useState({ text: "", repeated: "" });
  const save = async () => {
    const file = await encryptKeyFile(newKey(), checkedPassphrase(passphrase));
    download(fileName, `${JSON.stringify(file, undefined, 2)}\n`);
    onLeave();
  };
  return (
    <Form
      submitLabel="Download a new key"
      busyLabel="Working…"
      cancelLabel="I already have the file"
      onCancel={onLeave}
      onSubmit={save}
    >
      <p class="muted">The new key is saved as an encrypted file. {note}</p>
      <NewPassphraseFields value={passphrase} onChange={setPassphrase} />
    </Form>
  );
}

/** Reading the key from its file proves that it is stored before anything names it. A retry uses the same file. */
function UseKeyFile({ task, keep, onDone, onLeave }: StepProps) {
  const { fields, unlock } = useBackupFields();
  const provide = async (client: TaskClient) => {
    const { file, unlocked } = await unlock();
    await keep?.(client, file);
    return { signer: unlocked };
  };
  const finish = (report: TaskResult): void => {
    onLeave();
    onDone?.(report);
  };
  return (
    <TaskForm task={task} provide={provide} onDone={finish} onCancel={onLeave}>
      <p class="muted">Choose the file of the new key, and enter its passphrase.</p>
      {fields}
    </TaskForm>
  );
}

/** Runs a task that registers a new key, once the user has its file. */
export function NewKeyButton(props: NewKeyButtonProps) {
  const { task, children } = props;
  const [step, setStep] = useState<"create" | "use">();
  const close = () => setStep(undefined);
  return (
    <>
      <Button onClick={() => setStep("create")}>{children}</Button>
      {step && (
        <Dialog title={task.title} onClose={close}>
          {step === "create" ? (
            <CreateKeyFile {...props} onLeave={() => setStep("use")} />
          ) : (
            <UseKeyFile {...props} onLeave={close} />
          )}
        </Dialog>
      )}
    </>
  );
}
