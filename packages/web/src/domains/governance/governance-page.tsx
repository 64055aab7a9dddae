import { isVoter } from "@touchmark/tasks/internal/governance";
import { useLocation } from "preact-iso";
import { useMe } from "../../account/account.ts";
import { useRead } from "../../account/reads.tsx";
import { RecordList } from "../../lists/record-list.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { Page } from "../../ui/page.tsx";
import { LoadingText } from "../../ui/states.tsx";
import { Tabs } from "../../ui/tabs.tsx";
import { Parameters } from "./parameters.tsx";
import { PROPOSALS } from "./proposal-list.tsx";
import { ProposalPrompt } from "./proposal-prompt.tsx";

export function GovernancePage() {
  const me = useMe();
  const showsParameters = useLocation().query["show"] === "parameters";
  const isOperator = useRead(async (client) => me !== undefined && (await isVoter(client)));
  const tabs = [
    { href: "/governance", label: "Proposals", isCurrent: !showsParameters },
    { href: "/governance?show=parameters", label: "Parameters", isCurrent: showsParameters },
  ];
  return (
    <Page
      title="Governance"
      description="The validators' operators propose changes and vote. Members can veto decisions about the community fund and the arbiters."
      actions={
        isOperator.status === "loading" ? <LoadingText /> : valueOfLoad(isOperator) && <ProposalPrompt />
      }
    >
      <Tabs label="Governance" tabs={tabs} />
      {showsParameters ? <Parameters /> : <RecordList list={PROPOSALS} />}
    </Page>
  );
}
