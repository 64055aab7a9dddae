/** The cards beside the graph: who has the goods, the company's own stock, and the recall. */
import { roleCovers } from "@touchmark/state";
import {
  type ChainNode,
  customersOf,
  describeCustomerGoods,
  type SupplyChain,
} from "@touchmark/tasks/internal/production";
import {
  describeRecovery,
  type Impact,
  quarantineAffected,
  readRecallProgress,
  readRecovery,
  recallAffected,
} from "@touchmark/tasks/internal/recalls";
import { ShieldAlert, TriangleAlert } from "lucide-preact";
import { useWorkplace } from "../account/account.ts";
import { Read } from "../account/reads.tsx";
import { OverallProgress } from "../domains/recalls/recall-progress.tsx";
import { parseId } from "../records/ids.ts";
import { ParticipantLink } from "../records/links.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { lines } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { ShowMore } from "../ui/tables/paged.tsx";
import { countOf } from "../ui/text.ts";
import { KINDS, NodeLink, stockText, totalText, unaccountedText } from "./chain-labels.tsx";

const CUSTOMERS_SHOWN = 10;
const RECALLS_SHOWN = 3;
const LOTS_SHOWN = 3;

interface StepProps {
  readonly chain: SupplyChain;
  readonly impact: Impact;
  readonly fixed: Readonly<Record<"goods" | "limit" | "isSingleLot", string>>;
  readonly onDone: () => void;
}

function useCanSend(operation: string): boolean {
  const roles = useWorkplace()?.roles.filter((it) => it !== "auditor");
  return roles === undefined || roleCovers(roles, operation);
}

function countsText(nodes: readonly ChainNode[]): string {
  const byKind = Map.groupBy(nodes, (it) => it.kind);
  return Array.from(byKind, ([kind, all]) => countOf(all.length, kind, KINDS[kind].plural)).join(" and ");
}

export function Customers({ chain }: StepProps) {
  const customers = [...Map.groupBy(customersOf(chain), (it) => it.customer)];
  const count = countOf(customers.length, "customer");
  const partial = customers.length > 0 ? `At least ${count}` : "Customers may be missing";
  return (
    <Card
      title={chain.gaps.length > 0 ? partial : count}
      description={
        customers.length > 0 && "They got these goods, or products made from them, and have not returned:"
      }
    >
      <ShowMore items={customers} step={CUSTOMERS_SHOWN}>
        {([customer, goods]) => (
          <div class="row-between small">
            <NodeLink node={customer} />
            <bdi>{lines(goods.map(describeCustomerGoods))}</bdi>
          </div>
        )}
      </ShowMore>
    </Card>
  );
}

export function OwnStock({ chain, impact: { stock, unaccounted }, fixed, onDone }: StepProps) {
  const canSend = useCanSend("lot.quarantine");

  // A total of the stock that was found would hide the stock that was not.
  const isComplete = chain.gaps.length === 0;

  const having = (...statuses: string[]) => stock.filter((it) => statuses.includes(it.record?.status ?? ""));
  const open = having("OPEN");
  const held = having("QUARANTINED", "BLOCKED");
  const others = having("OFFERED", "MADE", "LIVE");

  const total = isComplete ? stockText(stock) : "The trace is incomplete, so more stock may be affected.";
  return (
    <Card title="Your stock" description={stock.length === 0 && isComplete ? "None was found." : total}>
      <ShowMore items={unaccounted} step={LOTS_SHOWN}>
        {(lot) => (
          <Notice key={lot.key} tone="warning" title={unaccountedText([lot])}>
            A receipt reported these goods of <NodeLink node={lot} /> as missing. They are not in your stock.
          </Notice>
        )}
      </ShowMore>
      {held.length > 0 && <p class="small">{stockText(held)} in quarantine.</p>}
      {others.length > 0 && (
        <p class="small">
          Set aside {countsText(others)} yourself. Units and offered lots cannot be put in quarantine.
        </p>
      )}
      {open.length > 0 && canSend && (
        <TaskButton icon={ShieldAlert} task={quarantineAffected} fixed={fixed} onDone={onDone}>
          Quarantine {countOf(open.length, "lot")}
        </TaskButton>
      )}
    </Card>
  );
}

