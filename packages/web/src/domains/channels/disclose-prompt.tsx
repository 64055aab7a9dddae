import { idToText } from "@touchmark/core";
import { disclose } from "@touchmark/tasks/channels";
import { Megaphone } from "lucide-preact";
import { addressOn } from "../../network/address.ts";
import { currentChain, mainChain } from "../../network/chains.ts";
import { TaskButton } from "../../tasks/task-controls.tsx";

/** Publishes a channel's unit, lot or certificate on the main chain. It renders nothing for another id. */
export function DisclosePrompt({ id }: { readonly id: string }) {
  const main = mainChain();
  const channel = currentChain().channel?.id;
  if (main === undefined || channel === undefined || !/^(unit|lot|cert)1/.test(id)) return null;
  return (
    <TaskButton
      task={disclose}
      icon={Megaphone}
      fixed={{
        channel: idToText("chan", channel),
        subject: id,
        ...(!id.startsWith("unit1") && { include: [] }),
      }}
      note={
        <p>Anyone can then verify it on the main chain. The next step lists everything that is revealed.</p>
      }
      onDone={({ fields }) => location.assign(addressOn(main, `/p/${fields?.["disclosure"]}`))}
    />
  );
}
