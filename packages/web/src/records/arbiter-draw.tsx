import { idToText } from "@touchmark/client";
import { type ArbitrationCase, equalBytes } from "@touchmark/client";
import { describeDraw, readDraw, rejectArbiter } from "@touchmark/tasks/governance";
import { useClient, useMe } from "../account/account.ts";
import { ActionButton } from "../account/action-controls.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";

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
  const isRespondent = me !== undefined && equalBytes(me.id, draw.respondent);
  return (
    <div class="row">
      <span>{draw.text}</span>
      {isRespondent && draw.candidate !== undefined && !draw.isRejected && (
        <TaskButton small task={rejectArbiter} fixed={{ case: idToText(CASE_ID_KINDS[of.kind], of.id) }} />
      )}
    </div>
  );
}
