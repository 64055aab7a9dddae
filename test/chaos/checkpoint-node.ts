/** The node for plans that cut the power during a checkpoint. A run is too short to reach an ordinary one. */
import { writeSync } from "node:fs";
import { Replica } from "@touchmark/consensus";
import { runNodeMain } from "@touchmark/operator";
import { CUT_ANNOUNCEMENTS } from "./plan.ts";

const CHECKPOINT_INTERVAL = 10;

class AnnouncingReplica extends Replica {
  override step(input: Parameters<Replica["step"]>[0]) {
    const effects = super.step(input);
    if (effects.some((it) => it.kind === "deliver" && it.block.isCheckpoint))
      writeSync(process.stdout.fd, `${CUT_ANNOUNCEMENTS.checkpoint}\n`);
    return effects;
  }
}

await runNodeMain({
  params: { snapshotEvery: CHECKPOINT_INTERVAL },
  createReplica: (config) => new AnnouncingReplica(config),
});
