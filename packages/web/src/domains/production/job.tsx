import { ignoreDenial } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { jobs } from "@touchmark/state";
import type { Describe } from "../../declarations/record-view.ts";
import { DesignLink, ParticipantLink } from "../../records/links.tsx";
import { NamedLink } from "../../records/record-link.tsx";
import { formatCount } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";
import { JobBadge, JobMachine } from "../units/labels.tsx";

export const describe: Describe<"job"> = async (client, id) => {
  const job = await client.get(jobs, id).catch(ignoreDenial);
  if (job === undefined) return undefined;
  return {
    status: <JobBadge status={job.status} />,
    hasTrace: true,
    facts: [
      ["Part or design", <DesignLink version={job.version} />],
      ["Maker", <ParticipantLink id={job.maker} />],
      ["Order", job.order && <NamedLink id={idToText("ordr", job.order)} />],
      ["Machine", <JobMachine job={job} />],
      ["Made", `${formatCount(job.made)} of ${formatCount(job.quantity)}`],
      ["Scrapped", job.scrapped > 0 && formatCount(job.scrapped)],
      ["Inspections", `${job.passed} passed, ${job.failed} failed`],
      ["Due", <Time value={job.dueBy} />],
    ],
  };
};
