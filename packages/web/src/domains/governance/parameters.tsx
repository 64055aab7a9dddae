import { listParameters, type ParameterRow } from "@touchmark/tasks/internal/governance";
import { useRead } from "../../account/reads.tsx";
import { Card } from "../../ui/card.tsx";
import { Loaded } from "../../ui/states.tsx";
import { type Column, Table, TwoLines } from "../../ui/tables/table.tsx";
import { PARAMETER_GROUPS, parameterLabel, parameterValueText } from "./parameter-labels.ts";
import "./governance.css";

const COLUMNS: readonly Column<ParameterRow>[] = [
  {
    header: "Parameter",
    cell: ({ name }) => <TwoLines first={parameterLabel(name).label} second={<code>{name}</code>} />,
  },
  {
    header: "Value",
    number: true,
    cell: (it) => (
      <>
        <strong>{parameterValueText(it.name, it.value)}</strong>
        {it.value !== it.default && (
          <div class="muted">Default: {parameterValueText(it.name, it.default)}</div>
        )}
      </>
    ),
  },
];

export function Parameters() {
  // Each parameter needs its own proof, which is too much to repeat for every block.
  const load = useRead(listParameters);
  return (
    <Loaded load={load}>
      {(rows) => (
        <>
          <p class="muted small">
            Each value is verified in this browser. A minor unit is a currency's smallest amount, such as a
            cent.
          </p>
          <div class="parameter-groups">
            {Object.entries(PARAMETER_GROUPS)
              .filter(([group]) => rows.some((it) => parameterLabel(it.name).group === group))
              .map(([group, title]) => (
                <Card title={title}>
                  <Table
                    label={title}
                    columns={COLUMNS}
                    rows={rows.filter((it) => parameterLabel(it.name).group === group)}
                    keyOf={(it) => it.name}
                  />
                </Card>
              ))}
          </div>
        </>
      )}
    </Loaded>
  );
}
