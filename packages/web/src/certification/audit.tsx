import { idToText } from "@touchmark/core";
import { audits } from "@touchmark/state";
import { findReport } from "@touchmark/tasks/certification";
import type { Describe } from "../declarations/record-view.ts";
import { ParticipantLink } from "../records/links.tsx";
import { NamedLink } from "../records/record-link.tsx";
import { Time } from "../ui/time.tsx";

export const describe: Describe<"audt"> = async (client, id) => {
  const { programme, auditor, digest, at } = await client.require(audits, id);
  const report = await findReport(client, auditor, digest);
  return {
    facts: [
      ["Programme", <NamedLink id={idToText("prog", programme)} />],
      ["Auditor", <ParticipantLink id={auditor} />],
      ["Recorded", <Time value={at} />],
      ["Report", report && <a href={`/files/${idToText("file", report)}`}>Open the report</a>],
    ],
  };
};
