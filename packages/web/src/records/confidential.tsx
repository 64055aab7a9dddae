import { InputError } from "@touchmark/client";
import type { Id } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { type ConfidentialValues, readConfidential } from "@touchmark/tasks/files";
import { useState } from "preact/hooks";
import { ActionButton } from "../account/action-button.tsx";
import { Details } from "../ui/details.tsx";
import { capitalize } from "../ui/text.ts";

interface ConfidentialProps {
  readonly label: string;
  readonly find: (client: TaskClient) => Id<"file"> | Promise<Id<"file"> | undefined>;
  /** Shows only the value with this name. */
  readonly only?: string;
}

/** F-15: decrypting needs the participant's key, so it waits for a click. */
export function Confidential({ label, find, only }: ConfidentialProps) {
  const [values, setValues] = useState<ConfidentialValues>();
  const read = async (client: TaskClient) => {
    const file = await find(client);
    if (file === undefined) {
      throw new InputError("this content is not available to you", "Ask its author for it.");
    }
    return await client.run("file.read", file, (run) => readConfidential(client, file, run));
  };
  if (values !== undefined && only !== undefined) return <bdi>{values[only]}</bdi>;
  if (values !== undefined) {
    return (
      <Details
        items={Object.entries(values).map(([name, it]) => [capitalize(name), it !== "" && <bdi>{it}</bdi>])}
      />
    );
  }
  return (
    <ActionButton
      small
      title={label}
      success="The content matches the digest on the ledger."
      run={read}
      onDone={setValues}
    >
      {label}
    </ActionButton>
  );
}
