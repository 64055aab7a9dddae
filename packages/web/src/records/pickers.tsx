import { entityOfId, shortIdText } from "@touchmark/client/text";
import type { Role } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { type PickerOption, participantOptions, partnerOptions } from "@touchmark/tasks/internal/forms";
import { useState } from "preact/hooks";
import { useRead } from "../account/reads.tsx";
import { Combobox } from "../ui/forms/combobox.tsx";
import type { ValueProps } from "../ui/forms/fields.tsx";
import { useAfterPause } from "../ui/use-after-pause.ts";
import { useRecordName } from "./record-link.tsx";

type Search = (client: TaskClient, text: string) => Promise<readonly PickerOption[]>;

/** Searches after a pause in the typing. It never returns the options of an earlier text. */
export function useOptions(search: Search, text: string | undefined) {
  const paused = useAfterPause(text);
  const load = useRead(
    async (client) => (paused === undefined ? [] : await search(client, paused)),
    [paused],
  );
  if (paused !== text || load.status === "loading") return { options: [], status: "Searching…" };
  if (load.status === "failed") return { options: [], status: "Records cannot be searched now." };
  return { options: load.value, status: undefined };
}

/** The value is that of the chosen option, or the typed name or id. Only proven texts describe an id. */
export function Picker({ search, ...props }: ValueProps<string> & { readonly search: Search }) {
  const [isOpen, setOpen] = useState(false);
  const [chosen, setChosen] = useState<PickerOption>();
  const { value } = props;
  const id = entityOfId(value) && value;
  const name = useRecordName(id ?? "");
  const current = chosen?.value === value ? chosen : undefined;
  const query = current ? "" : value;
  const { options, status } = useOptions(search, isOpen ? query : undefined);
  const isComplete = query === id || options.some((it) => it.value === query);
  const choose = (option: PickerOption): void => {
    setChosen(option);
    setOpen(false);
    props.onChange(option.value);
  };
  return (
    <Combobox
      {...props}
      value={name ?? (current && id ? shortIdText(id) : value)}
      hint={id ? [...(current?.facts ?? []), shortIdText(id)].join(" · ") : props.hint}
      example="Search"
      options={isOpen && !isComplete ? options : undefined}
      status={
        status ?? (options.length === 0 ? "No suggestions. You can enter an exact name or an id." : undefined)
      }
      onChoose={choose}
      onToggle={setOpen}
    />
  );
}

/** A participant's name or id. Pass the text to `resolveParticipant`. `withRole` limits the suggestions. */
export function ParticipantField({
  withRole,
  ...props
}: ValueProps<string> & { readonly withRole?: Role | undefined }) {
  return <Picker {...props} search={(client, text) => participantOptions(client, withRole, text)} />;
}

/** A member or a partner outside the network. */
export function PartnerField(props: ValueProps<string>) {
  return <Picker {...props} search={partnerOptions} />;
}
