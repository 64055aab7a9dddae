/** The few tasks that a user is shown without asking. The others are on their records' pages, and in the search. */
import type { AnyTask } from "../runtime/task-runner.ts";
import { isTaskFor } from "./audience.ts";

export const TASKS_SHOWN_MAX = 25;

interface TaskGroup<T> extends Pick<AnyTask, "audience"> {
  readonly title: string;
  readonly tasks: readonly T[];
}

const FACTORY = ["maker", "supplier"] as const;

/** The steps of a factory's day, in order. Each starts with its most common task. */
export const DAILY_TASKS: readonly TaskGroup<string>[] = [
  { title: "Import", audience: FACTORY, tasks: ["import.parts", "import.bills", "import.stock"] },
  { title: "Buy", audience: FACTORY, tasks: ["purchase.create"] },
  { title: "Receive", audience: FACTORY, tasks: ["shipment.receive", "shipment.return"] },
  { title: "Make", audience: FACTORY, tasks: ["production.batch.create", "production.batch.inspect"] },
  { title: "Despatch", audience: FACTORY, tasks: ["shipment.despatch"] },
  {
    title: "Correct",
    audience: FACTORY,
    tasks: [
      "production.lot.count",
      "production.lot.write-off",
      "production.batch.amend",
      "production.batch.reverse",
      "shipment.correct-receipt",
      "shipment.reverse",
    ],
  },
  { title: "Recall", audience: FACTORY, tasks: ["service.recall.affected", "service.recall.quarantine"] },
];

/** A user with many roles sees only the first of these, so the tasks that anyone can run come last. */
export const COMMON_TASKS: readonly TaskGroup<string>[] = [
  ...DAILY_TASKS,
  { title: "Parts and partners", audience: FACTORY, tasks: ["part.create", "purchase.partner.set"] },
  { title: "Designs", tasks: ["design.create", "design.licence.grant"], audience: ["designer"] },
  {
    title: "Certification",
    audience: ["standards", "certifier", "auditor"],
    tasks: [
      "certification.certificate.create",
      "certification.programme.certify",
      "certification.audit.create",
      "certification.standard.create",
      "certification.accreditation.create",
    ],
  },
  {
    title: "Members",
    tasks: ["participant.application.approve", "participant.grant-role", "participant.suspend"],
  },
  { title: "Currency", tasks: ["pay.currency.mint", "pay.currency.honour", "pay.currency.attest"] },
  { title: "Seals", tasks: ["unit.seal.create", "unit.ntag.register"] },
  { title: "Deliveries", tasks: ["order.deliver"] },
  {
    title: "Disputes",
    tasks: [
      "dispute.rule.order",
      "dispute.rule.warranty",
      "dispute.rule.design",
      "dispute.rule.file",
      "dispute.rule.seal",
    ],
  },
  { title: "Governance", audience: ["operator"], tasks: ["governance.proposal.vote"] },
  {
    title: "Money",
    tasks: ["finance.advance.accept", "finance.invoice.pay", "purchase.credit.create", "pay.transfer"],
  },
  {
    title: "Staff",
    tasks: ["participant.approval.approve", "participant.staff.invite", "participant.staff.appoint"],
  },
  { title: "Orders", tasks: ["order.buy", "service.warranty.create"] },
];

/** The groups with the `offered` tasks of a user who has these traits, up to the limit. */
export function groupTasks(
  groups: readonly TaskGroup<string>[],
  offered: readonly AnyTask[],
  traits: readonly string[],
): readonly TaskGroup<AnyTask>[] {
  const shown = groups
    .filter((it) => it.audience === undefined || isTaskFor(it, traits))
    .flatMap(({ title, tasks }) =>
      tasks.flatMap((name) => offered.filter((it) => it.name === name).map((task) => ({ title, task }))),
    )
    .slice(0, TASKS_SHOWN_MAX);
  return [...Map.groupBy(shown, (it) => it.title)].map(([title, all]) => ({
    title,
    tasks: all.map((it) => it.task),
  }));
}
