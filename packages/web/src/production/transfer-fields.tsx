import { DAY, Duration } from "@touchmark/core";
import { resolveParticipant, type WorkflowClient } from "@touchmark/tasks";
import type { TransferOffer } from "@touchmark/tasks/payments";
import { useState } from "preact/hooks";
import { ParticipantField } from "../records/participant-field.tsx";
import { usePriceField } from "../records/price-field.tsx";

const ACCEPT_WITHIN_DAYS = 7n;

/** The fields of an offer to transfer a lot or a unit, and the function that parses them. */
export function useTransferFields() {
  const [to, setTo] = useState("");
  const price = usePriceField("Price (optional)", "The recipient pays this on accepting.");
  const parse = async (client: WorkflowClient): Promise<TransferOffer> => {
    return {
      to: await resolveParticipant(client, to.trim()),
      price: await price.parse(client),
      expiresIn: Duration.of(ACCEPT_WITHIN_DAYS * DAY),
    };
  };
  const fields = (
    <>
      <ParticipantField
        label="Recipient"
        hint={`A participant's name or id. The recipient has ${ACCEPT_WITHIN_DAYS} days to accept.`}
        required
        value={to}
        onChange={setTo}
      />
      {price.field}
    </>
  );
  return { fields, parse };
}
