import { equalBytes } from "@touchmark/core";
import type { ArbitrationCase } from "@touchmark/state";
import { describeDraw, readDraw, rejectArbiter } from "@touchmark/tasks/governance";
import { useClient, useMe } from "../account/account.ts";
import { ActionButton } from "../account/action-controls.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";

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
        <ActionButton
          small
          title="Reject the arbiter"
          success="You rejected the arbiter."
          run={(it) => rejectArbiter(it, of)}
        >
          Reject the arbiter
        </ActionButton>
      )}
    </div>
  );
}
