import { participantName, resolveParticipant } from "@touchmark/tasks/internal";
import type { Story } from "./story.ts";

/** Skips the draw for one of Ada's cases, and the period to reject it. Returns the name of the arbiter. */
export async function drawnArbiter(story: Story, id: string): Promise<string> {
  story.advance("2s");
  const { candidate = "" } = await story.json(`governance arbiter show ${id} --as ada`);
  story.advance("11s");
  const ada = await story.as("ada");
  return await participantName(ada, await resolveParticipant(ada, candidate));
}
