import { getFleetMaintenance } from "@touchmark/api";
import { idToText } from "@touchmark/core";
import { resolveUnit } from "@touchmark/tasks";
import { declareServicePlan } from "@touchmark/tasks/service";
import { Gauge } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { type Me, useClient } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { signedInPage } from "../../account/signed-in.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { TextField } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Empty } from "../../ui/states.tsx";
import { DueTable } from "./due-table.tsx";

export const FleetPage = signedInPage("see when your units need service", Fleet, {
  title: "Maintenance",
  description: "When your units and their parts need service or reach their life limits.",
});

function Fleet({ me }: { readonly me: Me }) {
  const empty = (
    <Empty icon={Gauge} title="Nothing is scheduled">
      A unit appears here when its design has a service plan and a meter counts for it.
    </Empty>
  );
  return (
    <>
      <Card
        title="Your units"
        actions={me.roles.includes("designer") && <TaskButton task={declareServicePlan} />}
      >
        <Read live read={(client) => client.api.call(getFleetMaintenance, { owner: me.id })}>
          {(it) => <DueTable {...it} empty={empty} />}
        </Read>
      </Card>
      <FindUnit />
    </>
  );
}

function FindUnit() {
  const client = useClient();
  const { route } = useLocation();
  const [text, setText] = useState("");
  const open = async () =>
    route(`/maintenance/${idToText("unit", (await resolveUnit(client, text.trim())).id)}`);
  return (
    <Card title="Open any unit" description="To record work on a customer's unit, or to certify its meters.">
      <Form submitLabel="Open" onSubmit={open}>
        <TextField label="Serial number or id" required value={text} onChange={setText} />
      </Form>
    </Card>
  );
}
