import { equalBytes, idToText, toId } from "@touchmark/core";
import type { ArbitrationCase } from "@touchmark/state";
import { describeDraw, readDraw, rejectArbiter } from "@touchmark/tasks/governance";
import { useClient, useMe } from "../account/account.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { TaskButton } from "../tasks/task-controls.tsx";

const CASE_ID_KINDS = { contest: "vers", challenge: "freq", core: "core", warranty: "wclm" } as const;

/** The draw of a case's arbiter, while it lasts. The other side can reject the candidate here. */
export function ArbiterDraw({ of }: { readonly of: ArbitrationCase }) {
  const [client, me] = [useClient(), useMe()];
  const read = async () => {
    const draw = await readDraw(client, of);
    return draw && { ...draw, text: await describeDraw(client, draw) };
  };
  const draw = valueOfLoad(useLoad(read, [client], { live: true }));
  if (draw === undefined) return null;
  const kind = CASE_ID_KINDS[of.kind];
  const isRespondent = me !== undefined && equalBytes(me.id, draw.respondent);
  return (
    <div class="row">
      <span>{draw.text}</span>
      {isRespondent && draw.candidate !== undefined && !draw.isRejected && (
        <TaskButton small task={rejectArbiter} fixed={{ case: idToText(kind, toId(kind, of.id)) }} />
      )}
    </div>
  );
}
