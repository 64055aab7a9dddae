import { InputError } from "@touchmark/client";
import { blobSource } from "@touchmark/client/files";
import { idToText } from "@touchmark/core";
import type { WorkflowClient } from "@touchmark/tasks";
import { storeFile } from "@touchmark/tasks/files";
import { Upload } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { ActionPrompt } from "../account/action-controls.tsx";
import { FileField } from "../ui/forms/fields.tsx";

export function StorePrompt() {
  const { route } = useLocation();
  const [file, setFile] = useState<File | undefined>(undefined);
  const store = (client: WorkflowClient) => {
    if (file === undefined) throw new InputError("no file is selected", "Choose a file.");
    return storeFile(client, { source: blobSource(file), name: file.name });
  };
  return (
    <ActionPrompt
      variant="primary"
      icon={Upload}
      buttonLabel="Store a file"
      title="Store a file"
      success="You stored the file."
      run={store}
      onDone={({ id }) => route(`/files/${idToText("file", id)}`)}
    >
      <FileField
        label="File"
        required
        hint="This browser encrypts the file. Only you can read it until you grant access. Its name is not stored."
        onChange={([chosen]) => setFile(chosen)}
      />
    </ActionPrompt>
  );
}
