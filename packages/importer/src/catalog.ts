/** Every task of Touchmark: those of `@touchmark/tasks`, and the imports. Programs find their tasks here. */
import { DOMAINS as TASK_DOMAINS, taskCatalog } from "@touchmark/tasks/internal/domains";
import { importsDomain } from "./domain.ts";

export { loadTasks } from "@touchmark/tasks/internal/domains";

// Lists of tasks, routes and scopes follow this order, in which the imports come after the parts.
const { identity, payments, files, governance, certification, designs, parts, ...laterDomains } =
  TASK_DOMAINS;

export const DOMAINS = {
  identity,
  payments,
  files,
  governance,
  certification,
  designs,
  parts,
  imports: importsDomain,
  ...laterDomains,
};

export type DomainName = keyof typeof DOMAINS;

export const { domainsOf, findTask, loadAllTasks, tasksOfOperation, withTaskNames } = taskCatalog(
  Object.values(DOMAINS),
);
