import { InputError } from "@touchmark/client";
import { DISCLOSURE_EXTRAS, type DisclosureExtra } from "@touchmark/client/light";
import { entityOfId } from "@touchmark/client/text";
import { idToText, toId } from "@touchmark/core";
import type { DisclosureSubject } from "@touchmark/state";
import type { WorkflowClient } from "@touchmark/tasks";
import { disclose } from "@touchmark/tasks/channels";
import { Megaphone } from "lucide-preact";
import { useState } from "preact/hooks";
import { useConnection } from "../account/account.ts";
import type { ClientOn } from "../account/action.tsx";
import { ActionPrompt } from "../account/action-controls.tsx";
import { addressOn } from "../network/address.ts";
import { isInChannel, mainChain } from "../network/chains.ts";
import { Checkbox, TextField } from "../ui/forms/fields.tsx";
import { connectionOn } from "./connections.ts";

const EXTRA_LABELS: Readonly<Record<DisclosureExtra, string>> = {
  inspections: "Include its inspections",
  materials: "Include its material lots",
  units: "Include the other units that it refers to",
};

function subjectOf(text: string): DisclosureSubject | undefined {
  const parsed = entityOfId(text);
  if (parsed?.kind === "unit") return { kind: "unit", id: toId("unit", parsed.id) };
  if (parsed?.kind === "lot") return { kind: "lot", id: toId("lot", parsed.id) };
  return parsed?.kind === "cert" ? { kind: "certificate", id: toId("cert", parsed.id) } : undefined;
}

/** Publishes a channel's unit, lot or certificate on the main chain. It renders nothing for another id. */
export function DisclosePrompt({ id }: { readonly id: string }) {
  const own = useConnection();
  const [title, setTitle] = useState("");
  const [include, setInclude] = useState<readonly DisclosureExtra[]>([]);
  const [main, subject] = [mainChain(), subjectOf(id)];
  if (!isInChannel() || main === undefined || subject === undefined) return null;
  const run = async (channel: WorkflowClient, clientOn: ClientOn) => {
    const connection = await connectionOn(main, own);
    if (connection === undefined)
      throw new InputError("your key is not registered on the main chain", "Ask a member to disclose it.");
    const request = { subject, include, title: title.trim() || undefined };
    return await disclose({ main: clientOn(connection), channel }, request);
  };
  return (
    <ActionPrompt
      icon={Megaphone}
      buttonLabel="Disclose"
      title={`Disclose this ${subject.kind}`}
      success="The disclosure is published."
      run={run}
      onDone={(it) => location.assign(addressOn(main, `/p/${idToText("dscl", it.id)}`))}
    >
      <p>Anyone can then verify it on the main chain. The next step lists everything that is revealed.</p>
      <TextField
        label="Title"
        hint="Optional. Readers see it as unverified."
        value={title}
        onChange={setTitle}
      />
      {subject.kind === "unit" &&
        DISCLOSURE_EXTRAS.map((extra) => (
          <Checkbox
            label={EXTRA_LABELS[extra]}
            value={include.includes(extra)}
            onChange={(isOn) => setInclude(isOn ? [...include, extra] : include.filter((it) => it !== extra))}
          />
        ))}
    </ActionPrompt>
  );
}
