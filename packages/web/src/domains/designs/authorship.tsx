/** A version's open contest, and the consent of a payee to be shown as its author. */

import { equalBytes, type Id } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import type { AnyTask, TaskClient } from "@touchmark/tasks";
import { appealContest, confirmAuthorship, describeContest } from "@touchmark/tasks/internal/designs";
import { useMe } from "../../account/account.ts";
import { useRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { Notice } from "../../ui/notice.tsx";
import { ArbiterDraw } from "../governance/arbiter-draw.tsx";
import type { DesignView } from "./design-view.ts";

export function Authorship({
  id,
  idText,
  page: { version, contest },
  onDone,
}: DesignView & { readonly onDone: () => void }) {
  const me = useMe();
  const isAmong = (ids: readonly Id<"acct">[]) => me !== undefined && ids.some((it) => equalBytes(it, me.id));
  const describe = async (client: TaskClient) => contest && (await describeContest(client, contest));
  const state = valueOfLoad(useRead(describe, [idText, contest?.until]));
  const button = (task: AnyTask) => (
    <div class="row">
      <RecordTasks small tasks={[task]} entity={designVersions} id={id} record={version} onDone={onDone} />
    </div>
  );
  return (
    <>
      {version.status === "CONTESTED" && (
        <Notice tone="warning" title="Another participant claims to be the author">
          {state !== undefined && `Contested ${state}. `}Royalties are held until the contest ends.
          {contest !== undefined && <ArbiterDraw key={idText} of={{ kind: "contest", id }} />}
          {button(appealContest)}
        </Notice>
      )}
      {isAmong(version.unconfirmedAuthors) && (
        <Notice title="The publisher named you as an author">
          You are shown as an author only if you agree.
          {button(confirmAuthorship)}
        </Notice>
      )}
    </>
  );
}
