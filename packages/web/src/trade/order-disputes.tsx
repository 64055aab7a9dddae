/** the buyer's dispute and the arbiter's ruling. */

import { idToText } from "@touchmark/core";
import { disputeOrder, ruleOnOrder } from "@touchmark/tasks/trade";
import { useState } from "preact/hooks";
import { ActionPrompt } from "../account/action-controls.tsx";
import { RadioGroup } from "../ui/forms/fields.tsx";
import { useForm } from "../ui/forms/use-form.ts";
import type { OrderView } from "./order-view.ts";
import { PAY_IN_FULL_FORM, rulingOf, SettlementFields } from "./settlement-fields.tsx";
import { EMPTY_STATEMENT, StatementFields, statementOf } from "./statement-fields.tsx";

export function DisputePrompt({ view }: { readonly view: OrderView }) {
  const [statement, bind] = useForm(EMPTY_STATEMENT);
  return (
    <ActionPrompt
      buttonLabel="Open a dispute"
      title="Open a dispute"
      success="You opened a dispute."
      run={async (client) => disputeOrder(client, await statementOf(view.id, statement))}
    >
      <p class="muted small">An arbiter decides who receives the money. Until then, it stays in escrow.</p>
      <StatementFields label="What is wrong?" bind={bind} />
    </ActionPrompt>
  );
}

const WINNERS = [
  { value: "maker", label: "For the maker", hint: "The buyer pays the arbiter's fee." },
  { value: "buyer", label: "For the buyer", hint: "The maker pays the arbiter's fee." },
  { value: "neither", label: "For neither", hint: "They share the arbiter's fee." },
] as const;

type Winner = (typeof WINNERS)[number]["value"];

export function RulingPrompt({ view }: { readonly view: OrderView }) {
  const [winner, setWinner] = useState<Winner>("neither");
  const [settlement, bindSettlement] = useForm(PAY_IN_FULL_FORM);
  const [statement, bindStatement] = useForm(EMPTY_STATEMENT);
  const choose = (chosen: Winner): void => {
    setWinner(chosen);
    bindSettlement("voided").onChange(
      chosen === "buyer" ? view.units.map((it) => idToText("unit", it.id)) : [],
    );
  };
  return (
    <ActionPrompt
      variant="primary"
      buttonLabel="Rule on the dispute"
      title="Rule on the dispute"
      success="Your ruling is recorded."
      run={async (client) =>
        ruleOnOrder(client, {
          ...(await statementOf(view.id, statement)),
          winner: winner === "neither" ? undefined : winner,
          ruling: rulingOf(view, settlement),
        })
      }
    >
      <RadioGroup label="Decision" options={WINNERS} value={winner} onChange={choose} />
      <SettlementFields view={view} bind={bindSettlement} />
      <StatementFields label="Reasons" bind={bindStatement} />
    </ActionPrompt>
  );
}
