import { encryptKeyFile, newKey } from "@touchmark/client/keys";
import type { AnyTask } from "@touchmark/tasks";
import { useState } from "preact/hooks";
import { TaskForm } from "../tasks/task-controls.tsx";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { download } from "../ui/download.ts";
import { Form } from "../ui/forms/form.tsx";
import { useBackupFields } from "./backup-fields.tsx";
import { checkedPassphrase, NewPassphraseFields } from "./key-parts.tsx";

function CreateKeyFile({ fileName, onDone }: { readonly fileName: string; readonly onDone: () => void }) {
  const [passphrase, setPassphrase] = useState({ text: "", repeated: "" });
  const save = async () => {
    const file = await encryptKeyFile(newKey(), checkedPassphrase(passphrase));
    download(fileName, `${JSON.stringify(file, undefined, 2)}\n`);
    onDone();
  };
  return (
    <Form
      submitLabel="Download a new key"
      busyLabel="Working…"
      cancelLabel="I already have the file"
      onCancel={onDone}
      onSubmit={save}
    >
      <p class="muted">The new key is saved as an encrypted file. This browser keeps no copy.</p>
      <NewPassphraseFields value={passphrase} onChange={setPassphrase} />
    </Form>
  );
}

/** Reading the key from its file proves that it is stored before anything names it. A retry uses the same file. */
function UseKeyFile({ task, onClose }: { readonly task: AnyTask; readonly onClose: () => void }) {
  const { fields, unlock } = useBackupFields();
  const provide = async () => ({ signer: (await unlock()).unlocked });
  return (
    <TaskForm task={task} provide={provide} onDone={onClose} onCancel={onClose}>
      <p class="muted">Choose the file of the new key, and enter its passphrase.</p>
      {fields}
    </TaskForm>
  );
}

interface NewKeyButtonProps {
  /** Its field `signer` takes the new key. */
  readonly task: AnyTask;
  readonly fileName: string;
  readonly children: string;
}

/** Runs a task that registers a key which is used outside this browser. */
export function NewKeyButton({ task, fileName, children }: NewKeyButtonProps) {
  const [step, setStep] = useState<"create" | "use">();
  const close = () => setStep(undefined);
  return (
    <>
      <Button onClick={() => setStep("create")}>{children}</Button>
      {step && (
        <Dialog title={task.title} onClose={close}>
          {step === "create" ? (
            <CreateKeyFile fileName={fileName} onDone={() => setStep("use")} />
          ) : (
            <UseKeyFile task={task} onClose={close} />
          )}
        </Dialog>
      )}
    </>
  );
}
