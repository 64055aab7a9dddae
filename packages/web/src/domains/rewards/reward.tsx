import { idToText } from "@touchmark/core";
import { rewardClaims, rewards } from "@touchmark/state/rewards";
import { tasksIn } from "@touchmark/tasks/internal";
import * as tasks from "@touchmark/tasks/internal/rewards";
import type { Describe } from "../../declarations/record-view.ts";
import { recordView } from "../../reads/read-view.tsx";
import { webColumns } from "../../reads/values.tsx";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { PagedTable } from "../../ui/tables/paged.tsx";
import { actionsColumn } from "../../ui/tables/table.tsx";

const TASKS = tasksIn(tasks);

const DECISION = actionsColumn(({ id, record }: tasks.DescribedClaim) => (
  <RecordTasks
    small
    tasks={TASKS}
    entity={rewardClaims}
    id={id}
    record={record}
    primary={[tasks.acceptRewardClaims]}
  />
));

export const describe: Describe<"rwrd"> = async (client, id) => {
  const page = await tasks.showReward(client, { reward: id });
  const { record, claims } = page;
  const activity = record.rates.map((it) => ({
    value: it.activity,
    label: tasks.REWARD_ACTIVITY_NAMES[it.activity],
  }));
  const actions = (
    <RecordTasks
      tasks={TASKS}
      entity={rewards}
      id={id}
      record={record}
      primary={[tasks.claimRewards]}
      choices={{ activity }}
    />
  );
  return recordView(tasks.showReward, page, {
    claims: (
      <Card title="Claims" actions={actions}>
        <PagedTable
          label="Claims"
          columns={[...webColumns(tasks.CLAIM_COLUMNS, claims), DECISION]}
          rows={claims}
          keyOf={(it) => idToText("rwcl", it.id)}
          empty="No claims to show."
        />
      </Card>
    ),
  });
};
