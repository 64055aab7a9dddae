/** Commands that work with the command line of every release. */

export const JOB_STEPS = ["production job start", "production job finish"];
export const ORDER_STEPS = [...JOB_STEPS, "order ship"];

export type CommandLine = (line: string) => Promise<string>;

/** Repeats a command that shows another party's terms, and accepts them. */
export function acceptingTerms(touchmark: CommandLine): CommandLine {
  return (line) =>
    touchmark(line).catch((error: unknown) => {
      const flag = /--accept-terms \w+/.exec(`${error}`)?.[0];
      if (flag === undefined) throw error;
      return touchmark(`${line} ${flag}`);
    });
}

export async function json(touchmark: CommandLine, line: string) {
  const lines = (await touchmark(`${line} --json`)).trim().split("\n");
  return JSON.parse(lines.at(-1) ?? "");
}

export async function freeMoney(touchmark: CommandLine, flags: string): Promise<number> {
  const balance = await json(touchmark, `pay balance ${flags}`);
  return balance.free;
}

export async function placeOrder(touchmark: CommandLine): Promise<string> {
  const { order } = await json(touchmark, "order create Cog --maker mia --price 10 --as cy");
  await touchmark(`order accept ${order} --as mia`);
  return order;
}
