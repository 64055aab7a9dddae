import { ignoreDenial } from "@touchmark/client";
import { quantityText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { programmes, usedCapacity } from "@touchmark/state";
import { certifyProgramme, createAudit } from "@touchmark/tasks/certification";
import type { Describe } from "../../declarations/record-view.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { NamedLink } from "../../records/record-link.tsx";
import { Time } from "../../ui/time.tsx";

export const describe: Describe<"prog"> = async (client, id) => {
  const record = await client.require(programmes, id);
  const used = await client.get(usedCapacity, id).catch(ignoreDenial);
  return {
    primaryTasks: [certifyProgramme, createAudit],
    facts: [
      ["Producer", <ParticipantLink id={record.producer} />],
      ["Standard", <NamedLink id={idToText("stnd", record.standard)} />],
      ["Capacity", quantityText(record.capacity, record.unit)],
      ["Used", used && quantityText(used, record.unit)],
      ["Starts", <Time value={record.from} isDate />],
      ["Ends", <Time value={record.to} isDate />],
      ["Certifier", record.certifier && <ParticipantLink id={record.certifier} />],
      ["Application lapses", record.status === "APPLIED" && <Time value={record.lapsesAt} />],
    ],
  };
};
