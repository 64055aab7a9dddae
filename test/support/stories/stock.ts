import type { Story } from "./story.ts";

/** Mia makes units for her stock. */
export async function make(story: Story, title: string, quantity: number): Promise<void> {
  await story.run(
    `production job start "${title}" --stock --quantity ${quantity} --machine mia-printer --as mia`,
  );
  await story.run(`production job finish "${title}" --as mia`);
}
