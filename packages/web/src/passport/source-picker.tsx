import { LightApi } from "@touchmark/client";
import { useState } from "preact/hooks";
import { Card } from "../ui/card.tsx";
import { FileField, TextField } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";

interface SourcePickerProps {
  readonly node: string;
  readonly onNode: (url: string) => void;
  readonly onFile: (file: File | undefined) => void;
}

/** Lets the reader of a static passport choose where the records come from. */
export function SourcePicker({ node, onNode, onFile }: SourcePickerProps) {
  const [text, setText] = useState(node);
  const [error, setError] = useState<string>();
  const submit = (): void => {
    try {
      onNode(new LightApi({ url: text.trim() }).url);
      setError(undefined);
    } catch {
      setError("Enter an address without a path, such as https://node.example.com.");
    }
  };
  return (
    <div class="screen-only">
      <Card title="Source of the records" description="This page verifies the records from any source.">
        <div class="columns">
          <Form submitLabel="Use this node" onSubmit={submit}>
            <TextField
              label="Node address"
              example="https://node.example.com"
              value={text}
              onChange={setText}
              error={error}
            />
          </Form>
          <ProofFileField onFile={onFile} />
        </div>
      </Card>
    </div>
  );
}

export function ProofFileField({ onFile }: Pick<SourcePickerProps, "onFile">) {
  return (
    <FileField
      label="Proof file"
      hint="A file from a passport, or from a member of a private channel."
      accept=".json,application/json"
      onChange={([file]) => onFile(file)}
    />
  );
}
