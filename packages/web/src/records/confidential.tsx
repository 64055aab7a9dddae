import type { Id } from "@touchmark/core";
import { type ConfidentialValues, readConfidential } from "@touchmark/tasks/files";
import { useState } from "preact/hooks";
import { ActionButton } from "../account/action-button.tsx";
import { Details } from "../ui/details.tsx";
import { capitalize } from "../ui/text.ts";

/** F-15: decrypting needs the participant's key, so it waits for a click. */
export function Confidential({ file, label }: { readonly file: Id<"file">; readonly label: string }) {
  const [values, setValues] = useState<ConfidentialValues>();
  if (values !== undefined)
    return <Details items={Object.entries(values).map(([name, it]) => [capitalize(name), it !== "" && <bdi>{it}</bdi>])} />;
  return (
    <ActionButton
      small
      title={label}
      success="The content matches the digest on the ledger."
      run={(client) => client.run("file.read", file, (run) => readConfidential(client, file, run))}
      onDone={setValues}
    >
      {label}
    </ActionButton>
  );
}