function scopeText({ root, origins }: SupplyChain, sources: readonly ChainNode[]): string {
  if (sources.length === 0) {
    return "You have made nothing from these goods. Ask their producer to recall them.";
  }
  const subject = origins ? "the whole batch" : `this ${root.kind === "batch" ? "lot" : root.kind}`;
  if (sources.includes(root)) return `A recall covers ${subject} and everything made from it.`;
  const covered =
    "You can recall your products that contain these goods. The recall also reaches anything made from them.";
  return root.kind === "shipment" ? covered : `Only its producer can recall ${root.name} itself. ${covered}`;
}

function recallsOf({ record }: ChainNode) {
  return record?.warnings.filter((it) => it.kind === "recalled" || it.kind === "blocked") ?? [];
}

function Progress({ recall, chain }: { readonly recall: string; readonly chain: SupplyChain }) {
  const id = parseId("rcll", recall);
  return (
    <Read
      inline
      read={(client) => Promise.all([readRecovery(client, id), readRecallProgress(client, id)])}
      inputs={[chain]}
    >
      {([customers, progress]) => (
        <>
          <ShowMore items={customers} step={CUSTOMERS_SHOWN}>
            {({ customer, ...goods }) => (
              <p>
                {typeof customer === "object" ? <ParticipantLink id={customer} /> : <bdi>{customer}</bdi>},{" "}
                <bdi>{goods.item}</bdi>: {describeRecovery(goods)}
              </p>
            )}
          </ShowMore>
          <OverallProgress {...progress} />
        </>
      )}
    </Read>
  );
}

export function Recall({ chain, impact, fixed, onDone }: StepProps) {
  const { affected, sources, products, resold, unaccounted } = impact;
  const canSend = useCanSend("recall.open");
  const isStaff = useWorkplace() !== undefined;

  const marks = affected.flatMap(recallsOf);
  const remaining = products.filter((it) => recallsOf(it).length === 0);
  const isRecalled = marks.length > 0 && remaining.length === 0;
  const recalls = [...Map.groupBy(marks, (it) => it.source).values()].flatMap((it) => it.slice(0, 1));
  // The progress of the goods that are recalled so far would hide those that are not.
  const hasProgress = isRecalled && chain.gaps.length === 0;

  const missingText = (recall: string) =>
    unaccountedText(unaccounted.filter((lot) => recallsOf(lot).some((it) => it.source === recall)));

  const scope = scopeText(chain, sources);
  const isBought = chain.root.kind !== "shipment" && !sources.includes(chain.root);
  const suppliers = [...chain.nodes.values()].filter((it) => isBought && it.kind === "supplier");

  return (
    <Card title={recalls.length > 0 ? countOf(recalls.length, "open recall") : "Recall"} description={scope}>
      {marks.length > 0 && !isRecalled && (
        <Notice tone="warning">
          Not yet recalled: {countsText(remaining)}. To finish an interrupted recall, repeat it in the same
          browser with the same reason and options.
        </Notice>
      )}
      {suppliers.map((it) => (
        <p class="small">
          Tell your supplier: <NodeLink node={it} />
          {isStaff && ". Staff cannot send this message here in the company's name."}
        </p>
      ))}
      <ShowMore items={recalls} step={RECALLS_SHOWN}>
        {({ source, record, detail }) => (
          <div key={source} class="stack-tight small">
            <a href={`/recalls/${source}`}>
              <bdi>{chain.nodes.get(record)?.name}</bdi>: <bdi>{detail}</bdi>
            </a>
            <span class="muted">
              Open it to account for all goods, and for the notices to outside customers.
            </span>
            {hasProgress && <Progress recall={source} chain={chain} />}
            {hasProgress && missingText(source) && <p>{missingText(source)}</p>}
          </div>
        )}
      </ShowMore>
      {resold.length > 0 && (
        <Notice tone="warning">
          You resold {(chain.gaps.length === 0 && totalText(resold)) || "some goods"} unchanged. Only a recall
          by the producer reaches those customers.
        </Notice>
      )}
      {sources.length > 0 && canSend && (
        <TaskButton
          variant={isRecalled ? undefined : "danger"}
          icon={TriangleAlert}
          task={recallAffected}
          fixed={fixed}
          note={<Notice>{scope} Every holder is notified.</Notice>}
          onDone={onDone}
        >
          {isRecalled ? "Recall for a new defect" : undefined}
        </TaskButton>
      )}
    </Card>
  );
}
