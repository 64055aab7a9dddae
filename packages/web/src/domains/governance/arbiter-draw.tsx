import { idToText, toId } from "@touchmark/core";
import type { ArbitrationCase } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { describeDraw, readDraw, rejectArbiter } from "@touchmark/tasks/internal/governance";
import { useMe } from "../../account/account.ts";
import { useLiveRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { isMe } from "../../records/own-records.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";

const CASE_ID_KINDS = { contest: "vers", challenge: "freq", core: "core", warranty: "wclm" } as const;

/** The draw of a case's arbiter, while it lasts. The other side can reject the candidate here. */
export function ArbiterDraw({ of }: { readonly of: ArbitrationCase }) {
  const me = useMe();
  const read = async (client: TaskClient) => {
    const draw = await readDraw(client, of);
    return draw && { ...draw, text: await describeDraw(client, draw) };
  };
  const draw = valueOfLoad(useLiveRead(read));
  if (draw === undefined) return null;

  const kind = CASE_ID_KINDS[of.kind];
  const isRespondent = isMe(me, draw.respondent);
  return (
    <div class="row">
      <span>{draw.text}</span>
      {isRespondent && draw.candidate !== undefined && !draw.isRejected && (
        <TaskButton small task={rejectArbiter} fixed={{ case: idToText(kind, toId(kind, of.id)) }} />
      )}
    </div>
  );
}
