/** A maker's assembly orders that are in production, with the state of their parts. */

import { equalBytes, idToText } from "@touchmark/core";
import { orders } from "@touchmark/state";
import { findMine, type TaskClient } from "@touchmark/tasks";
import { describeGoods, isInProduction, readOrderParts } from "@touchmark/tasks/trade";
import { Boxes } from "lucide-preact";
import { Read } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { ParticipantName } from "../records/links.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { EmptyCard } from "../ui/states.tsx";
import { Time } from "../ui/time.tsx";
import { OrderParts } from "./order-parts.tsx";

async function readAssemblyOrders(client: TaskClient) {
  const found = await findMine(
    client,
    orders,
    (it, me) => it.hasBill === true && isInProduction(it) && equalBytes(it.terms.maker, me),
  );
  return await Promise.all(
    found
      .toSorted((a, b) => Number(a.record.terms.dueAt - b.record.terms.dueAt))
      .map(async (it) => ({
        ...it,
        title: await describeGoods(client, it.record.terms),
        parts: await readOrderParts(client, it),
      })),
  );
}

function AssemblyOrders() {
  const none = (
    <EmptyCard icon={Boxes} title="You have no assemblies in production">
      An order appears here once you accept it, if its design has a bill of materials.
    </EmptyCard>
  );
  return (
    <Read live read={readAssemblyOrders}>
      {(all) =>
        all.length === 0
          ? none
          : all.map(({ id, record: { terms }, title, parts }) => (
              <Card
                key={idToText("ordr", id)}
                title={title}
                description={
                  <>
                    For <ParticipantName id={terms.buyer} />, due <Time value={terms.dueAt} />
                  </>
                }
                actions={
                  <ButtonLink small href={`/orders/${idToText("ordr", id)}`}>
                    Open the order
                  </ButtonLink>
                }
              >
                <OrderParts order={id} parts={parts} canSource />
              </Card>
            ))
      }
    </Read>
  );
}

export function AssembliesPage() {
  return (
    <Page title="Assemblies" description="The parts that your orders need, and where they come from.">
      <SignedIn to="see your assemblies">{() => <AssemblyOrders />}</SignedIn>
    </Page>
  );
}
