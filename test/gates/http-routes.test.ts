/** Which tasks and filters the integration server has. The stories check the order of each task's steps. */
import { readFileSync } from "node:fs";
import { registry, roleCovers } from "@touchmark/state";
import { loadAllTasks } from "@touchmark/tasks/internal/domains";
import { expect, test } from "vitest";
import { LOCAL_REASONS } from "../../packages/integrations/src/tasks/local-tasks.ts";

const tasks = await loadAllTasks();

test("the guide names each task that has no route, with its reason", () => {
  const guide = readFileSync(new URL("../../docs/guide/integrations/http-api.md", import.meta.url), "utf8");
  const rows = Object.entries(LOCAL_REASONS).map(([reason, text]) => {
    const paths = tasks
      .filter((it) => it.localReason === reason)
      .map((it) => `\`${it.name.replaceAll(".", "/")}\``);
    return `| ${text} | ${paths.sort((a, b) => (a < b ? -1 : 1)).join(", ")} |`;
  });
  expect(guide.split("| Reason | Tasks |\n|---|---|\n")[1]?.split("\n\n")[0]?.split("\n")).toEqual(rows);
});

test("no task with a route needs a local value, or a chip or a key that the company lacks for its main operation", () => {
  const blocked = tasks.filter(({ localReason, input, operations: [main] }) => {
    if (localReason !== undefined) return false;
    const needsValue = Object.entries(input).some(
      ([name, { kind, options }]) =>
        kind.control.kind === "provided" &&
        name !== "destination" &&
        (options.isRequired || name.startsWith("chip")),
    );
    if (needsValue || main === undefined || roleCovers(["integration"], main)) return needsValue;
    const { by, carriesFileKey } = registry.operation(main);
    return carriesFileKey || by?.includes("key") === false;
  });
  expect(blocked.map((it) => it.name)).toEqual([]);
});
