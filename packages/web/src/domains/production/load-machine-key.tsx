import type { Machine } from "@touchmark/state";
import { useState } from "preact/hooks";
import { loadMachineKey } from "../../account/machine-keys.ts";
import { LocalPrompt } from "../../records/local-prompt.tsx";
import { FileField, TextField } from "../../ui/forms/fields.tsx";

interface LoadMachineKeyProps {
  readonly machine: Machine;
  readonly small: boolean | undefined;
}

export function LoadMachineKey({ machine, small }: LoadMachineKeyProps) {
  const [files, setFiles] = useState<readonly File[]>([]);
  const [passphrase, setPassphrase] = useState("");
  const load = async (): Promise<void> => {
    for (const file of files) await loadMachineKey(machine, file, passphrase);
    setPassphrase("");
  };
  return (
    <LocalPrompt
      small={small}
      buttonLabel={small ? "Load key" : "Load machine key"}
      title={`Load the key of ${machine.serial}`}
      submitLabel="Load"
      success="This browser can now sign for the machine."
      run={load}
    >
      <p>
        A machine signs the start and the steps of its jobs with its own key. Load the key to do that from
        this browser. It stays here, with an encrypted copy in your account. Anyone who uses this browser
        profile can sign with it.
      </p>
      <FileField label="Key file" accept=".json" required onChange={setFiles} />
      <TextField
        label="Passphrase"
        hint="Leave this empty if the file is not encrypted."
        type="password"
        value={passphrase}
        onChange={setPassphrase}
      />
    </LocalPrompt>
  );
}
