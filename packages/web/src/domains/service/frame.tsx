/** The tabs and the parts that the pages for claims, core deposits and licences share. */

import { type Id, idToText } from "@touchmark/core";
import type { CoreDeposit, WarrantyClaim } from "@touchmark/state";
import { type TaskClient, tasksIn } from "@touchmark/tasks/internal";
import type { AnyRead } from "@touchmark/tasks/internal/reads";
import * as service from "@touchmark/tasks/service";
import type { ComponentProps } from "preact";
import { useLiveRead } from "../../account/reads.tsx";
import { allDeclared } from "../../declarations/registry.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { recordView } from "../../reads/read-view.tsx";
import { UnitSerial } from "../../records/links.tsx";
import { PassportAnchor } from "../../records/passport-link.tsx";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Details } from "../../ui/details.tsx";
import { Loaded } from "../../ui/states.tsx";
import { ArbiterDraw } from "../governance/arbiter-draw.tsx";

export const laterLifeTabs = () => allDeclared((it) => it.tabs?.["warranties"]);

export const SERVICE_TASKS = tasksIn(service);

interface CaseProps<K, V, Data> extends ComponentProps<typeof RecordTasks<K, V>> {
  readonly unit: Id<"unit">;
  readonly read: AnyRead<Data>;
  readonly load: (client: TaskClient) => Promise<Data>;
  readonly draw: ComponentProps<typeof ArbiterDraw>["of"];
}

/** A claim or a deposit in its list, with buttons while it is open. */
export function CaseCard<K, V extends WarrantyClaim | CoreDeposit, Data>(props: CaseProps<K, V, Data>) {
  const { unit, read, load, draw, ...tasks } = props;
  const view = useLiveRead(async (client) => recordView(read, await load(client), { unit: undefined }));
  const title = (
    <PassportAnchor of={idToText("unit", unit)}>
      <UnitSerial id={unit} />
    </PassportAnchor>
  );
  return (
    <li>
      <Card title={title} actions={valueOfLoad(view)?.status}>
        <Loaded load={view}>{(it) => <Details items={it.facts ?? []} />}</Loaded>
        {props.record.status === "DISPUTED" && <ArbiterDraw of={draw} />}
        {props.record.until !== undefined && (
          <div class="row">
            <RecordTasks small {...tasks} />
          </div>
        )}
      </Card>
    </li>
  );
}
