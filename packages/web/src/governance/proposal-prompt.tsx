import { idToText } from "@touchmark/core";
import { Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { ActionPrompt } from "../account/action-controls.tsx";
import { DurationField } from "../ui/forms/duration-field.tsx";
import { Select } from "../ui/forms/fields.tsx";
import { type Draft, emptyDraft, KIND_LABELS, type ProposalKind, proposeDraft } from "./proposal-draft.ts";
import { PROPOSAL_FIELDS } from "./proposal-fields.tsx";

function isKind(name: string): name is ProposalKind {
  return Object.hasOwn(KIND_LABELS, name);
}

export function ProposalPrompt() {
  const { route } = useLocation();
  const [draft, setDraft] = useState(emptyDraft("params.set"));
  const change = (fields: Partial<Draft>) => setDraft((before) => ({ ...before, ...fields }));
  const kinds = Object.keys(KIND_LABELS).filter(isKind);
  const Fields = PROPOSAL_FIELDS[draft.kind];
  return (
    <ActionPrompt
      variant="primary"
      icon={Plus}
      buttonLabel="New proposal"
      title="Open a proposal"
      success="You opened the proposal."
      run={(client) => proposeDraft(client, draft)}
      onDone={({ proposal }) => route(`/governance/${idToText("prop", proposal)}`)}
    >
      <Select
        label="Kind of proposal"
        hint="Opening a proposal counts as your vote in favour."
        options={kinds.map((value) => ({ value, label: KIND_LABELS[value] }))}
        value={draft.kind}
        onChange={(kind) => setDraft(emptyDraft(kind))}
      />
      <Fields key={draft.kind} draft={draft} change={change} />
      <DurationField
        label="Voting period"
        hint="Leave it empty for the longest period that the network allows."
        value={draft.votingPeriod}
        onChange={(votingPeriod) => change({ votingPeriod })}
      />
    </ActionPrompt>
  );
}
