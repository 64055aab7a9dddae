/** A line of `touchmark inbox --json`. */
export interface InboxLine {
  readonly action: string;
  readonly record: string;
  readonly deadline: string;
  readonly otherwise: string;
}

/** A participant's inbox, as the CLI of a devnet or a story prints it. */
export async function inboxLines(
  cli: { run(line: string): Promise<string> },
  name: string,
): Promise<readonly InboxLine[]> {
  const lines = (await cli.run(`inbox --as ${name} --json`)).split("\n");
  // Other lines describe the list itself.
  return lines.filter((it) => it.startsWith('{"action"')).map((it) => JSON.parse(it));
}
