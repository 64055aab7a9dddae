import { type Role, TRADING_ROLES } from "@touchmark/state";
import { participantState } from "@touchmark/tasks/internal/identity";
import { Badge, statusBadge } from "../../ui/badge.tsx";
import { Checkbox } from "../../ui/forms/fields.tsx";
import { humanize } from "../../ui/text.ts";

const ROLE_HINTS: Readonly<Partial<Record<Role, string>>> = {
  designer: "Publishes designs and earns royalties",
  maker: "Accepts orders and makes products",
  supplier: "Registers lots of material",
  carrier: "Delivers orders",
  financier: "Takes products as security",
  auditor: "Audits makers and calibrates machines",
};

interface RolesFieldProps {
  readonly label: string;
  readonly hint: string;
  readonly value: readonly Role[];
  readonly onChange: (roles: readonly Role[]) => void;
}

/** The roles that a registrar can grant. */
export function RolesField({ label, hint, value, onChange }: RolesFieldProps) {
  return (
    <fieldset class="stack-tight">
      <legend>{label}</legend>
      <p class="muted small">{hint}</p>
      <div class="columns">
        {[...TRADING_ROLES].map((role) => (
          <Checkbox
            label={humanize(role)}
            hint={ROLE_HINTS[role]}
            value={value.includes(role)}
            onChange={(isChosen) => onChange(isChosen ? [...value, role] : value.filter((it) => it !== role))}
          />
        ))}
      </div>
    </fieldset>
  );
}

export function RoleBadges({ roles }: { readonly roles: readonly Role[] }) {
  if (roles.length === 0) return <span class="muted">No roles</span>;
  return (
    <span class="row">
      {roles.map((role) => (
        <Badge tone="info">{humanize(role)}</Badge>
      ))}
    </span>
  );
}

export const ParticipantBadge = statusBadge(participantState.badges);
