import { ignoreDenial } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { designVersions, unitCertificates, units } from "@touchmark/state";
import { namedUnits } from "@touchmark/tasks/internal";
import { flagBadge, readUnitState } from "@touchmark/tasks/internal/units";
import type { Describe } from "../../declarations/record-view.ts";
import { DesignLink, DesignTitle, ParticipantLink } from "../../records/links.tsx";
import { isMe } from "../../records/own-records.tsx";
import { PassportButton } from "../../records/passport-link.tsx";
import { NamedLink } from "../../records/record-link.tsx";
import { StateBadge } from "../../ui/badge.tsx";
import { Card } from "../../ui/card.tsx";
import { lines } from "../../ui/details.tsx";
import { Time } from "../../ui/time.tsx";
import { Certificates, Certify } from "../certification/certificate.tsx";
import { QualityBadge } from "./labels.tsx";
import { HeldUnit, readHeldUnit } from "./unit-card.tsx";

export const describe: Describe<"unit"> = async (client, id, me) => {
  const record = await client.get(units, id).catch(ignoreDenial);
  const unit = record ?? (await client.require(namedUnits, id));
  const version = await client.get(designVersions, unit.version).catch(ignoreDenial);
  const passes = (await client.get(unitCertificates, id)) ?? [];

  const isHeld = [record?.owner, record?.custodian, record?.offer?.to].some((it) => isMe(me, it));
  const parts = record?.children.flatMap((it) => (it.unit ? [idToText("unit", it.unit)] : [])) ?? [];

  const state = record && (await readUnitState(client, record, idToText("unit", id)));
  const exception = state?.isException ? state.badge : flagBadge(unit);
  const held = isHeld && record && me && (await readHeldUnit(client, { unit: { id, record }, me }));

  return {
    status: exception && <StateBadge state={{ badge: exception }} />,
    description: <DesignTitle version={unit.version} />,
    hasTrace: me !== undefined,
    actions: (
      <>
        <Certify kind="unit" subject={idToText("unit", id)} />
        {!isHeld && <PassportButton of={idToText("unit", id)} />}
      </>
    ),
    hasFactsFirst: !isHeld,
    facts: [
      ["Serial number", <bdi>{unit.serial}</bdi>],
      [version?.part ? "Part" : "Design", <DesignLink version={unit.version} />],
      ["Batch", unit.batch && <NamedLink id={idToText("lot", unit.batch)} />],
      ["Maker", !isHeld && <ParticipantLink id={unit.maker} />],
      ["Inspection", !isHeld && <QualityBadge status={unit.quality} />],
      ["Made", <Time value={unit.madeOn} isDate />],
      ["Installed in", record?.parent && <NamedLink id={idToText("unit", record.parent)} />],
      ["Parts", lines(parts.map((it) => <NamedLink id={it} />))],
    ],
    main: (
      <>
        {held && (
          <Card>
            <HeldUnit {...held} />
          </Card>
        )}
        <Certificates ids={passes} />
      </>
    ),
  };
};
