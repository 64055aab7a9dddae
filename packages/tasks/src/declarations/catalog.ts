/** Finds the tasks of a list of domains, and loads them on demand. */
import type { Domain } from "../runtime/domain.ts";
import type { AnyTask } from "../runtime/task-runner.ts";
import { tasksIn } from "./task.ts";

export async function loadTasks(domain: Domain): Promise<readonly AnyTask[]> {
  return tasksIn(await domain.load());
}

export function taskCatalog(domains: readonly Domain[]) {
  /** The domains that have tasks whose names start with this word. */
  function domainsOf(prefix: string): readonly Domain[] {
    return domains.filter((it) => it.prefixes.includes(prefix));
  }

  async function loadAllTasks(): Promise<readonly AnyTask[]> {
    return (await Promise.all(domains.map(loadTasks))).flat();
  }

  /** Loads the task with this name, if there is one. A command that only reads is not a task. */
  async function findTask(name: string): Promise<AnyTask | undefined> {
    const tasks = await Promise.all(domainsOf(name.split(".")[0] ?? "").map(loadTasks));
    return tasks.flat().find((it) => it.name === name);
  }

  /** The tasks whose main operation this is. Those that do the least besides it come first. */
  async function tasksOfOperation(operation: string): Promise<readonly AnyTask[]> {
    return (await loadAllTasks())
      .filter((it) => it.operations[0] === operation)
      .sort((a, b) => a.operations.length - b.operations.length);
  }

  /** The ledger's advice names operations in backticks. This replaces each with an interface's name for its task. */
  async function withTaskNames(text: string, nameOf: (task: AnyTask) => string): Promise<string> {
    let named = text;
    for (const [quoted, operation = ""] of text.matchAll(/`([a-z]+\.[a-zA-Z]+)`/g)) {
      const [task] = await tasksOfOperation(operation);
      if (task !== undefined) named = named.replace(quoted, nameOf(task));
    }
    return named;
  }

  return { domainsOf, loadAllTasks, findTask, tasksOfOperation, withTaskNames };
}
