import { ignoreDenial } from "@touchmark/client";
import { partLabel } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import * as partTasks from "@touchmark/tasks/internal/parts";
import { Certify } from "../certification/certificate.tsx";
import type { Describe } from "../declarations/record-view.ts";
import { outputView, recordView } from "../reads/read-view.tsx";
import { Confidential } from "../records/confidential.tsx";

/** A version that is not a part has the page of a design. */
export const describe: Describe<"vers"> = async (client, id) => {
  if ((await client.require(designVersions, id)).part === undefined) return undefined;
  const [page, rows = []] = await Promise.all([
    partTasks.readPartPage(client, id),
    partTasks.describeBill(client, id).catch(ignoreDenial),
  ]);
  const { part, nameFile } = page;
  // A hidden name needs the participant's key, which only an action can unlock. Every record's page has warnings.
  const data = { ...page, names: undefined, warnings: [] };
  const lotsLink = (
    <a class="small" href={`/lists/lots?q=${encodeURIComponent(part.number)}`}>
      See the lots
    </a>
  );
  const view = recordView(partTasks.showPart, data, {
    stock: outputView(partTasks.showPart, data, "stock", lotsLink),
  });
  return {
    ...view,
    actions: <Certify kind="design" subject={idToText("vers", id)} />,
    facts: [
      [
        "Name",
        nameFile && <Confidential label="Show the name" find={() => nameFile} only={partLabel(part)} />,
      ],
      ...(view.facts ?? []),
    ],
    frequentTasks: [partTasks.setBill, partTasks.revisePart, partTasks.mapPart, partTasks.sharePart],
    main: (
      <>
        {view.main}
        {rows.length > 0 && outputView(partTasks.showBill, rows, "items")}
      </>
    ),
  };
};
